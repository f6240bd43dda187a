/** Whether a member may go back to its previous settings if its restart fails. The hosts are fakes. */
import { expect, it } from 'vitest';
import { withFallbacks } from '../../src/plan/fallback.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Action, Plan } from '../../src/plan/types.ts';
import { buildClusterView, type ClusterView } from '../../src/plan/view.ts';
import { filesOf, healthyWorld } from './fixtures.ts';

type Change = (plan: Plan, cluster: ClusterView) => unknown;

const getSettings = (plan: Plan) => filesOf(plan, 'pi2')?.files[0] ?? expect.fail();
const updatesMember =
  (host: string): Change =>
  ({ actions }) =>
    actions.unshift({ id: `member-update:${host}`, kind: 'member-update', host } as Action);
const addsRevocations: Change = (plan, { hosts }) => {
  const { content } = getSettings(plan);
  if (content.kind === 'text') content.text += `ETCD_CLIENT_CRL_FILE=${hosts[1]?.layout.revocations}\n`;
};

it.each<[string, Change, string]>([
  ['only a setting changes', () => undefined, 'goes back'],
  ['another member gets a new address', updatesMember('pi1'), 'goes back'],
  ['it gets a new address', updatesMember('pi2'), 'new-identity'],
  ['the cluster is restored', (_, { input }) => Object.assign(input.allowed, { newToken: 'new' }), 'new-identity'],
  ['it runs, but did not serve', (plan) => Object.assign(plan, { down: ['pi2'] }), 'was-down'],
  ['the cluster did not serve', (plan) => Object.assign(plan, { state: 'stopped' }), 'was-down'],
  ['the CA is being rotated', (_, { input }) => Object.assign(input.state, { rotation: {} }), 'new-trust'],
  ['its previous settings admit revoked clients', addsRevocations, 'new-trust'],
  ['its previous settings are unknown', (plan) => delete getSettings(plan).before, 'unsafe-settings'],
])('decides on a member’s previous settings if %s', (_title, change, expected) => {
  const { input } = healthyWorld();
  input.profile.etcd.extraArgs = { 'log-level': 'debug' };
  const [plan, cluster] = [planCluster(input), buildClusterView(input)];
  change(plan, cluster);
  const fallback = withFallbacks(cluster, plan).fallbacks?.['restart:pi2'];
  expect(Array.isArray(fallback) ? 'goes back' : fallback).toBe(expected);
});
