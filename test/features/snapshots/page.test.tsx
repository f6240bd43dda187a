/** Backups in the app: restoring a snapshot or single keys, and copies. */

import { describe, expect, test } from 'vitest';
import type { AppOperation } from '../../../components/operations.ts';
import type { AppServices } from '../../../components/services.ts';
import { WizardError } from '../../../src/base/errors.ts';
import { expectLoadError, openCluster } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';
import { fakeServices } from '../../terminal/fixtures/services.ts';

/** On the page of backups. */
const TO_RESTORE = [KEY.down, KEY.down, KEY.enter];

const FILE = './homelab-20261220T143000Z-r1234-0a1b2c3d4e5f.db';

test('the backups page starts the daily snapshots', async () => {
  const screen = await openCluster({}, 'b');
  await screen.matchesSnapshot('❯ Back up daily');
  await screen.press(KEY.enter);
  await screen.shows('Plan for homelab');
  expect(screen.operations()).toEqual([{ kind: 'save-daily' }]);
});

const withBackups = async (name: string) => {
  const loaded = await fakeServices({ pace: 1 }).loadProfile(name);
  const snapshots = { every: '1d', keep: 7, directory: '/var/backups', copies: { to: '/mnt/usb', keep: 30 } };
  return { ...loaded, profile: { ...loaded.profile, snapshots } };
};

test('the backups page shows that they are on and when the last one ran, and turns them off', async () => {
  const readLastBackup: AppServices['readLastBackup'] = async () => [['ok', 'Last backup: 3 hours ago.']];
  const screen = await openCluster({ services: { loadProfile: withBackups, readLastBackup } }, 'b');
  await screen.matchesSnapshot('Last backup: 3 hours ago.');
  await screen.press(KEY.end, KEY.enter);
  expect(screen.operations()).toEqual([{ kind: 'stop-daily' }]);
});

test('the backups page offers the setup while no host follows the schedule', async () => {
  const readLastBackup: AppServices['readLastBackup'] = async () => [['warn', 'No backup yet.', 'no-backups']];
  const screen = await openCluster({ services: { loadProfile: withBackups, readLastBackup } }, 'b');
  await screen.shows(/No backup yet.*❯ Back up daily/s);
  expect(screen.text()).not.toContain('✓');
  await screen.press(KEY.enter);
  expect(screen.operations()).toEqual([{ kind: 'save-daily' }]);
});

describe('the restore of a snapshot', () => {
  test('proposes the newest one, and goes back a step at a time', async () => {
    const screen = await openCluster({}, 'b', KEY.down, KEY.down, KEY.enter);
    await screen.matchesSnapshot('❯ 2026-12-20');
    await screen.press(KEY.down);
    await screen.shows('File: ./homelab-20261219');
    await screen.press(KEY.down);
    await screen.shows('File: ./homelab-20261220');
    await screen.press(KEY.up);
    await screen.shows('File: ./homelab-20261219');
    await screen.press(KEY.enter);
    await screen.shows('type the cluster name');
    await screen.press('homelab', KEY.enter);
    await screen.shows('Plan for homelab');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
    expect(screen.text()).toContain('File: ./homelab-20261219');
    await screen.press(KEY.escape);
    await screen.shows('Back up now');
    expect(screen.operations()).toEqual([
      { kind: 'restore', file: './homelab-20261219T143000Z-r1100-0a1b2c3d4e5f.db' },
    ]);
  });

  test('says beside the field why a file cannot be restored', async () => {
    const screen = await openCluster({}, 'b', KEY.down, KEY.down, KEY.enter);
    await screen.shows('❯ 2026-12-20');
    await screen.press(KEY.clear, '~/notes', KEY.enter);
    await screen.shows('It is cut off.');
    expect(screen.text()).toContain('File: ~/notes');
    await screen.press(KEY.backspace);
    await screen.shows('revision 1234');
    expect(screen.operations()).toEqual([]);
  });

  test('is one key away from an error that recommends it', async () => {
    const openSnapshot = async () => {
      throw new WizardError('remote', 'It is gone.', { next: ['etcd-wizard snapshot restore homelab FILE'] });
    };
    const screen = await openCluster({ services: { openSnapshot } }, 'b', ...TO_RESTORE);
    await screen.shows('❯ 2026-12-20');
    await screen.press('\x14');
    await screen.shows('b  choose a backup');
    await screen.press('b');
    await screen.shows('❯ 2026-12-20');
  });

  test('says how to save one if there is none', async () => {
    const screen = await openCluster(
      { services: { listSnapshots: async () => ({ proposals: [] }) } },
      'b',
      KEY.down,
      KEY.down,
      KEY.enter,
    );
    await screen.shows('No backups found.');
    expect(screen.text()).not.toContain('show plan');
  });
});

