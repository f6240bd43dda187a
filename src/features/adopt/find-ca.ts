/** Finds the CAs that a running cluster trusts, and their keys: named by the user, or beside the certificates on members. */

import type { KeyObject } from 'node:crypto';
import { resolve } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { type CaFile, readCaFile, toFileError } from '../../ca/existing/files.ts';
import { createUnlock } from '../../ca/existing/unlock.ts';
import type { AskPassphrase } from '../../ca/own.ts';
import type { Transport } from '../../hosts/transport.ts';
import { type Certificate, parseCertificates, toCertificatePem } from '../../pki/certificate.ts';
import { derivePublicKey, exportPrivateKey } from '../../pki/keys.ts';
import { readPkiFile } from '../../pki/pki-file.ts';
import { encryptKey } from '../../pki/private-key.ts';
import { createAuthority } from '../../pki/signing-authority.ts';
import type { Anchor, CertificateAuthority } from '../../pki/types.ts';
import type { KeyAlgorithm, ProfileFile } from '../../profile/schema.ts';
import { expandHome } from '../../state/paths.ts';
import { AdoptionError } from './error.ts';
import { listKeyPaths, readCertificates, TRUST_FLAGS } from './pki-files.ts';
import type { RunningMember } from './running-member.ts';

export interface FoundCa {
  /** What members trust on each port, the CA that signs first; for peers absent if it is the same. */
  trusted: { client: string; peer?: string };
  /** Of the CA's own key, if a profile can have that kind; else the default. */
  keyAlgorithm: KeyAlgorithm;
  /** Signs client certificates; absent without the CA's key. */
  authority?: CertificateAuthority;
  /** For the profile; `existing.host` is the member that has the key. */
  settings: NonNullable<ProfileFile['ca']>;
  /** Of separate CAs, to keep on this machine. */
  keys: Partial<Record<Anchor, string>>;
  /** Names of CAs whose key was not found. */
  keyless: string[];
}

export interface CaOptions {
  /** Files of keys on this machine. */
  keyFiles: readonly string[];
  /** Prompts for the passphrase of a key. */
  ask: AskPassphrase;
  environment: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
  now(): number;
}

/** Stands for the CA's certificate on this machine, until the profile has a name. */
export const CA_HERE = 'ca.pem';

const KEY_ALGORITHMS: readonly KeyAlgorithm[] = ['ecdsa-p256', 'ecdsa-p384', 'rsa-2048', 'rsa-3072', 'rsa-4096'];

/** A CA that a member trusts, with its key if that is on the same host or on this machine. */
interface TrustedCa {
  certificate: Certificate;
  certFile: string;
  /** All of its file. */
  text: string;
  host: string;
  key?: { path: string; host?: string };
}

interface OpenedKey {
  path: string;
  key: KeyObject;
  publicKey: string;
  /** Absent if the file was not encrypted. */
  passphrase?: string;
}

/**
 * @param hosts connected members by name
 * @returns undefined for a cluster without TLS
 * @throws AdoptionError if it has no CA; WizardError for an unusable key
 */
export async function findCa(
  members: readonly RunningMember[],
  hosts: ReadonlyMap<string, Transport>,
  options: CaOptions,
): Promise<FoundCa | undefined> {
  if (!members.some(({ settings }) => usesTls(settings))) return undefined;
  const own: OpenedKey[] = [];
  for (const path of options.keyFiles)
    own.push(await openKey({ path: resolve(expandHome(path, options.environment.HOME)) }, hosts, options));
  const forClients = listTrusted(members, own, 'client');
  const forPeers = listTrusted(members, own, 'peer');
  const [client, peer] = [forClients ?? forPeers, forPeers ?? forClients];
  if (client === undefined || peer === undefined)
    throw new AdoptionError([
      t`The members use TLS but have no trusted CA (--trusted-ca-file). Set one first so that etcd can verify its clients.`,
    ]);
  const all = [...client, ...peer];
  const unused = own.find(({ publicKey }) => all.every(({ certificate }) => certificate.info.publicKey !== publicKey));
  if (unused)
    throw new WizardError('bad-input', t`${cleanLine(unused.path)} is not the key of a CA that the members trust.`, {
      next: [t`Specify the correct key file:`, 'etcd-wizard adopt … --ca-key FILE'],
    });

  const open = async ([{ key }]: TrustedCas) =>
    key && (own.find(({ path }) => key.host === undefined && path === key.path) ?? openKey(key, hosts, options));
  const isShared = listFingerprints(client) === listFingerprints(peer);
  const clientKey = await open(client);
  const peerKey = isShared ? clientKey : await open(peer);
  const [{ certificate }] = client;
  const signer = clientKey && { certificate, chain: [], key: clientKey.key };
  return {
    trusted: { client: formatTrusted(client), ...(!isShared && { peer: formatTrusted(peer) }) },
    keyAlgorithm: KEY_ALGORITHMS.find((each) => each === certificate.info.publicKeyAlgorithm) ?? 'ecdsa-p256',
    ...(signer && { authority: createAuthority({ client: signer, peer: signer }, options.now) }),
    settings: isShared
      ? { source: 'existing', existing: locateCa(client[0]) }
      : { source: 'self-signed', peers: 'separate' },
    keys: isShared ? {} : { client: formatKey(clientKey), peer: formatKey(peerKey) },
    keyless: [...(clientKey ? [] : [formatName(client)]), ...(isShared || peerKey ? [] : [formatName(peer)])],
  };
}

