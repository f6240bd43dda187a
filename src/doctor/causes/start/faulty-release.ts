/** Cause: a bug in this etcd release, either a known one or a crash in etcd's own code. */

import { t } from '../../../base/language.ts';
import { findNewestPatch } from '../../../etcd/release-table.ts';
import { compareVersions, getMinorVersion } from '../../../etcd/versions.ts';
import { anyOf } from '../../any-of.ts';
import { CRASH, detectFaultyRelease, detectMessageFault, listReleases } from '../../checks/known-faults.ts';
import { listNamedReleases, WORKS } from '../../checks/releases.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Remedy } from '../types.ts';
import { isCipherCrash } from './shared.ts';

/** Crashes that are bugs regardless of the input. An index error may come from damaged data. */
const OWN_CRASH = anyOf([
  /panic: (?:runtime error: (?:invalid memory address|slice bounds|integer divide)|send on closed channel|close of closed channel|interface conversion|sync: )/,
  'unaligned 64-bit',
  /fatal error: (?:concurrent map|all goroutines are asleep)/,
]);
/** Stack frames that read etcd's data. A crash in them may come from damaged data instead. */
const READS_DATA = /\bbbolt?\.|\bbolt\.|\bwal\.|\bsnap\.|\.restore\b|mvccpb|\bUnmarshal\b/;

/** On 32-bit processors Go stops at a 64-bit counter whose address is no multiple of 8 (sync/atomic, "Bugs"). */
const UNALIGNED = /unaligned 64-bit atomic operation|\b64bit_arm\.go:|atomic\/\S*(?:_arm|_386)\.s:/;
const ON_32_BITS: Remedy = {
  instructions: [
    t`Your data and settings are fine: do not remove or restore anything. Run 64-bit etcd on a 64-bit system: a Raspberry Pi 3 or later supports this (arm64).`,
    t`If the machine is 32-bit only, use the latest patch of the same minor version, which fixes many of these bugs. The etcd project does not test 32-bit systems.`,
  ],
  commands: ['uname -m', 'getconf LONG_BIT', 'etcd --version'],
};

/** Stack frames of etcd’s server: other programs have its client in them. */
const SERVER_FRAME =
  /\b(?:coreos\/etcd|go\.etcd\.io\/etcd)\S*\/(?:etcdmain|etcdserver|embed|mvcc|auth|lease|rafthttp|raft)\b/;
const MENTIONS_ETCD = /coreos\/etcd|go\.etcd\.io\/|\betcd\b/;
const INSTALL_LATEST_PATCH: Remedy = {
  instructions: [
    t`Check which version is running, and install the latest patch of that minor version on every member, keeping the data: it includes all later fixes. Do not remove members, move data or restore a snapshot.`,
    t`If it crashes again, search the etcd issue tracker for the function names in the first lines below "goroutine".`,
  ],
  commands: ['etcd --version', ({ log }) => log(200)],
};

/** Finds a crash in etcd's own code that is not in the table of known bugs, and recommends the newest patch release. */
const detectOwnCrash: Check = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => CRASH.test(raw));
  const crash = lines.find(({ raw }) => OWN_CRASH.test(raw));
  const hasLine = (pattern: RegExp): boolean => evidence.lines.some(({ raw }) => pattern.test(raw));
  // A crash over cipher suites is reported as a wrong setting, by ../setting/flag-value.ts.
  if (crash === undefined || isCipherCrash(evidence.lines)) return [];
  const observation = { hosts: crash.host === undefined ? [] : [crash.host], lines };
  if (hasLine(UNALIGNED) && hasLine(MENTIONS_ETCD))
    return {
      ...observation,
      title: t`This etcd crashes because of a bug that affects only 32-bit systems`,
      text: [
        t`The crash involves a 64-bit counter, which 32-bit processors can access only at aligned addresses.`,
        quoteLine(crash),
      ],
      ...ON_32_BITS,
    };
  if (hasLine(READS_DATA)) return [];
  // The oldest release that the members run or the text names, except those that were replaced or are said to work.
  const [release] = listReleases(evidence).toSorted(compareVersions);
  const newestPatch = release === undefined ? undefined : findNewestPatch(release);
  // A text that names only the release from before an upgrade is still about etcd's server.
  const isServerCrash =
    hasLine(SERVER_FRAME) || (release === undefined && listNamedReleases(evidence.lines).length > 0);
  if (release === undefined || newestPatch === undefined)
    return isServerCrash
      ? {
          ...observation,
          title: t`etcd crashed because of an internal bug`,
          text: quoteLine(crash),
          ...INSTALL_LATEST_PATCH,
        }
      : [];
  // The advice is to install a newer patch, so it does not apply if none is known.
  if (compareVersions(release, newestPatch) >= 0) return [];
  return {
    ...observation,
    title: t`etcd {release} crashed because of an internal bug`,
    text: [t`etcd ${release} crashed because of a bug in its own code.`, quoteLine(crash)],
    values: { release, better: newestPatch },
  };
};

/** The user writes that another release works: "It works with 3.4.16, but not with 3.5.0". */
const detectOtherRelease: Check = ({ lines, userContext = [] }) => {
  const hasTrouble = userContext.some(({ event }) => event === 'complains') || lines.some(({ error }) => error !== '');
  if (!hasTrouble || !userContext.some(({ event }) => event === 'works-elsewhere')) return [];
  const workingRelease = lines.flatMap(({ raw, isProse }) =>
    isProse ? (WORKS.exec(raw)?.groups?.release ?? []) : [],
  )[0];
  const failingRelease = listNamedReleases(lines).find((each) => each !== workingRelease);
  if (workingRelease === undefined || failingRelease === undefined) return [];
  const better = findNewestPatch(failingRelease) ?? failingRelease;
  const isGoingBackSafe =
    getMinorVersion(workingRelease) === getMinorVersion(failingRelease) ||
    compareVersions(workingRelease, failingRelease) > 0;
  return {
    title: t`etcd {release} behaves differently from {works}`,
    text: t`You report that it works with etcd ${workingRelease} but not with ${failingRelease}.`,
    certainty: 'possible',
    values: { release: failingRelease, works: workingRelease, better },
    instructions: [
      compareVersions(failingRelease, better) < 0
        ? t`First try the latest patch of the same minor version, etcd {better}. If that also fails, check the etcd upgrade guide for changes since {works}.`
        : t`The etcd upgrade guide and changelog list the changes since {works}.`,
      ...(isGoingBackSafe ? [] : [t`Do not run {works} again on data written by {release}.`]),
    ],
  };
};

export const faultyRelease: Cause = {
  id: 'faulty-release',
  family: 'start',
  title: t`This etcd version has a known bug; your data and settings are not the cause`,
  explanation: t`A bug like this looks like corrupted data or a wrong setting, but it is in etcd itself. The steps list a fixed version, if there is one.`,
  checks: [detectFaultyRelease, detectMessageFault, detectOwnCrash, detectOtherRelease],
  rankAfterEvent: { upgraded: 1 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Replace etcd {release} with {better} on every member, and start it on the same data. Do not remove members, move data or restore a snapshot.`,
};
