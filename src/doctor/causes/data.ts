/** Data directories: the write-ahead log, snapshots, the database, its quota and its alarms. */

import { formatMode } from '../../base/file-mode.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { namesSystemError } from '../log/system-errors.ts';
import { ifText } from '../log/whole-text.ts';
import { getSettingValue } from '../queries.ts';
import {
  detectDamagedSingle,
  detectDatabaseBehind,
  detectDifferingData,
  detectLeftAlarm,
  detectReturningAlarm,
  detectToldDifference,
  findUpgradeFrom2,
} from '../rules/database.ts';
import type { Rule } from '../rules/frame.ts';
import { ofMembers } from '../rules/frame.ts';
import { detectWrongUnitUser } from '../rules/unit-lines.ts';
import { ifContainer, ifOthersHealthy, ifQuorumLost, onlyIf } from '../types.ts';
import {
  ADD_MEMBER,
  DOWN,
  inFamily,
  likely,
  likelyInLine,
  MOVE_DATA,
  REMOVE_MEMBER,
  states,
  statesInLine,
} from './family.ts';
import { RESTORE, RESTORE_SNAPSHOT, REVISION } from './restore.ts';

const OWNER_WRITES = 0o300;
const GROUP_WRITES = 0o030;
const OTHERS_WRITE = 0o003;

/** The user's groups are unknown, so a group that may write counts as sufficient. */
const detectUnwritableDataDir = ofMembers(({ name, process, notRunning, facts, dataDir }) => {
  if (dataDir?.exists !== true) return undefined;
  const { path, denied, owner, mode } = dataDir;
  const values = { path, file: path };
  const user = process?.user ?? facts?.etcdProcesses.find((each) => each.dataDir === path)?.user;
  // The gatherer tested this as the service user.
  if (denied !== undefined)
    return {
      text: t`${user ?? notRunning?.user ?? t`etcd’s user`} cannot write to ${path} on ${name}: ${denied}.`,
      values,
    };
  if (user === undefined || user === 'root' || owner === undefined || mode === undefined) return undefined;
  const may = owner === user ? (mode & OWNER_WRITES) === OWNER_WRITES : (mode & (GROUP_WRITES | OTHERS_WRITE)) !== 0;
  const owned = t`${path} on ${name} belongs to ${owner} with mode ${formatMode(mode)}`;
  return may ? undefined : { text: t`${owned}; etcd runs as ${user}.`, values: { ...values, user } };
});

/** Running etcd or restoring a snapshot as root leaves files that the service user cannot open. */
const detectForeignDataOwner = ofMembers(({ name, process, notRunning, dataDir }, { lines }) => {
  const alien = dataDir?.alien;
  if (alien === undefined || process !== undefined || notRunning === undefined) return undefined;
  const denied = lines.some(
    ({ host, raw }) => host === name && raw.includes(dataDir?.path ?? alien.path) && /permission denied/.test(raw),
  );
  return {
    certainty: denied ? 'proved' : 'likely',
    text: t`${alien.path} on ${name} belongs to ${alien.owner}, not to the service user.`,
    values: { path: dataDir?.path ?? alien.path, file: alien.path },
  };
});

/** Two members on one host with the same data directory: the first one has the lock. */
const detectSharedDataDir = ofMembers((member, { members }) => {
  const { name, host, dataDir, sample } = member;
  const other = members.find(
    (each) => each !== member && host !== undefined && each.host === host && each.dataDir?.path === dataDir?.path,
  );
  if (dataDir === undefined || other === undefined || sample?.healthy !== false) return undefined;
  return t`${name} and ${other.name} both have the data directory ${dataDir.path}.`;
});

const detectTwoProcesses = ofMembers(({ name, facts, dataDir, container }) => {
  const both = (facts?.etcdProcesses ?? []).filter((each) => each.dataDir === dataDir?.path);
  // Other processes on this host may run in containers, where the same path is another folder.
  if (dataDir === undefined || container !== undefined || both.length < 2) return undefined;
  const named = both.map(({ pid, service }) => `${pid}${service === undefined ? '' : ` (${service})`}`);
  return t`On ${name} the processes ${formatList(named)} both have the data directory ${dataDir.path}.`;
});

