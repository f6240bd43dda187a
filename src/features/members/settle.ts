/**
 * Decides a membership change against the live member list, before it is planned: which member leaves, whether the quorum allows
 * that, and which hosts take part.
 */

import { isIP } from 'node:net';
import { WizardError } from '../../base/errors.ts';
import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { observeMembers } from '../../engine/gather.ts';
import type { ConvergeOptions } from '../../engine/options.ts';
import {
  type EtcdMember,
  findListed,
  formatMemberId,
  getQuorum,
  listMembers,
  type Member,
} from '../../etcd/members.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { ObservedCluster } from '../../plan/input.ts';
import { listUrlHosts } from '../../plan/moves.ts';
import type { Profile, ProfileHost } from '../../profile/schema.ts';
import { requireMemberAccess } from '../../state/member-access.ts';
import type { MemberChange } from './plan.ts';
import { describeQuorum } from './plan.ts';
import { describeMissingQuorum } from './serving-cluster.ts';

/**
 * Makes these decisions for one change.
 * @returns `hosts`: the members and the hosts that join. A removal leaves out members that are down, as `skipped`.
 * @throws WizardError `quorum` if the cluster would lose its quorum, or has none
 */
export async function settleMembers(
  options: ConvergeOptions,
  request: MemberChange,
  transports: ReadonlyMap<string, Transport>,
): Promise<{ hosts: ProfileHost[] } & Pick<MemberChange, 'leavingId' | 'leavingServes' | 'skipped' | 'joins'>> {
  const { profile } = options;
  const observed = await observe(options, transports, request.isMidMove === true);
  if (observed === undefined || observed.serving.length === 0) throw createQuorumError(options, observed);
  // A resumed run keeps the earlier decision. That member may have been removed already.
  const leaving = request.continues
    ? observed.members.find(({ id }) => id === request.leavingId)
    : findLeaving(request, observed.members, profile);
  // etcd has to be shut down on the leaving member's host even if the cluster no longer lists it.
  const hasNothingToChange = !leaving && !request.joins && !request.retires && !request.continues;
  if (hasNothingToChange) throw createUnknownMemberError(options, request, observed);
  assertQuorumStays(options, request, observed, leaving);
  const stayingMembers = observed.members.filter((each) => each !== leaving);
  const participants = listMembers(profile).filter(
    (member) => request.joins?.includes(member.name) || findListed(stayingMembers, member) !== undefined,
  );
  const isUp = ({ name }: { name: string }) => transports.has(name) && observed.serving.includes(name);
  const isRemoval = request.joins === undefined;
  const skipped = isRemoval ? participants.filter((each) => !isUp(each)).map(({ name }) => name) : [];
  const hosts = profile.hosts.filter(
    ({ name }) => participants.some((member) => member.name === name) && !skipped.includes(name),
  );
  // A removed member's host is no longer in the profile, so its member has not been asked yet.
  const formerHost = isRemoval && leaving && transports.has(request.retires?.name ?? '') ? request.retires : undefined;
  const withFormerHost = formerHost && { ...options, profile: { ...profile, hosts: [...hosts, formerHost] } };
  const { serving } = (withFormerHost && (await observe(withFormerHost, transports, false))) ?? observed;
  return {
    hosts: request.isMidMove ? hosts.map((host) => toPresentAddress(host, stayingMembers)) : hosts,
    ...(request.joins && { joins: orderJoins(request.joins, participants, stayingMembers) }),
    ...(skipped.length > 0 && { skipped }),
    ...(leaving && { leavingId: leaving.id, leavingServes: serving.includes(leaving.name) }),
  };
}

/**
 * Sorts the joining hosts: voters, then learners, then the rest. A learner from an interrupted run has to be promoted before the
 * next host can be added.
 */
function orderJoins(joins: readonly string[], hosts: readonly Member[], members: readonly EtcdMember[]): string[] {
  const rank = (name: string) => {
    const listed = findListed(members, hosts.find((host) => host.name === name) ?? { name });
    if (listed === undefined) return 2;
    return listed.isLearner ? 1 : 0;
  };
  return joins.toSorted((one, other) => rank(one) - rank(other));
}

/** Reads the live member list, and which members serve requests. Returns undefined if no member answers. */
async function observe(
  { profile, state, signal }: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
  isMoving: boolean,
): Promise<ObservedCluster | undefined> {
  return observeMembers(profile, { ...(await requireMemberAccess(profile, state)), transports, signal }, isMoving);
}

/**
 * During an unfinished address change, a member may not be at the profile's address yet. It listens at the client URL that it
 * published at its last start.
 */
function toPresentAddress(host: ProfileHost, members: readonly EtcdMember[]): ProfileHost {
  const [address = ''] = listUrlHosts(findListed(members, host)?.clientUrls);
  return isIP(address) === 0 ? host : { ...host, address };
}

/**
 * Lists the hosts that an unfinished membership change has left outside the cluster. `member update` goes on without them,
 * because that change cannot be finished before the other members find each other again.
 */
