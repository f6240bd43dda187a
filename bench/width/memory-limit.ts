/** Runs the wizard with no more memory than the manual asks for. */
import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createGroup, inGroup } from '../../test/lab/cgroup.ts';
import { CLI } from '../../test/lab/cli.ts';
import { run } from '../../test/setup/process.ts';
import { limitRow, type Row } from '../report.ts';
import type { Setup } from '../setup.ts';
import { MAX_MB } from './rows.ts';

const SAMPLE_MS = 20;

/**
 * The limit covers child processes and cached files. The row has the anonymous memory, which the kernel cannot reclaim: etcd maps
 * its whole database, so its resident size says little.
 * @param proof part of the output, which shows that no work was skipped
 */
export async function limitedMemoryRow({ lab, env }: Setup, args: readonly string[], proof: string): Promise<Row> {
  const folders = (await createGroup(`${lab.ns}-memory`)).map(dirname);
  // cgroup v2 has the first file, v1 the second.
  const limit = folders
    .flatMap((folder) => [join(folder, 'memory.max'), join(folder, 'memory.limit_in_bytes')])
    .find((file) => existsSync(file));
  if (limit === undefined) throw new Error('the memory controller of cgroups is not enabled');
  await writeFile(limit, String(MAX_MB * 1e6));
  const folder = dirname(limit);
  let peakBytes = 0;
  const sampling = setInterval(() => {
    const [, bytes] = /^(?:anon|rss) (\d+)/m.exec(readFileSync(join(folder, 'memory.stat'), 'utf8')) ?? [];
    peakBytes = Math.max(peakBytes, Number(bytes));
  }, SAMPLE_MS);
  const command = lab.controller.command(process.execPath, [CLI, '--yes', ...args]).flat();
  const { code, stdout, stderr } = await run(...inGroup([join(folder, 'cgroup.procs')], command), {
    cwd: lab.controller.home,
    env: lab.controller.env(env),
    timeoutMs: 300_000,
  }).finally(() => clearInterval(sampling));
  if (code !== 0 || !stdout.includes(proof)) throw new Error(`under a memory limit: exit ${code}\n${stdout}${stderr}`);
  return limitRow(
    `… anonymous memory with child processes, in a cgroup of ${MAX_MB} MB`,
    peakBytes / 1e6,
    MAX_MB,
    'MB',
  );
}
