import { describe, expect, test } from 'vitest';
import { width } from '../../components/lines.ts';
import { renderLog, renderRunBody, renderRunStatus, renderRunTitle } from '../../components/screens/run-lines.ts';
import { RunProgress } from '../../components/screens/run-progress.ts';
import { flatten } from '../../src/base/nested.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';
import { joinRows } from './draw.tsx';

describe('the run screen', () => {
  const applyEvents = (...events: RunEvent[]) => {
    const progress = new RunProgress();
    for (const event of events) progress.apply(event, 0);
    return progress;
  };
  const view = (progress: RunProgress, cells = 80) => ({
    title: 'homelab',
    progress,
    now: 0,
    elapsedMs: 62_000,
    isStopping: false,
    isErrorShown: false,
    cells,
  });
  const connected: RunEvent[] = ['pi1', 'pi2'].flatMap((host): RunEvent[] => [
    { type: 'host', host, state: 'connected' },
    { type: 'host', host, state: 'facts' },
  ]);
  const plan: RunEvent = { type: 'plan', plan: fakePlan(['pi1', 'pi2']) };
  const action = (
    id: string,
    host: string,
    kind: string,
    state: 'started' | 'done' | 'failed' | 'skipped',
    detail?: string,
  ): RunEvent => ({ type: 'action', id, host, kind, state, detail });

  test('cuts the output of a step that failed one cell before the edge', () => {
    const state = applyEvents(
      ...connected,
      plan,
      action('start:pi1', 'pi1', 'start', 'started'),
      { type: 'log', host: 'pi1', stream: 'stderr', line: 'x'.repeat(99) },
      action('start:pi1', 'pi1', 'start', 'failed', 'It ended.'),
    );
    expect(joinRows(renderRunBody(view(state))).split('\n')).toContain(`   | ${'x'.repeat(73)}…`);
  });

  test('is no longer getting ready once it has ended before the first host', () => {
    const failed: RunEvent = { type: 'finished', outcome: 'failed', elapsedMs: 1, summary: [] };
    expect(joinRows(renderRunBody(view(applyEvents())))).toBe('   getting ready…');
    expect(joinRows(renderRunBody(view(applyEvents(failed))))).toBe('');
  });

  test('shows a row per host, a column per step and the reason for waiting', () => {
    const state = applyEvents(
      ...connected,
      plan,
      action('install:pi1', 'pi1', 'install-package', 'done'),
      action('start:pi1', 'pi1', 'start', 'started'),
      { type: 'waiting', host: 'pi1', reason: 'waiting for a leader: pi2 has not joined yet' },
    );
    const text = joinRows(renderRunBody(view(state)));
    expect(text).toMatch(/connect +facts +CA +prepare +files +start/);
    expect(text).toMatch(/pi1 +✓ +✓ +✓ +· +⠋/);
    expect(text).toContain('waiting for a leader: pi2 has not joined yet');
  });

  test('shows progress that only grows, up to 100 %', () => {
    const events: RunEvent[] = [
      ...connected,
      plan,
      ...fakePlan(['pi1', 'pi2']).actions.flatMap((each) => [
        action(each.id, each.host, each.kind, 'started'),
        action(each.id, each.host, each.kind, 'done'),
      ]),
      { type: 'finished', outcome: 'healthy', elapsedMs: 1, summary: [] },
    ];
    const state = new RunProgress();
    const shares = events.map((event) => {
      state.apply(event, 0);
      return state.share;
    });
    expect(shares).toEqual(shares.toSorted((a, b) => a - b));
    expect(shares.at(-1)).toBe(1);
    expect(joinRows([renderRunTitle(view(state))])).toMatch(/100 % +1:02/);
  });

  test('names the host, step and cause of a failure', () => {
    const state = applyEvents(
      ...connected,
      plan,
      action('start:pi2', 'pi2', 'start', 'failed', 'Port 2380 is held by "docker-proxy" (pid 812).'),
      { type: 'finished', outcome: 'failed', elapsedMs: 1, summary: [] },
    );
    expect(joinRows(renderRunBody(view(state, 120)))).toContain(
      '✗ pi2: start etcd: Port 2380 is held by "docker-proxy" (pid 812).',
    );
    expect(joinRows(renderRunStatus(view(state)))).toContain('run failed');
  });

  test('shows the outcome above notes so that small windows show it, too', () => {
    const note: RunEvent = { type: 'note', text: 'Slow disks: an SSD helps.' };
    const state = applyEvents(...connected, plan, note, {
      type: 'finished',
      outcome: 'healthy',
      elapsedMs: 1,
      summary: [],
    });
    expect(joinRows(renderRunBody(view(state), renderRunStatus(view(state))))).toMatch(
      /✓ done: every member[\s\S]*· Slow disks/,
    );
  });

  test('shows the last output of a failed command, one row per line', () => {
    const log = (stream: 'command' | 'stdout' | 'stderr', line: string): RunEvent => ({
      type: 'log',
      host: 'pi2',
      stream,
      line,
    });
    const state = applyEvents(
      plan,
      log('stdout', 'of an earlier step'),
      action('start:pi2', 'pi2', 'start', 'started'),
      log('command', 'systemctl start etcd'),
      ...['one', 'two', 'three', 'four'].map((each) => log('stdout', each)),
      log('stderr', `bind: address already in use\x1b[2J ${'x'.repeat(300)}`),
      action('start:pi2', 'pi2', 'start', 'failed', 'etcd did not start.'),
    );
    const lines = renderRunBody(view(state, 80));
    expect(joinRows(lines)).toMatch(
      /✗ pi2: start etcd: etcd did not start\.\n {3}\| two\n {3}\| three\n {3}\| four\n {3}\| bind: address/,
    );
    expect(joinRows(lines)).toContain('\\x1b[2J');
    for (const each of flatten(lines)) expect(width(each)).toBeLessThanOrEqual(80);
  });

  test.each([
    [2000, 80, 'start etcd', 'start etcd,'],
    [12_400, 80, 'start etcd, 12 s', undefined],
    [12_400, 200, 'start etcd, 12 s', undefined],
  ])('shows a step that has been running for %i ms at %i columns', (ms, cells, words, not) => {
    const state = applyEvents(plan, action('start:pi1', 'pi1', 'start', 'started'));
    const text = joinRows(renderRunBody({ ...view(state, cells), now: ms }));
    expect(text).toContain(words);
    if (not !== undefined) expect(text).not.toContain(not);
  });

  test('shows the step that is still running and always explains the spinner', () => {
    const files = action('files:pi1', 'pi1', 'files', 'started');
    const disk = (state: 'started' | 'done') => action('start:pi1', 'pi1', 'start', state);
    const text = joinRows(renderRunBody(view(applyEvents(...connected, plan, files, disk('started'), disk('done')))));
    expect(text).toContain('certificates, configuration and unit');
    const idle = (...events: RunEvent[]) => joinRows(renderRunBody(view(applyEvents(...events))));
    expect(idle(...connected)).toContain('checking the hosts');
    expect(idle(...connected, plan)).toContain('checking them again');
    expect(idle(...connected, plan, disk('started'), disk('done'))).toContain('getting ready');
    const done = fakePlan(['pi1', 'pi2']).actions.map(({ id, host, kind }) => action(id, host, kind, 'done'));
    expect(idle(...connected, plan, ...done)).toContain('verifying the connections to every member');
  });

  test('keeps the line breaks of a note', () => {
    const text = joinRows(
      renderRunBody(view(applyEvents(...connected, { type: 'note', text: 'Slow disks.\nAn SSD helps.' }))),
    );
    expect(text).toContain('   · Slow disks.\n     An SSD helps.');
  });

  test('shows step durations in the log and, in wide windows, next to each step', () => {
    const done: RunEvent = {
      type: 'action',
      id: 'install:pi1',
      host: 'pi1',
      kind: 'install-package',
      state: 'done',
      elapsedMs: 3200,
    };
    const state = applyEvents(...connected, plan, done);
    expect(joinRows(renderLog(state.log, 80))).toContain('pi1 = done in 3.2 s: install etcd from the distribution');
    expect(joinRows(renderRunBody(view(state, 200)))).toContain('✓ 3.2 s');
    expect(joinRows(renderRunBody(view(state, 80)))).not.toContain('3.2 s');
  });

  test('explains why a host is unreachable', () => {
    expect(
      joinRows(
        renderRunBody(view(applyEvents({ type: 'host', host: 'pi1', state: 'failed', detail: 'connection refused' }))),
      ),
    ).toContain('✗ pi1: connection refused');
  });

  test('keeps a long host name apart from the text beside it', () => {
    const host = 'ip-10-0-11-1.eu-central-1.internal';
    const state = applyEvents(
      { type: 'host', host, state: 'connecting', detail: 'reading' },
      { type: 'log', host, stream: 'stdout', line: 'ready' },
    );
    expect(joinRows(renderRunBody(view(state)))).toMatch(/ip-10\S*… {2}reading/);
    expect(joinRows(renderLog(state.log, 80))).toMatch(/ip-10\S*… {3}ready/);
  });

  test('keeps the last 2000 log lines', () => {
    const state = applyEvents(
      ...Array.from(
        { length: 3000 },
        (_, index): RunEvent => ({ type: 'log', host: 'pi1', stream: 'stdout', line: `line ${index}` }),
      ),
    );
    expect(state.log).toHaveLength(2000);
    expect(state.log.at(-1)?.line).toBe('line 2999');
  });
});
