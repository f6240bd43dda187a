/** What the run screen shows for the events of a run. */

import { describe, expect, test } from 'vitest';
import type { Rows } from '../../components/lines.ts';
import {
  type RunView,
  renderLog,
  renderRunBody,
  renderRunStatus,
  renderRunTitle,
} from '../../components/screens/run-lines.ts';
import { RunProgress } from '../../components/screens/run-progress.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { Action } from '../../src/plan/types.ts';
import { SITUATIONS } from '../plan/situations.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';
import { expectWithin, joinRows } from './rows.ts';

const at = (host: string, state: 'connecting' | 'connected' | 'facts' | 'failed', detail?: string): RunEvent => ({
  type: 'host',
  host,
  state,
  ...(detail !== undefined && { detail }),
});

const step = (
  id: string,
  kind: Action['kind'],
  state: 'started' | 'done' | 'failed' | 'skipped',
  more: { detail?: string; elapsedMs?: number } = {},
): RunEvent => ({ type: 'action', id, host: id.split(':')[1] ?? 'controller', kind, state, ...more });

const log = (host: string, stream: 'command' | 'stdout' | 'stderr', line: string): RunEvent => ({
  type: 'log',
  host,
  stream,
  line,
});

const proof = (
  outcome: 'ok' | 'failed' | 'unchecked',
  detail?: string,
  what: 'peer' | 'write' | 'read' = 'peer',
): RunEvent => ({
  type: 'proof',
  from: 'pi2',
  to: 'pi10',
  what,
  outcome,
  ...(detail !== undefined && { detail }),
});

const HOSTS = ['pi10', 'pi2'];

const plan = fakePlan(HOSTS);
const connected = HOSTS.flatMap((host) => [at(host, 'connected'), at(host, 'facts')]);
const planned: RunEvent[] = [...connected, { type: 'plan', plan }];
const end = (outcome: NonNullable<RunProgress['outcome']>): RunEvent => ({
  type: 'finished',
  outcome,
  elapsedMs: 1,
  summary: [],
});

function play(events: readonly RunEvent[], more: Partial<RunView> = {}): RunView {
  const progress = new RunProgress();
  for (const event of events) progress.apply(event, 0);
  return {
    title: 'homelab',
    progress,
    elapsedMs: 62_000,
    now: 0,
    isStopping: false,
    isErrorShown: false,
    cells: 80,
    ...more,
  };
}

const render = (view: RunView): Rows => [renderRunTitle(view), renderRunBody(view, renderRunStatus(view))];
const show = (events: readonly RunEvent[], more?: Partial<RunView>) => joinRows(renderRunBody(play(events, more)));

const WORKING: RunEvent[] = [
  ...planned,
  step('mint-ca', 'mint-ca', 'done', { elapsedMs: 300 }),
  step('install:pi2', 'install-package', 'done', { elapsedMs: 61_000 }),
  step('install:pi10', 'install-package', 'skipped'),
  step('files:pi10', 'files', 'started'),
  { type: 'waiting', host: 'pi2', reason: 'waiting for a leader' },
];
const FAILED: RunEvent[] = [
  ...WORKING,
  log('pi10', 'command', 'tar -x -C /'),
  ...['etcd.conf', 'ssl/', 'ssl/ca.pem', 'ssl/server.pem'].map((name) => log('pi10', 'stdout', `etc/etcd/${name}`)),
  log('pi10', 'stderr', 'tar: No space left on device'),
  step('files:pi10', 'files', 'failed', { detail: 'The disk is full.', elapsedMs: 1500 }),
  ...[proof('ok'), proof('failed', 'connection refused', 'write'), proof('unchecked', undefined, 'read')],
  { type: 'note', text: 'The disk of pi10 is full.\nFree some space, then run it again.' },
  end('failed'),
];

