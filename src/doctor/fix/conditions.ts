/**
 * The conditions under which a cause's automatic fix can help; causes use them as `isFixable`. Each mirrors what would
 * stop the fix's plan, or leave it empty.
 */

import { findListed } from '../../etcd/members.ts';
import { isHung } from '../checks/answers.ts';
import { getHostClockError } from '../checks/clocks.ts';
import { findMissingDisks } from '../checks/data-disk.ts';
import { evaluateQuorum } from '../checks/quorum.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getMemberList, parseUrl } from '../queries.ts';
import type { Finding } from '../types.ts';

type FixCondition = (finding: Finding, evidence: Evidence) => boolean;

const listBlamed = ({ hosts }: Finding, { members }: Evidence): MemberEvidence[] =>
  members.filter(({ name }) => hosts.includes(name));

/** Whether the host has data directories, all of them readable and none with a write-ahead log. */
export function hasLostData({ facts }: MemberEvidence): boolean {
  const folders = Object.values(facts?.dataDirs ?? {});
  return folders.length > 0 && folders.every(({ hasWal, unreadable }) => !hasWal && !unreadable);
}

/**
 * Whether an inspected host may still have data. Otherwise a replay (a run that makes the hosts match the profile)
 * would have to start an empty cluster in place of the old one, which it refuses.
 */
export const hasSeenData: FixCondition = (_finding, { members }) =>
  members.some((member) => member.facts !== undefined && !hasLostData(member));

export const hasHungMember: FixCondition = (finding, evidence) =>
  listBlamed(finding, evidence).some((member) => isHung(member, evidence));

const serves = ({ sample }: MemberEvidence): boolean => sample?.quorumRead === true;

const hasAlarm = ({ members }: Evidence, alarm: string): boolean =>
  members.some(({ sample }) => sample?.alarms.includes(alarm));

export const canDefragment: FixCondition = (_finding, evidence) =>
  evidence.members.every(serves) && hasAlarm(evidence, 'NOSPACE') && !hasAlarm(evidence, 'CORRUPT');

/**
 * Whether a wrong clock was measured. etcd's log is not enough: it also reports a difference when packets were merely
 * delayed.
 */
export const hasWrongClock: FixCondition = (_finding, evidence) =>
  evidence.members.some(({ name }) => getHostClockError(evidence, name) !== 0);

/** A new member can only join while all others serve. */
export const canReplace: FixCondition = (finding, evidence) => {
  const [member, ...more] = listBlamed(finding, evidence);
  if (member?.facts === undefined || more.length > 0 || evaluateQuorum(evidence).hasQuorum !== true) return false;
  if (findMissingDisks(member) !== undefined) return false;
  // The advice has this command only if the other members can spare this one, and no faulty release is to blame.
  const { commands } = finding.withProfile ?? finding.fix;
  const isAdvised = commands.some((each) => each.startsWith('etcd-wizard member replace '));
  return isAdvised && evidence.members.every((each) => each === member || serves(each));
};

/** Whether all blamed members have run before and lost their data. A replay never starts such a member. */
export const isAboutLostMembers: FixCondition = (finding, evidence) => {
  const blamed = listBlamed(finding, evidence);
  // A member publishes its client URLs at its first start.
  const wasStarted = (member: MemberEvidence) =>
    (findListed(getMemberList(evidence), member)?.clientUrls.length ?? 0) > 0;
  return blamed.length > 0 && blamed.every((member) => hasLostData(member) && wasStarted(member));
};

/** Whether the cluster lists each member at the profile's address. A replay never changes those addresses. */
export const hasListedAddresses: FixCondition = (_finding, evidence) =>
  evidence.members.every((member) => {
    const { peerUrls = [] } = getMemberList(evidence).find(({ name }) => name === member.name) ?? {};
    return peerUrls.every((url) => parseUrl(url)?.host === parseUrl(member.peerUrl ?? url)?.host);
  });
