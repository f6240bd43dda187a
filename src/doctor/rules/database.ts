/** What fills or damages the database: its size, its alarm, its revisions, and copies that differ. Pure. */
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { judgeOnce } from '../log/whole-text.ts';
import { listSentences } from '../queries.ts';
import { ifOthersHealthy, onlyIf } from '../types.ts';
import { inText, type Rule } from './frame.ts';
import { detectFaultyRelease, listSuspects } from './known-faults.ts';
import { listNamedReleases } from './releases.ts';

const IS_FULL = /database space exceeded|\bNOSPACE\b/;
const IS_DONE =
  /\b(?:defragmented|defragged|(?:ran|did|done|finished|after|executed|tried) (?:\w+ ){0,4}?defrag\w*)\b|Finished defragmenting etcd member/i;
const IS_DISARMED = /\balarm disarm\b|\bdisarm(?:ed|ing)\b/i;

/** The database was made smaller, and its alarm is still there: etcd never takes it back by itself. */
export const detectLeftAlarm: Rule = inText((evidence) => {
  const { lines } = evidence;
  const full = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const done = [...listSentences(evidence), ...lines.map(({ raw }) => raw)].find((each) => IS_DONE.test(each));
  if (full.length === 0 || done === undefined) return [];
  if (lines.some(({ raw }) => IS_DISARMED.test(raw))) return [];
  return {
    title: t`The space is free again, but the alarm NOSPACE still has to be disarmed`,
    text: [t`The text says: "${done}"`],
    isDecisive: true,
    lines: full,
    words: t`The alarm stays until it is disarmed, and etcd refuses writes that long. If it comes back at once, one member is still too large: compare the size of all, and defragment that one.`,
    commands: [
      onlyIf('quorum', 'etcdctl alarm disarm'),
      'etcdctl alarm list',
      'etcdctl endpoint status --cluster -w table',
    ],
  };
});

const RETURNS =
  /\b(?:alarm|nospace|error|it)\b[^.;]{0,60}\b(?:is back|came back|comes back|back again|returns?|returned|again|re-?appear\w*|raised again)\b/i;

/** Any member over its own quota raises it for all. */
export const detectReturningAlarm: Rule = inText((evidence) => {
  const { lines } = evidence;
  const full = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const sentences = listSentences(evidence);
  const back = sentences.find((each) => RETURNS.test(each));
  const isDisarmed = [...sentences, ...lines.map(({ raw }) => raw)].some((each) => IS_DISARMED.test(each));
  if (full.length === 0 || back === undefined || !isDisarmed) return [];
  return {
    title: t`The alarm NOSPACE comes back, because one member is still over its own quota`,
    text: t`You write: "${back}"`,
    isDecisive: true,
    lines: full,
    words: [
      t`Each member goes by its own --quota-backend-bytes, which is 2 GiB where it is not set, and one that is over it raises the alarm for all. Give all members the same value, and restart them one after another.`,
      t`Compare the size of all members. A compaction works for all of them, a defragmentation only for the one that was asked: defragment each that is still large. Then disarm the alarm once more.`,
    ],
    commands: [
      'etcdctl endpoint status --cluster -w table',
      'etcdctl alarm list',
      onlyIf('quorum', 'etcdctl alarm disarm'),
    ],
  };
});

const DEFRAGMENTS = /\bdefrag\w*/i;
const REPEATS =
  /\bcron\w*|\bevery (?:\w+ )?(?:minute|hour|night|day|\d)|\b(?:hourly|nightly|daily|scheduled|periodic\w*)\b/i;
const STANDS =
  /took too long|no leader|lost (?:the )?leader|deadline exceeded|timed out|apply request|unhealthy|connection refused/;
/** A member that is never reached does not just stand still. */
const HAS_REASON = /x509: |no such host|no route to host|ID mismatch/;

