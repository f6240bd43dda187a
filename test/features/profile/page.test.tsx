/** The profile of a saved cluster in the app: as text, and as settings that lead to a plan. */

import { describe, expect, test, vi } from 'vitest';
import type { AppServices } from '../../../components/services.ts';
import { answerQuestions } from '../../components/answer-questions.ts';
import { expectLoadError, openCluster, toEntry } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';
import { CLUSTER, fakeCluster } from '../../terminal/fixtures/cluster.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';

describe('the profile page', () => {
  test('exports the profile with its comments', async () => {
    const saveText = vi.fn(fakeCluster().saveText);
    const screen = await openCluster({ cluster: { saveText } }, ...toEntry('profile'), 's');
    await screen.matchesSnapshot('❯ Export with state');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('File: ./homelab.yaml');
    await screen.press(' ', KEY.enter);
    await screen.shows('✓ Saved.');
    expect(saveText.mock.calls[0]?.[0]).toBe('./homelab.yaml');
    expect(saveText.mock.calls[0]?.[1]).toContain('# the one in the cupboard');
  });

  test('exports the state under a strong passphrase that was typed twice', async () => {
    const write = vi.fn(async (file: string) => ({ files: [file], notes: ['Bring an SSH login.', '  run this'] }));
    const screen = await openCluster({ cluster: { prepareExport: async () => write } }, ...toEntry('profile'), 's');
    const type = async (text: string, next: string) => {
      await screen.press(text, KEY.enter);
      await screen.shows(next);
    };
    await screen.press(KEY.enter);
    await screen.matchesSnapshot('New passphrase:');
    await type('abc', 'too easy to guess');
    await type('plum tree swing', 'Confirm passphrase:');
    await type('plum tree swung', 'do not match');
    await type('plum tree swing', 'Confirm passphrase:');
    await type('plum tree swing', 'File: ./homelab.etcd-wizard');
    await screen.press(KEY.enter);
    await screen.shows(/✓ Saved\..*Bring an SSH login\.\s+run this/s);
    expect(write.mock.calls).toEqual([['./homelab.etcd-wizard', 'plum tree swing', false]]);
  });

  test('shows the profile as it is saved', async () => {
    await (await openCluster({}, ...toEntry('profile'))).matchesSnapshot('name: homelab # the one in the cupboard');
  });

  test('says why the profile cannot be read', () => expectLoadError('loadProfile', ...toEntry('profile')));
});

const watch = () => {
  const { operate, saveProfile, saveDraft } = fakeServices({ pace: 1 });
  return {
    operate: vi.fn<AppServices['operate']>(operate),
    saveProfile: vi.fn(saveProfile),
    saveDraft: vi.fn(saveDraft),
  };
};

test('the settings of a saved cluster lead to a plan that changes only what was edited', async () => {
  const services = watch();
  const screen = await openCluster({ services }, 'c');
  await screen.shows('❯ Show the plan');
  await answerQuestions(screen, { install: 'already installed' });
  await screen.shows('❯ Show the plan');
  await screen.press(KEY.enter);
  await screen.shows('Plan for homelab');
  const [, operation] = services.operate.mock.calls[0] ?? [];
  const file = { ...CLUSTER, etcd: { extraArgs: { 'snapshot-count': 5000 } } };
  expect(operation?.kind === 'settings' && operation.apply(file)).toEqual({
    ...file,
    etcd: { ...file.etcd, install: 'present' },
  });
  expect(services.saveProfile).not.toHaveBeenCalled();
  expect(services.saveDraft).not.toHaveBeenCalled();
});

test('the settings ask before they discard a change, and only then', async () => {
  const screen = await openCluster({}, 'c');
  await screen.shows('❯ Show the plan');
  await screen.press(KEY.escape);
  await screen.shows('c settings');
  await screen.press('c');
  await screen.shows('❯ Show the plan');
  await answerQuestions(screen, { install: 'already installed' });
  await screen.press(KEY.escape);
  await screen.matchesSnapshot('y yes');
  // A repeated Esc goes back to the settings.
  await screen.press(KEY.escape);
  await screen.shows('already installed');
  await screen.press(KEY.escape);
  await screen.shows('y yes');
  await screen.press('y');
  await screen.shows('c settings');
});

test('name, hosts and topology of a saved cluster are shown, but cannot be changed there', async () => {
  const screen = await openCluster({ rows: 50 }, 'c');
  await screen.shows('❯ Show the plan');
  expect(screen.text()).toMatch(/Name +homelab/);
  const rows = new Set<string | undefined>();
  for (let tries = 0; tries < 20; tries++) {
    await screen.press(KEY.down);
    rows.add(/❯ (\w+)/.exec(screen.text())?.[1]);
  }
  expect(rows.size).toBeGreaterThan(3);
  for (const fixed of ['Name', 'Hosts', 'Topology', 'Runtime']) expect(rows).not.toContain(fixed);
});

test('the settings say why the profile cannot be read', () => expectLoadError('loadProfile', 'c'));

test('the settings leave the cluster’s programs to their own page', async () => {
  const screen = await openCluster({ rows: 50 }, 'c');
  await screen.shows('Topology');
  expect(screen.text()).not.toContain('Used by');
});
