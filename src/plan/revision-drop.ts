/** What plans, `health` and the doctor say about a cluster that has gone back in revision without a restore by this program. Pure. */

import { t } from '../base/language.ts';
import { formatMoment } from '../etcd/snapshot-file.ts';
import { planAction } from './action.ts';
import { isBlocked, warn } from './finding.ts';
import type { Plan } from './types.ts';

const ACCEPTANCE = 'accept-revision';

/** The revision that a majority of the members reported in quorum reads. */
export interface RevisionReading {
  clusterId: string;
  revision: number;
  /** When the first of those reads began, in epoch milliseconds. */
  at: number;
}

export interface RevisionDrop {
  from: number;
  to: number;
  /** When the cluster was seen at `from`, in epoch milliseconds. */
  seenAt: number;
  /** When it was seen at `to`. */
  fellAt: number;
}

export const describeDrop = ({ from, to, seenAt }: RevisionDrop): string =>
  t`Writes are missing: the revision fell from ${from} (${formatMoment(new Date(seenAt))}) to ${to}.`;

export const listDropSteps = (profileArg: string): string[] => [
  t`To get the data back, restore the last backup that has it. This lists them:`,
  `etcd-wizard snapshot list ${profileArg}`,
  t`To keep the present data, confirm the plan of a replay:`,
  `etcd-wizard replay ${profileArg}`,
];

export const acceptsDrop = ({ actions }: Plan): boolean => actions.some(({ id }) => id === ACCEPTANCE);

/** @param isReplay only a replay accepts the loss. Otherwise a scheduled renewal could, before the user has seen it. */
export function withRevisionDrop(plan: Plan, drop: RevisionDrop, profileArg: string, isReplay: boolean): Plan {
  const finding = warn('revision-went-back', [], {
    what: describeDrop(drop),
    why: t`Its data was emptied, or replaced with an older copy.`,
    remedy: listDropSteps(profileArg),
    isLoss: true,
  });
  // Any action makes the run ask for a confirmation. This kind changes nothing that a member uses.
  const acceptance = planAction('record-settings', 'controller', {
    id: ACCEPTANCE,
    title: t`accept the cluster’s present data`,
    why: t`"health" fails until you do.`,
  });
  const accepts = isReplay && !isBlocked(plan);
  return { ...plan, findings: [...plan.findings, finding], actions: [...(accepts ? acceptance : []), ...plan.actions] };
}
