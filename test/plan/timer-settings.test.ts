import { expect, it } from 'vitest';
import { readSnapshotSettings } from '../../src/plan/timer-settings.ts';

const ALL = { every: '3600', keep: '1', folder: "'/var/backups/etcd/lab'", copy_to: '/mnt/disk', copy_keep: '1' };
const read = (changes: Partial<Record<keyof typeof ALL, string>>) =>
  readSnapshotSettings(
    Object.entries({ ...ALL, ...changes })
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
  );
const SETTINGS = { every: '1h', keep: 1, directory: '/var/backups/etcd', copies: { to: '/mnt/disk', keep: 1 } };
const { copies: _, ...WITHOUT_COPIES } = SETTINGS;

it.each<[what: string, changes: Parameters<typeof read>[0], settings: object | undefined]>([
  ['the least of each', {}, SETTINGS],
  ['whole days', { every: '172800' }, { ...SETTINGS, every: '2d' }],
  ['hours that are no days', { every: '90000' }, { ...SETTINGS, every: '25h' }],
  ['an interval below an hour', { every: '3599' }, undefined],
  ['no snapshot to keep', { keep: '0' }, undefined],
  ['no copy to keep', { copy_keep: '0' }, WITHOUT_COPIES],
  ['a place that is none', { copy_to: 'nowhere' }, WITHOUT_COPIES],
])('reads %s', (_what, changes, settings) => {
  expect(read(changes)).toEqual(settings);
});
