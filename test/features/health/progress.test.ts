/** Every view of a cluster's health tells a running operation from an interrupted one, and shows a rotation that waits. */
import { spawnSync } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { readdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster, START } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const RESTART = 'etcd-wizard restart lab';

const readJson = async (line: string) => JSON.parse((await cluster.run([...line.split(' '), '--json'])).stdout);
const checkHome = () => createAppServices(fakeIo(cluster.path)).checkStatus('lab', new AbortController().signal);
const beginRestart = () =>
  cluster.state.operations.begin({ kind: 'restart', command: RESTART, begunAt: 0, members: [], decided: {} });
const listMarks = async () => (await readdir(cluster.state.folder)).filter((name) => name.startsWith('running-'));

it('shows an operation in another window as running, and offers no way to start it again', async () => {
  const pause = new EventEmitter();
  const reached = once(pause, 'reached');
  const { answer } = cluster.hosts.pi2;
  cluster.hosts.pi2.answer = async (request) => {
    if (request.script.includes(START)) {
      pause.emit('reached');
      await once(pause, 'released');
    }
    return answer(request);
  };
  await beginRestart();
  const restart = operateInApp(cluster, { kind: 'resume' }, { accepts: true });
  await Promise.race([reached, restart]);
  try {
    const { findings } = await readJson('plan lab');
    expect(findings).toMatchObject([{ id: 'operation-unfinished', remedy: [] }]);
    const health = await readJson('health lab');
    expect(health).toMatchObject({ running: { name: 'restart' }, unfinished: [{ command: RESTART }] });
    for (const line of ['health lab', 'doctor lab', 'certs list lab']) {
      const shown = await cluster.show(line);
      expect(shown).toContain(health.running.what);
      expect(shown).not.toContain(RESTART);
    }
    const status = await checkHome();
    expect([status.remark, status.unfinished]).toEqual([health.running.what, undefined]);
    expect(await operateInApp(cluster, { kind: 'resume' })).toMatchObject({ outcome: 'declined', steps: [] });
  } finally {
    pause.emit('released');
    await restart;
  }
  expect(await listMarks()).toEqual([]);
  expect(await readJson('health lab')).not.toHaveProperty('running');
});

const endedPid = spawnSync(process.execPath, ['--version']).pid;

it.each([
  ['was interrupted, or belongs to an earlier release', undefined, 0],
  ...variants(['was killed', endedPid, 0]),
  ['has left its process ID to another process', process.ppid, -60_000],
  ['ended before the computer booted into the past', process.ppid, 3_600_000],
])('offers to finish an operation that %s', async (_, pid, offsetMs) => {
  await beginRestart();
  if (pid !== undefined) {
    const [path, time] = [join(cluster.state.folder, `running-${pid}`), new Date(Date.now() + offsetMs)];
    await writeFile(path, 'etcd-wizard restart\n');
    await utimes(path, time, time);
  }
  await cluster.expectRun('health lab', 0, RESTART);
  expect(await checkHome()).toHaveProperty('unfinished');
  if (pid !== endedPid) return;
  expect(await operateInApp(cluster, { kind: 'resume' }, { accepts: true })).toMatchObject({ outcome: 'healthy' });
  expect(await listMarks()).toEqual([]);
});

variant('shows a rotation that waits between its phases, without a change of exit codes', async () => {
  const command = 'etcd-wizard certs rotate-ca lab';
  await cluster.expectRun('certs rotate-ca lab --yes', 0, 'phase 1 of 3');
  for (const line of ['health lab', 'doctor lab']) await cluster.expectRun(line, 0, ['phase 1 of 3', command]);
  await expectMenu(cluster, [], 'phase 1 of 3', command);
  const health = await readJson('health lab');
  expect(health).toMatchObject({ state: 'healthy', waitingRotation: { command } });
  expect(health).not.toHaveProperty('unfinished');
  expect(await checkHome()).toMatchObject({ waitingRotation: { command } });
});
