/** Hosts whose facts script is replaced: each inspection gives new facts, as a real one does. */

import { beforeEach, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import type { HostFacts } from '../../src/base/facts.ts';
import { gather } from '../../src/engine/gather.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { newWorld, packageDefault, readyFacts, stopsOf } from '../plan/fixtures.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const inspect = vi.fn<(host: string, questions: object) => HostFacts>();
vi.mock('../../src/hosts/facts.ts', () => ({
  gatherFacts: async ({ host }: Transport, questions: object) => inspect(host, questions),
}));
vi.mock('../../src/health/stored-keys.ts', () => ({ countStoredKeys: async () => 0 }));
vi.mock('../../src/health/connectivity.ts', () => ({ dialMatrix: async () => [] }));

const { input } = newWorld();
const { profile } = input;
const [first = '', second = ''] = profile.hosts.map(({ name }) => name);

/** The second host dials the first one from another address, whose names only a second inspection of the first host can find. */
const look = (host: string): HostFacts => ({
  ...readyFacts(profile, host),
  ...(host === first && { etcdProcesses: [packageDefault({ keyCount: undefined })] }),
  ...(host === second && { sources: { [profile.hosts[0]?.address ?? '']: '10.9.9.9' } }),
});

const run = (more: Partial<Parameters<typeof gather>[0]> = {}) =>
  gather({
    profile,
    transports: new Map(profile.hosts.map(({ name }) => [name, fakeTransport(name)])),
    emit: () => {},
    signal: new AbortController().signal,
    ...more,
  });

beforeEach(() => {
  inspect.mockReset().mockImplementation(look);
});

it('the keys of a package’s default member are counted in each inspection', async () => {
  const gathered = await run();
  expect(inspect.mock.calls.filter(([host]) => host === first)).toHaveLength(2);
  expect(stopsOf(planCluster({ ...input, ...gathered }))).not.toContain('foreign-etcd');
});

it('a host that fails in its second inspection is unreachable', async () => {
  inspect.mockImplementation((host) => {
    if (inspect.mock.calls.filter(([each]) => each === first).length < 2 || host !== first) return look(host);
    throw new WizardError('connect', 'The connection was lost.', { host });
  });
  const { facts, unreachable } = await run();
  expect(unreachable).toMatchObject([{ host: first }]);
  expect(facts.map(({ host }) => host)).not.toContain(first);
});

it('reports each host, and looks for newer packages only before an upgrade', async () => {
  const emit = vi.fn();
  for (const packages of [undefined, 'upgrade'] as const) {
    inspect.mockClear();
    await run({ emit, allowed: { packages } });
    expect('upgrades' in (inspect.mock.lastCall?.[1] ?? {})).toBe(packages === 'upgrade');
    for (const { name } of profile.hosts)
      expect(emit).toHaveBeenCalledWith({ type: 'host', host: name, state: 'facts' });
    emit.mockClear();
  }
});