describe('single keys of a snapshot', () => {
  test('come back with one key press if they were deleted', async () => {
    const screen = await openCluster({}, 'b', ...TO_RESTORE);
    await screen.shows('❯ 2026-12-20');
    await screen.press('\x14');
    await screen.matchesSnapshot('❯ [ ] everything deleted here   1 key');
    expect(screen.text()).toContain('space select');
    await screen.press(KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()[0]).toEqual({
      kind: 'restore-keys',
      file: FILE,
      keys: [],
      prefixes: ['/registry/'],
      deleted: true,
    });
  });

  test('come back if they or their folder are marked', async () => {
    const screen = await openCluster({}, 'b', KEY.down, ...TO_RESTORE);
    await screen.shows('restore selected keys');
    await screen.shows('❯ 2026-12-20');
    await screen.press(KEY.enter);
    await screen.shows('everything deleted');
    await screen.press(' ');
    await screen.shows('[x] everything deleted');
    await screen.press(KEY.down, KEY.down, ' ');
    await screen.shows(/\[ ] everything deleted.*\[x] pods/s);
    await screen.press(KEY.up, KEY.enter);
    await screen.shows('/registry/configmaps/default/');
    await screen.press(KEY.down, ' ');
    await screen.shows('[x] dns');
    await screen.press(KEY.escape);
    await screen.shows('[x] pods/');
    await screen.press('b');
    await screen.shows('Plan for homelab');
    expect(screen.operations()[0]).toEqual({
      kind: 'restore-keys',
      file: FILE,
      keys: ['/registry/configmaps/default/dns'],
      prefixes: ['/registry/pods/'],
    });
  });

  test('are shown while the cluster does not answer', async () => {
    const openSnapshot = async () => ({ table: new Map(), problem: 'The keys of homelab cannot be read now.' });
    const screen = await openCluster({ services: { openSnapshot } }, 'b', ...TO_RESTORE);
    await screen.shows('❯ 2026-12-20');
    await screen.press('\x14');
    await screen.shows('It contains no keys.');
    expect(screen.text()).toContain('The keys of homelab cannot be read now.');
  });

  async function openKeys(names: string[]) {
    const table = new Map(names.map((name, place) => [name, { revision: 2, bytes: 9, place }]));
    const screen = await openCluster(
      { services: { openSnapshot: async () => ({ table, changes: new Map() }) } },
      'b',
      ...TO_RESTORE,
    );
    await screen.shows('revision 1234');
    await screen.press('\x14');
    return screen;
  }

  test('are marked apart from a folder of the same name', async () => {
    const screen = await openKeys(['a/', 'a/b', 'b']);
    await screen.shows('All keys');
    await screen.press(' ', 'b');
    expect(screen.operations()).toMatchObject([{ keys: [], prefixes: ['a/'] }]);
  });

  test('are listed up to a thousand', async () => {
    const screen = await openKeys(Array.from({ length: 1002 }, (_, index) => `k${index}`));
    await screen.shows(' 2 more not shown');
  });

  test('say why the snapshot cannot be read', () => expectLoadError('openSnapshot', 'b', ...TO_RESTORE, '\x14'));
});

describe('copies of snapshots', () => {
  const toCopies = ['b', KEY.up, KEY.up, KEY.enter];

  test('go to a place that is typed', async () => {
    const screen = await openCluster({}, ...toCopies);
    await screen.matchesSnapshot('backup@nas.home:/srv/etcd');
    await screen.press('/mnt/usb', KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([{ kind: 'copies', to: '/mnt/usb' }]);
  });

  test('end, and a place that cannot be is explained', async () => {
    const checkOperation = async (_: string, operation: AppOperation) => {
      if (operation.kind === 'copies' && operation.to === '/mnt/usb') throw new WizardError('usage', 'No such place.');
    };
    const screen = await openCluster({ services: { loadProfile: withBackups, checkOperation } }, 'b');
    await screen.press(KEY.end, KEY.up, KEY.up, KEY.enter);
    await screen.shows('none   turns this off');
    await screen.press(KEY.enter);
    await screen.shows('No such place.');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([{ kind: 'copies', to: 'none' }]);
  });
});

test('the backups page offers the recovery kit', async () => {
  const passphrase = 'correct horse battery';
  const screen = await openCluster({}, 'b', KEY.end, KEY.enter);
  await screen.matchesSnapshot('Folder: ~/homelab-kit');
  await screen.press(KEY.enter, passphrase, KEY.enter, passphrase, KEY.enter);
  expect(screen.operations()).toEqual([{ kind: 'recovery-kit', to: '~/homelab-kit', passphrase }]);
});