/** A defragmentation that is run again and again: each member stands still meanwhile. */
export const detectRepeatedDefragmentation: Rule = inText((evidence) => {
  const { lines } = evidence;
  const told = listSentences(evidence).find((each) => DEFRAGMENTS.test(each) && REPEATS.test(each));
  const slow = lines.filter(({ raw, isProse }) => isProse !== true && STANDS.test(raw) && !HAS_REASON.test(raw));
  if (told === undefined || slow.length === 0) return [];
  return { text: t`You write: "${told}"`, lines: slow };
});

const SIZE = /\b\d+(?:[.,]\d+)? ?(?:[MG]i?B?)\b/i;
const ABOUT_FILE = /\b(?:db|database|etcd|file|disk|dbsize|size)\b/i;
/** Old revisions are gone, or little is in use. */
const IS_COMPACTED = /\bcompact\w*|in[ _]use|\bdeleted\b|\bfree pages?\b/i;
const STAYS =
  /\b(?:still|although|despite|even (?:after|though)|does(?: not|n['’]t) (?:\w+ )?(?:shrink|decrease|drop|go down|reduce|free|release)|not (?:shrinking|decreasing|released|reclaimed|freed)|free the space|keeps growing|same size|never shrinks)\b/i;

/** A database whose file stays large although little of it is used. */
export const detectFreeSpace: Rule = inText((evidence) => {
  const { lines } = evidence;
  const sentences = listSentences(evidence);
  const sized = sentences.find((each) => SIZE.test(each) && ABOUT_FILE.test(each));
  const isTold = sentences.some((each) => IS_COMPACTED.test(each)) && sentences.some((each) => STAYS.test(each));
  const isOther = lines.some(
    ({ raw, isOwn }) =>
      /space exceeded|NOSPACE/.test(raw) || (isOwn === true && /panic|fatal|x509|no space left/.test(raw)),
  );
  if (sized === undefined || !isTold || isOther) return [];
  return { text: t`You write: "${sized}"` };
});

const REFUSED = /required revision is a future revision/;
/** "etcdctl compact 342", "etcdctl get a --rev=342" */
const TYPED = /\betcdctl\b.*?(?:\bcompact(?:ion)? +|--rev[= ])(?<revision>\d+)/;
/** Cells of the table of "endpoint status", or of its plain rows. */
const splitRow = (row: string): string[] => row.split(row.includes('|') ? '|' : ', ').map((cell) => cell.trim());
const PLAIN_STATUS =
  /^\S+:\d+, [0-9a-f]{8,16}, \d+\.\d+\.\d+, .*?(?:true|false), (?:(?:true|false), )?\d+, (?<index>\d+)\b/;

function listRaftIndexes(rows: readonly string[]): string[] {
  const column = splitRow(rows.find((row) => /\| *raft index *\|/i.test(row))?.toLowerCase() ?? '').indexOf(
    'raft index',
  );
  return rows.flatMap(
    (row) => (row.startsWith('|') ? splitRow(row)[column] : PLAIN_STATUS.exec(row)?.groups?.index) ?? [],
  );
}

/** A command names a revision that etcd does not have yet, often another number of the table above it. */
export const detectLaterRevision: Rule = inText(({ lines }) => {
  const refused = lines.filter(({ raw }) => REFUSED.test(raw));
  const typed = lines.find(({ raw }) => TYPED.test(raw));
  const revision = TYPED.exec(typed?.raw ?? '')?.groups?.revision;
  if (refused.length === 0 || typed === undefined || revision === undefined) return [];
  const isRaftIndex = listRaftIndexes(lines.map(({ raw }) => raw)).includes(revision);
  return {
    ...(isRaftIndex && { title: t`{revision} is the raft index, and no revision` }),
    text: [
      ...(isRaftIndex
        ? [
            t`The table has ${revision} as RAFT INDEX. That counts every entry of the log, also those that change no key.`,
          ]
        : []),
      quoteLine(typed),
    ],
    isDecisive: true,
    values: { revision },
    lines: refused,
  };
});

const IS_SINGLE =
  /\b(?:single|one|1|standalone|all-in-one)[- ](?:(?:etcd|control[- ]plane|master|k8s|kubernetes) )?(?:node|member|master|server|instance|host|vm)\b|\bsingle[- ](?:control[- ]plane|etcd)\b|\b(?:only|just) (?:has |this )?(?:one|a single) (?:etcd )?(?:node|member|master|server)\b|\b(?:only|just) this (?:one )?(?:node|member|master)\b|\bminikube\b|\bhome ?lab\b.*\bsingle\b/i;
const OTHERS =
  /\b(?:one|1) (?:node|member|master|server|instance|host|vm) (?:of|out of|in|from)\b|\bother (?:nodes?|members?|masters?)\b/i;
/** The log of changes is damaged; the database beside it is often whole. */
const LOG_DAMAGED =
  /walpb: crc mismatch|wal: (?:crc mismatch|file not found|max entry size)|failed to (?:read|repair|open) WAL|WAL error|tocommit\(\d+\) is out of range|failed to recover v3 backend from snapshot|failed to find database snapshot file/;

/** The database itself, so a copy of it may not open either. */
const DATABASE_DAMAGED =
  /[Pp]age expected to be|freepages|invalid database|page \d+(?: already freed|: not a meta)|freelist: /;

/** Damaged data of a cluster that has only one member: no other one has a copy. */
export const detectDamagedSingle: Rule = inText((evidence) => {
  const { lines } = evidence;
  const damaged = lines.filter(({ raw }) => LOG_DAMAGED.test(raw) || DATABASE_DAMAGED.test(raw));
  const [line] = damaged;
  const single =
    listSentences(evidence).find((each) => IS_SINGLE.test(each) && !OTHERS.test(each)) ??
    // Milvus, Pulsar and others have a single etcd in this mode.
    lines.find(
      ({ raw, isOwn }) =>
        isOwn !== true &&
        /\b(?:milvus|pulsar|apisix)\b.*\bstandalone\b|\bstandalone\b.*\b(?:milvus|pulsar|apisix)\b/i.test(raw),
    )?.raw;
  if (line === undefined || single === undefined) return [];
  return {
    title: t`etcd’s data is damaged, and no other member has a copy`,
    text: [t`You write: "${single}"`, quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: damaged,
    words: [
      t`Stop etcd, and copy the whole data directory to another place before anything else: all that follows works on the copy.`,
      DATABASE_DAMAGED.test(line.raw)
        ? t`Look for another copy: a snapshot, a backup of the machine, an older file in member/snap. Restore the newest one into a new directory. Without any, try the damaged database itself (member/snap/db of the copy): a restore reads it anew, and may get through.`
        : t`If there is a snapshot that is new enough, restore that into a new directory. Otherwise take the database file of the copy (member/snap/db), which is often whole: it lacks at most the last changes.`,
      t`For the database of the copy it is "etcdutl snapshot restore COPY/member/snap/db --skip-hash-check --data-dir NEW_DIRECTORY", with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls. Then let etcd use the new directory. Up to etcd 3.4 etcdctl does it in place of etcdutl. Keep the old directory until all is well.`,
    ],
    commands: [({ settings }) => settings, 'etcdutl snapshot status COPY/member/snap/db -w table'],
  };
});

/** etcdserver, recoverSnapshotBackend: the database is used as it is unless it is behind the snapshot. */
const IS_BEHIND =
  /snap: snapshot file doesn't exist|failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\]\.snap\.db)/;

/** Someone upgraded from etcd 2, whose snapshots have no database. */
const CAME_FROM_2 = /(?<![\d.])v?2\.[0-3](?:\.\d{1,2})?(?![\d.]).*\bv?3\.\d|etcd ?2\b.*\betcd ?3\b/i;

export const findUpgradeFrom2 = judgeOnce((lines): LogLine | undefined =>
  lines.find(({ raw }) => CAME_FROM_2.test(raw)),
);

/** After a power cut the database may be older than the last snapshot of etcd's log, which then needs a file that is not there. */
export const detectDatabaseBehind: Rule = inText((evidence) => {
  const { lines } = evidence;
  const behind = lines.filter(({ raw }) => IS_BEHIND.test(raw));
  const [line] = behind;
  const isOfRelease = detectFaultyRelease(evidence).length > 0 || listSuspects({ lines: behind }, evidence).length > 0;
  // Some releases say so of sound data.
  if (line === undefined || isOfRelease || findUpgradeFrom2(lines) !== undefined) return [];
  return {
    title: t`The database of this member is older than its log: the last writes did not reach the disk`,
    text: quoteLine(line),
    hosts: line.host === undefined ? [] : [line.host],
    lines: behind,
    words: [
      t`Leave etcd stopped, and copy its whole data directory before anything else.`,
      t`With other members: see whether they work. If they do, they have all the data, and this one comes back as a new member with an empty directory.`,
      t`If it is the only member: take the newest snapshot file. Without one the file member/snap/db of the copy serves instead, with "snapshot restore --skip-hash-check", this member’s own names and a new directory; only the last writes are missing.`,
    ],
    commands: ['etcdutl snapshot status /var/lib/etcd/member/snap/db -w table'],
  };
});

/** A snapshot of etcd 2 has no database beside it, and 3.0 and 3.1 write a new one only after many changes. */
export const detectSnapshotOf2: Rule = (evidence) => {
  const upgraded = findUpgradeFrom2(evidence.lines);
  const line = evidence.lines.find(({ raw }) => IS_BEHIND.test(raw));
  if (upgraded === undefined || line === undefined) return [];
  return {
    title: t`The last snapshot of this data is still one of etcd 2, and etcd 3.2 and later want one of their own`,
    text: [quoteLine(upgraded), quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: [line],
    words: [
      t`The data is sound: remove nothing, and restore no snapshot.`,
      t`Start the release before this one again (3.1 or 3.0) on the same data. Let it write a snapshot of its own: start it with --snapshot-count=10 and write some keys, until its log has "saved snapshot". Then upgrade again.`,
    ],
  };
};

/** etcdctl endpoint hashkv: URL, hash and, since 3.6, revision; as a table with bars. */
const HASH =
  /^(?:\| *)?(?<url>(?:https?:\/\/)?[\w.[\]:-]+:\d+)(?:, *| *\| *)(?<hash>\d{6,10})(?:(?:, *| *\| *)(?<revision>\d+))?(?: *\|)?$/;
const COUNT = /^"?Count"? ?: ?(?<count>\d+)$/;

interface Hash {
  url: string;
  hash: string;
  revision?: string | undefined;
}

const readHash = ({ raw }: LogLine): Hash | [] => {
  const { url, hash = '', revision } = HASH.exec(raw)?.groups ?? {};
  return url === undefined ? [] : { url, hash, revision };
};

/** @returns the members whose hash is rarer than that of the others, or all */
function findOdd(hashes: readonly Hash[]): string[] {
  const count = ({ hash }: Hash): number => hashes.filter((each) => each.hash === hash).length;
  const most = Math.max(...hashes.map(count));
  const odd = hashes.filter((each) => count(each) < most);
  return unique((odd.length > 0 ? odd : hashes).map(({ url }) => url));
}

const asksEach = ({ lines }: Evidence): boolean =>
  lines.some(({ raw }) => /--count-only/.test(raw) && /\bfor \w+ in\b|--endpoints/.test(raw));

/** Members that answer the same question differently: hashes and numbers of keys that a text shows side by side. */
export const detectDifferingData: Rule = inText((evidence) => {
  const { lines } = evidence;
  const hashes = lines.some(({ raw }) => /\bhashkv\b/i.test(raw)) ? lines.flatMap(readHash) : [];
  const isSameRevision = unique(hashes.flatMap(({ revision }) => revision ?? [])).length < 2;
  const counted = lines.filter(({ raw }) => COUNT.test(raw));
  const isHashed = isSameRevision && unique(hashes.map(({ hash }) => hash)).length > 1;
  const isCounted = asksEach(evidence) && unique(counted.map(({ raw }) => COUNT.exec(raw)?.[1])).length > 1;
  if (!isHashed && !isCounted) return [];
  const odd = isHashed ? findOdd(hashes) : [];
  return {
    title: t`The members answer differently, so the data of one may be wrong`,
    text: isHashed
      ? t`The hash of ${odd.join(', ')} is another one than that of the other members.`
      : t`The members count different numbers of keys: ${unique(counted.map(({ raw }) => COUNT.exec(raw)?.[1] ?? '')).join(', ')}.`,
    lines: isHashed ? lines.filter((line) => HASH.test(line.raw)) : counted,
    words: [
      t`Ask all members at one revision, a little below the newest of "endpoint status": while clients write, hashes and numbers differ by themselves.`,
      t`If one still differs, its data is wrong, and an upgrade does not repair it. Save a snapshot of a member that agrees with most others. Then the one that differs is replaced: its entry leaves the list, and it is added again with an empty data directory, which it fills from the others.`,
      t`First bring all members to the newest release of their minor version: 3.5.0 to 3.5.5 could lose changes when they were killed.`,
    ],
    commands: [
      'etcdctl endpoint status --cluster -w table',
      'etcdctl endpoint hashkv --cluster --rev REVISION',
      'etcdctl snapshot save backup.db',
    ],
  };
});

const CHANGES =
  /\bdifferent (?:results?|answers?|values?|data|outputs?|lists?|sets?)\b[^.;]{0,60}\b(?:each|every|depending|time|members?|nodes?|masters?|endpoints?)\b|\b(?:results?|answers?|values?) (?:differs?|changes?) (?:each|every|between|depending)\b|\b(?:deleted|removed|old)\b[^.;]{0,40}\b(?:come|came|comes|appear\w*|re-?appear\w*|show\w*|are) (?:back|again|up again)\b|\bsometimes (?:shows?|returns?|gives?|lists?) (?:the )?(?:old|stale|deleted)\b/i;

/** No output shows it, but the user has seen that the members do not agree. */
export const detectToldDifference: Rule = inText((evidence) => {
  const { lines } = evidence;
  const seen = listSentences(evidence).find((each) => CHANGES.test(each));
  const isAboutEtcd = lines.some(({ raw }) => /\betcd/i.test(raw));
  if (seen === undefined || !isAboutEtcd) return [];
  const release = listNamedReleases(lines).find((each) => /^3\.5\.[0-5]$/.test(each));
  return {
    title: t`The members may have different data: compare them`,
    text: [
      t`You write: "${seen}"`,
      ...(release === undefined
        ? []
        : [t`etcd ${release} has a known fault: members that were killed can lose changes.`]),
    ],
    words: [
      t`Compare the hashes of all members at one revision: equal ones mean that the data is the same. Then only the answers of the programs before etcd differ: restart the API servers one after another.`,
      t`If one hash differs, that member has wrong data, though it calls itself healthy. Save a snapshot of a member that agrees with most others, and keep clients away from the one that differs.`,
      ifOthersHealthy(
        t`Remove that one, move its data directory away, and add it again: it copies the data from the others.`,
      ),
      t`Bring all members to the newest release of their minor version. That prevents it, and repairs nothing.`,
    ],
    commands: [
      'etcdctl endpoint status --cluster -w json',
      'etcdctl endpoint hashkv --cluster --rev REVISION',
      'etcdctl snapshot save backup.db',
    ],
  };
});
