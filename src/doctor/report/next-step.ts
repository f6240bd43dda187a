/** Chooses the command that a report suggests next, and the sentence that introduces it. */

import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { Evidence, ManagerKind } from '../evidence.ts';
import { rejectsClient } from '../queries.ts';
import { chooseCluster, listNamedClusters, type OUT_OF_REACH, type SavedCluster } from '../route/choose-cluster.ts';
import type { Pasted } from '../route/named-hosts.ts';
import type { Certainty, Diagnosis } from '../types.ts';
import { suggestCommands } from './suggest-commands.ts';

interface Explained extends Pasted {
  diagnosis: Diagnosis;
}

export const CHECK_CLIENT = 'etcd-wizard doctor --client FILE';
export const CHECK_HOST = 'etcd-wizard doctor --ssh USER@HOST --fix';
export const PASTE_MORE = 'etcd-wizard doctor --explain -';

/** Read-only commands that gather more evidence about a pasted text, best first. */
export function suggestNextSteps(pasted: Pasted, saved: readonly SavedCluster[]): string[] {
  const clustersToWatch = pasted.evidence.lines.some(rejectsClient) ? listNamedClusters(pasted, saved) : [];
  return [
    ...clustersToWatch.map((name) => `etcd-wizard doctor ${quote(name)} --watch`),
    ...suggestCommands(pasted, saved),
  ];
}

const OUT_OF_REACH_REASONS: Partial<Record<ManagerKind, string>> = {
  pod: t`The doctor cannot log in to a pod. It can explain the whole log:`,
  talos: t`The doctor cannot log in to Talos. It can explain the whole log:`,
  windows: t`The doctor cannot log in to Windows. It can explain the whole log:`,
} satisfies Record<(typeof OUT_OF_REACH)[number], string>;

/** Explains why the doctor cannot log in to the platform that the pasted text comes from; undefined if it can. */
export const explainOutOfReach = ({ manager }: Pick<Evidence, 'manager'>): string | undefined =>
  manager && OUT_OF_REACH_REASONS[manager.kind];

/**
 * The one command that finds where a pasted fault is, and repairs it. The text cannot show whether a member or a client
 * is at fault, so the command is the same for every cause.
 * @returns undefined if the text shows no fault, or there is no host to log in to
 */
export function suggestRepair(explained: Explained, saved: readonly SavedCluster[]): string | undefined {
  return showsFault(explained.diagnosis) ? suggestCheck(explained, saved) : undefined;
}

export const showsFault = ({ findings, unknown }: Diagnosis): boolean => findings.length + unknown.lines.length > 0;

/** As {@link suggestRepair}, also for a text that looks harmless. */
export function suggestCheck(pasted: Pasted, saved: readonly SavedCluster[]): string | undefined {
  const choice = chooseCluster(pasted, saved);
  if (choice.kind === 'out-of-reach') return undefined;
  // A printed command cannot prompt for a choice, so it takes the first of the clusters that the text names.
  const [name] = choice.kind === 'saved' ? [choice.name] : listNamedClusters(pasted, saved);
  return name === undefined ? CHECK_HOST : `etcd-wizard doctor ${quote(name)} --fix`;
}

/** @param isClear the text shows no fault */
export function explainRepair(repair: string, isClear: boolean): string {
  if (isClear) return t`If something still fails, check it (shows a plan before any change):`;
  if (repair === CHECK_HOST) return t`To check and repair it, name the host where the error appeared:`;
  return t`To check and repair it (shows the plan first):`;
}

/** Whether the command tests a client that the doctor found on a host. */
export const isFoundClient = (step: string): boolean => / --client .* --ssh /.test(step);

/** @param answer how certain the answer is; `clear`: no fault was found, so the step is for a user whose error remains */
export function explainNextStep(step: string, answer: Certainty | 'clear' = 'possible'): string {
  if (step.startsWith('etcd-wizard adopt '))
    return t`To import this cluster into a profile so that etcd-wizard can fix and manage it (changes nothing on its hosts)`;
  if (/ --watch\b/.test(step))
    return answer === 'clear'
      ? t`If it still fails, run this and retry the client to see what etcd logs:`
      : t`To see which client is rejected and why, run this and retry the client:`;
  if (isFoundClient(step)) return t`To test a client found on the host:`;
  if (!step.includes(' --client '))
    return answer === 'clear'
      ? t`If the problem persists, inspect the cluster (read-only):`
      : t`Next, inspect the cluster (read-only):`;
  if (answer === 'clear') return t`If a client fails, test its config file (add --ssh HOST if it is remote):`;
  return answer === 'possible'
    ? t`To find the cause, test the client’s config file (if remote: --ssh HOST):`
    : t`To confirm, test the client’s config file (add --ssh HOST if it is remote):`;
}
