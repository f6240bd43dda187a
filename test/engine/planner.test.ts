/** What a run finds out for its plan only if that needs it. The plans are given, and no host is connected. */
import { mkdir, writeFile } from 'node:fs/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { sha256 } from '../../src/base/sha256.ts';
import { createFacts } from '../../src/ca/types.ts';
import { renderHostRenewal } from '../../src/ca/vault/host-renewal.ts';
import { gather, inspectFormerHost } from '../../src/engine/gather.ts';
import type { ConvergeOptions } from '../../src/engine/options.ts';
import { createPlanner } from '../../src/engine/planner.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { PlanInput } from '../../src/plan/input.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { RequestHome } from '../features/request-home.ts';
import { serveChanging } from '../health/changing-members.ts';
import { makeAuthority } from '../health/cluster.ts';
import { JOBS } from '../plan/fixtures.ts';
import { fakeTransport } from '../support/fake-transport.ts';
import { formatEmptyReport } from './empty-report.ts';

const { state } = new RequestHome();
const { signal } = new AbortController();

interface Given extends Partial<ConvergeOptions> {
  changes?: Record<string, unknown>;
  signs?: 'now' | 'requests';
  /** Its member is adopted, and has no TLS; absent: this machine cannot ask it. */
  member?: 'serves';
}

/** @returns what the last plan was made of, and what was examined for it */
async function prepare(plan: object, { changes, signs, member, ...more }: Given = {}) {
  const [server] = (await serveChanging([{}])).servers;
  if (member) await state.saveAdopted({ m1: { settings: {} } }, 1);
  const inputs: PlanInput[] = [];
  const examined: unknown[] = [];
  const replace = ({ input }: { input: PlanInput }) => inputs.push(input) && { findings: [], actions: [], ...plan };
  const options = {
    profile: profileOf({ hosts: [{ name: 'm1', address: '127.0.0.1', clientPort: server?.port }], ...changes }),
    state,
    signal,
    jobs: JOBS,
    takeOver: [],
    profileName: 'lab',
    now: () => 0,
    operation: { allowed: {}, plan: { replace } },
    archives: {
      examine: async (needed: Map<string, string[]>) => examined.push(...needed) && { found: {}, findings: [] },
    },
    ...more,
  };
  const inspect = async (leaves: unknown) => examined.push(leaves) && createFacts('Root', signs);
  await (await createPlanner(options as never, new Map(), [], { inspect } as never, 'STAMP'))();
  return { input: inputs.at(-1), examined };
}

describe('the input of a plan', () => {
  it('has checksums in the place of secrets', async () => {
    const { input } = await prepare({}, { copySecrets: { password: 'pw' } });
    expect(Object.values(input?.copySecrets ?? {})).toEqual([sha256('pw')]);
  });

  it('has the archives that are to be sent', async () => {
    const { input, examined } = await prepare({ actions: [{ kind: 'send-archive', host: 'm1', arch: 'arm64' }] });
    expect(examined).toEqual([['arm64', ['m1']]]);
    expect(input?.archives).toEqual({ found: {}, findings: [] });
  });

  it.each([
    ['a first setup', {}, [], true],
    ['a cluster that runs', { member: 'serves' }, [], false],
    ['an upgrade from a computer without a record', {}, [{ id: 'upgrade', severity: 'note' }], false],
  ] as const)('may have another release only in a first setup: %s', async (_, given, findings, expected) => {
    const examine = vi.fn(async (..._parts: unknown[]) => ({ found: {}, findings: [] }));
    const actions = [{ kind: 'send-archive', host: 'm1', arch: 'arm64' }];
    await prepare({ actions, findings }, { ...given, archives: { examine } as never });
    expect(examine.mock.calls.map(([, , isSetup]) => isSetup)).toEqual([expected]);
  });

  it.each([
    ['serves', false],
    [undefined, undefined],
  ] as const)('of an upgrade knows from a member that %s whether users are on: %s', async (member, usesAuth) => {
    const { input } = await prepare({ findings: [{ id: 'upgrade', severity: 'note' }] }, { member });
    expect(input).toBeDefined();
    expect(input?.usesAuth).toBe(usesAuth);
  });
});

