/**
 * Stores a cluster's CA certificates and keys in its state folder. An "anchor" says which port a CA is for: `client` or
 * `peer`.
 *
 * A CA rotation replaces each CA (`from`) with a new one (`to`) in phases. The last phase, `removal`, stops trusting
 * the old CAs. `rotation.json` says which CA signs and which are trusted, so each phase begins with one atomic write.
 * The new CAs get the usual file names when the rotation ends.
 */

import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { formatStamp } from '../base/format.ts';
import { isObject } from '../base/objects.ts';
import type { Anchor } from '../pki/types.ts';
import type { KnownCa, Rotation } from '../plan/controller-state.ts';
import { ROTATION_PHASES } from '../plan/controller-state.ts';
import { describeCa, getSigningCa, joinPem } from '../plan/rotation.ts';
import { ca as caSchema } from '../profile/ca-schema.ts';
import { readIfExists, readJson, writeAtomic, writeJson } from './files.ts';

const CA_FILES: Record<Anchor, { certificate: string; key: string; chain: string }> = {
  client: { certificate: 'ca.pem', key: 'ca-key.pem', chain: 'ca-chain.pem' },
  peer: { certificate: 'peer-ca.pem', key: 'peer-ca-key.pem', chain: 'peer-ca-chain.pem' },
};
const ANCHORS = ['client', 'peer'] as const;
const ROTATION = 'rotation.json';

export const getKeyFile = (anchor: Anchor): string => CA_FILES[anchor].key;
/** Holds the key of a new CA until that CA has replaced the old one. */
export const getNextKeyFile = (anchor: Anchor): string => `next-${getKeyFile(anchor)}`;

const isCaPart = (value: unknown): boolean => isObject(value) && typeof value.certificatePem === 'string';
const isRotation = (value: unknown): value is Rotation =>
  isObject(value) &&
  ROTATION_PHASES.some((phase) => phase === value.phase) &&
  typeof value.since === 'number' &&
  isObject(value.cas) &&
  Object.values(value.cas).every((pair) => isObject(pair) && isCaPart(pair.from) && isCaPart(pair.to)) &&
  (value.signer === undefined || caSchema.safeParse(value.signer).success);

export class CaFiles {
  readonly #folder: string;
  /** The phase that a run is about to begin: it is planned as if it had begun, and saved when the plan is accepted. */
  next: Rotation | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @throws WizardError `state` when the record is damaged */
  async rotation(): Promise<Rotation | undefined> {
    return this.next ?? (await this.stored());
  }

