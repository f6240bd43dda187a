/** Members that are started or restarted beside others, and what keeps a run from going on. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import {
  assertMemberServes,
  assertQuorumWithout,
  hasQuorum,
  startMember,
  startPrepared,
  startTogether,
} from '../../../src/engine/apply/start.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import type { Action } from '../../../src/plan/types.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { type ChangingMember, serveChanging } from '../../health/changing-members.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { hurryDeadlines } from '../../support/fast.ts';
import { nameHosts } from '../test-hosts.ts';

type Start = Parameters<typeof startMember>[1];
const start = (host: string, version?: string): Start =>
  ({ id: `start:${host}`, host, kind: 'restart', commands: [], title: '', why: '', version }) as never;
/** Nothing is known of the members before their start. */
const UNKNOWN = new Map();
const LOG = ['{"level":"info","msg":"starting"}', ...Array.from({ length: 9 }, (_, line) => `line ${line}`)];

/** @param fails hosts whose service does not start */
async function prepare(
  fakes: readonly ChangingMember[],
  { fails = [] as string[], actions = [] as Partial<Action>[] } = {},
) {
  const { members, servers, target } = await serveChanging(fakes);
  const hosts = nameHosts(servers);
  const started: string[] = [];
  const context: Partial<ApplyContext> = {
    profile: profileOf({ hosts }),
    profileArg: 'lab',
    plan: { actions } as never,
    transports: new Map(members.map(({ name }) => [name, fakeTransport(name, () => ({}))])),
    service: {
      start: async ({ host }: { host: string }, { signal }: { signal: AbortSignal }) => {
        started.push(host);
        if (fails.includes(host)) throw new Error(`${host} is out of disk.`);
        if (fails.length > 0)
          await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
      },
      logs: async ({ host }: { host: string }) => {
        if (host === 'm2') throw new Error('No such unit.');
        return LOG;
      },
    } as never,
    state: { saveUnreadTrust: async () => undefined } as never,
    credentials: async () => target.credentials,
    plain: true,
    touched: new Set(),
    emit: () => {},
    signal: new AbortController().signal,
  };
  return { context: context as ApplyContext, started };
}