it.each([
  ['no other run has released its lock', 'one', 1],
  ['another run has released it since', 'two', 2],
  ['its lock tells nothing', undefined, 2],
])('under the lock a host is inspected again only if needed: %s', async (_, lastRelease, expected) => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  let inspections = 0;
  const host = fakeTransport('pi1', () => {
    inspections += 1;
    return { stdout: formatEmptyReport('released\tone\n') };
  });
  const operation = { allowed: {}, plan: { replace: () => ({ findings: [], actions: [] }) } };
  // No ports are dialled for an embedded cluster.
  const embedded = { root: '/embedded' };
  const options = {
    profile: profileOf(),
    state,
    signal,
    takeOver: [],
    profileName: 'lab',
    now: () => 0,
    emit() {},
    operation,
    embedded,
  };
  const planNow = await createPlanner(options as never, new Map([['pi1', host]]), [], {} as never, 'STAMP');
  await planNow();
  await planNow([{ host: 'pi1', lastRelease }]);
  expect(inspections).toBe(expected);
});

describe('a host whose inspection', () => {
  const profile = profileOf();
  const fail = (error: WizardError) => new Map([['pi1', fakeTransport('pi1', () => Promise.reject(error))]]);
  const former = { profile, signal, operation: { formerHost: profile.hosts[0] } } as ConvergeOptions;

  it('fails is unreachable, or left out if it has left', async () => {
    const transports = fail(new WizardError('remote', 'It broke.', { why: 'Why.', next: ['Do this.'] }));
    const events: RunEvent[] = [];
    expect(await gather({ profile, transports, signal, emit: (event) => events.push(event) })).toEqual({
      facts: [],
      dials: [],
      unreachable: [{ host: 'pi1', reason: 'It broke. Why.', next: ['Do this.'] }],
    });
    expect(events).toEqual([{ type: 'host', host: 'pi1', state: 'failed', detail: 'It broke.' }]);
    expect(await inspectFormerHost(former, transports)).toBeUndefined();
  });

  it('is interrupted ends the run', async () => {
    const error = new WizardError('interrupted', 'Interrupted.');
    await expect(gather({ profile, transports: fail(error), signal, emit: () => expect.fail() })).rejects.toBe(error);
    await expect(inspectFormerHost(former, fail(error))).rejects.toBe(error);
  });
});

it.each([true, false])('hosts that renew from Vault get its CA if the profile names one: %s', async (hasCaFile) => {
  const { caPem } = await makeAuthority();
  const caFile = `${state.folder}/vault-ca.pem`;
  await mkdir(state.folder, { recursive: true });
  await writeFile(caFile, caPem);
  const vault = {
    address: 'https://vault.invalid',
    auth: 'approle',
    roleId: '{host}',
    renewOnHosts: true,
    roles: { server: 'server', peer: 'peer', client: 'client' },
    ...(hasCaFile && { caFile }),
  } as const;
  const profile = profileOf({ ca: { source: 'vault', vault } });
  const connect = (name: string, records: string) =>
    [name, fakeTransport(name, () => ({ stdout: formatEmptyReport(records) }))] as const;
  const inputs: PlanInput[] = [];
  const options = {
    // No ports are dialled for an embedded cluster.
    profile,
    state,
    signal,
    jobs: JOBS,
    takeOver: [],
    profileName: 'lab',
    now: () => 0,
    emit() {},
    embedded: { root: '/embedded' },
    operation: { allowed: {}, plan: { replace: () => ({ findings: [], actions: [] }) } },
    onPlanned: (input: PlanInput) => inputs.push(input),
  };
  const hosts = new Map([connect('pi1', 'package\tapk\n'), connect('pi2', '')]);
  await (await createPlanner(options as never, hosts, [], {} as never, 'STAMP'))();
  const render = (host: string, isAlpine: boolean) =>
    renderHostRenewal({
      profile,
      vault: profile.ca.vault as never,
      host,
      isAlpine,
      init: inputs[0]?.facts[0]?.init as never,
      caPem: hasCaFile ? `${caPem.trim()}\n` : undefined,
    });
  expect(inputs[0]?.hostRenewals).toEqual({ pi1: render('pi1', true), pi2: render('pi2', false) });
});
