/** Cause: a member's write-ahead log, database or snapshot files are corrupt or out of step. */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { citeLine, inPastedText } from '../../checks/helpers.ts';
import { detectFaultyRelease, listSuspectReleases } from '../../checks/known-faults.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { canReplace } from '../../fix/conditions.ts';
import { namesSystemError } from '../../log/system-errors.ts';
import { listSentences } from '../../queries.ts';
import {
  ADD_MEMBER,
  MOVE_DATA,
  REJOIN_REMEDIES,
  REMOVE_MEMBER,
  REPLACE_WITH_PROFILE,
  RESTORE_SNAPSHOT,
  RESTORE_WITH_PROFILE,
} from '../remedies.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, ifOthersHealthy, ifQuorumLost } from '../types.ts';
import { findUpgradeFrom2, SNAPSHOT_FILE_MISSING } from './shared.ts';

/** The user writes that the cluster has a single member. */
const SINGLE_MEMBER = anyCaseOf([
  /\b(?:single|one|1|standalone|all-in-one)[- ](?:(?:etcd|control[- ]plane|master|k8s|kubernetes) )?(?:node|member|master|server|instance|host|vm)\b/,
  /\bsingle[- ](?:control[- ]plane|etcd)\b/,
  /\b(?:only|just) (?:has |this )?(?:one|a single) (?:etcd )?(?:node|member|master|server)\b/,
  /\b(?:only|just) this (?:one )?(?:node|member|master)\b/,
  /\bminikube\b/,
  /\bhome ?lab\b.*\bsingle\b/,
]);
/** Wording that implies other members after all, such as "one node of three". */
const OTHER_MEMBERS =
  /\b(?:one|1) (?:node|member|master|server|instance|host|vm) (?:of|out of|in|from)\b|\bother (?:nodes?|members?|masters?)\b/i;
/** The write-ahead log is damaged; the database is often intact. */
const LOG_DAMAGED = anyOf([
  'walpb: crc mismatch',
  /wal: (?:crc mismatch|file not found|max entry size)/,
  /failed to (?:read|repair|open) WAL/,
  'WAL error',
  /tocommit\(\d+\) is out of range/,
  'failed to recover v3 backend from snapshot',
  'failed to find database snapshot file',
]);

/** The database itself is damaged, so a copy may not open either. */
const DATABASE_DAMAGED =
  /[Pp]age expected to be|freepages|invalid database|page \d+(?: already freed|: not a meta)|freelist: /;

/** Damaged data in a single-member cluster, where no other copy exists. */
const detectDamagedSingle: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const damageLines = lines.filter(({ raw }) => LOG_DAMAGED.test(raw) || DATABASE_DAMAGED.test(raw));
  const [line] = damageLines;
  const singleMemberMention =
    listSentences(evidence).find((each) => SINGLE_MEMBER.test(each) && !OTHER_MEMBERS.test(each)) ??
    // Milvus, Pulsar and others have a single etcd in standalone mode. etcd's own log lines do not count.
    lines.find(
      ({ raw, isLoggedByEtcd }) =>
        isLoggedByEtcd !== true &&
        /\b(?:milvus|pulsar|apisix)\b.*\bstandalone\b|\bstandalone\b.*\b(?:milvus|pulsar|apisix)\b/i.test(raw),
    )?.raw;
  if (line === undefined || singleMemberMention === undefined) return [];
  return {
    title: t`etcd’s data is corrupt, and no other member has a copy`,
    text: [t`You wrote: "${singleMemberMention}"`, quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: damageLines,
    instructions: [
      t`First stop etcd and copy the entire data directory elsewhere: all later steps use the copy.`,
      DATABASE_DAMAGED.test(line.raw)
        ? t`Look for another copy: a snapshot, a machine backup or an older file in member/snap. Restore the newest into a new directory. If there is none, try the corrupt database itself (member/snap/db in the copy): a restore rereads it and may succeed.`
        : t`If you have a recent enough snapshot, restore it into a new directory. Otherwise use the copy’s database file (member/snap/db), which is often intact and lacks at most the latest changes.`,
      t`To restore the copy’s database, run "etcdutl snapshot restore COPY/member/snap/db --skip-hash-check --data-dir NEW_DIRECTORY" with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls. Then point etcd at the new directory. Up to etcd 3.4, use etcdctl instead of etcdutl. Keep the old directory until everything works.`,
    ],
    commands: [({ settings }) => settings, 'etcdutl snapshot status COPY/member/snap/db -w table'],
  };
});