  /**
   * The saved rotation, ignoring `next`.
   * @throws WizardError `state` when the record is damaged
   */
  async stored(): Promise<Rotation | undefined> {
    return readJson(this.#path(ROTATION), isRotation);
  }

  async read(anchor: Anchor): Promise<KnownCa | undefined> {
    const rotation = await this.rotation();
    if (rotation) return describeCa(rotation, anchor);
    const [certificatePem, key, chainPem] = await Promise.all([
      readIfExists(this.path(anchor, 'certificate')),
      readIfExists(this.path(anchor, 'key')),
      readIfExists(this.path(anchor, 'chain')),
    ]);
    return certificatePem === undefined ? undefined : { certificatePem, hasKey: key !== undefined, chainPem };
  }

  /**
   * Returns the PEM of the CAs that clients trust.
   *
   * Guard: a client must never get the peer CA, although members still trust it while one shared CA replaces both of
   * theirs. Every export and every update of a client's files relies on this method for that.
   */
  async readForClients(): Promise<string | undefined> {
    const rotation = await this.rotation();
    if (rotation === undefined) return readIfExists(this.path('client', 'certificate'));
    return describeCa(await this.#withoutPeerCa(rotation), 'client')?.certificatePem;
  }

  /**
   * A rotation to one shared CA has only a `client` entry, whose `from` is the old client CA followed by the old peer
   * CA. This cuts off the peer CA, which it recognizes by the peer CA's own file.
   */
  async #withoutPeerCa(rotation: Rotation): Promise<Rotation> {
    const { client, peer } = rotation.cas;
    if (client === undefined || peer !== undefined) return rotation;
    const peerPem = joinPem([(await readIfExists(this.path('peer', 'certificate'))) ?? '']);
    const oldCasPem = client.from.certificatePem;
    if (oldCasPem === peerPem || !oldCasPem.endsWith(peerPem)) return rotation;
    const from = { ...client.from, certificatePem: oldCasPem.slice(0, oldCasPem.length - peerPem.length) };
    return { ...rotation, cas: { client: { ...client, from } } };
  }

  /** PEM of the CAs that were replaced, the latest last. */
  former(): Promise<string[]> {
    return this.#readFormer(ANCHORS.map((anchor) => CA_FILES[anchor].certificate));
  }

  /** PEM of the CAs that were replaced after a theft, and of those above them. */
  stolen(): Promise<string[]> {
    return this.#readFormer([STOLEN_FILE]);
  }

  async #readFormer(names: readonly string[]): Promise<string[]> {
    const entries = await readdir(this.#path(FORMER_FOLDER), { withFileTypes: true }).catch(() => []);
    const rotationFolders = entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort();
    const files = rotationFolders.flatMap((folder) => names.map((name) => join(folder, name)));
    const texts = await Promise.all(files.map((file) => readIfExists(this.#path(join(FORMER_FOLDER, file)))));
    return texts.filter((text) => text !== undefined);
  }

  /** The key of the CA that signs, as stored. */
  async key(anchor: Anchor): Promise<string | undefined> {
    const path = await this.keyPath(anchor);
    return path === undefined ? undefined : readIfExists(path);
  }

  /** @returns undefined for a CA whose key is elsewhere */
  async keyPath(anchor: Anchor): Promise<string | undefined> {
    const rotation = await this.rotation();
    if (rotation === undefined) return this.path(anchor, 'key');
    const { keyFile } = getSigningCa(rotation, anchor) ?? {};
    if (keyFile === undefined) return undefined;
    // An interrupted end of the rotation may have renamed it already.
    const isRenamed = rotation.phase === 'removal' && (await readIfExists(this.#path(keyFile))) === undefined;
    return isRenamed ? this.path(anchor, 'key') : this.#path(keyFile);
  }

  path(anchor: Anchor, what: 'certificate' | 'key' | 'chain'): string {
    return this.#path(CA_FILES[anchor][what]);
  }

  /** Writes the key first, because a certificate without a key file is taken for an external CA. */
  async save(anchor: Anchor, ca: { certificatePem: string; keyPem?: string; chainPem?: string }): Promise<void> {
    if (ca.keyPem !== undefined) await writeAtomic(this.path(anchor, 'key'), ca.keyPem, 0o600);
    if (ca.chainPem !== undefined) await writeAtomic(this.path(anchor, 'chain'), ca.chainPem, 0o644);
    await writeAtomic(this.path(anchor, 'certificate'), ca.certificatePem, 0o644);
  }

  /**
   * Call before a first phase. A replaced intermediate CA can still sign in its parent's name, so its key is moved aside
   * with the passphrase of its successor. Only the first phase knows that passphrase, so it prepares an encrypted copy.
   */
  async encryptOldKeys({ cas }: Rotation, passphrase: string | undefined): Promise<void> {
    const folder = this.#path(ENCRYPTED_FOLDER);
    await rm(folder, { recursive: true, force: true });
    if (passphrase === undefined) return;
    // Loaded on demand, because it brings node-forge.
    const { encryptKey, isEncryptedKey } = await import('../pki/private-key.ts');
    for (const anchor of ANCHORS) {
      // If client and peer CAs are being merged, the `client` entry stands for both.
      const isIntermediate = (cas[anchor] ?? cas.client)?.from.chainPem !== undefined;
      const oldKey = await readIfExists(this.path(anchor, 'key'));
      if (!isIntermediate || oldKey === undefined || isEncryptedKey(oldKey)) continue;
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeAtomic(join(folder, getKeyFile(anchor)), encryptKey(oldKey, passphrase), 0o600);
    }
  }

  /** Begins a phase. The keys of new CAs come first, since the record names them. */
  async saveRotation(rotation: Rotation, keys: Partial<Record<Anchor, string>> = {}): Promise<void> {
    for (const anchor of ANCHORS)
      if (keys[anchor] !== undefined) await writeAtomic(this.#path(getNextKeyFile(anchor)), keys[anchor], 0o600);
    await writeJson(this.#path(ROTATION), rotation, 2);
    this.next = undefined;
    await this.writeTrusted();
  }

  /**
   * Records the CAs that an abandoned rotation had already dropped, so that a host which still trusts them is
   * recognized. Only the last phase drops any.
   */
  async abandon(rotation: Rotation): Promise<void> {
    if (rotation.phase !== 'removal') return;
    const former = await this.#createFormerFolder(rotation);
    for (const anchor of ANCHORS) {
      const pem = rotation.cas[anchor]?.from.certificatePem;
      if (pem) await writeAtomic(this.#path(join(former, CA_FILES[anchor].certificate)), pem, 0o644);
    }
  }

  /**
   * Updates the CA certificate files to what the saved rotation phase trusts. Clients read those files, and an
   * interrupted phase change may have left them outdated.
   */
  async writeTrusted(): Promise<void> {
    const rotation = await this.stored();
    if (rotation === undefined) return;
    const { cas } = await this.#withoutPeerCa(rotation);
    for (const anchor of ANCHORS) {
      const pair = cas[anchor];
      if (pair === undefined) continue;
      // The old CA comes first, because the key file with the usual name is still its key.
      const trusted = rotation.phase === 'removal' ? [pair.to] : [pair.from, pair.to];
      const text = joinPem(trusted.map(({ certificatePem }) => certificatePem));
      const path = this.path(anchor, 'certificate');
      if ((await readIfExists(path)) !== text) await writeAtomic(path, text, 0o644);
    }
  }

  /**
   * Call once the cluster has passed its verification. An earlier phase is only marked as verified. After the last
   * phase, this moves the old CAs aside. Every step can be repeated after an interruption.
   */
  async concludePhase(): Promise<void> {
    const rotation = await this.rotation();
    if (rotation === undefined || (rotation.verified && rotation.phase !== 'removal')) return;
    if (rotation.phase !== 'removal') return this.saveRotation({ ...rotation, verified: true });
    const former = await this.#createFormerFolder(rotation);
    for (const anchor of ANCHORS) await this.#replace(anchor, rotation.cas[anchor], former);
    await rm(this.#path(ENCRYPTED_FOLDER), { recursive: true, force: true });
    await rm(this.#path(ROTATION), { force: true });
  }

  /** Ends the rotation at once, whatever its phase. Call it only when no member trusts the old CAs any longer. */
  async conclude(): Promise<void> {
    const rotation = await this.stored();
    if (rotation === undefined) return;
    await this.saveRotation({ ...rotation, phase: 'removal' });
    await this.concludePhase();
  }

  /** Creates the folder for this rotation's old CAs, and records there if they were stolen. */
  async #createFormerFolder(rotation: Rotation): Promise<string> {
    const former = getFormerFolder(rotation);
    await mkdir(this.#path(former), { recursive: true, mode: 0o700 });
    const old = Object.values(rotation.cas).flatMap(({ from }) => [from.certificatePem, from.chainPem ?? '']);
    const pems = old.filter((pem) => pem !== '');
    if (rotation.stolen && pems.length > 0)
      await writeAtomic(this.#path(join(former, STOLEN_FILE)), joinPem(pems), 0o644);
    return former;
  }

  /**
   * Moves one anchor's old CA into the folder `former`, and gives the new CA's files the usual names. Without a `pair`,
   * the anchor has no CA of its own afterwards.
   */
  async #replace(anchor: Anchor, pair: Rotation['cas'][Anchor], former: string): Promise<void> {
    const { certificate, key } = CA_FILES[anchor];
    const nextKeyPath = this.#path(getNextKeyFile(anchor));
    // A change that was interrupted before it was recorded may have left the key of a CA that does not exist.
    const hasNoNewKey = pair?.to.keyFile === undefined;
    if (hasNoNewKey) await rm(nextKeyPath, { force: true });
    const hasNextKey = (await readIfExists(nextKeyPath)) !== undefined;
    const oldCertificate = pair?.from.certificatePem ?? (await readIfExists(this.path(anchor, 'certificate')));
    if (oldCertificate) await writeAtomic(this.#path(join(former, certificate)), oldCertificate, 0o644);
    // If the new key already has the usual name, an earlier attempt has moved the old one.
    if (hasNextKey || hasNoNewKey) await moveIfExists(this.#path(key), this.#path(join(former, key)));
    await moveIfExists(this.#path(join(ENCRYPTED_FOLDER, key)), this.#path(join(former, key)));
    if (hasNextKey) await rename(nextKeyPath, this.#path(key));
    if (pair?.to.chainPem === undefined) await rm(this.path(anchor, 'chain'), { force: true });
    else await writeAtomic(this.path(anchor, 'chain'), pair.to.chainPem, 0o644);
    if (pair === undefined) await rm(this.path(anchor, 'certificate'), { force: true });
    else await writeAtomic(this.path(anchor, 'certificate'), pair.to.certificatePem, 0o644);
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }
}

/** Old CAs and their keys are kept in this folder, with a subfolder for each rotation. */
const FORMER_FOLDER = 'former-ca';
/** Holds encrypted copies of old keys until the rotation ends. */
const ENCRYPTED_FOLDER = join(FORMER_FOLDER, 'pending');
const STOLEN_FILE = 'stolen-ca.pem';
const getFormerFolder = ({ since }: Pick<Rotation, 'since'>): string => join(FORMER_FOLDER, formatStamp(since));

async function moveIfExists(from: string, to: string): Promise<void> {
  if ((await readIfExists(from)) !== undefined) await rename(from, to);
}
