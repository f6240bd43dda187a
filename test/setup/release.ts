/** Release archives with the layout of etcd's own, made from the tests' binaries. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { NATIVE_ARCH } from './apt.ts';
import { once } from './cache.ts';
import { type EtcdVersion, etcdBinaries } from './etcd.ts';
import { must } from './process.ts';

export const GO_ARCH = NATIVE_ARCH;

export interface Release {
  version: string;
  /** `etcd-vX.Y.Z-linux-ARCH`. */
  name: string;
  /** Holds `NAME.tar.gz` and SHA256SUMS. */
  folder: string;
  sha256: string;
}

/**
 * For this machine's processor or another one; made once and kept.
 * @throws Error like {@link etcdBinaries}
 */
export async function release(minor: EtcdVersion, arch = GO_ARCH): Promise<Release> {
  const { etcd, etcdctl } = await etcdBinaries(minor, arch);
  // The distribution has the same version for all processors; only this one's says it here.
  const { etcd: nativeEtcd } = await etcdBinaries(minor);
  const version = /etcd Version: (\S+)/.exec(await must(nativeEtcd, ['--version']))?.[1] ?? '';
  const name = `etcd-v${version}-linux-${arch}`;
  const folder = await once(
    arch === GO_ARCH ? `release-${minor}` : `release-${minor}-${arch}`,
    { name, etcd, hasSymlink: true },
    async (part) => {
      const top = join(part, name);
      await mkdir(join(top, 'Documentation'), { recursive: true });
      for (const text of ['README.md', 'README-etcdctl.md', 'Documentation/docs.md'])
        await writeFile(join(top, text), '# etcd\n');
      // As in the official archives of 3.3 and 3.4.
      await symlink('docs.md', join(top, 'Documentation/README.md'));
      const etcdutl = join(dirname(etcdctl), 'etcdutl');
      for (const program of [etcd, etcdctl, ...(existsSync(etcdutl) ? [etcdutl] : [])])
        await copyFile(program, join(top, program.slice(dirname(program).length + 1)));
      await must('tar', ['-czf', `${top}.tar.gz`, '-C', part, '--owner=1000', '--group=1000', name]);
      await rm(top, { recursive: true });
      const sum = createHash('sha256')
        .update(await readFile(`${top}.tar.gz`))
        .digest('hex');
      // Other systems' archives are named there, too.
      await writeFile(
        join(part, 'SHA256SUMS'),
        `${'0'.repeat(64)}  etcd-v${version}-darwin-amd64.zip\n${sum}  ${name}.tar.gz\n`,
      );
    },
  );
  const sums = await readFile(join(folder, 'SHA256SUMS'), 'utf8');
  return { version, name, folder, sha256: /\n([0-9a-f]{64}) /.exec(sums)?.[1] ?? '' };
}
