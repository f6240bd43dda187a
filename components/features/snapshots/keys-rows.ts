/** Lists one folder of a snapshot's keys as rows, for the screen and the plain menu. */

import { formatCount } from '../../../src/base/format.ts';
import { t } from '../../../src/base/language.ts';
import { type FolderEntry, listFolder } from '../../../src/etcd/key-folder.ts';
import { formatKey } from '../../../src/etcd/key-text.ts';
import { formatBytes } from '../../../src/terminal/units.ts';
import type { OpenedSnapshot } from '../../operations.ts';

export interface KeysRow {
  title: string;
  detail: string;
  /**
   * A key or a subfolder. Absent in the row that stands for all of the folder's keys that the cluster no longer has.
   */
  entry?: FolderEntry;
}

/** More rows would be slow to draw; `snapshot show` has all. */
const MAX_ROWS = 1000;

/** @returns `prefix`: where the entries begin to differ; `others`: how many entries were left out */
export function listRows(
  { table, changes }: OpenedSnapshot,
  openedPrefix: string,
): { prefix: string; rows: KeysRow[]; others: number } {
  const { prefix, entries } = listFolder(table, openedPrefix, changes);
  const deleted = entries.reduce((sum, each) => sum + each.deleted, 0);
  const shown = entries.slice(0, MAX_ROWS).map((entry) => ({
    // A key that equals the prefix is shown in full.
    title: formatKey(entry.name.slice(prefix.length)) || formatKey(entry.name),
    detail: describeEntry(entry),
    entry,
  }));
  return {
    prefix,
    rows: [
      ...(deleted > 0 ? [{ title: t`everything deleted here`, detail: formatCount(deleted, 'key') }] : []),
      ...shown,
    ],
    others: entries.length - shown.length,
  };
}

const describeEntry = ({ isFolder, keys, bytes, deleted, changed }: FolderEntry): string =>
  [
    ...(isFolder ? [formatCount(keys, 'key')] : []),
    formatBytes(bytes),
    ...(deleted > 0 ? [isFolder ? t`${deleted} deleted` : t`deleted`] : []),
    ...(changed > 0 ? [isFolder ? t`${changed} changed` : t`changed`] : []),
  ].join(', ');