/** Deleted files exist as long as a process has them open: etcd serves, but cannot restart. */
const detectDeletedData = ofMembers(({ name, process, sample, dataDir, container }) => {
  if (process === undefined || sample?.healthy !== true || container !== undefined) return undefined;
  if (dataDir === undefined || dataDir.hasWal) return undefined;
  const lost = dataDir.exists ? t`no longer has its log` : t`no longer exists`;
  return {
    text: t`etcd on ${name} still answers, but ${dataDir.path} ${lost}: it was deleted or moved while etcd was running.`,
    values: { path: dataDir.path, pid: String(process.pid) },
  };
});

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

const ofAlarm =
  (alarm: string, about: (member: MemberEvidence) => string): Rule =>
  (evidence) => {
    const alarmed = listAlarmed(evidence, alarm);
    const text = t`The alarm ${alarm} is raised (${alarmed.map(about).join('; ')}).`;
    return alarmed.length === 0 ? [] : [{ hosts: alarmed.map(({ name }) => name), text }];
  };

const detectExceededQuota = ofAlarm('NOSPACE', (member) => {
  const quota = getSettingValue(member, 'quota-backend-bytes');
  const size = member.sample?.dbBytes;
  return `${member.name}${size === undefined ? '' : t`: ${size} bytes${quota === '' ? '' : t`, quota ${quota}`}`}`;
});

const detectInconsistentData = ofAlarm('CORRUPT', ({ name }) => name);