describe('members that start together', () => {
  it('do not wait for each other once one has failed, whose reason and logs are shown', async () => {
    const { context, started } = await prepare([{}, {}, {}], { fails: ['m3'] });
    const ends: Record<string, unknown> = {};
    const run = startTogether(
      context,
      ['m1', 'm2', 'm3'].map((host) => start(host)),
      async (_, { host }, work) => {
        await work().catch((thrown: Error) => {
          ends[host] = thrown.message;
          throw thrown;
        });
      },
      UNKNOWN,
    );
    await expect(run).rejects.toMatchObject({
      message: expect.stringContaining('m3 is out of disk.'),
      evidence: [
        ...LOG.slice(-8).map((line) => `m1: ${line}`),
        expect.stringMatching(/^m2: \(its log could not be read: .*No such unit\./),
        ...LOG.slice(-8).map((line) => `m3: ${line}`),
      ],
    });
    const abandoned = 'stopped waiting: another member failed';
    expect(ends).toMatchObject({ m1: abandoned, m2: abandoned });
    expect(started.sort()).toEqual(['m1', 'm2', 'm3']);
    expect([...context.touched].sort()).toEqual(['m1', 'm2', 'm3']);
  });

  it('are not blamed after an interruption', async () => {
    const { context } = await prepare([{}], { fails: ['m1'] });
    const run = startTogether(
      { ...context, signal: AbortSignal.abort() },
      [start('m1')],
      (_, _action, work) => work(),
      UNKNOWN,
    );
    const message = 'Interrupted while the members were starting.';
    await expect(run).rejects.toMatchObject({ code: 'interrupted', message, step: 'start', evidence: [] });
  });

  it('end the run if one of them runs another etcd', async () => {
    const { context } = await prepare([{}, { version: '3.5.9' }]);
    const run = startTogether(
      context,
      [start('m1', '3.6.1'), start('m2', '3.6.1')],
      (_, _action, work) => work(),
      UNKNOWN,
    );
    await expect(run).rejects.toMatchObject({ host: 'm2', message: 'm2 runs etcd 3.5.9, not 3.6.1.' });
  });
});

it('a member has to answer with its new certificates before the next one gets them', async () => {
  const { context } = await prepare([{}, {}]);
  await assertMemberServes(context, 'm2');
  const REST =
    'The remaining members were not changed. Its previous files are in /var/backups/etcd-wizard on that host.';
  await expect(assertMemberServes(context, 'm9')).rejects.toMatchObject({
    code: 'proof',
    message: 'm9 is not responding with its new certificates.',
    host: 'm9',
    step: 'renew',
    why: `No reason was reported. ${REST}`,
    next: ['etcd-wizard health lab'],
  });
});

it.each<[ChangingMember[], boolean]>([
  [[{ leader: 0 }, {}], true],
  [[{ leader: 0 }, { leader: 0 }], false],
])('members %j have a quorum if one of them reads with it: %s', async (fakes, expected) => {
  expect(await hasQuorum((await prepare(fakes)).context)).toBe(expected);
});

describe('the start of one member', () => {
  /** @param logs of each member */
  async function failWith(error: WizardError, logs: string[]) {
    const { context } = await prepare([{}]);
    const service = { ...context.service, start: () => Promise.reject(error), logs: async () => logs };
    return startMember({ ...context, service }, start('m1'), UNKNOWN).catch((thrown: unknown) => thrown);
  }

  it('that fails keeps its error, with the lines of the log that are no routine', async () => {
    const fields = { host: 'm1', step: 'start', why: 'It ended.' };
    const cause = new WizardError('start', 'No start.', fields);
    expect(await failWith(cause, ['odd', '{"level":"info"}'])).toMatchObject({
      ...fields,
      cause,
      evidence: ['m1: odd'],
    });
  });

  it.each(['connect', 'interrupted'] as const)('reads no logs after the error %s', async (code) => {
    const error = new WizardError(code, 'It ended.');
    expect(await failWith(error, ['odd'])).toBe(error);
  });

  it.each(['start', 'restart'] as const)('is a %s of its service, which reads the trusted CAs', async (kind) => {
    const { context } = await prepare([{}]);
    const calls: unknown[] = [];
    context.service.start = async (_, { restart }) => void calls.push({ restart });
    context.state.saveUnreadTrust = async (...args) => void calls.push(args);
    await startMember(context, { ...start('m1'), kind } as Start, UNKNOWN);
    expect(calls).toEqual([{ restart: kind === 'restart' }, ['m1', false]]);
  });

  it('fails if this machine cannot record it', async () => {
    const { context } = await prepare([{}]);
    context.state.saveUnreadTrust = () => Promise.reject(new WizardError('state', 'The disk is full.'));
    await expect(startMember(context, start('m1'), UNKNOWN)).rejects.toThrow('The disk is full.');
  });
});

it('prepared members are all waited for, also after one has failed', async () => {
  const { context } = await prepare([{}, {}]);
  context.service.start = async ({ host }) => {
    await new Promise(setImmediate);
    if (host === 'm1') throw new Error('No start.');
  };
  const done: string[] = [];
  await startPrepared(context, [start('m1'), start('m2')], async (_, { host }, work) => {
    await work();
    done.push(host);
  });
  expect(done).toEqual(['m2']);
});

describe('the restart of a member', () => {
  const down = { leader: 0 };

  it.each<[string, ChangingMember[]]>([
    ['with three healthy members', [{}, {}, {}]],
    ['if it is the only one of three that is down', [down, {}, {}]],
    ['with two members, where the outage is unavoidable', [{}, {}]],
    ['with one member', [{}]],
  ])('is allowed %s', async (_, fakes) => {
    await assertQuorumWithout((await prepare(fakes)).context, 'm1');
  });

  it.each<[string, ChangingMember[]]>([
    ['another of three is down', [{}, down, {}]],
    ['the other of two is down', [{}, down]],
  ])('is refused if %s', async (_, fakes) => {
    const { context } = await prepare(fakes);
    hurryDeadlines(6000);
    await expect(assertQuorumWithout(context, 'm1')).rejects.toMatchObject({ code: 'quorum', host: 'm1' });
  });
});

it('an interruption ends the wait for an election', async () => {
  const { context } = await prepare([{}, { leader: 0 }]);
  const check = assertQuorumWithout({ ...context, signal: AbortSignal.abort() }, 'm1');
  await expect(check).rejects.toMatchObject({ code: 'interrupted' });
});
