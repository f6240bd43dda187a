/** The run screen's clock, and how it ends. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { PromptQueue } from '../../../components/prompt-queue.ts';
import { RunScreen, type RunScreenProps } from '../../../components/screens/run-screen.tsx';
import type { RunResult } from '../../../components/services.ts';
import { fill } from '../marked.ts';
import { defer, Tour } from '../tour.ts';

function openRun(tour: Tour) {
  const result = defer<RunResult>();
  const start = vi.fn<RunScreenProps['start']>(() => result.promise);
  const props = { start, prompts: new PromptQueue(), stop: new AbortController(), onDone: vi.fn() };
  tour.open('', <RunScreen title="lab" {...props} />, 60);
  return { ...props, end: result.resolve };
}

test('the clock stands still while the user is asked, and after the end', async () => {
  let now = 1000;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const tour = new Tour();
  const { prompts, end } = openRun(tour);
  await tour.reach('0:00');
  now += 5000;
  void prompts.interaction.typeName('lab', 'It works.');
  await tour.reach('It works.');
  now += 60_000;
  prompts.declineAll();
  await tour.reach('getting ready');
  now += 2000;
  end({ outcome: 'healthy', summary: [] });
  await tour.reach(/0:07.*continue/s);
  now += 9000;
  await tour.reach('no command has run yet', 'l');
  await tour.reach('0:07', 'l');
  tour.close();
});

test('events are shown without a tick of the clock', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const tour = new Tour();
  const { start } = openRun(tour);
  await tour.reach('getting ready');
  for (const text of ['first note', 'second note']) {
    start.mock.lastCall?.[0]({ type: 'note', text });
    await tour.reach(text);
  }
  tour.close();
});

test('a declined plan closes the screen without a key', async () => {
  const tour = new Tour();
  const { end, onDone } = openRun(tour);
  end({ outcome: 'declined', summary: [] });
  await vi.waitFor(() => expect(onDone).toHaveBeenCalledOnce(), 10_000);
  tour.close();
});

test.each([true, false])('a signal closes the screen only after the end: %s', async (hasEnded) => {
  const tour = new Tour();
  const { stop, end, onDone } = openRun(tour);
  const result: RunResult = { outcome: 'healthy', summary: [fill(57), fill(58)] };
  if (hasEnded) end(result);
  await tour.reach(hasEnded ? `   ${fill(57)}\n   ${fill(56)}\n   xx\n` : 'getting ready');
  stop.abort();
  await tour.reach(hasEnded ? 'continue' : 'Stopping');
  expect(onDone.mock.calls).toEqual(hasEnded ? [[result]] : []);
  tour.close();
});
