/** Names what was begun and not finished, and the command that goes on with it. Pure; light, since `health` loads it. */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { findListed } from '../etcd/members.ts';
import { formatMoment } from '../etcd/snapshot-file.ts';
import type { ControllerState, UnfinishedOperation } from './controller-state.ts';
import { type PreflightFinding, stop, warn } from './finding.ts';
import type { Check } from './preflight/check.ts';

function describeOperation({ kind, members }: UnfinishedOperation): string {
  if (kind === 'members') return t`A change of members was not finished: ${formatList(members)}.`;
  return kind === 'addresses'
    ? t`A change of the members’ addresses was not finished.`
    : t`An upgrade of etcd’s packages was not finished.`;
}

/** A sentence and a command each. */
export const listUnfinished = ({
  operations = [],
  restore,
  uninstall,
}: Pick<ControllerState, 'operations' | 'restore' | 'uninstall'>): { what: string; command: string }[] => [
  ...operations.map((each) => ({ what: describeOperation(each), command: each.command })),
  ...(restore?.exchanges ? [{ what: t`The restore of a snapshot was not finished.`, command: restore.command }] : []),
  ...(uninstall === undefined ? [] : [{ what: t`The cluster is being taken down.`, command: uninstall }]),
];

const MEMBERS = 'members-unfinished';

/** Some members would start with the new data, and others with the old or none. */
export const checkUnfinishedRestore: Check = ({ input: { state, allowed } }) =>
  allowed.newToken !== undefined || !state.restore?.exchanges
    ? []
    : stop('restore-unfinished', [], {
        what: t`A snapshot is being restored: not all members have its data yet.`,
        why: t`It was begun ${formatMoment(new Date(state.restore.begunAt))}, and interrupted.`,
        remedy: [t`Go on with it:`, state.restore.command],
      });

/** A new cluster must not begin while a member of the old one may still come back. */
export const checkUnfinishedRemoval: Check = ({ input: { state } }) =>
  state.uninstall === undefined
    ? []
    : stop('uninstall-unfinished', [], {
        what: t`The cluster is being taken down: not all hosts are done yet.`,
        why: t`A member that still runs would meet the new ones.`,
        remedy: [t`Go on with it. If a host is gone for good, take it out of the profile first:`, state.uninstall],
      });

export const checkUnfinishedOperations: Check = ({ input: { state, allowed } }) =>
  allowed.interrupts
    ? []
    : (state.operations ?? []).map((each) =>
        warn(each.kind === 'packages' ? 'upgrade-unfinished' : MEMBERS, each.members, {
          what: describeOperation(each),
          why: t`It was begun ${formatMoment(new Date(each.begunAt))}, and interrupted.`,
          remedy: [t`Go on with it:`, each.command],
        }),
      );

/** Only the cluster knows of a member whose joining was interrupted on another computer, or by a version that kept no record of it. */
export const checkLearners: Check = ({ input: { state, allowed, observed }, hosts, profileArg }) => {
  if (allowed.interrupts) return [];
  const recorded = state.operations?.flatMap(({ members }) => members) ?? [];
  const learners = observed?.members.filter(({ isLearner }) => isLearner) ?? [];
  return hosts
    .filter(({ name, member }) => !recorded.includes(name) && findListed(learners, member) !== undefined)
    .map(({ name }) =>
      warn('member-without-vote', [name], {
        what: t`${name} has not finished joining: it has no vote.`,
        why: t`It is a learner, and cannot make up for a member that fails. A replay does not change that.`,
        remedy: [t`Go on with it:`, `etcd-wizard member add ${profileArg} ${name}`],
      }),
    );
};

/**
 * Half of a change of members looks like a profile, a host or a cluster that is wrong. Advice for these would undo it, or do harm, so that
 * only the command that goes on is left.
 */
export function keepUnfinished(findings: PreflightFinding[]): PreflightFinding[] {
  const open = findings.filter(({ id }) => id === MEMBERS);
  if (open.length === 0 || findings.every(({ severity }) => severity !== 'stop')) return findings;
  return open.map((each) => ({ ...each, severity: 'stop' }));
}
