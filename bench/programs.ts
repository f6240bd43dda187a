/** Counts the programs that a command starts on hosts, by tracing their sshd. Tracing is slow: never time such a run. */
import { readFile } from 'node:fs/promises';
import type { Host } from '../test/lab/host.ts';
import { must, start, waitFor } from '../test/setup/process.ts';

/**
 * Every successful execve below sshd counts: also those of the login, of sudo, and of a wrapper such as `timeout`.
 * @returns the paths of the programs on the host that started the most
 */
export async function listPrograms(hosts: readonly Host[], work: () => Promise<unknown>): Promise<string[]> {
  const pids = await Promise.all(hosts.map(findSshd));
  const options = ['--follow-forks', '--successful-only', '--trace=execve', '--signal=none'];
  const tracers = pids.map((pid) => start('strace', [...options, `--attach=${pid}`], { timeoutMs: 0 }));
  try {
    await waitFor('strace has attached', async () => tracers.every((each) => each.output().includes('attached')));
    await work();
  } finally {
    for (const { child } of tracers) child.kill('SIGINT');
  }
  const traces = await Promise.all(tracers.map(({ done }) => done));
  const lists = traces.map(({ stderr }) => stderr.match(/(?<=execve\(")[^"]+/g) ?? []);
  if (lists.some((list) => list.length === 0)) throw new Error('strace saw no program on a host');
  return lists.reduce((most, list) => (list.length > most.length ? list : most));
}

async function findSshd({ ns, name }: Host): Promise<string> {
  for (const pid of (await must('ip', ['netns', 'pids', ns])).trim().split('\n')) {
    const title = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    if (/^sshd.*\[listener\]/.test(title)) return pid;
  }
  throw new Error(`${name} has no sshd`);
}
