/** Runs and plans with long texts, and in states that are rare. After a change: npx vitest run test/components/run-edges.test.ts -u */
import { expect, test } from 'vitest';
import { line, toTexts } from '../../components/lines.ts';
import { renderPlan, renderPlanState } from '../../components/screens/plan-lines.ts';
import {
  type RunView,
  renderLog,
  renderRunBody,
  renderRunStatus,
  renderRunTitle,
} from '../../components/screens/run-lines.ts';
import { RunProgress } from '../../components/screens/run-progress.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { Action, Plan } from '../../src/plan/types.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';
import { fill, joinCases, markRows } from './marked.ts';

function play(events: readonly RunEvent[], more: Partial<RunView> = {}): RunView {
  const progress = new RunProgress();
  for (const event of events) progress.apply(event, 0);
  return { title: 'lab', progress, elapsedMs: 0, now: 0, isStopping: false, isErrorShown: false, cells: 50, ...more };
}
const step = (
  state: 'started' | 'done' | 'failed' | 'skipped',
  more: { elapsedMs?: number; detail?: string } = {},
): RunEvent => ({
  ...{ type: 'action', id: 'start:pi1', host: 'pi1', kind: 'start' },
  ...{ state, ...more },
});
const proof = (outcome: 'ok' | 'failed' | 'unchecked'): RunEvent => ({
  type: 'proof',
  from: 'a',
  to: 'b',
  what: 'peer',
  outcome,
});
const wait = (host: string, reason: string, share?: number): RunEvent => ({ type: 'waiting', host, reason, share });
const end = (outcome: NonNullable<RunProgress['outcome']>): RunEvent => ({
  type: 'finished',
  outcome,
  elapsedMs: 0,
  summary: [],
});
const connected = { type: 'host', host: 'pi1', state: 'connected' } as const;

const HALF = fakePlan(['pi10', 'pi2']);
/** This machine has one step, pi2 two actions in one step, and pi10 fails. */
const MIXED: RunEvent[] = [
  ...['pi2', 'pi10', 'pi3'].map((host): RunEvent => ({ type: 'host', host, state: 'connecting' })),
  { type: 'plan', plan: { ...HALF, actions: [...HALF.actions.slice(0, 3), ...HALF.actions.slice(2, 3)] } },
  { type: 'action', id: 'install:pi2', host: 'pi2', kind: 'install-package', state: 'done' },
  { type: 'action', id: 'install:pi10', host: 'pi10', kind: 'install-package', state: 'failed', elapsedMs: 300 },
];

test('a run is as in the file', async () => {
  const body = (events: RunEvent[], more?: Partial<RunView>) => renderRunBody(play(events, more));
  const notes = ['one', 'two', 'three', 'four', `${fill(45)}\n${fill(45)}`].map(
    (text): RunEvent => ({ type: 'note', text }),
  );
  await expect(
    joinCases({
      'the title in 70 and 69 columns': [70, 69].map((cells) =>
        renderRunTitle(play([wait('pi1', '', 0.5)], { cells })),
      ),
      'a long name and a long reason': [50, 36].map((cells) =>
        body([{ ...connected, host: fill(22) }, wait(fill(22), fill(25))], { cells }),
      ),
      'a wait just below and of 3 s': [2999, 3000].map((now) => body([wait('pi1', 'waiting')], { now })),
      'a duration in 21 and 20 columns': [21, 20].map((cells) => body([step('done', { elapsedMs: 300 })], { cells })),
      'no room for the first step': body([connected, step('skipped')], { cells: 20 }),
      'a wait of hours': body([wait('pi1', 'waiting')], { now: 7_260_000 }),
      'stopping with and without work': [step('started'), step('done')].map((event) =>
        body([event], { isStopping: true }),
      ),
      'hosts with different steps': [30, 80].map((cells) => body(MIXED, { cells, now: 4000 })),
      'the last four notes': body(notes),
      'a failure': body([step('failed', { detail: fill(50) })]),
      'a failure without a cause': body([{ type: 'host', host: 'pi1', state: 'failed' }]),
      'stopped in a step': body([step('started'), end('interrupted')]),
      'one proof of each outcome': (['ok', 'failed', 'unchecked'] as const).map((outcome) =>
        body([connected, proof(outcome), end('healthy')]),
      ),
      'the status in 37 and 36 columns': [37, 36].map((cells) => [
        renderRunStatus(play([end('interrupted')], { cells })),
        renderRunStatus(play([], { cells, isStopping: true })),
      ]),
      'the log': [50, 30].map((cells) =>
        renderLog(
          (['command', 'stdout', 'stderr', 'end'] as const).map((stream) => ({
            host: 'h'.repeat(22),
            stream,
            line: fill(26),
          })),
          cells,
        ),
      ),
    }),
  ).toMatchFileSnapshot('run-edges.txt');
});

