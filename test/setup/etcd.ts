/**
 * etcd binaries for tests. 3.4 and 3.5 are Debian's, unpacked so that nothing starts: bookworm has 3.4, trixie 3.5, and trixie's run on
 * bookworm. Later releases are built with Go.
 */
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { NATIVE_ARCH, unpackPackages } from './apt.ts';
import { once } from './cache.ts';
import { buildEtcd } from './go-programs.ts';

export interface EtcdBinaries {
  etcd: string;
  /** From 3.5 on, etcdutl is in the same folder. */
  etcdctl: string;
  /** The Debian packages they come from, if any. */
  debs?: string;
}
/** `3.5` is Debian's patch release, which is too old for an upgrade to 3.6. */
export type EtcdVersion = '3.4' | '3.5' | '3.5-latest' | '3.6' | '3.7';

/** The minor version that a new cluster gets. The first setup, the life cycle and the practice faults run on it. */
export const DEFAULT_ETCD = '3.6' satisfies EtcdVersion;

const RELEASES = { '3.4': 'bookworm', '3.5': 'trixie' } as const;

/**
 * Paths of etcd and etcdctl, by default for this machine's processor. The first call downloads or builds them, later ones use the cache.
 * @throws Error where apt, Go or a network is missing
 */
export async function etcdBinaries(version: EtcdVersion, arch = NATIVE_ARCH): Promise<EtcdBinaries> {
  if (version !== '3.4' && version !== '3.5') {
    const built = await buildEtcd(version.replace('-latest', ''), arch);
    return { etcd: join(built, 'etcd'), etcdctl: join(built, 'etcdctl') };
  }
  const packages = ['etcd-server', 'etcd-client'];
  const foreign = arch === NATIVE_ARCH ? undefined : arch;
  const name = ['etcd', version, foreign].filter(Boolean).join('-');
  const recipe = { release: RELEASES[version], packages, arch: foreign, debs: 'kept' };
  const folder = await once(name, recipe, async (part) => {
    await unpackPackages(RELEASES[version], packages, part, arch);
    await rename(join(part, '.apt/debs'), join(part, 'debs'));
    await rm(join(part, '.apt'), { recursive: true });
  });
  return { etcd: join(folder, 'usr/bin/etcd'), etcdctl: join(folder, 'usr/bin/etcdctl'), debs: join(folder, 'debs') };
}

/** For `describe.skipIf`: undefined where this machine cannot have them (not Debian, no Go, no network). */
export async function findEtcd(version: EtcdVersion): Promise<EtcdBinaries | undefined> {
  return await etcdBinaries(version).catch(() => undefined);
}
