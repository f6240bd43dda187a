/** Messages that a known fault of etcd’s release explains: data and settings are not to blame. Pure. */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { isAffected, type KnownFault, listFaultyReleases } from '../../etcd/known-faults.ts';
import { MESSAGE_FAULTS, type MessageFault } from '../../etcd/known-faults-messages.ts';
import { KNOWN_FAULTS } from '../../etcd/known-faults-table.ts';
import { findNewestPatch } from '../../etcd/release-table.ts';
import { compareVersions, getMinorVersion } from '../../etcd/versions.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { findMember, memoize } from '../queries.ts';
import { ifOthersHealthy, type Observation, type Steps } from '../types.ts';
import type { Rule, Sign } from './frame.ts';
import { ofLine } from './frame.ts';
import { listBlamedReleases, listNamedReleases } from './releases.ts';
import { getEtcdVersion } from './setting.ts';

/** etcd logs its release at each start; "etcd --version" prints the second form. */
const RELEASE = /"etcd-version\\?": ?\\?"(\d+\.\d+\.\d+)|\betcd Version: (\d+\.\d+\.\d+)/;

/** Release that logged a line: the last one that its log names before, else the measured one, else one that the text names. */
function findRelease({ host, at, lastAt = at }: LogLine, evidence: Evidence, faults: readonly KnownFault[]) {
  const logged = evidence.lines.flatMap((line) => {
    const release = RELEASE.exec(line.raw)?.slice(1).find(Boolean);
    const isBefore = line.at === undefined || lastAt === undefined || line.at <= lastAt;
    return release !== undefined && line.host === host && isBefore ? release : [];
  });
  const member = findMember(evidence, host ?? '');
  const own = logged.at(-1) ?? (member && getEtcdVersion(member));
  const named = evidence.door === 'lines' ? listBlamedReleases(evidence) : [];
  const release = own ?? named.find((each) => faults.some((fault) => isAffected(fault, each))) ?? named[0];
  return release === undefined ? undefined : { release, isOwn: own !== undefined };
}

/** A newer release starts on such data no better. */
const REPLACE: Steps = {
  words: [
    t`Copy the data directory to another place first, and delete nothing in it.`,
    t`Upgrade the members that still run to {better}: it prevents the fault, and does not repair data that has it.`,
    ifOthersHealthy(
      t`Then remove this member, move its data directory away, and add it again: it copies the data from the others.`,
    ),
    t`If no majority runs, the copy has a database that is whole (member/snap/db): a new cluster can be made of it.`,
  ],
  commands: ['etcdctl endpoint status --cluster -w table'],
};

/** Faults of any release with this message. */
const listFaultsOf = ({ raw }: LogLine): KnownFault[] => KNOWN_FAULTS.filter(({ event }) => event?.test(raw));

/** Messages that a known fault of etcd's release explains: nothing is wrong with the data that they complain about. */
export const detectFaultyRelease = (evidence: Evidence): Sign[] =>
  evidence.lines.flatMap((line): Sign | [] => {
    const faults = listFaultsOf(line);
    const found = faults.length === 0 ? undefined : findRelease(line, evidence, faults);
    const fault = faults.find((each) => found !== undefined && isAffected(each, found.release));
    if (found === undefined || fault === undefined) return [];
    const { release, isOwn } = found;
    return {
      ...ofLine(line),
      title: fault.leavesDamage
        ? t`A known fault of etcd {release} has left this member’s database behind its log`
        : t`etcd {release} has a known fault; data and settings are not to blame`,
      ...(fault.leavesDamage && { ...REPLACE }),
      text: [t`etcd ${release} has a known fault: ${fault.harm}`, quoteLine(line)],
      certainty: line.isOwn && isOwn ? 'proved' : 'likely',
      values: { release, better: findNewestPatch(release) ?? release },
    };
  });

/** Releases in which a fault of their own has the same message, if it is unknown which release logged it. */
export const listSuspects = ({ lines = [] }: Pick<Observation, 'lines'>, evidence: Evidence): string[] =>
  lines.flatMap((line) => {
    const faults = listFaultsOf(line).filter(({ leavesDamage }) => leavesDamage !== true);
    if (faults.length === 0 || findRelease(line, evidence, faults) !== undefined) return [];
    return faults.flatMap(listFaultyReleases);
  });

export const doubtRelease = (observation: Observation, evidence: Evidence): Observation =>
  observation.certainty === 'proved' && listSuspects(observation, evidence).length > 0
    ? { ...observation, certainty: 'likely' }
    : observation;

const listReleases = (evidence: Evidence): string[] =>
  unique([...listBlamedReleases(evidence), ...evidence.members.flatMap((member) => getEtcdVersion(member) ?? [])]);

/** The newest release of the same minor version, else the first one without the fault. */
function findBetter({ affected }: MessageFault, release: string | undefined): string {
  const [minor = '', [, mended] = [0, undefined]] =
    Object.entries(affected).find(([each]) => release !== undefined && each === getMinorVersion(release)) ??
    Object.entries(affected).at(-1) ??
    [];
  return findNewestPatch(`${minor}.0`) ?? (mended === undefined ? t`a later minor version` : `${minor}.${mended}`);
}

