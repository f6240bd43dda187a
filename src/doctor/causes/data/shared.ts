/** Helpers and phrases for the causes of the "data" family. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import type { Evidence, LogLine, MemberEvidence } from '../../evidence.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { findCommand } from '../../queries.ts';
import type { Check } from '../types.ts';

/** The members that raised the alarm or, if that is unknown, all that report it. */
function listAlarmed({ members, dials }: Evidence, alarm: string): MemberEvidence[] {
  const raisingMembers = members.filter(({ raised }) => raised?.includes(alarm));
  const reportingMembers = members.filter(
    ({ name, sample }) =>
      sample?.alarms.includes(alarm) ||
      dials.some(({ to, etcd }) => to === name && etcd?.health?.reason?.includes(alarm)),
  );
  return raisingMembers.length > 0 ? raisingMembers : reportingMembers;
}

/** Builds a check for an active alarm. @param describeMember formats a member for the finding's text */
export const detectAlarm =
  (alarm: string, describeMember: (member: MemberEvidence) => string): Check =>
  (evidence) => {
    const alarmed = listAlarmed(evidence, alarm);
    const text = t`The ${alarm} alarm is active (${alarmed.map(describeMember).join('; ')}).`;
    return alarmed.length === 0 ? [] : [{ hosts: alarmed.map(({ name }) => name), text }];
  };

/** The user writes that data has disappeared. */
export const DATA_GONE = anyCaseOf([
  /\b(?:data|keys?|values?|everything|entries|users|records|contents?|database|settings?)\b.{0,60}\b(?:gone|los[te]\w*|empty|disappear\w*|vanish\w*|missing|deleted|wiped|not persist\w*|reset)\b/,
  /\b(?:los(?:es?|ing|t)|persist\w*|keep)\b.{0,40}\b(?:data|keys?|everything)\b/,
  /数据(?:丢失|没了|不见)/,
  /Daten (?:weg|verloren)/,
]);
const ETCD_IMAGE = /^image:\s*["']?(?<image>\S*\betcd\b\S*)/;
const RUN_COMMAND = /\b(?:docker|podman|nerdctl)\b.* run\b/;

/**
 * Guesses what a row of a Compose file is, since `raw` has lost its indentation. A key without a value is taken for a
 * service's name, unless a list follows it, as one follows "volumes:".
 */
function classifyComposeRow({ raw }: LogLine, rowBelow?: LogLine): 'image' | 'service-name' | 'other' {
  if (raw.startsWith('image:')) return 'image';
  const isKeyWithoutValue = /^[\w.-]+:$/.test(raw);
  const isAboveKeys = rowBelow !== undefined && !rowBelow.raw.startsWith('-');
  return isKeyWithoutValue && isAboveKeys ? 'service-name' : 'other';
}

/** The rows of the Compose service whose "image:" is at `imageIndex`, without the service's name. */
function sliceComposeService(rows: readonly LogLine[], imageIndex: number): readonly LogLine[] {
  const kinds = rows.map((row, index) => classifyComposeRow(row, rows[index + 1]));
  // The service starts below its name or, if no name is recognized, below the previous service's image.
  const start = kinds.slice(0, imageIndex).findLastIndex((kind) => kind !== 'other') + 1;

  // Only another image shows that another service follows. That one starts at its name or, without one, at its image.
  const nextImageIndex = kinds.indexOf('image', imageIndex + 1);
  const isLastService = nextImageIndex < 0;
  if (isLastService) return rows.slice(start);
  const nameAboveNextImage = kinds.lastIndexOf('service-name', nextImageIndex);
  const nextServiceStart = nameAboveNextImage > imageIndex ? nameAboveNextImage : nextImageIndex;
  return rows.slice(start, nextServiceStart);
}

/** The rows that define etcd's container: a Compose service, or a command with its continuation lines. */
export function findContainerRows(lines: readonly LogLine[]): readonly LogLine[] {
  const rows = lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0));
  const etcdImageIndex = rows.findIndex(({ raw }) => ETCD_IMAGE.test(raw));
  if (etcdImageIndex >= 0) return sliceComposeService(rows, etcdImageIndex);
  const command = findCommand(rows, RUN_COMMAND);
  return /\betcd\b/.test(command.text) ? command.rows : [];
}

/**
 * etcd looks for a snapshot file only if its database is older than the log's last snapshot (etcdserver,
 * recoverSnapshotBackend).
 */
export const SNAPSHOT_FILE_MISSING =
  /snap: snapshot file doesn't exist|failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\]\.snap\.db)/;

/** An upgrade from etcd 2, whose snapshots have no database: "from v2.3.7 to 3.4", "etcd2 to etcd3". */
const CAME_FROM_2 = /(?<![\d.])v?2\.[0-3](?:\.\d{1,2})?(?![\d.]).*\bv?3\.\d|etcd ?2\b.*\betcd ?3\b/i;

export const findUpgradeFrom2 = memoizeByLog((lines): LogLine | undefined =>
  lines.find(({ raw }) => CAME_FROM_2.test(raw)),
);

/**
 * The member ID after a restore without flags. etcd computes it from the defaults http://localhost:2380 and
 * "etcd-cluster".
 */
export const DEFAULT_MEMBER_ID = '8e9e05c52164694d';

export const RESTORE_COMMAND = /\betcd(?:ctl|utl)\b.*\bsnapshot restore\b/;

export const CHECK_DISK = t`Then check the host’s disk or SD card: it has lost data once and may be failing.`;
