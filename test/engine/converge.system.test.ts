/** Runs whose plans are computed from facts in memory, and whose host accepts every script. */

import { expect, it, vi } from 'vitest';
import type { CaSource } from '../../src/ca/types.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import { fakeTransport } from '../support/fake-transport.ts';
// Loaded here, so that no test's time limit covers it.
import '../../src/engine/apply/run.ts';
import { converge } from '../../src/engine/converge.ts';
import { type ConvergeOptions, REPLAY } from '../../src/engine/options.ts';
import { newWorld } from '../plan/fixtures.ts';

const plans: Plan[] = [];
vi.mock('../../src/engine/planner.ts', () => ({ createPlanner: async () => async () => plans.shift() }));

/** A host whose package manager has no lists yet, so that etcd's version is only known once it is installed. */
async function runWithoutLists(): Promise<{ events: RunEvent[]; error: unknown }> {
  const { input } = newWorld({
    hosts: [{ name: 'pi1', address: '10.0.11.1' }],
    etcd: { extraArgs: { 'pre-vote': true } },
  });
  const [facts] = input.facts;
  if (facts === undefined) throw new Error('no host');
  const { etcd: _, ...bare } = facts;
  const unlisted = planCluster({ ...input, facts: [{ ...bare, package: { manager: 'apt', name: 'etcd-server' } }] });
  const installed = planCluster({
    ...input,
    facts: [{ ...facts, etcd: { path: '/usr/bin/etcd', version: '3.3.25' } }],
  });
  plans.splice(0, plans.length, unlisted, unlisted, installed);
  const events: RunEvent[] = [];
  const options = {
    profile: input.profile,
    profileName: 'homelab',
    state: {
      folder: '/nowhere',
      read: async () => input.state,
      journal: async () => {},
      saveResolved: async () => {},
      forgetProof: async () => {},
      acceptedWarnings: { mark: async (plan: Plan) => plan, add: async () => {} },
      cas: { writeTrusted: async () => {}, rotation: async () => undefined },
    },
    interaction: { acceptPlan: async () => true },
    emit: (event: RunEvent) => void events.push(event),
    signal: new AbortController().signal,
    connect: async () => new Map([['pi1', fakeTransport('pi1')]]),
    // Without locks.
    embedded: { root: '/nowhere' },
    takeOver: [],
    operation: REPLAY,
    authority: async () => ({ close: async () => {} }) as unknown as CaSource,
    record: async () => {},
    now: () => input.now,
  } as unknown as ConvergeOptions;
  const error = await converge(options).catch((thrown: unknown) => thrown);
  return { events, error };
}

it('a run stops if the version that it installed does not fit the profile', async () => {
  const { events, error } = await runWithoutLists();
  expect(error).toMatchObject({
    message: expect.stringContaining('etcd 3.3.25 does not recognize etcd.extraArgs.pre-vote'),
  });
  expect(events.filter(({ type }) => type === 'plan')).toHaveLength(2);
});

it('an action is reported before its commands', async () => {
  const { events } = await runWithoutLists();
  const reported = events.flatMap((event) =>
    event.type === 'action' ? [event.state] : event.type === 'log' ? [event.stream] : [],
  );
  expect([...new Set(reported)]).toEqual(['started', 'command', 'done']);
});
