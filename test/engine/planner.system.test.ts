/** When a plan is made anew, against hosts whose facts script is replaced. */
import { beforeEach, expect, it, vi } from 'vitest';
import type * as Gather from '../../src/engine/gather.ts';
import { type ConvergeOptions, REPLAY } from '../../src/engine/options.ts';
import { createPlanner, type PlanNow } from '../../src/engine/planner.ts';
import type { HeldLock } from '../../src/hosts/lock.ts';
import { newWorld } from '../plan/fixtures.ts';

const { input } = newWorld();
const names = input.profile.hosts.map(({ name }) => name);

/** When the hosts' locks were last released, as their next inspection reports it: at another time on each. */
let lastRelease: string | undefined;
const onHost = (host: string, release: string | undefined): string | undefined => release && `${release} on ${host}`;
const look = vi.fn(async () => ({
  ...input,
  facts: input.facts.map((facts) => ({ ...facts, lastRelease: onHost(facts.host, lastRelease) })),
}));
vi.mock('../../src/engine/gather.ts', async (load) => ({ ...(await load<typeof Gather>()), gather: () => look() }));
vi.mock('../../src/state/cluster.ts', () => ({ readMemberAccess: async () => undefined }));

const locks = (release: string | undefined, host = names[0] ?? ''): Pick<HeldLock, 'host' | 'lastRelease'>[] =>
  names.map((name) => ({
    host: name,
    lastRelease: onHost(name, name === host ? release : lastRelease),
  }));

let planNow: PlanNow;
beforeEach(async () => {
  lastRelease = '12:00:00.5';
  look.mockClear();
  const options = {
    profile: input.profile,
    profileName: 'homelab',
    state: {
      read: async () => input.state,
      readClientPlaces: async () => input.clientPlaces,
      cas: {},
      clientLog: { read: async () => [] },
      installedClients: { read: async () => [] },
    },
    takeOver: [],
    operation: REPLAY,
    now: () => input.now,
    signal: new AbortController().signal,
  };
  const source = { inspect: async () => ({ signs: 'now', findings: [] }) };
  planNow = await createPlanner(options as never as ConvergeOptions, new Map(), [], source as never, 'stamp');
  await planNow();
  expect(look).toHaveBeenCalledTimes(1);
});

it('hosts are not read again where no other run has released a lock since', async () => {
  const before = await planNow(locks('12:00:00.5'));
  expect(before.actions).not.toEqual([]);
  expect(look).toHaveBeenCalledTimes(1);
});

it.each([
  ['another run has released one of the locks', '12:00:00.7'],
  ['a host does not say when its lock was released', undefined],
])('hosts are read again where %s', async (_, release) => {
  await planNow(locks(release));
  expect(look).toHaveBeenCalledTimes(2);
});

it('hosts are read again where the inspection met the lock of another run', async () => {
  lastRelease = undefined;
  await planNow();
  await planNow(locks('12:00:00.7'));
  expect(look).toHaveBeenCalledTimes(3);
});

it('hosts are read again where the plan was thought over for long', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 11_000);
  await planNow(locks('12:00:00.5'));
  expect(look).toHaveBeenCalledTimes(2);
  now.mockRestore();
});

it('hosts are read again after a part of the plan was applied', async () => {
  await planNow(locks('12:00:00.5'));
  await planNow();
  expect(look).toHaveBeenCalledTimes(2);
});
