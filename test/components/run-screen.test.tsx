/** The run screen: stopping, resuming, the clock and the log. */

import { describe, expect, test, vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { RunScreen, type RunScreenProps } from '../../components/screens/run-screen.tsx';
import type { RunResult } from '../../components/services.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { WindowSize } from '../../src/terminal/ink.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';
import { draw, holdCalls, KEY, settle } from './draw.tsx';

/** A run that does what the test says. */
async function startRun(size?: WindowSize, more: Partial<RunScreenProps> = {}) {
  const { calls, call } = holdCalls<Parameters<RunScreenProps['start']>, RunResult>();
  const props = { prompts: new PromptQueue(), stop: new AbortController(), onDone: vi.fn() };
  const screen = draw(<RunScreen title="homelab" start={call} {...props} {...more} />, size);
  const emit = (...events: RunEvent[]) => {
    for (const event of events) calls[0]?.args[0](event);
  };
  const end = (outcome: RunResult['outcome'], summary: string[] = []) => {
    emit({ type: 'finished', outcome, elapsedMs: 1, summary });
    calls[0]?.resolve({ outcome, summary });
  };
  await settle();
  emit(
    { type: 'plan', plan: fakePlan() },
    { type: 'action', id: 'start:pi1', host: 'pi1', kind: 'start', state: 'started' },
  );
  await screen.shows('start etcd');
  return { ...screen, ...props, emit, end };
}

const printed = (host: string, line: string): RunEvent => ({ type: 'log', host, stream: 'stdout', line });

describe('the run screen', () => {
  test('stops the run on x without asking and explains what happens', async () => {
    const run = await startRun();
    await run.press('x');
    expect(run.stop.signal.aborted).toBe(true);
    await run.shows('Stopping: letting current steps finish safely');
    expect(run.text()).not.toContain('x stop');
  });

  test('names what a run that stops before its first action waits for', async () => {
    const { calls, call } = holdCalls<Parameters<RunScreenProps['start']>, RunResult>();
    const props = { prompts: new PromptQueue(), stop: new AbortController(), onDone: vi.fn() };
    const screen = draw(<RunScreen title="homelab" start={call} {...props} />);
    await settle();
    calls[0]?.args[0]({ type: 'plan', plan: fakePlan() });
    await screen.press('x');
    await screen.shows('Stopping');
    expect(screen.text()).toContain('locking');
  });

  test.each([
    ['q', 'y', true],
    [KEY.escape, 'y', true],
    ['q', 'n', false],
    ['q', KEY.escape, false],
    ['q', KEY.enter, false],
  ])('asks on %j whether to stop, and %j stops the run: %s', async (key, answer, stops) => {
    const run = await startRun();
    await run.press(key);
    await run.shows('Stop cleanly?');
    expect(run.stop.signal.aborted).toBe(false);
    await run.press(answer);
    expect(run.stop.signal.aborted).toBe(stops);
    await run.shows(stops ? 'Stopping:' : 'x stop cleanly');
  });

  test('closes the stop prompt if the run ends first', async () => {
    const run = await startRun();
    await run.press('q');
    await run.shows('Stop cleanly?');
    run.end('healthy', ['homelab is healthy.']);
    await run.shows('homelab is healthy.');
    expect(run.text()).not.toContain('Stop cleanly?');
    await run.press('q');
    expect(run.onDone).toHaveBeenCalled();
  });

  test('shortens a long note on its result, and has all of it in the log', async () => {
    const run = await startRun();
    run.emit({ type: 'note', text: 'Add this:\n  heartbeat-interval: 150', brief: 'Slow disk.' });
    run.end('healthy', ['homelab is healthy.']);
    await run.shows('Slow disk. Press l');
    expect(run.text()).not.toContain('heartbeat-interval');
    await run.press('l');
    await run.shows('heartbeat-interval: 150');
  });

  test('keeps a failure and the stop prompt visible in every window', async () => {
    const run = await startRun();
    run.emit(
      { type: 'waiting', host: 'pi3', reason: `waiting for a leader: ${'pi9 and '.repeat(9)}pi10` },
      { type: 'action', id: 'start:pi2', host: 'pi2', kind: 'start', state: 'failed', detail: 'etcd did not start.' },
    );
    await run.fits('etcd did not start.');
    await run.press('q');
    await run.matchesSnapshot('Stop cleanly?');
  });

  test('stops its clock while the user is asked, and after the end', async () => {
    const run = await startRun();
    await settle(5000);
    void run.prompts.interaction.typeName('lab', 'It works.');
    await run.shows('It works.');
    await settle(60_000);
    run.prompts.declineAll();
    await run.shows('stop cleanly');
    await settle(2000);
    run.end('healthy');
    await run.shows('continue');
    await settle(9000);
    await run.press('l', 'l');
    expect(run.text()).toContain('0:07');
  });

  test.each([true, false])('closes on a signal only if the run has ended: %s', async (hasEnded) => {
    const run = await startRun();
    if (hasEnded) run.end('healthy');
    await run.shows(hasEnded ? 'continue' : 'stop cleanly');
    await settle();
    run.stop.abort();
    await settle();
    expect(run.onDone).toHaveBeenCalledTimes(hasEnded ? 1 : 0);
  });
});

describe('a finished run', () => {
  test.each<[RunResult['outcome'], boolean]>([
    ['failed', true],
    ['interrupted', true],
    ['healthy', false],
    ['nothing-to-do', false],
  ])('ends as "%s" and offers to resume: %s', async (outcome, offered) => {
    const onRetry = vi.fn();
    const run = await startRun(undefined, { onRetry });
    run.end(outcome, ['That was it.']);
    await run.shows('That was it.');
    expect(run.text().includes('⏎ resume')).toBe(offered);
    await run.press('r');
    expect(onRetry).toHaveBeenCalledTimes(offered ? 1 : 0);
    await run.press(offered ? KEY.escape : KEY.enter);
    expect(run.onDone).toHaveBeenCalledWith({ outcome, summary: ['That was it.'] });
  });

  test('shows what it achieved instead of the table', async () => {
    const run = await startRun();
    run.end('healthy', ['Daily backups are on.', 'homelab is healthy.']);
    await run.fits('✓ Daily backups are on.');
    expect(run.words()).toMatch(/✓ Daily backups are on\. homelab is healthy\. ⏎ continue/);
  });

  test('keeps the step bar of a new cluster, with every step done', async () => {
    const run = await startRun(undefined, { followsWizard: true });
    await run.fits('✓ Plan   ● Set up');
    run.end('healthy', ['homelab is healthy.']);
    await run.shows('✓ Plan   ✓ Set up');
  });

  test('wraps a long line of its summary below its own beginning', async () => {
    const run = await startRun({ columns: 60, rows: 24 });
    run.end('failed', ['To go on:', '  etcd-wizard replay homelab', `  ${'and then some more '.repeat(4)}`]);
    await run.shows('To go on:');
    expect(run.text()).toMatch(/^ {3}To go on:\n {5}etcd-wizard replay homelab\n {5}and then .*\n {5}\w/m);
  });

  test('does not offer to resume if the caller does not support it', async () => {
    const run = await startRun();
    run.end('failed', ['That was it.']);
    await run.shows('⏎ close');
    expect(run.text()).not.toContain('resume');
  });
});

describe('the run log', () => {
  test('follows new lines, pauses while the user scrolls and follows again on G', async () => {
    const run = await startRun();
    run.emit(...Array.from({ length: 40 }, (_, index) => printed('pi1', `line ${index}.`)));
    await run.press('l');
    await run.shows('line 39.');
    expect(run.text()).not.toContain('end follow');
    await run.press(KEY.up, KEY.up);
    await run.shows('end follow');
    run.emit(printed('pi1', 'line 40.'));
    await run.shows('↓ 4 more');
    expect(run.text()).not.toContain('line 40.');
    await run.press('G');
    await run.shows('line 40.');
    run.emit(printed('pi1', 'line 41.'));
    await run.shows('line 41.');
    await run.press('l');
    await run.shows('l log');
  });

  test('closes on Esc, also after the end', async () => {
    const run = await startRun();
    await run.press('l');
    await run.shows('l hosts');
    await run.press(KEY.escape);
    await run.shows('l log');
    run.end('healthy', ['That was it.']);
    await run.shows('That was it.');
    await run.press('l');
    await run.shows('l hosts');
    await run.press(KEY.escape);
    await run.shows('That was it.');
    expect(run.onDone).not.toHaveBeenCalled();
  });

  test('lets the user stop the run and shows the outcome', async () => {
    const run = await startRun();
    await run.press('l', 'q');
    await run.shows('Stop cleanly?');
    await run.press('y');
    await run.shows('Stopping:');
    run.end('interrupted');
    await run.shows('stopped; progress is kept');
  });
});