const DIRECTORY = inFamily('data', [
  {
    id: 'data-dir-not-writable',
    title: t`etcd cannot use its data directory: its owner or mode is wrong`,
    explanation: t`The data directory belongs to another user than the one that etcd runs as. In a container the user’s number counts (Bitnami’s image: 1001). Or a security module forbids it. Releases around 3.4.10 also refuse a directory that others can read.`,
    confusedWith: {
      'apparmor-denied': t`If owner and mode are right and the audit log has "avc: denied", SELinux denies the access.`,
    },
    lineRules: [
      states(/without desired (?:file )?permission/),
      likely(
        /cannot (?:access|write to) (?:data|member|WAL) directory: .{0,300}?(?:permission denied|operation not permitted)|cannot (?:open|create|access|touch|remove|change)[^:]{0,30} ['"‘]?[^\s'"]{0,200}etcd[^\s'"]{0,200}['"’]?: (?:Permission denied|Operation not permitted)/i,
      ),
      likely(
        /(?:mkdir|open|rename|chmod|unlinkat|remove|stat|lstat|fdatasync|flock) (?<dir>[^\s:"]{1,300}): (?:permission denied|operation not permitted)/,
        {
          values: ({ groups }) => ({ path: groups?.dir ?? '' }),
          when: ({ raw }, { 0: text, groups }) =>
            text.startsWith('mkdir') ||
            /\.(?:wal|snap|tmp|touch|db)$|\/(?:member|wal|snap|data)(?:\/|$)|\.etcd(?:\/|$)|\/var\/lib\/etcd/.test(
              groups?.dir ?? '',
            ) ||
            /data.?dir|data directory/i.test(raw),
        },
      ),
    ],
    observe: [detectWrongUnitUser, detectUnwritableDataDir, detectForeignDataOwner],
    leadsTo: DOWN,
    words: [
      t`Give the directory to the user that etcd runs as, with mode 0700.`,
      ifContainer(t`In Kubernetes, use fsGroup for that.`),
    ],
    commands: ['sudo chown -R etcd:etcd /var/lib/etcd', 'sudo chmod 0700 /var/lib/etcd'],
    fixedBy: 'replay',
  },
  {
    id: 'data-dir-is-file',
    title: t`The data directory is not a directory, or holds something else`,
    explanation: t`The path is a file, holds something else than etcd’s data, or both a member and an old v2 proxy. kubeadm wants an empty directory for a new member, so that nothing of an earlier cluster is taken over by mistake.`,
    lineRules: [
      states(
        /: not a directory|[Bb]oth member and proxy directories exist|mkdir \S{1,300}: (?:file exists|no such file or directory)/,
      ),
      likely(/already initialized as proxy before/, {
        // A proxy that is wanted says so, too.
        when: ifText((lines) => lines.some(({ isProse }) => isProse === true)),
        title: t`This host was a proxy before, so etcd starts it as a proxy again`,
        words: [
          t`etcd falls back to a proxy where the cluster was already complete at its first start, and remembers that in the folder "proxy" of its data directory. A proxy has no data of the cluster.`,
          ifOthersHealthy(
            t`To make it a member: announce it on one that runs ("member add"), stop etcd here, rename the folder "proxy", and start it with --initial-cluster-state=existing and all members in --initial-cluster. Take --discovery out of its settings.`,
          ),
        ],
        commands: ['etcdctl member list', ({ settings }) => settings],
      }),
      statesInLine(/DirAvailable\S{0,40}\]: .{0,120} is not empty|\/var\/lib\/etcd\S{0,40} is not empty/, {
        summary: t`The data directory of HOST is not empty; it may hold the data of an earlier etcd.`,
      }),
      // Older versions log no reason.
      likely(/(?:error listing data dir|failed to list data directory): (?!.{0,300}permission denied)/),
    ],
    // A file cannot hold data.
    leadsTo: [...DOWN, 'already-bootstrapped'],
    words: [
      t`Correct --data-dir, or look at what lies there: it may be the data of a cluster.`,
      ifOthersHealthy(t`Move it away, and keep it.`),
    ],
    commands: ['ls -la /var/lib/etcd'],
    fixedBy: 'replay',
  },
  {
    id: 'data-dir-locked',
    title: t`Another etcd uses the same data directory`,
    explanation: t`Another process has the database file open: a second etcd with the same --data-dir, or the old one that has not stopped yet. etcd waits without an error, and its port stays closed.`,
    lineRules: statesInLine(
      /db file is flocked by another process|another etcd process is using|another etcd process is running with the same data dir|(?:fileutil|etcdmain): file already locked|another process has locked a portion of the file|resource temporarily unavailable.{0,60}(?:wal|db|lock)/,
    ),
    observe: [detectSharedDataDir, detectTwoProcesses],
    leadsTo: DOWN,
    words: t`Find the other process and stop it, or give each its own directory.`,
    commands: ['pgrep -a etcd', 'sudo fuser -v /var/lib/etcd/member/snap/db'],
  },
  {
    id: 'data-deleted',
    title: t`The data directory was deleted while etcd runs`,
    explanation: t`A running etcd keeps its files open and continues to serve after they are deleted. At the next restart or power cut all data is lost.`,
    observe: detectDeletedData,
    leadsTo: ['already-bootstrapped', 'database-damaged', 'disk-error'],
    words: [
      t`Do not restart etcd and do not request a snapshot: etcd would look for the deleted file and stop. The first command copies the database from the open file.`,
      ifOthersHealthy(t`Then remove this member and add it again: it copies the data from the others.`),
      onlyIf(
        'alone',
        t`Restore the copy into a new data directory, with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls. etcd 3.4 has "etcdctl snapshot restore" for that.`,
      ),
    ],
    commands: [
      `sudo sh -c 'for f in /proc/$1/fd/*; do case $(readlink "$f") in */snap/db*) kill -STOP $1; cp "$f" etcd-rescue.db; kill -CONT $1;; esac; done' sh {pid}`,
      onlyIf('alone', 'etcdutl snapshot restore etcd-rescue.db --skip-hash-check --data-dir /var/lib/etcd.restored'),
    ],
  },
  {
    id: 'quota-exceeded',
    title: t`The database has reached its quota, so etcd accepts no more writes (alarm NOSPACE)`,
    explanation: t`etcd limits its database to 2 GiB, or to --quota-backend-bytes. At that size it raises an alarm and allows only reads and deletes. Remove old revisions (compact), release the space (defrag), then disarm the alarm manually. "endpoint health" fails, but certificates are not the reason.`,
    lineRules: statesInLine(/database space exceeded|\bNOSPACE\b|exceeded backend quota|etcdserver: no space/),
    observe: [detectExceededQuota, detectLeftAlarm, detectReturningAlarm],
    words: t`Compact to the present revision ("revision" in the JSON output; the table has only the raft index), defragment one member after another, disarm the alarm; then let it compact by itself (--auto-compaction-retention), or raise the quota (8 GiB at most is advised).`,
    commands: [
      'etcdctl endpoint status -w json',
      onlyIf('quorum', 'etcdctl compact REVISION'),
      onlyIf('quorum', 'etcdctl --command-timeout=60s defrag --cluster'),
      onlyIf('quorum', 'etcdctl alarm disarm'),
    ],
  },
  {
    id: 'data-inconsistent',
    title: t`The data of the members differs (alarm CORRUPT)`,
    explanation: t`The members compare checksums of their data; one differs. It is damaged (disk, memory, a fault of etcd 3.4.20, 3.4.21 or 3.5.0 to 3.5.5) and must not serve.`,
    lineRules: [
      likely(/required revision is a future revision/, {
        blames: 'nobody',
        summary: t`A member is behind the others, or an older snapshot was restored while its clients went on.`,
      }),
      statesInLine(
        /etcdserver: corrupt cluster|mismatched hashes \d+ and \d+|'s hash \d+ != \S{1,40}'s hash|^hash \d+ at revision \d+ from member|alarm:? ?:?"?CORRUPT|\bCORRUPT\b|found data inconsistency|found hash mismatch|found different hash values from remote peer|same compact revision then hashes must match|(?:revision|compact revision) from follower must be less/,
        { blames: 'nobody' },
      ),
    ],
    observe: [detectInconsistentData, detectDifferingData, detectToldDifference],
    leadsTo: DOWN,
    words: [
      t`Take a snapshot of a good member, and find the one whose hash differs.`,
      ifOthersHealthy(t`Remove that one, move its data away, add it again; then disarm the alarm.`),
    ],
    commands: ['etcdctl endpoint hashkv --cluster -w table', 'etcdctl snapshot save backup.db', 'etcdctl alarm list'],
  },
  {
    id: 'database-damaged',
    title: t`The data of a member is damaged, incomplete or too old`,
    explanation: t`The log, the database (member/snap/db) or a snapshot was cut off or changed: by a power failure, a full or failing disk, or a copy made while etcd ran. Or the directory was replaced by an older copy, and the leader knows that this member had written more. etcd repairs a torn end of the log by itself; with worse damage it does not start.`,
    lineRules: [
      statesInLine(
        /walpb: crc mismatch|crc mismatch|WAL error \(.{1,200}\) cannot be repaired|failed to (?:read WAL, cannot be repaired|repair WAL|open WAL)|wal: (?:file not found|crc mismatch|max entry size|\w{1,40} corrupt|slice bounds|conflicting metadata|snapshot (?:mismatch|not found))|read wal error|open wal error|bad wal name|max entry size limit exceeded/,
        { when: ({ raw }) => !namesSystemError(raw) },
      ),
      // An older copy, or writes that a power cut took away.
      statesInLine(/tocommit\(\d+\) is out of range|Was the raft log corrupted, truncated, or lost/, {
        title: t`This member’s data is older than what it has confirmed to the others`,
      }),
      statesInLine(
        /panic: .{0,80}(?:freepages|\bpage\b)|removed all entries|unexpected leader snapshot from outdated index|state\.commit \d+ is out of range|snapshot index \[?\d+\]? is less than/,
      ),
      { match: /^(?:read .{0,40})?unexpected EOF$/, certainty: 'possible', when: ({ raw }) => /\bwal\b/i.test(raw) },
      likelyInLine(
        [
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
        ],
        {
          when: ({ raw, level }, _match, lines) =>
            level !== 'info' &&
            level !== 'debug' &&
            !namesSystemError(raw) &&
            !(/snapshot file/.test(raw) && findUpgradeFrom2(lines) !== undefined),
        },
      ),
    ],
    observe: [detectDatabaseBehind, detectDamagedSingle],
    leadsTo: DOWN,
    words: [
      ifOthersHealthy(
        t`Remove this member, move its data directory away, add it again and start it with --initial-cluster-state=existing.`,
      ),
      ifQuorumLost(t`Restore the newest snapshot (with etcdctl instead of etcdutl up to 3.4).`),
    ],
    commands: [REMOVE_MEMBER, MOVE_DATA, ADD_MEMBER, RESTORE_SNAPSHOT],
  },
]);

export const DATA = [...REVISION, ...DIRECTORY, ...RESTORE];
