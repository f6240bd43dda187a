import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findSnapshots, openSnapshot } from '../../../src/features/snapshots/proposals.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');

it('proposes the snapshots of this cluster, the newest first, also those from before upgrades', async () => {
  const home = await mkdtemp(join(tmpdir(), 'etcd-wizard-snapshots-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const before = join(home, 'etcd-wizard/homelab/snapshots');
  await mkdir(before, { recursive: true });
  const name = (cluster: string, day: number) => `${cluster}-202612${day}T143000Z-r12${day}-0a1b2c3d4e5f.db`;
  for (const file of [name('homelab-pi1', 18), name('homelab', 20), name('homelab-2', 19), 'homelab.db'])
    await writeFile(join(home, file), 'x'.repeat(1000));
  await writeFile(join(before, name('homelab', 19)), '');
  const paths = controllerPaths({ XDG_STATE_HOME: home });
  const found = await findSnapshots({ paths }, 'homelab', ['homelab', 'homelab-pi1'], home);
  expect(found.map(({ value }) => value)).toEqual([
    join(home, name('homelab', 20)),
    join(before, name('homelab', 19)),
    join(home, name('homelab-pi1', 18)),
  ]);
  expect(found[1]?.text).toBe('2026-12-19 14:30 UTC   revision 1219   0 B   before an upgrade');
});

it('compares the keys of a snapshot with the cluster, or says why it cannot', async () => {
  const { keys, members } = cluster.etcd;
  keys.set('app/a', 'before').set('app/b', 'before');
  const file = join(cluster.path, 'lab.db');
  await writeFile(file, cluster.etcd.formatSnapshot());
  keys.delete('app/a');
  const environment = { HOME: cluster.path, PATH: process.env.PATH };
  const io = { environment, paths: controllerPaths(environment), secrets: {}, signal: new AbortController().signal };
  const open = () => openSnapshot(io as unknown as CommandIo, join(cluster.path, 'lab.yaml'), file);
  const { table, ...found } = await open();
  expect([...table.keys()]).toEqual(['app/a', 'app/b']);
  expect(found).toEqual({ changes: new Map([['app/a', 'deleted']]) });
  for (const member of members) member.isDown = true;
  expect(await open()).toEqual({ table, problem: expect.stringMatching(/lab|pi1/) });
});
