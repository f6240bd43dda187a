/**
 * Turns gathered evidence into a diagnosis. This module loads the whole catalog of causes, so `inspect.ts` imports it
 * while it waits for the hosts. The re-exports below share that one import.
 */

import { CATALOGUE } from '../../doctor/catalogue.ts';
import { explainByChanges } from '../../doctor/changes/explain.ts';
import { warnOfNextStarts } from '../../doctor/checks/next-start.ts';
import { warnOfIdlePeerPorts } from '../../doctor/checks/single-member.ts';
import { diagnose } from '../../doctor/diagnose.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import { fillCommands } from '../../doctor/fix/commands.ts';
import { warnOfFailedRequests } from '../../doctor/observations.ts';
import { addFixSteps, warnOfExpiredClients } from '../../doctor/repair/plan/index.ts';
import type { Diagnosis } from '../../doctor/types.ts';
import { listUncheckedMembers } from '../../doctor/unchecked-members.ts';

export { listChanges, recordHealthy } from '../../doctor/changes/list.ts';
export { listHostsToGiveUp } from '../../doctor/checks/lost-hosts.ts';
export { addNetworkRemedies } from '../../doctor/fix/network.ts';
export { hasAnyMember, markBlankHosts } from '../../doctor/gather/blank-hosts.ts';
export { markMovedHosts } from '../../doctor/gather/moved-hosts.ts';
export { adviseOnNewerCa, hasNewerCa } from './outdated-ca.ts';

export interface Inspection {
  evidence: Evidence;
  diagnosis: Diagnosis;
}

/** Diagnoses evidence and fills this cluster's values into the commands. */
export function diagnoseEvidence(evidence: Evidence): Inspection {
  // The catalog's findings get their commands and repair steps, and are then related to recent changes on the hosts.
  const catalogDiagnosis = fillCommands(diagnose(evidence, CATALOGUE), evidence);
  const diagnosis = explainByChanges(addFixSteps(catalogDiagnosis, evidence), evidence);

  const clientWarnings = warnOfExpiredClients(evidence);
  const hasProblems = diagnosis.findings.length + clientWarnings.length > 0;
  const uncheckedMembers = listUncheckedMembers(evidence, hasProblems);
  if (uncheckedMembers.length > 0) diagnosis.uncheckedMembers = uncheckedMembers;

  const startWarnings = warnOfNextStarts(evidence);
  const otherWarnings = [...warnOfFailedRequests(evidence), ...clientWarnings, ...warnOfIdlePeerPorts(evidence)];
  const hasNewWarnings = startWarnings.length + otherWarnings.length > 0;
  const warnings = hasNewWarnings
    ? [...startWarnings, ...(evidence.warnings ?? []), ...otherWarnings]
    : evidence.warnings;
  return { evidence, diagnosis: { ...diagnosis, ...(warnings && { warnings }) } };
}

/**
 * Drops log lines from before a fix, by each host's own clock. A failure that remains is logged again, or shows when
 * the members are dialed.
 */
export function dropEarlierLines(evidence: Evidence, fixedAt: number | undefined): Evidence {
  if (fixedAt === undefined) return evidence;
  const skews = new Map(evidence.members.map(({ name, clock }) => [name, clock?.skewMs ?? 0]));
  const lines = evidence.lines.filter(
    ({ at, host = '' }) => at === undefined || at >= fixedAt + (skews.get(host) ?? 0),
  );
  return { ...evidence, lines };
}
