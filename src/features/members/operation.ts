/** The operations that change a cluster's members. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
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

/** Its own settings, or a program that is to run on it. */
function isOfMember(edit: Difference, name: string): boolean {
  if (ownFields(['hosts', name])(edit)) return true;
  const lists = (members: unknown) => Array.isArray(members) && members.includes(name);
  return ownFields('consumers.*.members')(edit) && lists(edit.to) && !lists(edit.from);
}

/** A member leaves or is replaced, or members join. */
export function createMemberChange(request: MemberChange): Operation {
  const { command, leaves, joins, leavingId, retires, formerUrls, skipped, isMidMove } = request;
  return {
    command,
    owns: (edit) => isMembership(edit) || (joins ?? []).some((name) => isOfMember(edit, name)),
    allowed: {
      changesMembers: true,
      leaving: leavingId,
      joining: joins,
      off: skipped,
      isMidMove,
      // `member remove` has no --take-over.
      takeOverCommand: joins && command,
    },
    plan: planMemberChange(request),
    formerHost: retires,
    formerUrls,
    journal: {
      kind: 'members',
      members: unique([leaves?.name, ...(joins ?? [])].filter((name) => name !== undefined)),
      decided: { formerUrls, ...(leavingId !== undefined && { leavingId }), ...(retires && { retires }) },
    },
    async open(state) {
      const operations = await state.operations.read();
      const isMoving = operations.some(({ kind }) => kind === 'addresses');
      return createMemberChange({ ...continueChange(request, operations), ...(isMoving && { isMidMove: true }) });
    },
    async settle(run, transports) {
      const { hosts, ...decided } = await settleMembers(run, request, transports);
      // Members that have not moved yet may lack the profile's names in their certificates.
      const addressing = isMidMove ? 'ip' : run.profile.addressing;
      return {
        ...run,
        profile: { ...run.profile, hosts, addressing },
        operation: createMemberChange({ ...request, ...decided }),
      };
    },
    steps: MEMBER_STEPS,
    headline: ({ cluster }) => describeChange(cluster, leaves?.name, joins),
    async conclude({ profile }) {
      if (leaves === undefined) return [];
      const lines = await adviseLogins(profile, leaves.name);
      if (retires || joins || leavingId === undefined) return lines;
      return [
        t`▲ The profile has no login for ${leaves.name}, so its host was not touched. Stop and disable etcd there, and delete its keys, which still work.`,
        ...lines,
      ];
    },
  };
}

function describeChange(cluster: string, left: string | undefined, joins: readonly string[] = []): string {
  if (joins.length > 1) return t`${formatList(joins)} have joined ${cluster}.`;
  const [joined] = joins;
  if (joined === undefined) return t`${left} was removed from ${cluster}.`;
  if (left === undefined) return t`${joined} joined ${cluster}.`;
  return left === joined
    ? t`${joined} rejoined ${cluster} as a new member.`
    : t`${joined} replaced ${left} in ${cluster}.`;
}

/** Members keep their data and get the peer URLs of the profile. */
export const createMemberUpdate = (request: Pick<MemberChange, 'command' | 'formerUrls' | 'skipped'>): Operation => ({
  command: request.command,
  owns: isAddress,
  allowed: {
    peerUrls: 'profile',
    outsiders: request.skipped,
    takeOverCommand: request.command,
  },
  plan: MEMBER_UPDATE,
  formerUrls: request.formerUrls,
  journal: { kind: 'addresses', members: [], decided: { formerUrls: request.formerUrls } },
  open: async (state) => createMemberUpdate(continueChange(request, await state.operations.read())),
  async settle(run, transports) {
    const outsiders = await listOutsiders(run, transports);
    if (outsiders.length === 0) return run;
    const hosts = run.profile.hosts.filter(({ name }) => !outsiders.includes(name));
    // The cluster lists a member without a name until its first start.
    const operation = createMemberUpdate({ ...request, skipped: [...outsiders, ''] });
    return { ...run, profile: { ...run.profile, hosts }, operation };
  },
  steps: { 'old-address': setOldAddress, 'member-swap': swapMembers },
  headline: ({ cluster }) => t`The member addresses of ${cluster} were updated.`,
});

/**
 * The change as its first run decided it. The profile has the new hosts by now, so that the same command could no longer determine which
 * member leaves, and on which host etcd is taken down.
 */
export function continueChange<T extends { command: string }>(
  request: T,
  operations: readonly UnfinishedOperation[],
): T & Partial<UnfinishedOperation['decided'] & { continues: true }> {
  const wanted = dropConsents(request.command);
  const begun = operations.find(({ command }) => dropConsents(command) === wanted);
  return begun === undefined ? request : { ...request, ...begun.decided, continues: true };
}
