/** Enter continues or opens the selection. Whatever deletes or replaces something has a key of its own. */

import { expect, test, vi } from 'vitest';
import { listBackupActions } from '../../components/features/snapshots/actions.ts';
import type { AppServices } from '../../components/services.ts';
import { fakeCluster } from '../terminal/fixtures/cluster.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { HOMELAB, MENU_ACTIONS, toEntry } from './cluster-page.ts';
import { drawApp, KEY, settle } from './draw.tsx';

const PRESSES = 6;

/** Files are there already, so that writing one would replace it. */
function open(services: Partial<AppServices> = {}) {
  const accepted = vi.fn();
  const replace = vi.fn();
  const save = async (...words: unknown[]) => {
    if (words.includes(true)) replace(words);
    return { existing: '/there' };
  };
  const cluster = { ...fakeCluster(), exportClient: save, saveText: save, saveReminder: save };
  const fake = fakeServices({ pace: 1, profiles: [HOMELAB], cluster });
  const operate: AppServices['operate'] = (name, operation, run) => {
    const acceptPlan: typeof run.interaction.acceptPlan = async (plan, changed) => {
      const isAccepted = await run.interaction.acceptPlan(plan, changed);
      if (isAccepted) accepted(operation);
      return isAccepted;
    };
    return fake.operate(name, operation, { ...run, interaction: { ...run.interaction, acceptPlan } });
  };
  const screen = drawApp({ ...fake, operate, ...services });
  const expectNothingLost = () => {
    expect(accepted).not.toHaveBeenCalled();
    expect(replace).not.toHaveBeenCalled();
    expect(fake.removed).toEqual([]);
  };
  return { screen, onExit: screen.onExit, expectNothingLost };
}

const PAGES: (readonly [title: string, keys: readonly string[]])[] = [
  ...MENU_ACTIONS.map(({ id, key, title }) => [title, key === undefined ? ['o', ...toEntry(id)] : [key]] as const),
  ...listBackupActions(undefined).map(
    ({ title }, row) => [title, ['b', ...Array<string>(row).fill(KEY.down), KEY.enter]] as const,
  ),
  ['saving a snapshot', ['s']],
  ...['s', 'i', 'r', 'n', 'x'].map((key) => [`certificates, ${key}`, ['t', key]] as const),
  ...['a', 'r', 'x'].map((key) => [`members, ${key}`, ['m', key]] as const),
];

test.each(PAGES)('Enter, pressed again and again, loses nothing: %s', async (_title, keys) => {
  const { screen, onExit, expectNothingLost } = open();
  await screen.shows('● healthy');
  await screen.press(...keys);
  for (let count = 0; count < PRESSES; count++) {
    await screen.press(KEY.enter);
    // Long enough for a prompt to accept its confirming key.
    await settle(500);
  }
  expectNothingLost();
  // Only a shell or an editor takes the place of the app, which comes back.
  for (const [left] of onExit.mock.calls) expect(left).toHaveProperty('aside');
});

test.each([
  ['a release', ['u']],
  ['a place for copies', ['b', KEY.end, KEY.enter]],
  ['a snapshot', ['b', KEY.down, KEY.down, KEY.enter]],
  ['an exported profile', ['o', ...toEntry('profile'), 's', KEY.down, KEY.enter]],
  ['a reminder', ['t', 'i']],
  ['add a member', ['m', 'a']],
])('a field with nothing but spaces has no Enter: %s', async (_title, keys) => {
  const { screen } = open();
  await screen.shows('● healthy');
  await screen.press(...keys, KEY.clear, 'x');
  await screen.shows('⏎');
  await screen.press(KEY.clear, ' ');
  expect(screen.text()).not.toContain('⏎');
});

test('Enter repeats what failed, and leaves it only when it is done', async () => {
  const outcomes = ['failed', 'interrupted', 'healthy'] as const;
  let attempt = 0;
  const operate: AppServices['operate'] = async () => {
    const outcome = outcomes[attempt++] ?? 'healthy';
    return { outcome, summary: [`attempt ${attempt}`] };
  };
  const { screen } = open({ operate });
  await screen.shows('● healthy');
  await screen.press('a');
  await screen.shows('attempt 1');
  await screen.press(KEY.enter);
  await screen.shows('attempt 2');
  await screen.press(KEY.enter);
  await screen.shows('attempt 3');
  await screen.press(KEY.enter);
  await screen.shows('leader pi2');
});