test.each([
  ['healthy', '{ok|✓ done: every member is up and verified, in 1:05}'],
  ['saved', '{ok|✓ done: the snapshot is saved, in 1:05}'],
  ['removed', '{ok|✓ done: the cluster is taken down, in 1:05}'],
  ['nothing-to-do', '{ok|✓ nothing to do: the hosts match the profile}'],
  ['declined', '{dim|nothing was changed}'],
  ['waiting', '{warn|· waiting for signed certificates from the external CA}'],
] as const)('a run that ends as "%s" says so above its summary', (outcome, expected) => {
  const view = play([end(outcome)], { cells: 80, elapsedMs: 65_000, isErrorShown: true });
  expect(markRows(renderRunStatus(view))).toEqual(['', ` ${expected}`]);
});

const PLAN: RunEvent = { type: 'plan', plan: { ...fakePlan(['pi1']), actions: fakePlan(['pi1']).actions.slice(-1) } };

test.each<[string, RunEvent[], number]>([
  ['a host that is being connected', [{ ...connected, state: 'connecting' }], 0],
  ['a connected host', [connected], 0.1],
  ['a plan', [connected, PLAN], 0.1],
  ['a skipped step', [PLAN, step('skipped')], 0.9],
  ['a step that is reported twice', [PLAN, step('done'), step('done')], 0.9],
  ['a plan that replaces another one', [{ type: 'plan', plan: fakePlan() }, PLAN, step('done')], 0.9],
  ['a step without a plan', [connected, step('started')], 0.1],
  ['a wait that tells its progress, then one that does not', [wait('pi1', '', 0.4), wait('pi1', '')], 0.4],
  ['a failed end', [PLAN, end('failed')], 0.1],
  ['a good end', [PLAN, end('healthy')], 1],
])('the progress after %s', (_case, events, share) => {
  expect(play(events).progress.share).toBeCloseTo(share);
});

test('a failed step stays failed when a later action of it succeeds', () => {
  const { progress } = play([step('failed', { elapsedMs: 5 }), step('done', { elapsedMs: 7 })]);
  expect(progress.hosts[0]?.cells.get('start')).toEqual({ total: 1, done: 1, state: 'failed', ms: 12 });
});

test('the output of a failed step begins after the end of the step before', () => {
  const print = (host: string, text: string): RunEvent => ({ type: 'log', host, stream: 'stdout', line: text });
  const { progress } = play([
    print('pi1', 'old'),
    step('done'),
    print('pi1', 'new'),
    print('pi2', 'other'),
    step('failed'),
  ]);
  expect(progress.hosts[0]?.output).toEqual(['new']);
});

const BASE = { ...fakePlan(['pi1']), findings: [] };
const FILES = 'write etcd’s certificates, settings and service';
const START = 'start etcd together, then check every connection, a write and a read';
const pick = (plan: Plan, kind: Action['kind']) => plan.actions.filter((action) => action.kind === kind);

