/** The two operations of `member`: one adds, removes or replaces members, and one changes their addresses. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { LOGIN_EXPOSED } from '../../ca/vault/unused-logins.ts';
import type { Operation } from '../../engine/options.ts';
import type { UnfinishedOperation } from '../../plan/controller-state.ts';
import type { Difference } from '../../profile/differences.ts';
import { isAddress, isMembership, ownFields } from '../../profile/owned-fields.ts';
import { adviseLogins } from '../../runner/advise-logins.ts';
import { dropConsents } from '../../state/rebuild-command.ts';
import type { MemberChange } from './plan.ts';
import { planMemberChange } from './plan.ts';
import { listOutsiders, settleMembers } from './settle.ts';
import { MEMBER_STEPS, setOldAddress } from './steps.ts';
import { swapMembers } from './swap-step.ts';
import { MEMBER_UPDATE } from './update.ts';

/** Whether a profile edit changes this member's own settings, or adds the member to the hosts of a connected program. */
function concernsMember(edit: Difference, name: string): boolean {
  if (ownFields(['hosts', name])(edit)) return true;
  const listsMember = (members: unknown) => Array.isArray(members) && members.includes(name);
  return ownFields('consumers.*.members')(edit) && listsMember(edit.to) && !listsMember(edit.from);
}

/** The operation for `member add`, `member remove` and `member replace`. */
export function createMemberChange(request: MemberChange): Operation {
  const { command, leaves, joins, leavingId, retires, formerUrls, skipped, isMidMove } = request;
  return {
    command,
    // The profile edits that this run applies. All others wait for a replay.
    owns: (edit) => isMembership(edit) || (joins ?? []).some((name) => concernsMember(edit, name)),
    allowed: {
      changesMembers: true,
      leaving: leavingId,
      leavingName: leaves?.name,
      leavingServes: request.leavingServes,
      joining: joins,
      absentMembers: skipped,
      isMidMove,
      // `member remove` has no --take-over.
      takeOverCommand: joins && command,
    },
    plan: planMemberChange(request),
    formerHost: retires,
    formerUrls,
    journal: {
      kind: 'members',
      members: uniq([leaves?.name, ...(joins ?? [])].filter((name) => name !== undefined)),
      decided: { formerUrls, ...(leavingId !== undefined && { leavingId }), ...(retires && { retires }) },
    },
    // Runs before connecting, and takes over the decisions of an interrupted run.
    async open(state) {
      const operations = await state.operations.read();
      const hasUnfinishedMove = operations.some(({ kind }) => kind === 'addresses');
      return createMemberChange({
        ...continueChange(request, operations),
        ...(hasUnfinishedMove && { isMidMove: true }),
      });
    },
    async settle(run, transports) {
      // With the hosts connected, the run can decide which member leaves and which hosts take part.
      const { hosts, ...decisions } = await settleMembers(run, request, transports);
      // Members that have not moved yet may lack the profile's names in their certificates.
      const addressing = isMidMove ? 'ip' : run.profile.addressing;
      return {
        ...run,
        profile: { ...run.profile, hosts, addressing },
        operation: createMemberChange({ ...request, ...decisions }),
      };
    },
    steps: MEMBER_STEPS,
    headline: ({ cluster }) => describeChange(cluster, leaves?.name, joins),
    async conclude({ profile }, { findings }) {
      if (leaves === undefined) return [];
      const lines = findings.some(({ id }) => id === LOGIN_EXPOSED) ? [] : adviseLogins(profile, leaves.name);
      // A member has left the cluster, nothing took its place, and the run had no host on which to stop it.
      const isRemovedWithoutShutdown = !retires && !joins && leavingId !== undefined;
      if (!isRemovedWithoutShutdown) return lines;
      return [
        t`▲ The profile has no login for ${leaves.name}, so its host was not touched. Stop and disable etcd there.`,
        ...lines,
      ];
    },
  };
}

function describeChange(cluster: string, leftMember: string | undefined, joins: readonly string[] = []): string {
  if (joins.length > 1) return t`${formatList(joins)} have joined ${cluster}.`;
  const [joinedMember] = joins;
  if (joinedMember === undefined) return t`${leftMember} was removed from ${cluster}.`;
  if (leftMember === undefined) return t`${joinedMember} joined ${cluster}.`;
  return leftMember === joinedMember
    ? t`${joinedMember} rejoined ${cluster} as a new member.`
    : t`${joinedMember} replaced ${leftMember} in ${cluster}.`;
}

/** The operation for `member update`. Members keep their data and get the peer URLs of the profile. */
export const createMemberUpdate = (request: Pick<MemberChange, 'command' | 'formerUrls' | 'skipped'>): Operation => ({
  command: request.command,
  owns: isAddress,
  allowed: {
    peerUrls: 'profile',
    joiningOrLeaving: request.skipped,
    takeOverCommand: request.command,
  },
  plan: MEMBER_UPDATE,
  formerUrls: request.formerUrls,
  journal: { kind: 'addresses', members: [], decided: { formerUrls: request.formerUrls } },
  open: async (state) => createMemberUpdate(continueChange(request, await state.operations.read())),
  async settle(run, transports) {
    // Hosts that an unfinished membership change has left outside the cluster take no part.
    const outsiders = await listOutsiders(run, transports);
    if (outsiders.length === 0) return run;
    const hosts = run.profile.hosts.filter(({ name }) => !outsiders.includes(name));
    // The empty name skips a member that has never started, which the cluster lists without a name.
    const operation = createMemberUpdate({ ...request, skipped: [...outsiders, ''] });
    return { ...run, profile: { ...run.profile, hosts }, operation };
  },
  steps: { 'old-address': setOldAddress, 'member-swap': swapMembers },
  headline: ({ cluster }) => t`The member addresses of ${cluster} were updated.`,
});

/**
 * Adds the decisions of an interrupted run of the same command to the request. That run has already put the new hosts into the
 * profile, so the command alone could no longer determine which member leaves, and on which host etcd is taken down.
 */
export function continueChange<T extends { command: string }>(
  request: T,
  operations: readonly UnfinishedOperation[],
): T & Partial<UnfinishedOperation['decided'] & { continues: true }> {
  // The commands are compared without flags that only give consent.
  const bareCommand = dropConsents(request.command);
  const interruptedRun = operations.find(({ command }) => dropConsents(command) === bareCommand);
  return interruptedRun === undefined ? request : { ...request, ...interruptedRun.decided, continues: true };
}
