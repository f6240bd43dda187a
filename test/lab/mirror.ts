/** A mirror of etcd's releases on the lab's web server. */
import { mkdir, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdVersion } from '../setup/etcd.ts';
import { release } from '../setup/release.ts';
import type { Lab } from './lab.ts';

/**
 * Adds releases to the mirror.
 * @returns the environment that makes the wizard download from it
 */
export async function serveReleases(lab: Lab, ...versions: EtcdVersion[]): Promise<Record<string, string>> {
  await mkdir(join(lab.www, 'etcd'), { recursive: true });
  for (const each of versions) {
    const { version, folder } = await release(each);
    const link = join(lab.www, 'etcd', `v${version}`);
    await rm(link, { force: true });
    await symlink(folder, link);
  }
  // The wizard trusts checksums over plain HTTP only from loopback.
  return { ETCD_WIZARD_RELEASES: 'http://127.0.0.1:8000/etcd' };
}