test('entries of a plan are as in the file', async () => {
  const list = (plan: Plan, cells: number, rows = 24) => {
    const { stops, warnings, others } = renderPlan(plan, cells, rows);
    return [stops, [...warnings, ...others].map(({ lines }) => lines)];
  };
  const files = (hosts: string[]): Plan => ({ ...BASE, state: 'running', actions: pick(fakePlan(hosts), 'files') });
  const finding = { id: 'foreign-etcd', hosts: [], what: fill(40), why: fill(40), remedy: ['reboot'] };
  const noted: Plan = { ...BASE, actions: [], findings: [{ ...finding, severity: 'note' }] };
  const details = ['+ new', '- old', fill(39), fill(40), `  ${fill(40)}`, `  $ ${fill(40)}`];
  const clients = pick(BASE, 'mint-ca').flatMap((action) =>
    ['root', 'k3s'].map((name) => ({ ...action, id: name, kind: 'issue-client', title: `issue ${name}` }) as Action),
  );
  await expect(
    joinCases({
      'the count of files just fits, and does not': [60, 59].map((cells) => list(files(['pi1']), cells)),
      'this machine and two hosts': list(
        { ...files(['pi1', 'pi2']), actions: [...pick(BASE, 'mint-ca'), ...files(['pi1', 'pi2']).actions] },
        80,
      ),
      'a warning in a low and in a tall window': [10, 100].map((rows) =>
        list({ ...noted, findings: [{ ...finding, severity: 'warn' }] }, 60, rows),
      ),
      'a title of three rows': list(files(['pi1']), 30),
      'a long name': list(files([fill(26)]), 80),
      'a stop': list({ ...noted, findings: [{ ...finding, severity: 'stop' }] }, 40),
      'a note in a low and in a tall window': [list(noted, 40, 10), list(noted, 40, 100)],
      'clients of a CA that exists': list({ ...BASE, actions: clients }, 80),
      'only sentences of details are wrapped': renderPlan(files(['pi1']), 40, 24).others[0]?.details(40, () => details),
    }),
  ).toMatchFileSnapshot('plan-edges.txt');
});

test.each<[string, string[], string[]]>([
  ['a CA and a client', ['mint-ca', 'issue-client'], ['make a CA for this cluster, and your client certificate: 2']],
  ['a CA after other work here', ['pi1 files', 'download', 'mint-ca'], [`${FILES}: 1`, 'download: 1', 'mint-ca: 1']],
  ['other work here after a CA', ['mint-ca', 'download'], ['mint-ca: 1', 'download: 1']],
  ['a CA on a host, and a client here', ['pi1 adopt-ca', 'issue-client'], ['adopt-ca: 1', 'issue-client: 1']],
  ['a disk test before the start', ['mint-ca', 'pi1 measure-disk', 'pi1 start'], ['mint-ca: 1', `${START}: 2`]],
  ['a disk test on another host', ['pi2 measure-disk', 'pi1 start'], ['measure-disk: 1', `${START}: 1`]],
  ['files before the start', ['pi1 files', 'pi1 start'], [`${FILES}: 1`, `${START}: 1`]],
])('the plan of a new cluster sums up %s, with so many actions in the details', (_case, steps, expected) => {
  const actions = steps.map((each) => {
    const [kind, host = 'controller'] = each.split(' ').reverse();
    return { ...pick(BASE, 'files')[0], id: each, title: kind, kind, host } as Action;
  });
  const entries = renderPlan({ ...BASE, actions }, 120, 24).others.map(({ lines, details }) => {
    const count = toTexts(details(120, () => ['action'])).filter((text) => text === ' action').length;
    return `${toTexts(lines).join().split(/ {2,}/)[1]}: ${count}`;
  });
  expect(entries).toEqual(expected);
});

test.each<[string, Partial<Plan>]>([
  ['new cluster', {}],
  ['stopped cluster', { state: 'stopped' }],
  ['restore of a snapshot', { actions: [...BASE.actions, { kind: 'snapshot-place' } as Action] }],
])('a plan is called "%s"', (name, more) => {
  expect(toTexts(line(renderPlanState({ ...BASE, ...more }, false)))).toEqual([`${name}; not carried out yet`]);
});

test('a changed plan says so', () => {
  expect(markRows(line(renderPlanState(BASE, true)))).toEqual([
    '{warn|the hosts have changed: please review the new plan}',
  ]);
});