describe('a run', () => {
  test.each<[string, RunEvent[], essential: string, Partial<RunView>?]>([
    [
      'connects',
      [at('pi10', 'connecting'), at('pi2', 'connecting', 'asking for the password')],
      'asking for the password',
    ],
    [
      'cannot reach a host',
      [at('pi2', 'failed', 'connection refused'), at('pi10', 'failed')],
      'pi2: connection refused',
    ],
    ['works and waits', WORKING, 'waiting for a leader', { now: 12_400 }],
    ['is stopping', WORKING, 'Stopping', { isStopping: true }],
    ['has failed', FAILED, 'The disk is full.'],
    ['is verifying', [...planned, proof('ok'), proof('ok', undefined, 'write')], 'verified: 1 TLS connection, 1 write'],
  ])('that %s says so at every width', (_state, events, essential, more) => {
    expect(joinRows(render(play(events, more)))).toMatchSnapshot();
    for (const cells of [60, 130])
      expect(expectWithin(render(play(events, { ...more, cells })), cells)).toContain(essential);
  });

  test.each([
    ['saved', '✓ done in 1:02'],
    ['declined', 'nothing was changed'],
    ['waiting', '· waiting for signed certificates from the external CA'],
  ] as const)('that ends as "%s" says "%s"', (outcome, expected) => {
    expect(joinRows(renderRunStatus(play([end(outcome)]))).trim()).toBe(expected);
  });

  test('names the steps of a new cluster in full, even at 60 columns', () => {
    expect(show(WORKING)).toMatch(/connect +generate certificates +distribute +start +verify\n +pi2 /);
    expect(show(WORKING, { cells: 60 })).toMatch(/connect +generate +distribute +start +verify\n +certificates\n/);
  });

  test.each([
    ['a restart', /connect +restart etcd +verify/],
    ['a restore', /connect +stop +restore +distribute +start +verify/],
    ['an end', /connect +stop +remove\n/],
  ])('names the steps of %s', (situation, columns) => {
    const plan = SITUATIONS[situation]?.() ?? fakePlan();
    expect(show([at('pi1', 'facts'), { type: 'plan', plan }])).toMatch(columns);
  });

  test('forgets a failed check that passes when it is repeated', () => {
    expect(show([...planned, proof('failed'), proof('ok')])).not.toContain('✗');
  });

  test('explains the spinner between steps, but not after the end', () => {
    const done = plan.actions.map(({ id, kind }) => step(id, kind, 'done'));
    expect(show([])).toBe('   getting ready…');
    expect(show(connected)).toContain('checking the hosts');
    expect(show(planned)).toContain('rechecking the hosts');
    expect(show([...planned, ...done])).toContain('verifying connections to every member');
    expect(show([end('failed')])).toBe('');
  });

  test('has a progress that only grows, up to 100 %', () => {
    const steps = plan.actions.flatMap(({ id, kind }) => [step(id, kind, 'started'), step(id, kind, 'done')]);
    const events = [...planned, ...steps, end('healthy')];
    const shares = events.map((_, index) => play(events.slice(0, index + 1)).progress.share);
    expect(shares).toEqual(shares.toSorted((a, b) => a - b));
    expect(shares.at(-1)).toBe(1);
  });

  test('shows the durations of steps in wide windows only', () => {
    expect(show(WORKING, { cells: 200 })).toContain('✓ 0.3 s');
    expect(show(WORKING)).not.toContain('0.3 s');
  });

  test('keeps a long host name apart from the text beside it', () => {
    const host = 'ip-10-0-11-1.eu-central-1.internal';
    const events = [at(host, 'connecting', 'reading'), log(host, 'stdout', 'ready')];
    expect(show(events)).toMatch(/ip-10\S*… {2}reading/);
    expect(joinRows(renderLog(play(events).progress.log, 80))).toMatch(/ip-10\S*… {3}ready/);
  });
});

describe('the log of a run', () => {
  test('has commands, their output and the end of each step', () => {
    expect(joinRows(renderLog(play(FAILED).progress.log, 80))).toMatchSnapshot();
  });

  test('keeps the last 2000 lines', () => {
    const { progress } = play(Array.from({ length: 3000 }, (_, index) => log('pi1', 'stdout', `line ${index}`)));
    expect([progress.log.length, progress.log.at(-1)?.line]).toEqual([2000, 'line 2999']);
  });
});

test('only the note about a download moves to the log once the plan is made', () => {
  const progress = new RunProgress();
  progress.apply({ type: 'note', text: 'Downloading etcd.', transient: true }, 0);
  progress.apply({ type: 'note', text: 'A key was installed.' }, 0);
  expect(progress.notes).toHaveLength(2);
  progress.apply({ type: 'plan', plan: fakePlan() }, 1);
  expect(progress).toMatchObject({ notes: ['A key was installed.'], log: [{ line: 'Downloading etcd.' }] });
});

test.each([
  ['names an optional step that was skipped, once for all hosts', true, [/pi10.*pi2.*back up: No cron/]],
  ['does not name a step that was not needed', undefined, []],
] as const)('the result %s', (_title, isOptional, notes) => {
  const actions = HOSTS.map(
    (host) => ({ id: `job:${host}`, kind: 'mend', host, title: 'back up', isOptional }) as Action,
  );
  const skips = actions.map(({ id, kind }) => step(id, kind, 'skipped', { detail: 'No cron runs here.' }));
  const { progress } = play([{ type: 'plan', plan: { ...plan, actions } }, ...skips, end('healthy')]);
  expect(progress.notes).toEqual(notes.map((note) => expect.stringMatching(note)));
});
