/** In which order a run takes its steps, and what it still does after a failure. The steps are fakes. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { applyPlan } from '../../../src/replay/apply/run.ts';
import type { ApplyContext } from '../../../src/replay/options.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { serveChanging } from '../../health/changing-members.ts';
import { answeringHost } from '../../hosts/answering-host.ts';
import { formatOutcome, settle } from '../outcome.ts';

interface Given {
  /** Hosts whose step or start fails. */
  fails?: string[];
  atOnce?: boolean;
  /** By the failing step. */
  interrupts?: boolean;
  isJournalFull?: boolean;
}

/** @param ids `KIND:HOST`, of a cluster of m1, m2 and m3 that has no quorum */
async function apply(ids: string[], { fails = [], atOnce, interrupts, isJournalFull }: Given = {}) {
  const { servers } = await serveChanging([{ leader: 0 }, { leader: 0 }, { leader: 0 }]);
  const hosts = servers.map(({ port }, at) => ({
    name: `m${at + 1}`,
    address: '127.0.0.1',
    clientPort: port,
    peerPort: 2380 + at,
  }));
  const controller = new AbortController();
  const [started, journal, events]: [string[], unknown[], RunEvent[]] = [[], [], []];
  const mend = async (_: unknown, { host }: { host: string }) => {
    if (!fails.includes(host)) return;
    // The other hosts are done by then.
    await new Promise(setImmediate);
    if (interrupts) controller.abort();
    throw new WizardError('remote', `${host} fails.`);
  };
  let now = 0;
  const actions = ids.map((id) => ({ id, kind: id.split(':')[0], host: id.split(':')[1], commands: [`do ${id}`] }));
  const context = {
    profile: profileOf({ hosts }),
    plan: { state: 'stopped', actions },
    operation: { steps: { mend } },
    takeOver: [],
    transports: new Map(hosts.map(({ name }) => [name, answeringHost(name, () => ({}))])),
    service: { start: async ({ host }: { host: string }) => void started.push(host) },
    state: {
      read: async () => ({ rotation: { atOnce } }),
      saveUnreadTrust: async () => undefined,
      async journal(entry: { state: string }) {
        if (isJournalFull && entry.state === 'failed') throw new Error('ENOSPC');
        journal.push(entry);
      },
    },
    touched: new Set(),
    emit: (event: RunEvent) => void events.push(event),
    signal: controller.signal,
    now: () => (now += 1000),
  } as unknown as ApplyContext;
  return { end: await settle(applyPlan(context)), started, journal, events };
}

describe('if a host cannot be prepared while all members are to start together', () => {
  const ALL = ['m1', 'm2', 'm3'].flatMap((host) => [`mend:${host}`, `restart:${host}`]);
  it.each<[string, Given, started: string[]]>([
    ['the others start if their CA is replaced at once', { fails: ['m3'], atOnce: true }, ['m1', 'm2']],
    ['none starts otherwise', { fails: ['m3'] }, []],
    ['a minority does not start', { fails: ['m2', 'm3'], atOnce: true }, []],
    ['none starts after an interruption', { fails: ['m3'], atOnce: true, interrupts: true }, []],
  ])('%s', async (_, given, started) => {
    expect(await apply(ALL, given)).toMatchObject({ started, end: { error: { code: 'remote' } } });
  });
});

describe('a step', () => {
  it('is reported and journaled with its time, also if it fails', async () => {
    expect(formatOutcome(await apply(['mend:controller', 'mend:m1'], { fails: ['m1'] }))).toMatchSnapshot();
  });

  it('keeps its own error if the journal cannot take it', async () => {
    const { end } = await apply(['mend:m1'], { fails: ['m1'], isJournalFull: true });
    expect(end).toMatchObject({ error: { what: 'm1 fails.' } });
  });

  it('of another operation is a defect', async () => {
    const { end } = await apply(['drill-pause:m1']);
    expect(end).toMatchObject({ error: { code: 'bug', what: 'No step for drill-pause.' } });
  });
});
