/** The snapshots that retention spares, by the hosts' own shell function. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import LIST_LASTING from '../../../../src/features/snapshots/schedule/list-lasting.sh';

/** @param revisions of the snapshots, the oldest first */
function listSpared(revisions: readonly number[]): number[] {
  const input = revisions.map((revision) => `lab-pi1-20270101T100000Z-r${revision}-3c5215cb2fb7.db\n`).join('');
  const names = execFileSync('sh', ['-c', `${LIST_LASTING}\nlist_lasting`], { input, encoding: 'utf8' });
  return revisions.filter((revision) => names.includes(`-r${revision}-`));
}

it.skipIf(process.platform === 'win32').each([
  ['nothing while the revision rises', [5, 9, 10, 200], []],
  // The drops are 1000, 200, 90, 8 and 3. As text, 90 and 8 would be the largest.
  ['the two largest drops and the latest', [1001, 1, 202, 2, 94, 4, 13, 5, 9, 6], [1001, 1, 202, 2, 9, 6]],
])('spares %s', (_, revisions, spared) => {
  expect(listSpared(revisions)).toEqual(spared);
});
