import { t } from '../../../base/language.ts';
import { findNewestPatch } from '../../../etcd/release-table.ts';
import { compareVersions, getMinorVersion } from '../../../etcd/versions.ts';
import { CRASH, detectFaultyRelease, detectMessageFault, listReleases } from '../../checks/known-faults.ts';
import { listNamedReleases, WORKS } from '../../checks/releases.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { type Cause, type Check, DOWN, type Remedy } from '../types.ts';

/** Crashes that are bugs regardless of the input. An index error may come from damaged data. */
const OWN_CRASH =
  /panic: (?:runtime error: (?:invalid memory address|slice bounds|integer divide)|send on closed channel|close of closed channel|interface conversion|sync: )|unaligned 64-bit|fatal error: (?:concurrent map|all goroutines are asleep)/;
const READS_DATA = /\bbbolt?\.|\bbolt\.|\bwal\.|\bsnap\.|\.restore\b|mvccpb|\bUnmarshal\b/;

/** On 32-bit processors Go stops at a 64-bit counter whose address is no multiple of 8 (sync/atomic, "Bugs"). */
const UNALIGNED = /unaligned 64-bit atomic operation|\b64bit_arm\.go:|atomic\/\S*(?:_arm|_386)\.s:/;
const ON_32_BITS: Remedy = {
  instructions: [
    t`Data and settings are sound: remove and restore nothing. Run a 64-bit system with etcd’s 64-bit release: a Raspberry Pi from the 3 on can do that (arm64).`,
    t`If the machine has only 32 bits, take the newest release of the same minor version, in which many of these errors are corrected. The etcd project does not test etcd there.`,
  ],
  commands: ['uname -m', 'getconf LONG_BIT', 'etcd --version'],
};

/** Stack frames of etcd’s server: other programs have its client in them. */
const OF_SERVER =
  /\b(?:coreos\/etcd|go\.etcd\.io\/etcd)\S*\/(?:etcdmain|etcdserver|embed|mvcc|auth|lease|rafthttp|raft)\b/;
const OF_ETCD = /coreos\/etcd|go\.etcd\.io\/|\betcd\b/;
const ANY_RELEASE: Remedy = {
  instructions: [
    t`See which release runs, and install the newest one of the same minor version on every member, on the same data: it has all later corrections. Remove no member, move no data away, and restore no snapshot.`,
    t`If it crashes again, the names of the functions in the first lines below "goroutine" find the report of others in etcd’s issue tracker.`,
  ],
  commands: ['etcd --version', ({ log }) => log(200)],
};

/** For an unknown crash, the newest patch release has all later fixes. */
const detectOwnCrash: Check = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => CRASH.test(raw));
  const crash = lines.find(({ raw }) => OWN_CRASH.test(raw));
  const has = (pattern: RegExp): boolean => evidence.lines.some(({ raw }) => pattern.test(raw));
  if (crash === undefined) return [];
  const observation = { hosts: crash.host === undefined ? [] : [crash.host], lines };
  if (has(UNALIGNED) && has(OF_ETCD))
    return {
      ...observation,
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
      ? { ...observation, title: t`etcd crashed over an error of its own`, text: quoteLine(crash), ...ANY_RELEASE }
      : [];
  if (compareVersions(release, better) >= 0) return [];
  return {
    ...observation,
    title: t`etcd {release} crashed over an error of its own`,
    text: [t`etcd ${release} crashed over an error in its own code.`, quoteLine(crash)],
    values: { release, better },
  };
};

/** "It works with 3.4.16, but not with 3.5.0": what a user compares points to the release. */
const detectOtherRelease: Check = ({ lines, userContext = [] }) => {
  const isTrouble = userContext.some(({ event }) => event === 'complains') || lines.some(({ error }) => error !== '');
  if (!isTrouble || !userContext.some(({ event }) => event === 'works-elsewhere')) return [];
  const works = lines.flatMap(({ raw, isProse }) => (isProse ? (WORKS.exec(raw)?.groups?.release ?? []) : []))[0];
  const fails = listNamedReleases(lines).find((each) => each !== works);
  if (works === undefined || fails === undefined) return [];
  const better = findNewestPatch(fails) ?? fails;
  return {
    title: t`etcd {release} behaves otherwise than {works}`,
    text: t`You write that it works with etcd ${works}, and not with ${fails}.`,
    certainty: 'possible',
    values: { release: fails, works, better },
    instructions: [
      compareVersions(fails, better) < 0
        ? t`Try the newest release of the same minor version first, etcd {better}. If it fails there, too, the upgrade guide of etcd names what has changed since {works}.`
        : t`The upgrade guide of etcd and its change log name what has changed since {works}.`,
      ...(getMinorVersion(works) === getMinorVersion(fails) || compareVersions(works, fails) > 0
        ? []
        : [t`Do not start {works} again on data that {release} has written.`]),
    ],
  };
};

export const faultyRelease: Cause = {
  id: 'faulty-release',
  family: 'start',
  title: t`This release of etcd has a known fault; data and settings are not to blame`,
  explanation: t`Such a fault looks like damaged data or a wrong setting, but it is in the program itself. The steps name a release without it, if there is one.`,
  checks: [detectFaultyRelease, detectMessageFault, detectOwnCrash, detectOtherRelease],
  suggestedBy: { upgraded: 1 },
  leadsTo: DOWN,
  instructions: t`Install etcd {better} in the place of {release} on every member, and start it on the same data. Remove no member, move no data away, and restore no snapshot.`,
};
