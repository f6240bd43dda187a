/** Clusters that 1.7.0 has upgraded to etcd 3.6: before and after the restart that loses their voters. */
import { describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { findNewestPatch } from '../../src/etcd/release-table.ts';
import type { ClusterHealth } from '../../src/health/types.ts';
import { ids } from '../doctor/faults.ts';
import { findEtcd } from '../setup/etcd.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';
import { Cluster, type History } from './voters.ts';

const binaries = await Promise.all((['3.5-latest', '3.6', '3.7'] as const).map(findEtcd));
const cli = await findRelease(VERSION_1_7);

async function upgradeWithRelease(history: History, restarts: number): Promise<Cluster> {
  const cluster = await Cluster.build('3.5', history, cli);
  await cluster.run(`upgrade homelab --to ${findNewestPatch('3.6')}`);
  await cluster.waitForVersion('3.6');
  if (restarts > 0) await cluster.cutPower();
  // Only pi1 is certain to be a voter after the second one.
  if (restarts > 1) await cluster.cutPower([0]);
  // The faulty snapshot comes with the first restart.
  const files = await cluster.lab.host(0).sh('ls /var/lib/etcd/homelab/member/snap');
  expect(files.includes('.snap'), files).toBe(restarts > 0);
  cluster.cli = undefined;
  return cluster;
}

describe.skipIf(binaries.includes(undefined) || !cli)('a cluster that 1.7.0 has upgraded', { timeout: 900_000 }, () => {
  it.each([
    ['replay', 0],
    ['restart', 1],
  ])('keeps its voters after a %s, with %i earlier restarts', async (command, restarts) => {
    const cluster = await upgradeWithRelease('grown from one', restarts);
    await cluster.run(`${command} homelab`);
    await cluster.cutPower();
    await cluster.cutPower();
    await cluster.expectThreeVoters();
  });

  it.each<History>(['grown from one', 'with a replaced member', 'with a removed member'])(
    'is recovered with the printed steps once it has lost them: %s',
    async (history) => {
      const cluster = await upgradeWithRelease(history, 2);
      const health: ClusterHealth = JSON.parse((await cluster.run('--json health homelab --once', 3)).stdout);
      expect(health.members.filter(({ sample }) => sample.hasWrongVoters)).toHaveLength(1);
      expect(health.mayFail).toBe(0);
      const diagnosis: Diagnosis = JSON.parse((await cluster.lab.run(['--json', 'doctor', 'homelab'])).stdout);
      expect(ids(diagnosis)[0]).toBe('voters-differ');

      const report = (await cluster.lab.run(['doctor', 'homelab', '--verbose'])).stdout;
      const [save = '', restore = ''] = report.match(/(?<=etcd-wizard )snapshot (?:save|restore) .*/g) ?? [];
      expect(restore, report).toContain('<file>');
      const restart = await cluster.lab.run(['--json', 'restart', 'homelab', '--yes']);
      expect(restart.code).not.toBe(0);
      expect(restart.stdout).not.toContain('unsafe-plan');
      await cluster.run(`${restore.replace('<file>', await cluster.save(save))} --over homelab`);
      await cluster.expectThreeVoters();
    },
  );
});
