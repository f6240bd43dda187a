/** What this computer records at the beginning and at the end of a run. */

import { quote } from '../base/quote.ts';
import { isRestore, postponesOtherWork } from '../plan/allowed.ts';
import { hasUnappliedFields } from '../plan/applied/keep-settings.ts';
import type { RevokedCertificate } from '../plan/controller-state.ts';
import type { Plan } from '../plan/types.ts';
import { tryInspect } from '../plan/view.ts';
import { formatCaPlace, hasOwnAuthority } from '../profile/authority.ts';
import { saveFirstSettings } from '../state/last-applied.ts';
import { beginOperation, endOperations, listOwnRequests } from './journal.ts';
import type { ConvergeOptions } from './options.ts';
import { canCompletePhase } from './verify/rotation.ts';

/**
 * Records decisions before the first host is changed, so that a resumed run reuses them. A restore records its new token later,
 * because the user can still abandon it until the members stop.
 */
export async function recordDecisions(options: ConvergeOptions, plan: Plan): Promise<void> {
  const { resolved, waiting, unfinished, removal } = plan;
  if (removal) return;
  const { state, record, operation } = options;
  await state.cas.writeTrusted();
  for (const job of options.jobs ?? []) await job.record?.(options);
  if (isRestore(operation)) return;
  // An `unfinished` plan has only preliminary steps. A revocation then takes effect in the second plan, which the user
  // may still decline.
  const isDecided = (each: RevokedCertificate) => !(unfinished && state.revocation?.certificates.includes(each));
  await state.saveResolved({ ...resolved, revoked: resolved.revoked?.filter(isDecided) });
  if (plan.state === 'new' && plan.nextRecord && options.history?.seenRecord === undefined) {
    const { profile } = plan.nextRecord;
    await saveFirstSettings(state, { ...profile, etcd: { ...profile.etcd, token: resolved.token } });
  }
  // The order matters if the run is killed. A journal entry implies that the revocations are saved, and it must exist
  // before the profile drops a removed host.
  if (!waiting && plan.actions.length > 0 && !(unfinished && state.revocation)) await beginOperation(options);
  await record({ token: resolved.token, archives: resolved.archives, ...(waiting && { waits: true }) });
}

/** Records the end of the operation, the cluster's CA, and that the cluster has data. Requests left open by a killed run are closed. */
export async function conclude(options: ConvergeOptions, plan: Plan, stamp: string): Promise<string[]> {
  const { profile, profileName, state, record, now, operation } = options;
  const summary = (await operation.conclude?.(options, plan)) ?? [];
  if (plan.removal) return summary;
  const { inspectCertificate, inspectCertificates } = await import('../pki/certificate.ts');
  // `allowed.off` lists the members that were down or skipped.
  const includedAllHosts = operation.allowed.off === undefined;
  // Adopted members (not set up by etcd-wizard) keep their own configuration during a membership change and in phase 1
  // of a CA rotation.
  const isFirstPhase = (await state.cas.rotation())?.phase === 'trust';
  await state.markBootstrapped(now(), {
    keepsAdopted: postponesOtherWork(operation) || isFirstPhase || !includedAllHosts,
    caPlace: hasOwnAuthority(profile) ? undefined : formatCaPlace(profile),
    isWhole: includedAllHosts,
  });
  const { requests = {}, ca, issued, clients } = await state.read();
  let finishedRequests = listOwnRequests(operation, requests);
  if (hasUnappliedFields(plan)) {
    // An unused CSR may belong to a profile edit that this run has not applied, and the CA may be signing it now. So
    // only CSRs whose key is in use are closed.
    const pems = [...Object.values(issued).map(({ certificatePem }) => certificatePem), ...Object.values(clients)];
    const keysInUse = pems.map((each) => tryInspect({ inspect: inspectCertificates }, each)?.publicKey);
    finishedRequests = finishedRequests.filter((id) => keysInUse.includes(requests[id]?.publicKey));
  }
  await state.requests.archive(finishedRequests, { stamp, profileArg: quote(profileName) });
  const pem = ca.client?.certificatePem;
  await record({
    token: plan.resolved.token,
    archives: plan.resolved.archives,
    caFingerprint: pem && inspectCertificate(pem).fingerprint,
    verified: true,
  });
  await state.saveRestore(undefined);
  await endOperations(options);
  // This comes last: once the rotation ends, a profile that still has the old CA's fingerprint is rejected.
  if (canCompletePhase(operation)) await state.concludePhase();
  return summary;
}
