/** What a run does with differences from the hosts that it must not apply. The hosts are fakes. */
import { expect, it } from 'vitest';
import type { Allowed } from '../../src/plan/allowed.ts';
import { planKeepingSettings } from '../../src/plan/applied/keep-settings.ts';
import type { Plan } from '../../src/plan/types.ts';
import { listDifferences } from '../../src/profile/differences.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { healthyWorld, stopMember, stopsOf, type World } from './fixtures.ts';

type Edit = (profile: Profile) => unknown;

/** @param edit makes the wanted profile, and `claim` the settings that the hosts say are in effect */
function plan({ input }: World, edit: Edit, allowed: Allowed = {}, claim?: Edit): Plan {
  const [profile, effectiveSettings] = [structuredClone(input.profile), structuredClone(input.profile)];
  edit(profile);
  claim?.(effectiveSettings);
  const keptSettings = listDifferences(effectiveSettings, profile);
  const scope = { effectiveSettings, keptSettings, nextCommand: 'etcd-wizard replay homelab' };
  return planKeepingSettings({ ...input, profile, allowed }, undefined, scope);
}

const listIds = ({ actions }: Plan) => actions.map(({ id }) => id);
const setsFlag: Edit = ({ etcd }) => Object.assign(etcd, { extraArgs: { 'log-level': 'debug' } });
const setsMetrics: Edit = ({ etcd }) => Object.assign(etcd, { metricsUrl: 'http://127.0.0.1:2391' });
const setsBoth: Edit = (profile) => [setsFlag(profile), setsMetrics(profile)];

it.each<[string, Edit, string]>([
  ['a flag', setsFlag, ''],
  ['a new client', ({ certificates }) => certificates.clients.push({ commonName: 'app' }), ''],
  ['a DNS name', ({ hosts }) => hosts[1]?.dnsNames.splice(0, 1, 'other.home'), ''],
  ['a setting that it cannot take from the hosts', setsMetrics, 'settings-differ'],
  ['such a setting beside a flag', setsBoth, 'settings-differ'],
])('a run does not apply %s', (_title, edit, stops) => {
  const result = plan(healthyWorld(), edit);
  expect([listIds(result), stopsOf(result)]).toEqual([[], stops]);
});

it.each<[string, Allowed, string[], string]>([
  ['a repair starts', { repairs: true }, ['restart:pi2'], ''],
  ['another run stops for', {}, [], 'settings-differ'],
])('%s a stopped member whose files it cannot write', (_title, allowed, ids, stops) => {
  const world = healthyWorld();
  stopMember(world, 'pi2');
  const result = plan(world, setsMetrics, allowed);
  expect([listIds(result), stopsOf(result)]).toEqual([ids, stops]);
});

it('does not sign a name that only the hosts’ record has', () => {
  const claim: Edit = ({ hosts }) => hosts[1]?.dnsNames.push('bank.example');
  expect(listIds(plan(healthyWorld(), () => undefined, {}, claim))).toEqual([]);
});