/**
 * After a power cut, the database may be older than the log's last snapshot. etcd then looks for a snapshot file that
 * does not exist.
 */
const detectDatabaseBehind: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const errorLines = lines.filter(({ raw }) => SNAPSHOT_FILE_MISSING.test(raw));
  const [line] = errorLines;
  const isKnownBug =
    detectFaultyRelease(evidence).length > 0 || listSuspectReleases({ lines: errorLines }, evidence).length > 0;
  // The data may be intact: some releases have a bug with this message, and an upgrade from etcd 2 causes it too.
  if (line === undefined || isKnownBug || findUpgradeFrom2(lines) !== undefined) return [];
  return {
    title: t`This member’s database is older than its log: the last writes did not reach the disk`,
    text: quoteLine(line),
    hosts: line.host === undefined ? [] : [line.host],
    lines: errorLines,
    instructions: [
      t`Leave etcd stopped and copy its entire data directory first.`,
      t`If there are other members, check that they work. If so, they have all the data, and this member can rejoin as a new member with an empty directory.`,
      t`If it is the only member, use the newest snapshot. Without one, use member/snap/db from the copy, with "snapshot restore --skip-hash-check", this member’s own names and a new directory; only the last writes are lost.`,
    ],
    commands: ['etcdutl snapshot status /var/lib/etcd/member/snap/db -w table'],
  };
});

const BUS_ERROR = /SIGBUS|unexpected fault address|fatal error: fault|\bb?bolt\b/;
const DISK_ERROR = /input\/output error|I\/O error|EXT4-fs error|read-only file system|no space left/i;

/**
 * Finds a truncated database: the file is mapped into memory, so reading past its end raises SIGBUS. A failing disk
 * raises that too, but also logs I/O errors.
 */
