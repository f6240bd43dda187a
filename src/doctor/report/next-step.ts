/** Suggests the next step for an inconclusive diagnosis. */

import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { CATALOGUE } from '../catalogue.ts';
import type { Family } from '../causes/types.ts';
import { CLIENTS } from '../client/read/clients.ts';
import { NOT_SHOWN } from '../context/all-clear.ts';
import { findCause } from '../engine/finding.ts';
import type { Evidence, LogLine, ManagerKind } from '../evidence.ts';
import { rejectsClient } from '../queries.ts';
import { isFixable } from '../repair/plan/causes.ts';
import type { Certainty, Diagnosis } from '../types.ts';
import { ASK_FOR_TARGET, findSavedClusters, type SavedCluster, suggestCommands } from './suggest-commands.ts';

interface Explained {
  evidence: Evidence;
  diagnosis: Diagnosis;
}

export const CHECK_CLIENT = 'etcd-wizard doctor --client FILE';

/** What a test with the client's own settings can find. */
const OF_CONNECTION: readonly Family[] = [
  'name',
  'trust',
  'dates',
  'usage',
  'file',
  'client',
  'protocol',
  'network',
  'access',
];

const isOfClient = (line: LogLine): boolean =>
  rejectsClient(line) || (line.program !== 'etcd' && line.side === 'dialler' && line.error !== '');

/** Logged by a member about itself or its peers. */
const isOfMember = (line: LogLine): boolean =>
  line.port === 'peer' || (line.program === 'etcd' && line.level !== 'info' && !rejectsClient(line));

function isAboutClient({ evidence: { lines, manager, program: client }, diagnosis }: Explained): boolean {
  const [first] = diagnosis.findings;
  const hasClient = client !== undefined || lines.some(isOfClient);
  if (first === undefined || first.id === NOT_SHOWN)
    return hasClient || (manager === undefined && lines.every(({ program }) => program !== 'etcd'));
  const family = findCause(CATALOGUE.causes, first.id)?.family;
  if (!OF_CONNECTION.some((each) => each === family) || lines.some(isOfMember)) return false;
  return first.certainty === 'possible' || hasClient;
}

/** With the file where the program usually has its settings. A tool has them in its command line. */
function suggestClientCheck({ program }: Evidence): string {
  const client = CLIENTS.find((each) => each.program.id === program?.id);
  if (client?.program.reload === 'rerun' && !client.isLibrary) return 'etcd-wizard doctor --client -';
  return client?.paths[0] === undefined ? CHECK_CLIENT : `etcd-wizard doctor --client ${client.paths[0]}`;
}

/** Commands for a pasted text, best first. Only a test with a client's own settings says why that client fails. */
export function suggestNextSteps(explained: Explained, saved: readonly SavedCluster[]): string[] {
  const { evidence } = explained;
  const inspections = suggestCommands(evidence, saved);
  if (!isAboutClient(explained)) return inspections;
  const watches = evidence.lines.some(rejectsClient)
    ? findSavedClusters(evidence, saved).map((name) => `etcd-wizard doctor ${quote(name)} --watch`)
    : [];
  return [...watches, suggestClientCheck(evidence), ...inspections.filter((each) => each !== ASK_FOR_TARGET)];
}

/** What issues or manages etcd's files itself, or runs where a repair cannot log in. */
const OUT_OF_REACH: readonly ManagerKind[] = ['pod', 'k3s', 'k0s', 'talos', 'snap', 'windows'];

/** The one command that checks a pasted error's cause and repairs it. @param next as `suggestNextSteps` */
export function suggestRepair({ evidence, diagnosis }: Explained, next: readonly string[]): string | undefined {
  const [first] = diagnosis.findings;
  const step = next.find((each) => !each.endsWith(' --watch'));
  if (first === undefined || step === undefined || !isFixable(first.id)) return undefined;
  const isOutOfReach = OUT_OF_REACH.some((kind) => kind === evidence.manager?.kind);
  if (step.includes(' --client ')) return evidence.manager?.kind === 'pod' ? undefined : `${step} --fix`;
  if (isOutOfReach) return undefined;
  if (step === ASK_FOR_TARGET) return 'etcd-wizard doctor --ssh USER@HOST --fix';
  return `${step} --fix`;
}

export function explainRepair(repair: string): string {
  if (repair.includes(' --client - ')) return t`To check and repair it, run this and paste the client’s command line:`;
  if (repair.includes(' --client ')) return t`To check and repair the client (if remote, add --ssh HOST):`;
  return t`To check and repair it (shows the plan first):`;
}

export const isFoundClient = (step: string): boolean => / --client .* --ssh /.test(step);

/** @param answer how certain the answer is; `clear`: no fault was found, so the step is for a user whose error remains */
export function explainNextStep(step: string, answer: Certainty | 'clear' = 'possible'): string {
  if (step.startsWith('etcd-wizard adopt '))
    return t`To import this cluster into a profile so that etcd-wizard can fix and manage it (changes nothing on its hosts)`;
  if (/ --watch\b/.test(step))
    return answer === 'clear'
      ? t`If it still fails, run this and retry the client to see what etcd logs:`
      : t`To see which client is rejected and why, run this and retry the client:`;
  if (step.endsWith(' --client -')) return t`To test the client itself, run this and paste its command line:`;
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
