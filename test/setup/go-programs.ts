/** Programs that Debian lacks, built from their published Go modules. `etcd-modules/MINOR/` and `crictl-module/` pin them. */
import { readFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Arch, requireNetwork } from './apt.ts';
import { once } from './cache.ts';
import { findCondaPackage } from './conda.ts';
import { must, run } from './process.ts';

// Relative to the project's folder, because this file also runs as part of a bundle in .cache/test/.
const SETUP = fileURLToPath(new URL('../../test/setup', import.meta.url));
const GO_VERSION = '1.27';
/** Without debug information, the build is faster and the programs are smaller. */
const FLAGS = ['-trimpath', '-buildvcs=false', '-gcflags=all=-dwarf=false', '-ldflags=-s -w'];

/**
 * Takes minutes the first time. The versions share most of their dependencies through Go's build cache.
 * @returns the folder with etcd, etcdctl and etcdutl, statically linked like the official ones
 * @throws Error without Go or a network
 */
export function buildEtcd(minor: string, arch: Arch): Promise<string> {
  const module = join(SETUP, 'etcd-modules', minor);
  return once(`etcd-built-${minor}-${arch}`, describeBuild(module), async (folder) => {
    await buildTools(`etcd ${minor}`, module, folder, arch);
    await rename(join(folder, 'server'), join(folder, 'etcd'));
  });
}

/** @returns the program's path @throws Error without Go or a network */
export async function buildCrictl(): Promise<string> {
  const module = join(SETUP, 'crictl-module');
  return join(
    await once('crictl', describeBuild(module), (folder) => buildTools('crictl', module, folder, 'amd64')),
    'crictl',
  );
}

const describeBuild = (module: string) => ({
  pins: ['go.mod', 'go.sum'].map((file) => readFileSync(join(module, file), 'utf8')),
  FLAGS,
});

async function buildTools(name: string, module: string, folder: string, arch: Arch): Promise<void> {
  requireNetwork(name);
  const go = await findGo(module);
  console.error(`building ${name} with Go (a few minutes, only the first time)…`);
  const variables = ['CGO_ENABLED=0', `GOARCH=${arch}`];
  await must('env', [...variables, go, 'build', ...FLAGS, '-o', `${folder}/`, 'tool'], {
    cwd: module,
    timeoutMs: 1_800_000,
  });
}

async function findGo(module: string): Promise<string> {
  // Fails if the installed Go is too old for the module.
  const installed = await run('go', ['list', '-m'], { cwd: module }).catch(() => undefined);
  if (installed?.code === 0) return 'go';
  const folder = await findCondaPackage('go-nocgo', GO_VERSION);
  if (folder === undefined) throw new Error(`install Go ${GO_VERSION} or later, or micromamba`);
  return join(folder, 'go');
}
