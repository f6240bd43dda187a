import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listSnapshots, openSnapshot } from '../../../src/features/snapshots/proposals.ts';
import { REFUSE_PROMPTS } from '../../../src/frontends/headless.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');

const environment = { HOME: cluster.path, PATH: process.env.PATH };
const access = { interaction: REFUSE_PROMPTS, signal: new AbortController().signal };
const io = { environment, paths: controllerPaths(environment), secrets: {}, ...access } as unknown as CommandIo;
const profile = join(cluster.path, 'lab.yaml');

it('proposes the snapshots of this cluster, the newest first, also those from before upgrades', async () => {
  const folder = process.cwd();
  process.chdir(cluster.path);
  onTestFinished(() => process.chdir(folder));
  const before = join(io.paths.state, 'lab/snapshots');
  await mkdir(before, { recursive: true });
  const name = (prefix: string, day: number) => `${prefix}-202612${day}T143000Z-r12${day}-0a1b2c3d4e5f.db`;
  for (const file of [name('lab-pi1', 18), name('lab', 20), name('lab-2', 19), 'lab.db'])
    await writeFile(file, 'x'.repeat(1000));
  await writeFile(join(before, name('lab', 19)), '');
  const { proposals, warning } = await listSnapshots(io, profile, access);
  expect(proposals.map(({ value }) => value)).toEqual([
    `./${name('lab', 20)}`,
    join(before, name('lab', 19)),
    `./${name('lab-pi1', 18)}`,
  ]);
  expect(proposals[1]?.text).toMatch(/^2026-12-19 14:30 UTC +revision 1219 +0 B +before an upgrade$/);
  // Their host keys are unknown.
  expect(warning).toContain('pi1, pi2');
});

it('compares the keys of a snapshot with the cluster, or says why it cannot', async () => {
  const { keys, members } = cluster.etcd;
  keys.set('app/a', 'before').set('app/b', 'before');
  const file = join(cluster.path, 'lab.db');
  await writeFile(file, cluster.etcd.formatSnapshot());
  keys.delete('app/a');
  const open = () => openSnapshot(io, profile, file, access);
  const { table, ...found } = await open();
  expect([...table.keys()]).toEqual(['app/a', 'app/b']);
  expect(found).toEqual({ changes: new Map([['app/a', 'deleted']]) });
  for (const member of members) member.isDown = true;
  expect(await open()).toEqual({ table, problem: expect.stringMatching(/lab|pi1/) });
});
