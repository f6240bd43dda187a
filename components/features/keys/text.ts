/** Formats folders, keys and values for the screens, the plain menu and the command. */

import { clean } from '../../../src/base/clean.ts';
import { formatCount, formatDuration } from '../../../src/base/format.ts';
import { t } from '../../../src/base/language.ts';
import { hideSecrets } from '../../../src/base/secrets/hide.ts';
import { abbreviateKey, formatKey } from '../../../src/etcd/key-text.ts';
import type { KeyPage, KeyQuery, PageEntry } from '../../../src/etcd-client/key-pages.ts';
import { formatBytes } from '../../../src/terminal/units.ts';
import type { AnsweringMember, LiveKey } from './browser.ts';

export interface FolderRow {
  title: string;
  detail: string;
}

/** More would be slow to draw; `--json` has all. */
const MAX_SHOWN_BYTES = 64_000;

export const formatFolderName = (prefix: string): string => (prefix === '' ? t`All keys` : abbreviateKey(prefix));

/** A key that equals the prefix is shown in full. */
export const formatEntryName = (name: string, prefix: string): string =>
  abbreviateKey(name.slice(prefix.length) || name);

export const listPageRows = ({ entries }: KeyPage, { prefix }: KeyQuery): (FolderRow & { entry: PageEntry })[] =>
  entries.map((entry) => ({
    // A prefix may end within a name, which would be hard to recognize without its beginning.
    title: formatEntryName(entry.name, prefix.slice(0, prefix.lastIndexOf('/') + 1)),
    detail: entry.isFolder ? '' : t`revision ${entry.revision}`,
    entry,
  }));

export function formatPageHeading({ total }: KeyPage, { prefix, filter }: KeyQuery): string {
  const folder = formatFolderName(prefix);
  if (filter) return t`${folder}, filtered by "${abbreviateKey(filter)}"`;
  return total ? `${folder} (${formatCount(total, 'key')})` : folder;
}

export function describeEmptyPage({ next }: KeyPage, { prefix, filter, from }: KeyQuery): string {
  if (next !== undefined) return t`Nothing found before ${abbreviateKey(next)}.`;
  if (from !== undefined) return t`No more keys.`;
  if (filter) return t`No key matches the filter.`;
  return prefix === '' ? t`The cluster has no keys yet.` : t`No key has this prefix.`;
}

export const describeLostQuorum = ({ member, hasQuorum }: AnsweringMember): string | undefined =>
  hasQuorum ? undefined : t`No member that responds has a quorum. This copy on ${member} may be outdated.`;

/** In hexadecimal, as etcdctl prints and reads it. */
export const formatLeaseId = (lease: string): string => BigInt(lease).toString(16).padStart(16, '0');

function describeLease({ lease, leaseSeconds }: LiveKey): string {
  if (lease === '0') return t`none`;
  const id = formatLeaseId(lease);
  if (leaseSeconds === undefined) return t`${id}, time left unknown`;
  return leaseSeconds < 0 ? t`${id}, expired` : t`${id}, ${formatDuration(leaseSeconds * 1000)} left`;
}

interface ValueText {
  /** Has no control characters except line breaks and tabs. */
  text: string;
  /** The value is not text, so its bytes are escaped like those of a key's name. */
  isBinary: boolean;
  isRedacted: boolean;
}

export const isBinaryValue = (value: Buffer): boolean =>
  !Buffer.from(value.toString()).equals(value) || value.includes(0);

function formatValue(value: Buffer, maxBytes: number): ValueText {
  const isBinary = isBinaryValue(value);
  const original = value.toString(isBinary ? 'latin1' : 'utf8', 0, maxBytes);
  // Secrets are hidden first, because escapes would keep them from being recognized.
  const redacted = hideSecrets(original);
  return { text: isBinary ? formatKey(redacted) : clean(redacted), isBinary, isRedacted: redacted !== original };
}

/** @returns `facts`: pairs of a label and a text; `notes`: how the lines differ from the stored value */
export function describeKey(key: LiveKey): { facts: string[][]; notes: string[]; valueLines: string[] } {
  const { value, revision, createRevision, version } = key;
  const { text, isBinary, isRedacted } = formatValue(value, MAX_SHOWN_BYTES);
  return {
    facts: [
      [t`size`, formatBytes(value.length)],
      [t`revision`, t`${revision} (created at ${createRevision}, version ${version})`],
      [t`lease`, describeLease(key)],
    ],
    notes: [
      ...(value.length === 0 ? [t`The value is empty.`] : []),
      ...(isBinary ? [t`The value is binary; unprintable bytes are escaped.`] : []),
      ...(value.length > MAX_SHOWN_BYTES ? [t`Only the first ${formatBytes(MAX_SHOWN_BYTES)} are shown.`] : []),
      ...(isRedacted ? [t`Secrets are left out; "keys --key" gives them to a pipe.`] : []),
    ],
    valueLines: text === '' ? [] : text.replace(/\n$/, '').split('\n'),
  };
}