export async function listOutsiders(
  options: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
): Promise<string[]> {
  const changes = (await options.state.operations.read()).filter(({ kind }) => kind === 'members');
  const names = options.profile.hosts.map(({ name }) => name);
  const changingHosts = names.filter((name) => changes.some(({ members }) => members.includes(name)));
  if (changingHosts.length === 0) return [];
  const isMoving = true;
  const observed = await observe(options, transports, isMoving);
  return changingHosts.filter((name) => !observed?.members.some((member) => member.name === name));
}

/**
 * Finds the member that leaves, by its identity or its hexadecimal ID.
 *
 * An unpromoted member at the successor's peer URL is the successor itself, added by an interrupted run, so it stays. A learner
 * at another address does leave: its host died while it joined.
 */
export function findLeaving(
  { leaves, joins }: Pick<MemberChange, 'leaves' | 'joins'>,
  members: readonly EtcdMember[],
  profile: Profile,
): EtcdMember | undefined {
  if (leaves === undefined) return undefined;
  const candidate = findListed(members, leaves) ?? members.find(({ id }) => formatMemberId(id) === leaves.name);
  const successor = listMembers(profile).find(({ name }) => joins?.includes(name));
  // etcd lists a member without a name until its first start.
  const isJoining = candidate?.isLearner || candidate?.name === '';
  return isJoining && successor && candidate.peerUrls.includes(successor.peerUrl) ? undefined : candidate;
}

const createUnknownMemberError = (
  { profile }: ConvergeOptions,
  { leaves }: MemberChange,
  { members }: ObservedCluster,
): WizardError =>
  new WizardError('bad-input', t`${profile.name} has no member ${leaves?.name ?? ''}.`, {
    next: [t`Its members: ${formatList(members.map(({ name, id }) => name || formatMemberId(id)))}.`],
  });

function createQuorumError(
  { profile, profileName }: ConvergeOptions,
  observed: ObservedCluster | undefined,
): WizardError {
  const { what, why, remedy } = describeMissingQuorum(profile.name, quote(profileName), observed);
  return new WizardError('quorum', what, { step: 'membership', why, next: remedy });
}

/**
 * @throws WizardError `quorum` if the change would lose the quorum or the last member, or if etcd would not accept a new member
 * now
 */
function assertQuorumStays(
  { profile, profileName }: ConvergeOptions,
  { joins }: MemberChange,
  { members, serving }: ObservedCluster,
  leaving: EtcdMember | undefined,
): void {
  const otherVoters = members.filter((each) => each !== leaving && !each.isLearner && !joins?.includes(each.name));
  const downVoters = otherVoters.filter(({ name }) => !serving.includes(name));
  const downNames = formatList(downVoters.map(({ name, id }) => name || formatMemberId(id)));
  const fail = (what: string, why: string, next: string[]) => {
    throw new WizardError('quorum', what, { step: 'membership', why, next });
  };
  const learner = members.find((each) => each.isLearner && each !== leaving);
  // A learner that has not started has no name yet, so its host is found by the peer URL.
  const learnerHost = learner && listMembers(profile).find(({ peerUrl }) => learner.peerUrls.includes(peerUrl))?.name;
  if (learner !== undefined && joins !== undefined && !joins.includes(learner.name || (learnerHost ?? ''))) {
    const name = learner.name || learnerHost || formatMemberId(learner.id);
    fail(
      t`${formatList(joins)} cannot join now: ${name} has not finished joining.`,
      t`Only one member can join at a time. Another run may be adding it; if its host has failed, you can remove it.`,
      [t`Wait for that run, or remove the member:`, `etcd-wizard member remove ${quote(profileName)} ${quote(name)}`],
    );
  }
  const bringUp = [t`Bring up the other members first:`, `etcd-wizard health ${quote(profileName)}`];
  if (leaving !== undefined && otherVoters.length === 0)
    fail(
      t`${leaving.name} is the only member of ${profile.name}.`,
      joins === undefined ? t`Removing it would destroy the cluster.` : t`Removing it would lose the data.`,
      [
        t`Add another member first, then remove this one:`,
        `etcd-wizard member add ${quote(profileName)} NAME --address IP`,
      ],
    );
  if (leaving !== undefined && otherVoters.length - downVoters.length < getQuorum(otherVoters.length))
    fail(
      t`Without ${leaving.name || t`this member`}, ${profile.name} would lose quorum.`,
      t`Afterward, ${describeQuorum(otherVoters.length)}, but ${downNames} ${pluralize(downVoters.length, t`does`, t`do`)} not serve requests.`,
      bringUp,
    );
  if (joins !== undefined && downVoters.length > 0)
    fail(
      t`${formatList(joins)} cannot join now: ${downNames} ${pluralize(downVoters.length, t`does`, t`do`)} not serve requests.`,
      t`A new member can join only while all other members are serving. etcd itself enforces this before 3.5.30 and 3.6.11.`,
      [
        ...bringUp,
        t`Or remove the members that are permanently lost:`,
        `etcd-wizard member remove ${quote(profileName)} NAME`,
      ],
    );
}
