/** When an operation counts as running on this computer. */
import { mkdtemp, readdir, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Interaction } from '../../src/plan/interaction.ts';
import type { Plan } from '../../src/plan/types.ts';
import { findRunning, markRunning } from '../../src/state/running.ts';

const NOW = Date.UTC(2026, 0, 1);
/** Above the highest process ID of Linux and macOS. */
const ENDED_PID = 2 ** 30;
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'marks-'));
  vi.useFakeTimers({ now: NOW, toFake: ['Date', 'setInterval', 'clearInterval'] });
});
afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true, force: true });
});

async function leaveMark(pid: number, ageMs = 0): Promise<void> {
  const [path, time] = [join(folder, `running-${pid}`), new Date(NOW - ageMs)];
  await writeFile(path, 'etcd-wizard member add\n');
  await utimes(path, time, time);
}

/** @returns the marks while the run works */
function run(...answers: boolean[]): Promise<string[]> {
  const interaction = { acceptPlan: async () => answers.shift() } as unknown as Interaction;
  return markRunning({ folder, command: 'etcd-wizard restart lab' }, interaction, async ({ acceptPlan }) => {
    for (const answer of [...answers]) expect(await (acceptPlan as (plan: Plan) => unknown)({} as Plan)).toBe(answer);
    return readdir(folder);
  });
}

it.each([
  ['a live process that has just touched it', process.pid, 29_000, 'member add'],
  ['a live process that has not touched it for 30 seconds', process.pid, 30_000, undefined],
  ['a process that was killed a moment ago', ENDED_PID, 0, undefined],
])('reads the mark of %s', async (_title, pid, ageMs, command) => {
  await leaveMark(pid, ageMs);
  expect(await findRunning(folder)).toBe(command);
});

it('ignores a mark that is listed, but whose file is gone', async () => {
  await symlink('gone', join(folder, `running-${process.pid}`));
  expect(await findRunning(folder)).toBeUndefined();
});

it('removes the marks of ended runs and its own, but not that of another window', async () => {
  await leaveMark(ENDED_PID);
  await leaveMark(process.ppid);
  expect(await run(true)).toContain(`running-${process.pid}`);
  expect(await readdir(folder)).toEqual([`running-${process.ppid}`]);
});

it('does not mark a declined plan', async () => {
  expect(await run(false)).toEqual([]);
});

it('leaves the mark of another run in this process alone if its own plan is declined', async () => {
  await leaveMark(process.pid);
  await run(false);
  expect(await findRunning(folder)).toBe('member add');
});

it('stops refreshing its mark after a run with two plans', async () => {
  await run(true, true);
  expect(vi.getTimerCount()).toBe(0);
});