const usesTls = (settings: Readonly<Record<string, string>>): boolean =>
  ['cert-file', 'peer-cert-file'].some((flag) => settings[flag]) ||
  ['auto-tls', 'peer-auto-tls'].some((flag) => settings[flag] === 'true');

type TrustedCas = [TrustedCa, ...TrustedCa[]];

/** The CAs that any member trusts on a port: first the one that can sign, of several the one that is valid longest. */
function listTrusted(
  members: readonly RunningMember[],
  own: readonly OpenedKey[],
  anchor: Anchor,
): TrustedCas | undefined {
  const found = members.flatMap(({ name, settings, files }) => {
    const certFile = settings[TRUST_FLAGS[anchor]] ?? '';
    return readCertificates(files, certFile).map((certificate): TrustedCa => {
      const isKey = ({ publicKey }: { publicKey?: string }) => publicKey === certificate.info.publicKey;
      const here = own.find(isKey)?.path;
      const there = listKeyPaths(certFile).find((path) => isKey(files[path] ?? {}));
      const key = here !== undefined ? { path: here } : there !== undefined ? { path: there, host: name } : undefined;
      return { certificate, certFile, text: files[certFile]?.content ?? '', host: name, ...(key && { key }) };
    });
  });
  const rank = ({ key, certificate }: TrustedCa) => (key ? certificate.info.notAfter : 0);
  const sorted = found.sort((a, b) => rank(b) - rank(a));
  const isFirst = ({ certificate: { info } }: TrustedCa, index: number) =>
    sorted.findIndex(({ certificate }) => certificate.info.fingerprint === info.fingerprint) === index;
  const [first, ...others] = sorted.filter(isFirst);
  return first && [first, ...others];
}

/** For `ca.existing`. Without a key, an external CA signs requests. */
const locateCa = ({ certFile, host, key }: TrustedCa) =>
  key?.host === undefined
    ? { certFile: CA_HERE, ...(key && { keyFile: key.path }) }
    : { certFile, keyFile: key.path, host };

const formatName = ([{ certificate }]: TrustedCas): string =>
  cleanLine(certificate.info.commonName ?? certificate.info.subject);
const listFingerprints = (cas: TrustedCas): string =>
  cas
    .map(({ certificate }) => certificate.info.fingerprint)
    .sort()
    .join();

/** As it is in the file of a member if that has just this: another text would replace it, and restart members. */
function formatTrusted(cas: TrustedCas): string {
  const wanted = toCertificatePem(...cas.map(({ certificate }) => certificate));
  const same = cas.find(({ text }) => toCertificatePem(...parseCertificates(text)) === wanted);
  return same?.text ?? wanted;
}

/** Under the same passphrase as before. */
function formatKey(opened: OpenedKey | undefined): string | undefined {
  const pem = opened && exportPrivateKey(opened.key);
  return pem && opened?.passphrase ? encryptKey(pem, opened.passphrase) : pem;
}

/** @throws WizardError `bad-input` for a key that cannot be used */
async function openKey(
  place: Pick<CaFile, 'path' | 'host'>,
  transports: ReadonlyMap<string, Transport>,
  { ask, environment, signal }: CaOptions,
): Promise<OpenedKey> {
  const file: CaFile = { field: 'keyFile', isUnsaved: true, ...place };
  try {
    const [stored] = readPkiFile(await readCaFile(file, { transports, environment, signal })).keys;
    if (stored === undefined) throw new WizardError('bad-input', t`The file contains no private key.`);
    let passphrase: string | undefined;
    const key = await createUnlock(ask)(file, stored.encrypted ? 'key' : 'plain', (typed) => {
      passphrase = typed;
      return stored.open(typed);
    });
    return { path: place.path, key, publicKey: derivePublicKey(key), ...(passphrase !== undefined && { passphrase }) };
  } catch (thrown) {
    throw toKeyError(file, thrown);
  }
}

export function toKeyError(file: CaFile, thrown: unknown): WizardError {
  const { what, why, remedy } = toFileError(file, thrown).finding;
  return new WizardError('bad-input', what, { why, next: remedy });
}
