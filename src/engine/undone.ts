/** Which warnings of a finished run are about work that the user asked for. */

import { uniq } from 'es-toolkit/array/uniq';
import { isRenewal, isRepair } from '../plan/allowed.ts';
import { REVOCATION_SPARED } from '../plan/departures/findings.ts';
import type { PreflightFinding } from '../plan/finding.ts';
import { HOST_SKIPPED } from '../plan/skipped-hosts.ts';
import type { Plan } from '../plan/types.ts';
import { ALL_FIELDS } from '../profile/owned-fields.ts';
import type { Operation } from './options.ts';

/** A replay, or a variant of one, asks for everything in the profile. */
export const appliesWholeProfile = (operation: Operation): boolean =>
  operation.owns === ALL_FIELDS && !isRepair(operation);

/** The operation gives the clients new certificates, CAs or endpoints, so their files are part of its work. */
const changesClientFiles = (operation: Operation, { actions }: Plan): boolean =>
  isRenewal(operation) ||
  operation.formerUrls !== undefined ||
  actions.some(({ kind }) => kind === 'issue-client' || kind === 'import-client' || kind === 'rotate-ca');

/**
 * The warnings about work that the run was asked for and has left undone. An operation is not blamed for
 * other parts of the profile that are not in effect.
 * @param lateWarnings those that arose while the plan was applied
 */
export function listUndone(
  operation: Operation,
  plan: Plan,
  lateWarnings: readonly PreflightFinding[] = [],
): PreflightFinding[] {
  const findings = uniq([...plan.findings, ...lateWarnings]);
  // A member's host is often removed because it is dead or stolen, so a client there is not expected to get new files.
  const { name, address } = operation.formerHost ?? {};
  const isMissedClient = ({ id, hosts }: PreflightFinding) =>
    id === 'client-outdated' && !hosts.every((host) => host === name || host === address);
  const isAskedFor = (finding: PreflightFinding) =>
    appliesWholeProfile(operation) ||
    (finding.id === REVOCATION_SPARED && operation.journal?.kind === 'revocation') ||
    (isMissedClient(finding) && changesClientFiles(operation, plan));
  return findings.filter((each) => each.isUndone || each.id === HOST_SKIPPED || (each.isUnmet && isAskedFor(each)));
}
