/**
 * What this computer saves at the beginning and at the end of a run: in its state folder, in the stored profile, and in
 * the journal of unfinished operations.
 */

import { quote } from '../base/quote.ts';
import { formatOwnCommand } from '../base/suggested-command.ts';
import { inspectCertificate, inspectCertificates } from '../pki/certificate.ts';
import { isRestore, skipsUnrelatedWork } from '../plan/allowed.ts';
import { hasUnappliedFields } from '../plan/applied/keep-settings.ts';
import type { RevokedCertificate } from '../plan/controller-state.ts';
import { acceptsDrop } from '../plan/revision-drop.ts';
import type { Plan } from '../plan/types.ts';
import { tryInspect } from '../plan/view.ts';
import { formatCaPlace, hasOwnAuthority } from '../profile/authority.ts';
import { forgetHighestRevision } from '../state/highest-revision.ts';
import { saveFirstSettings } from '../state/last-applied.ts';
import { hasSameSubject } from '../state/operations.ts';
import { beginOperation, endOperations, listOwnRequests } from './journal.ts';
import type { ConvergeOptions } from './options.ts';
import { canCompletePhase } from './verify/rotation.ts';

/**
 * Saves the values that the plan has decided (`plan.resolved`: cluster token, checksums of etcd's release archives,
 * revoked certificates) before the first host is changed, so that a resumed run reuses them. A restore saves its new
 * token later, because the user can still abandon it until the members stop.
 */
export async function recordDecisions(options: ConvergeOptions, plan: Plan): Promise<void> {
  // A preliminary plan has only first steps, such as an installation. The rest of the run is planned after those, in a
  // second plan that the user may still decline.
  const { resolved, waiting: awaitedCertificates, isPreliminary, isUninstall } = plan;
  if (isUninstall) return;
  const { state, record: saveToProfile, operation } = options;
  await state.cas.writeTrusted();
  for (const job of options.jobs ?? []) await job.record?.(options);
  if (isRestore(operation)) return;
  // A revocation that this run proposes takes effect only with the second plan, so a preliminary plan does not save it.
  const postponedRevocation = isPreliminary ? state.revocation : undefined;
  const isPostponed = (each: RevokedCertificate) => postponedRevocation?.certificates.includes(each);
  await state.saveResolved({ ...resolved, revoked: resolved.revoked?.filter((each) => !isPostponed(each)) });
  if (plan.revocation === 'unfinished') await beginRevocation(options);
  if (plan.state === 'new' || acceptsDrop(plan)) await forgetHighestRevision(state);
  // A new cluster has no record of applied settings yet. Until it has one, the settings of its setup stand in.
  if (plan.state === 'new' && plan.nextRecord && options.history?.seenRecord === undefined) {
    const { profile } = plan.nextRecord;
    await saveFirstSettings(state, { ...profile, etcd: { ...profile.etcd, token: resolved.token } });
  }
  // The operation has not begun while it waits for an external CA, or while its revocation is postponed.
  const beginsNow = plan.actions.length > 0 && !awaitedCertificates && !postponedRevocation;
  // The order matters if the run is killed. A journal entry implies that the revocations are saved, and it must exist
  // before the profile drops a removed host.
  if (beginsNow) await beginOperation(options);
  await saveToProfile({
    token: resolved.token,
    archives: resolved.archives,
    ...(awaitedCertificates && { waits: true }),
  });
}

/** Enters in the journal that members may still accept the certificates of something that has left the profile. */
export const beginRevocation = ({ state, profileName, now }: Pick<ConvergeOptions, 'state' | 'profileName' | 'now'>) =>
  state.operations.begin({ ...DEPARTURE, command: formatOwnCommand(['replay', profileName]), begunAt: now() });

const DEPARTURE = { kind: 'revocation', members: [], decided: {} };

/**
 * Saves the end of the operation, the cluster's CA, and that the cluster has data. Also closes the certificate signing
 * requests (CSRs) that a killed run left open.
 * @param stamp the run's timestamp
 * @param isAccessVerified false if the verification of access has failed, which the next run then repeats
 * @returns the operation's lines for the summary
 */
export async function conclude(
  options: ConvergeOptions,
  plan: Plan,
  stamp: string,
  isAccessVerified = true,
): Promise<string[]> {
  const { profile, profileName, state, record: saveToProfile, now, operation } = options;
  const summary = (await operation.conclude?.(options, plan)) ?? [];
  if (plan.isUninstall) return summary;
  const includedAllHosts = operation.allowed.absentMembers === undefined;
  // Adopted members (not set up by etcd-wizard) keep their own configuration during a membership change and in phase 1
  // of a CA rotation.
  const isFirstPhase = (await state.cas.rotation())?.phase === 'trust';
  await state.markBootstrapped(now(), {
    keepsAdopted: skipsUnrelatedWork(operation) || isFirstPhase || !includedAllHosts,
    // Where the external CA is, if there is one.
    caPlace: hasOwnAuthority(profile) ? undefined : formatCaPlace(profile),
    // The cluster counts as verified only if no member was left out.
    isWhole: includedAllHosts && isAccessVerified,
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
  const caPem = ca.client?.certificatePem;
  await saveToProfile({
    token: plan.resolved.token,
    archives: plan.resolved.archives,
    caFingerprint: caPem && inspectCertificate(caPem).fingerprint,
    verified: true,
  });
  // Clears the saved progress of a restore, if there was one.
  await state.saveRestore(undefined);
  await endOperations(options);
  // Only the plan knows whether this run has brought the revocation list to every member.
  if (plan.revocation === 'unfinished') await beginRevocation(options);
  if (plan.revocation === 'complete') await state.operations.end((entry) => hasSameSubject(entry, DEPARTURE));
  // This comes last: once the rotation ends, a profile that still has the old CA's fingerprint is rejected.
  if (canCompletePhase(operation)) await state.concludePhase();
  return summary;
}
