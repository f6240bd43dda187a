/**
 * Stores the secrets for the snapshot copies that are kept outside the cluster, one file each in `copies/`. Hosts and a
 * new computer get the secrets from here.
 */

import { join } from 'node:path';
import { COPY_SECRETS, type CopySecrets } from '../etcd/host-timers.ts';
import { readIfExists, writeAtomic } from './files.ts';

export class CopySecretFiles {
  readonly folder: string;

  constructor(clusterFolder: string) {
    this.folder = join(clusterFolder, 'copies');
  }

  /** @returns undefined if there is no password @throws WizardError `state` */
  async read(): Promise<CopySecrets | undefined> {
    const found = await Promise.all(
      COPY_SECRETS.map(async (name) => [name, await readIfExists(join(this.folder, name))] as const),
    );
    const secrets = Object.fromEntries(found.filter(([, text]) => text !== undefined));
    return secrets.password === undefined ? undefined : secrets;
  }

  /** Secrets that are not given are kept. */
  async save(secrets: CopySecrets): Promise<void> {
    for (const [name, text] of Object.entries(secrets)) await writeAtomic(join(this.folder, name), text, 0o600);
  }
}
