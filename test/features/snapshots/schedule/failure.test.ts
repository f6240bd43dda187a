import { expect, it } from 'vitest';
import { findSnapshotFailure } from '../../../../src/features/snapshots/schedule/failure.ts';

const NOW = Date.UTC(2026, 11, 20, 12);
const ago = (hours: number) => NOW / 1000 - hours * 3600;
const saved = (hours: number) => `saved ${ago(hours)} 20512 /var/backups/etcd-snapshots/homelab/x.db\n`;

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
  ['an interrupted setup', '', /Not set up yet; apply the settings/],
  ['no timer', undefined, /Not set up yet; apply the settings/],
])('judges %s', (_, result, expected) => {
  const found = findSnapshotFailure(result, { every: '1d' }, NOW);
  if (expected === undefined) expect(found).toBeUndefined();
  else expect(found).toMatch(expected);
});
