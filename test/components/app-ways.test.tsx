/** What the app closes, forgets and prints on the way from one screen to the next. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { AppServices, RunResult, StartAt } from '../../components/services.ts';
import { livingSource } from '../terminal/fixtures/health.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { drawApp, KEY } from './draw.tsx';
import { LAB, wizardAt } from './wizard-at.tsx';

const waitFor = (check: () => void) => vi.waitFor(check, { timeout: 4000, interval: 2 });
const profiles = [{ name: 'homelab', hosts: 3, topology: 'external' }];

function open(start?: StartAt, cluster: Partial<AppServices> = {}, more: Partial<FakeOptions> = {}) {
  const [onExit, stop] = [vi.fn(), new AbortController()];
  const services = fakeServices({ pace: 1, profiles, cluster, ...more });
  const drawing = drawApp(services, { start, onExit, signal: stop.signal });
  onTestFinished(drawing.close);
  return { ...drawing, services, onExit, stop };
}

test.each([
  ['a signal', undefined, [[{ messages: [] }]]],
  ['Esc', KEY.escape, []],
])('%s closes the connections of the health pane', async (_title, key, exits) => {
  const source = livingSource(3, 'homelab');
  const { shows, press, stop, onExit } = open(
    { start: 'cluster', name: 'homelab' },
    { openHealth: async () => source },
  );
  await shows('leader pi2');
  if (key === undefined) stop.abort();
  else await press(key);
  await waitFor(() => expect([source.closed, onExit.mock.calls]).toEqual([true, exits]));
});

test.each([
  [false, ['The injected fault was: m3 is stopped.']],
  [true, []],
])('leaving a practice cluster whose fault was announced: %s, prints %j', async (isRevealed, messages) => {
  const { shows, press, onExit } = open({ start: 'try', members: 3, fault: { id: 'stopped', isRevealed } });
  await shows('leader pi2');
  await press('q');
  await waitFor(() => expect(onExit.mock.calls).toEqual([[{ messages }]]));
});

test('an error that a screen has shown is printed at the end', async () => {
  const error = new Error('It broke.');
  const { shows, press, onExit } = open(
    { start: 'cluster', name: 'homelab' },
    { openHealth: () => Promise.reject(error) },
  );
  await shows('It broke.');
  await press(KEY.enter);
  await shows('❯ homelab');
  await press('q');
  await waitFor(() => expect(onExit.mock.calls).toEqual([[{ messages: [{ error }] }]]));
});

test('a signal after the wizard was left does not speak of its answers', async () => {
  const draft = await wizardAt('topology', LAB).services.loadDraft();
  const { shows, press, stop, onExit } = open({ start: 'new', draft });
  await shows('^X leave');
  await press('\x18');
  await shows('Your answers are kept');
  stop.abort();
  await waitFor(() => expect(onExit.mock.calls).toEqual([[{ messages: [] }]]));
});

test('a failed first run is retried, or its answers changed and saved over its profile', async () => {
  const draft = await wizardAt('review', LAB).services.loadDraft();
  const operate = vi.fn<AppServices['operate']>(async (): Promise<RunResult> => {
    return { outcome: 'failed', summary: [`✗ failure ${operate.mock.calls.length}`] };
  });
  const saveProfile = vi.fn<AppServices['saveProfile']>(async () => 'lab.yaml');
  const { shows, press } = open({ start: 'new', draft }, { operate, saveProfile });
  await shows('Show the plan');
  await press(KEY.enter);
  await shows('failure 1');
  await press('r');
  await shows('failure 2');
  await press('c');
  await shows('Show the plan');
  await press(KEY.enter);
  await shows('failure 3');
  expect(saveProfile.mock.calls.map(([{ name }, options]) => [name, options])).toEqual([
    ['lab', undefined],
    ['lab', { replace: true }],
  ]);
});

test('a password for all hosts is not offered to the hosts of the next run', async () => {
  const secret = { id: 'pi1', kind: 'ssh-password', retry: false, mayBeEmpty: true } as const;
  let runs = 0;
  const operate: AppServices['operate'] = async (_name, _operation, { interaction }) => {
    await interaction.secret({ ...secret, prompt: `Password ${++runs}` });
    return { outcome: 'failed', summary: ['✗ It broke.'] };
  };
  const { shows, press } = open(undefined, { operate });
  await shows('❯ homelab');
  await press('a');
  await shows('Password 1');
  await press('zq4-zq4', KEY.enter);
  await shows('It broke.');
  await press('r');
  await shows('Password 2');
  expect(runs).toBe(2);
});
