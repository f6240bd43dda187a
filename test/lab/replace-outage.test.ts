/** `member replace` when all etcds die between its plan and its lock, judged by the invariants of the life cycle. */

import { afterAll, expect, it } from 'vitest';
import { Cluster } from './life-cycle/cluster.ts';
import { runWithOutage } from './life-cycle/faults.ts';
import { expectInvariants, expectRestartAtOnce } from './life-cycle/invariants.ts';

let cluster: Cluster;
afterAll(() => cluster?.stop());

it('never starts the replaced member empty under its old ID', { timeout: 15 * 60_000 }, async () => {
  cluster = await Cluster.start('package', false, 'self-signed');
  await cluster.run('replay', 'homelab', '--yes');
  await expectInvariants(cluster);
  cluster.startWriting();
  expect(await runWithOutage(cluster, ['member', 'replace', 'homelab', 'pi2'])).toContain('finished by the same');
  await expectInvariants(cluster);
  await expectRestartAtOnce(cluster);
});