/** A crash prints its reason first, and the function that has the fault below. */
const CRASH = /\b(?:panic|fatal error): |\[signal SIG/;

function findEvents({ event, beside, unless }: MessageFault, lines: readonly LogLine[]): LogLine[] {
  const has = (pattern: RegExp | undefined): boolean =>
    pattern !== undefined && lines.some(({ raw }) => pattern.test(raw));
  const events = lines.filter(({ raw }) => event.test(raw));
  if (events.length === 0 || has(unless) || (beside !== undefined && !has(beside))) return [];
  return unique([...lines.filter(({ raw }) => CRASH.test(raw)), ...events]);
}

/** Errors and crashes that a fault of the release itself explains, by their words and the releases that the text names. */
export const detectMessageFault = memoize((evidence: Evidence) =>
  MESSAGE_FAULTS.flatMap((fault): Sign | [] => {
    const lines = findEvents(fault, evidence.lines);
    const [first] = lines;
    if (first === undefined) return [];
    const known = listReleases(evidence);
    const release = known.find((each) => isAffected(fault, each));
    if (release === undefined && (known.length > 0 || fault.isUnique !== true)) return [];
    const isMended = Object.values(fault.affected).some(([, mended]) => mended !== undefined);
    const named = release ?? (isMended ? listFaultyReleases(fault).join(', ') : undefined);
    return {
      ...(release !== undefined && { title: t`etcd {release} has a known fault; data and settings are not to blame` }),
      text: [
        named === undefined ? t`A fault of etcd itself: ${fault.harm}` : t`A fault of etcd ${named}: ${fault.harm}`,
        quoteLine(first),
      ],
      hosts: first.host === undefined ? [] : [first.host],
      values: { release: named ?? '', better: findBetter(fault, release) },
      lines,
      words: fault.steps,
    };
  }),
);

/** Errors of the program itself, whatever it was asked to do. One about an index may come from damaged data. */
const OWN_CRASH =
  /panic: (?:runtime error: (?:invalid memory address|slice bounds|integer divide)|send on closed channel|close of closed channel|interface conversion|sync: )|unaligned 64-bit|fatal error: (?:concurrent map|all goroutines are asleep)/;
const READS_DATA = /\bbbolt?\.|\bbolt\.|\bwal\.|\bsnap\.|\.restore\b|mvccpb|\bUnmarshal\b/;

/** On 32-bit processors Go stops at a 64-bit counter whose address is no multiple of 8 (sync/atomic, "Bugs"). */
const UNALIGNED = /unaligned 64-bit atomic operation|\b64bit_arm\.go:|atomic\/\S*(?:_arm|_386)\.s:/;
const ON_32_BITS: Steps = {
  words: [
    t`Data and settings are sound: remove and restore nothing. Run a 64-bit system with etcd’s 64-bit release: a Raspberry Pi from the 3 on can do that (arm64).`,
    t`If the machine has only 32 bits, take the newest release of the same minor version, in which many of these errors are corrected. The etcd project does not test etcd there.`,
  ],
  commands: ['uname -m', 'getconf LONG_BIT', 'etcd --version'],
};

/** Stack frames of etcd’s server: other programs have its client in them. */
const OF_SERVER =
  /\b(?:coreos\/etcd|go\.etcd\.io\/etcd)\S*\/(?:etcdmain|etcdserver|embed|mvcc|auth|lease|rafthttp|raft)\b/;
const OF_ETCD = /coreos\/etcd|go\.etcd\.io\/|\betcd\b/;
const ANY_RELEASE: Steps = {
  words: [
    t`See which release runs, and install the newest one of the same minor version on every member, on the same data: it has all later corrections. Remove no member, move no data away, and restore no snapshot.`,
    t`If it crashes again, the names of the functions in the first lines below "goroutine" find the report of others in etcd’s issue tracker.`,
  ],
  commands: ['etcd --version', ({ log }) => log(200)],
};

/** A crash that no fault of the table explains: the newest release of the same minor version has all later corrections. */
export const detectOwnCrash: Rule = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => CRASH.test(raw));
  const crash = lines.find(({ raw }) => OWN_CRASH.test(raw));
  const has = (pattern: RegExp): boolean => evidence.lines.some(({ raw }) => pattern.test(raw));
  if (crash === undefined) return [];
  const sign = { hosts: crash.host === undefined ? [] : [crash.host], lines };
  if (has(UNALIGNED) && has(OF_ETCD))
    return {
      ...sign,
      title: t`This etcd crashes over an error of its own that only 32-bit systems have`,
      text: [
        t`It happens at a 64-bit counter, which 32-bit processors reach only at certain addresses.`,
        quoteLine(crash),
      ],
      ...ON_32_BITS,
    };
  if (has(READS_DATA)) return [];
  const [release] = listReleases(evidence).toSorted(compareVersions);
  const better = release === undefined ? undefined : findNewestPatch(release);
  // A text that names the release before an upgrade is about etcd, too.
  const isOfServer = has(OF_SERVER) || (release === undefined && listNamedReleases(evidence.lines).length > 0);
  if (release === undefined || better === undefined)
    return isOfServer
      ? { ...sign, title: t`etcd crashed over an error of its own`, text: quoteLine(crash), ...ANY_RELEASE }
      : [];
  if (compareVersions(release, better) >= 0) return [];
  return {
    ...sign,
    title: t`etcd {release} crashed over an error of its own`,
    text: [t`etcd ${release} crashed over an error in its own code.`, quoteLine(crash)],
    values: { release, better },
  };
};
