/** Which members' databases a new quota is compared with. The hosts are fakes. */
import { expect, it } from 'vitest';
import type { Allowed } from '../../src/plan/allowed.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { healthyWorld } from './fixtures.ts';

const QUOTA = 2 ** 30;

it.each<[string, Record<string, number>, Allowed, string[]]>([
  ['each member’s own size', { pi1: QUOTA - 1, pi2: QUOTA, pi3: 1 }, {}, ['pi2']],
  ['the largest size for a member that reports none', { pi1: 1, pi2: QUOTA }, {}, ['pi2', 'pi3']],
  ['no size in a restore', { pi1: QUOTA }, { newToken: 'new-token' }, []],
])('a new quota is compared with %s', (_title, sizes, allowed, hosts) => {
  const { input } = healthyWorld();
  input.profile.etcd.extraArgs = { 'quota-backend-bytes': String(QUOTA) };
  const databases = Object.entries(sizes).map(([member, bytes]) => ({ member, bytes }));
  Object.assign(input.observed ?? {}, { databases });
  const { findings } = planCluster({ ...input, allowed });
  expect(findings.find(({ id }) => id === 'quota-too-small')?.hosts ?? []).toEqual(hosts);
});
