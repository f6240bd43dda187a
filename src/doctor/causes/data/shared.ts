import { t } from '../../../base/language.ts';
import type { Evidence, LogLine, MemberEvidence } from '../../evidence.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { findCommand } from '../../queries.ts';
import type { Check } from '../types.ts';

/** The members with the alarm; if unknown, all that report it. */
function listAlarmed({ members, dials }: Evidence, alarm: string): MemberEvidence[] {
  const own = members.filter(({ raised }) => raised?.includes(alarm));
  const telling = members.filter(
    ({ name, sample }) =>
      sample?.alarms.includes(alarm) ||
      dials.some(({ to, etcd }) => to === name && etcd?.health?.reason?.includes(alarm)),
  );
  return own.length > 0 ? own : telling;
}

export const detectAlarm =
  (alarm: string, about: (member: MemberEvidence) => string): Check =>
  (evidence) => {
    const alarmed = listAlarmed(evidence, alarm);
    const text = t`The ${alarm} alarm is active (${alarmed.map(about).join('; ')}).`;
    return alarmed.length === 0 ? [] : [{ hosts: alarmed.map(({ name }) => name), text }];
  };

/** As a user describes it. */
export const DATA_GONE =
  /\b(?:data|keys?|values?|everything|entries|users|records|contents?|database|settings?)\b.{0,60}\b(?:gone|los[te]\w*|empty|disappear\w*|vanish\w*|missing|deleted|wiped|not persist\w*|reset)\b|\b(?:los(?:es?|ing|t)|persist\w*|keep)\b.{0,40}\b(?:data|keys?|everything)\b|数据(?:丢失|没了|不见)|Daten (?:weg|verloren)/i;
const IMAGE = /^image:\s*["']?(?<image>\S*\betcd\b\S*)/;
const RUN = /\b(?:docker|podman|nerdctl)\b.* run\b/;

/** "kv:" above the keys of a service in a compose file, and not "volumes:" above a list. */
const isService = ({ raw }: LogLine, below?: LogLine): boolean =>
  /^[\w.-]+:$/.test(raw) && below?.raw.startsWith('-') === false;

/** The rows that define one container: a Compose service, or a command with its continuation lines. */
export function findContainerRows(lines: readonly LogLine[]): readonly LogLine[] {
  const rows = lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0));
  const isImage = ({ raw }: LogLine): boolean => /^image:/.test(raw);
  const at = rows.findIndex(({ raw }) => IMAGE.test(raw));
  if (at >= 0) {
    const next = rows.findIndex((line, index) => index > at && isImage(line));
    const start = rows.findLastIndex(
      (line, index) => index < at && (isImage(line) || isService(line, rows[index + 1])),
    );
    if (next < 0) return rows.slice(start + 1);
    const end = rows.findLastIndex((line, index) => index > at && index < next && isService(line, rows[index + 1]));
    return rows.slice(start + 1, end < 0 ? next : end);
  }
  const command = findCommand(rows, RUN);
  return /\betcd\b/.test(command.text) ? command.rows : [];
}

/** etcdserver, recoverSnapshotBackend: the database is used as it is unless it is behind the snapshot. */
export const IS_BEHIND =
  /snap: snapshot file doesn't exist|failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\]\.snap\.db)/;

/** An upgrade from etcd 2, whose snapshots have no database. */
const CAME_FROM_2 = /(?<![\d.])v?2\.[0-3](?:\.\d{1,2})?(?![\d.]).*\bv?3\.\d|etcd ?2\b.*\betcd ?3\b/i;

export const findUpgradeFrom2 = memoizeByLog((lines): LogLine | undefined =>
  lines.find(({ raw }) => CAME_FROM_2.test(raw)),
);

/** etcd computes IDs from peer URLs and token: this one is of http://localhost:2380 and "etcd-cluster", the defaults of a restore. */
export const DEFAULT_ID = '8e9e05c52164694d';

export const RESTORES = /\betcd(?:ctl|utl)\b.*\bsnapshot restore\b/;

export const CHECK_DISK = t`Then check the host’s disk or SD card: it has lost data once and may be failing.`;