const detectShortDatabase: Check = ({ lines }) => {
  const crash = lines.find(({ raw }) => raw.includes('SIGBUS'));
  if (crash === undefined) return [];
  const hostLines = lines.filter(({ host }) => host === crash.host);
  const crashedWhileOpening = hostLines.some(({ raw }) =>
    /\bb?bolt\.(?:Open\(|\(\*DB\)\.(?:freepages|loadFreelist))/.test(raw),
  );
  if (!crashedWhileOpening || hostLines.some(({ raw }) => DISK_ERROR.test(raw))) return [];
  return {
    ...citeLine(crash),
    title: t`This member’s database file is truncated`,
    lines: hostLines.filter(({ raw }) => BUS_ERROR.test(raw)),
  };
};

export const databaseDamaged: Cause = {
  id: 'database-damaged',
  family: 'data',
  title: t`A member’s data is corrupt, incomplete or too old`,
  explanation: t`The log, the database (member/snap/db) or a snapshot was truncated or altered by a power failure, a full or failing disk, or copying while etcd was running. Or the directory was replaced with an older copy, and the leader knows that this member had written more. etcd repairs a torn write at the end of the log automatically; with worse damage, it does not start.`,
  patterns: [
    {
      match: anyOf([
        'walpb: crc mismatch',
        'crc mismatch',
        /WAL error \(.{1,200}\) cannot be repaired/,
        /failed to (?:read WAL, cannot be repaired|repair WAL|open WAL)/,
        /wal: (?:file not found|crc mismatch|max entry size|\w{1,40} corrupt|slice bounds|conflicting metadata|snapshot (?:mismatch|not found))/,
        'read wal error',
        'open wal error',
        'bad wal name',
        'max entry size limit exceeded',
      ]),
      certainty: 'proved',
      when: ({ raw }) => !namesSystemError(raw),
    },
    // A record of the write-ahead log does not parse.
    { match: /\bproto: Record: /, certainty: 'proved' },
    // An older copy, or writes lost in a power failure.
    {
      match: /tocommit\(\d+\) is out of range|Was the raft log corrupted, truncated, or lost/,
      certainty: 'proved',
      title: t`This member’s data is missing writes that it already acknowledged`,
    },
    {
      match: anyOf([
        /panic: .{0,80}(?:freepages|\bpage\b)/,
        'removed all entries',
        'unexpected leader snapshot from outdated index',
        /state\.commit \d+ is out of range/,
        /snapshot index \[?\d+\]? is less than/,
      ]),
      certainty: 'proved',
    },
    {
      match: /^(?:read .{0,40})?unexpected EOF$/,
      searchIn: 'error',
      certainty: 'possible',
      when: ({ raw }) => /\bwal\b/i.test(raw),
    },
    {
      match: anyOf([
        'failed to recover v3 backend from snapshot',
        /failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\]\.snap\.db)/,
        /database file \(\S{1,300}\s?.{0,40}\) (?:of the backend is missing|does not match with snapshot)/,
        /snap: (?:snapshot file doesn't exist|no available snapshot|empty snapshot|crc mismatch)/,
        'failed to open database',
        'invalid database',
        /assertion failed: [Pp]age/,
        'freelist: ',
        /page \d+(?: already freed|: not a meta)/,
        /bolt(?:db)?: /,
        'bbolt',
        /couldn't (?:read members|find) .{0,40}backend/,
        /failed to restore (?:mvcc|v2) store/,
        'failed to recover from snapshot',
        'renamed to a broken snap file',
        'snap file is corrupt',
        'corrupted snapshot file',
        'unexpected empty snapshot',
        /failed to read (?:a |an )?(?:empty )?snap/,
        'could not repair',
        'failed to repair',
        'verification of persisted state failed',
        'Failed to validate schema',
        'should never fail',
        /(?:restore KV|close backend|restore alarms|recovery store|recovered store from snapshot|recovering backend from snapshot) error/,
        'cannot open database at',
        /failed to (?:open snapshot backend|close old backend|restore alarm store|find local ID|get members from store|get (?:removed members|cluster version) from store|get snapshot from Raft storage)/,
        /unexpected (?:committed entry index|number of keys|removal of unknown)/,
        /snapshot index \[\S{1,20}\] should/,
        'first index of committed entry',
        'keyIndex',
        /range (?:cannot find rev|failed to find revision pair)/,
        'got different member ID',
        'nodeID should always be equal',
        /failed to unmarshal (?:snap|raftpb)/,
        'Verification failed',
      ]),
      // Not for routine log levels, errors of the operating system, or the missing snapshot file after an upgrade from
      // etcd 2.
      when: ({ raw, level }, _match, lines) =>
        level !== 'info' &&
        level !== 'debug' &&
        !namesSystemError(raw) &&
        !(/snapshot file/.test(raw) && findUpgradeFrom2(lines) !== undefined),
    },
  ],
  checks: [detectDatabaseBehind, detectDamagedSingle, detectShortDatabase],
  ruledOutByLaterOutput: [etcdIsRunning],
  rankAfterEvent: { downgraded: 4, 'power-cut': 1 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    ifOthersHealthy(
      t`Remove this member, move its data directory aside, add it again and start it with --initial-cluster-state=existing.`,
    ),
    ifQuorumLost(t`Restore the newest snapshot (with etcdctl instead of etcdutl up to 3.4).`),
  ],
  commands: [REMOVE_MEMBER, MOVE_DATA, ADD_MEMBER, RESTORE_SNAPSHOT],
  fixedBy: 'replace',
  isFixable: canReplace,
  approach: t`Keep the data directory. Depending on the etcd version and the other members, upgrade, replace or restore this member.`,
  approachIfAlone: t`Keep the data directory. No other member has a copy, so you may have to restore a snapshot.`,
  remedies: {
    ...REJOIN_REMEDIES,
    profile: {
      instructions: [
        ifOthersHealthy(
          t`Replace the member: the new one copies the data from the other members, and the corrupt data is moved aside.`,
        ),
        ifQuorumLost(t`If too few other members can be started, restore the newest snapshot.`),
      ],
      commands: [REPLACE_WITH_PROFILE, RESTORE_WITH_PROFILE],
    },
    minikube: {
      instructions: [
        t`minikube has a single etcd inside its machine or container, and no second copy of the data. If you need nothing in the cluster, recreate it: "minikube delete", then "minikube start". Everything in it will be lost.`,
        t`If you need the data, copy the directory first and try newer etcd versions on the copy.`,
      ],
      commands: ['minikube ssh -- sudo ls -la /var/lib/minikube/etcd/member', 'minikube logs --file=minikube.log'],
    },
  },
};
