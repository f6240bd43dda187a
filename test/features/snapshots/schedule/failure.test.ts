import { expect, it } from 'vitest';
import { SNAPSHOTS } from '../../../../src/etcd/host-timers.ts';
import { findSnapshotFailure } from '../../../../src/features/snapshots/schedule/failure.ts';

const NOW = Date.UTC(2026, 11, 20, 12);
const ago = (hours: number) => NOW / 1000 - hours * 3600;
const saved = (hours: number) => `saved ${ago(hours)} 20512 /var/backups/etcd-snapshots/homelab/x.db\n`;
const file = (hours: number) => `file: ${ago(hours)} ${SNAPSHOTS.result}\n`;

it.each<[string, string | undefined, RegExp | undefined]>([
  ['a recent one', `ok ${ago(5)} Saved.\n${saved(5)}`, undefined],
  ['one that is due, or a little late', `ok ${ago(48)} Saved.\n${saved(48)}`, undefined],
  [
    'one older than two intervals',
    `ok ${ago(50)} Saved.\n${saved(50)}`,
    /^Its timer has not run since 2026-12-18 10:00/,
  ],
  ['a failure after a good one', `failed ${ago(1)} The disk is full\n${saved(5)}`, /^The disk is full\.$/],
  ['none yet, because the cluster is new', `ok ${ago(2)} The first snapshot follows.\n`, undefined],
  ['none, and the setup was days ago', `ok ${ago(50)} The first snapshot follows.\n`, /has not run since/],
  ['a result that a power cut has emptied', file(1), undefined],
  ['a result that it has filled with zeros', `${file(1)}\0\0\0\n`, undefined],
  ['a result that stays empty', file(50), /has not run since/],
  ['a failure that ends with a command', `failed 1 Make it: sudo mkdir /x\n`, /mkdir \/x$/],
])('judges %s', (_, result, expected) => {
  const found = findSnapshotFailure(result, { every: '1d' }, NOW);
  if (expected === undefined) expect(found).toBeUndefined();
  else expect(found).toEqual({ code: 'failing', why: expect.stringMatching(expected) });
});

it.each(['', undefined])('takes only a host without the file for one without backups (%j)', (result) => {
  expect(findSnapshotFailure(result, { every: '1d' }, NOW)?.code).toBe('missing');
});
