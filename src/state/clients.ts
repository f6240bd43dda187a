/**
 * Stores the certificates, keys and passwords of clients on this computer, in `clients/`. A client's key and
 * certificate share one file, its "bundle". Members' keys are never stored here.
 */

import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { formatStamp } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { IssuedLeaf, TlsCredentials } from '../pki/types.ts';
import type { CaFiles } from './cas.ts';
import type { ClientLog } from './client-log.ts';
import { listFolder, prepareFolder, readIfExists, writeAtomic } from './files.ts';

/** How the names of internal bundles begin. They start with a dot, which no client's name can. */
const PROBE = '.rotation';
const REVOKED = '.revoked';

/** The name under which k3s's token is stored like a client's password, so that an export of the state includes it. */
export const K3S_TOKEN = 'k3s-token';

export const generatePassword = (): string => randomBytes(24).toString('base64url');

export class ClientBundles {
  readonly #cluster: string;
  readonly #folder: string;
  readonly #cas: CaFiles;
  readonly #log: ClientLog;

  /** @param cluster the path of the cluster's state folder */
  constructor(cluster: string, cas: CaFiles, log: ClientLog) {
    this.#cluster = cluster;
    this.#folder = join(cluster, 'clients');
    this.#cas = cas;
    this.#log = log;
  }

  /** One file for key and certificate, so that the pair is switched as a pair. */
  async save({ spec, ...pair }: IssuedLeaf): Promise<void> {
    // The previous certificate is logged too: its copies stay valid, and the log may lack it.
    const before = await readIfExists(this.#path(spec.commonName));
    if (before !== undefined) await this.#log.add(before);
    await this.#log.add(pair.certificatePem);
    await this.#write(spec.commonName, pair);
  }

  /**
   * Saves the "probe", a test certificate. During a CA rotation it comes from whichever of the old and new CAs does not
   * sign now, and shows which members accept that CA.
   */
  async saveProbe({ keyPem, certificatePem }: Pick<IssuedLeaf, 'keyPem' | 'certificatePem'>): Promise<void> {
    await this.#write(PROBE, { keyPem, certificatePem });
  }

  async deleteProbe(): Promise<void> {
    await rm(this.#path(PROBE), { force: true });
  }

  async probe(): Promise<Required<TlsCredentials> | undefined> {
    return this.read(PROBE);
  }

  /** A certificate that is being revoked, kept until every member is verified to reject it. */
  async saveRevoked(serial: string, { keyPem, certPem }: { keyPem: string; certPem: string }): Promise<void> {
    await this.#write(`${REVOKED}-${serial}`, { keyPem, certificatePem: certPem });
  }

  async listRevoked(): Promise<Required<TlsCredentials>[]> {
    const bundles = await Promise.all((await this.#listRevokedNames()).map((name) => this.read(name)));
    return bundles.filter((bundle) => bundle !== undefined);
  }

  async deleteRevoked(): Promise<void> {
    for (const name of await this.#listRevokedNames()) await rm(this.#path(name), { force: true });
  }

  async #listRevokedNames(): Promise<string[]> {
    const files = (await listFolder(this.#folder)).map(({ name }) => name);
    return files.flatMap((file) => (file.startsWith(REVOKED) && file.endsWith('.pem') ? basename(file, '.pem') : []));
  }

  async #write(name: string, { keyPem, certificatePem }: Omit<IssuedLeaf, 'spec'>): Promise<void> {
    await prepareFolder(this.#cluster);
    await writeAtomic(this.#path(name), `${keyPem.trim()}\n${certificatePem.trim()}\n`, 0o600);
  }

  /** @returns the bundle in memory, or undefined when that client has none or the CA's certificate is not here. */
  async read(name: string): Promise<Required<TlsCredentials> | undefined> {
    const [bundle, caPem] = await Promise.all([readIfExists(this.#path(name)), this.#cas.readForClients()]);
    if (bundle === undefined || caPem === undefined) return undefined;
    if (!/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.test(caPem)) {
      throw new WizardError('state', t`${this.#cas.path('client', 'certificate')} is corrupt.`, {
        why: t`It does not contain a complete certificate; a full disk may have truncated it.`,
        next: [t`Restore it from a backup. It is not secret, and every host has a copy: /etc/etcd/ssl/ca.pem`],
      });
    }
    const blocks = bundle.match(/-----BEGIN ([A-Z ]+)-----[^-]+-----END \1-----/g) ?? [];
    const keyPem = blocks.find((block) => block.includes('PRIVATE KEY'));
    const certificates = blocks.filter((block) => block.includes('BEGIN CERTIFICATE'));
    return keyPem === undefined || certificates.length === 0
      ? undefined
      : { caPem, certPem: `${certificates.join('\n')}\n`, keyPem: `${keyPem}\n` };
  }

  /**
   * The paths of a client's files, whether or not they exist. Certificate and key share one file; Go and OpenSSL each
   * read the block that they need.
   */
  paths(name: string): { ca: string; cert: string; key: string } {
    const both = this.#path(name);
    return { ca: this.#cas.path('client', 'certificate'), cert: both, key: both };
  }

  /** Certificates by client name. The internal bundles are left out. */
  async list(): Promise<Record<string, string>> {
    const files = (await listFolder(this.#folder)).map(({ name }) => name);
    const entries = await Promise.all(
      files
        .filter((file) => /^[A-Za-z0-9][A-Za-z0-9._:@-]*\.pem$/.test(file))
        .map(async (file) => {
          const name = file.slice(0, -'.pem'.length);
          const bundle = await this.read(name);
          return bundle ? [[name, bundle.certPem] as const] : [];
        }),
    );
    return Object.fromEntries(entries.flat());
  }

  /** The password of a client that logs in to etcd by name, if this computer has it. */
  async findPassword(name: string): Promise<string | undefined> {
    return (await readIfExists(this.getPasswordPath(name)))?.trim() || undefined;
  }

  /** Creates the password if this computer has none. Only for the step that puts it into effect, such as adding the user. */
  async ensurePassword(name: string): Promise<string> {
    const password = (await this.findPassword(name)) ?? generatePassword();
    await this.replacePassword(name, password);
    return password;
  }

  /** Lists a client's current password, then its former ones, newest first. The list is empty without a current one. */
  async listPasswords(name: string): Promise<string[]> {
    const current = await readIfExists(this.getPasswordPath(name));
    if (current === undefined) return [];
    const files = (await listFolder(this.#folder))
      .map((entry) => entry.name)
      .filter((file) => file.startsWith(`${name}-`) && file.endsWith('.password'));
    const former = await Promise.all(files.sort().map((file) => readIfExists(join(this.#folder, file))));
    return [current, ...former.reverse()].flatMap((text) => text?.trim() || []);
  }

  /** Saves a new password and keeps the old one, which older backups may need. */
  async replacePassword(name: string, password: string): Promise<void> {
    const path = this.getPasswordPath(name);
    const before = await readIfExists(path);
    if (before?.trim() === password) return;
    await prepareFolder(this.#cluster);
    const former = `${name}-${formatStamp(Date.now())}-${randomBytes(2).toString('hex')}`;
    if (before !== undefined) await writeAtomic(this.getPasswordPath(former), before, 0o600);
    await writeAtomic(path, `${password}\n`, 0o600);
  }

  getPasswordPath(name: string): string {
    return join(this.#folder, `${name}.password`);
  }

  /** Client names are checked by the profile's schema: no slash, no leading dot. */
  #path(name: string): string {
    return join(this.#folder, `${name}.pem`);
  }
}
