/** When the automatic fix of a cause can help. Each mirrors what would stop its plan, or leave it empty. */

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

export function hasLostData({ facts }: MemberEvidence): boolean {
  const folders = Object.values(facts?.dataDirs ?? {});
  return folders.length > 0 && folders.every(({ hasWal, unreadable }) => !hasWal && !unreadable);
}

/** A replay starts no new cluster in the place of one that had data. Only a host's facts show data outside of the directory in use. */
export const hasSeenData: FixCondition = (_finding, { members }) =>
  members.some((member) => member.facts !== undefined && !hasLostData(member));

export const hasHungMember: FixCondition = (finding, evidence) =>
  listBlamed(finding, evidence).some((member) => isHung(member, evidence));

const serves = ({ sample }: MemberEvidence): boolean => sample?.quorumRead === true;

const hasAlarm = ({ members }: Evidence, alarm: string): boolean =>
  members.some(({ sample }) => sample?.alarms.includes(alarm));

export const canDefragment: FixCondition = (_finding, evidence) =>
  evidence.members.every(serves) && hasAlarm(evidence, 'NOSPACE') && !hasAlarm(evidence, 'CORRUPT');

/** etcd also logs a clock difference when packets were merely delayed. */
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

/** A replay never starts a member without the data that it once had. */
export const isAboutLostMembers: FixCondition = (finding, evidence) => {
  const blamed = listBlamed(finding, evidence);
  const wasStarted = (member: MemberEvidence) =>
    (findListed(getMemberList(evidence), member)?.clientUrls.length ?? 0) > 0;
  return blamed.length > 0 && blamed.every((member) => hasLostData(member) && wasStarted(member));
};

/** A replay never changes the address under which the cluster knows a member. */
export const hasListedAddresses: FixCondition = (_finding, evidence) =>
  evidence.members.every((member) => {
    const { peerUrls = [] } = getMemberList(evidence).find(({ name }) => name === member.name) ?? {};
    return peerUrls.every((url) => parseUrl(url)?.host === parseUrl(member.peerUrl ?? url)?.host);
  });
