/** Computes the status of a saved cluster that the home screen shows beside its name. */

import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { unlessAborted } from '../../base/parallel.ts';
import { quote } from '../../base/quote.ts';
import { listMembers } from '../../etcd/members.ts';
import type { Timeouts } from '../../etcd-client/connect.ts';
import { createRenewalCheck } from '../../features/certs/auto-renewal/health.ts';
import { describeFailedBackups } from '../../features/snapshots/schedule/record.ts';
import type { CommandIo, HealthAccess } from '../../frontends/io.ts';
import { findFirstExpiry, type ProfileStatus, summarizeStatus } from '../../health/status.ts';
import type { FeatureHealth } from '../../health/types.ts';
import { sampleCluster } from '../../health/wait.ts';
import { inspectCertificates as inspect } from '../../pki/certificate.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import { buildExpiryTable } from '../../plan/expiry-table.ts';
import { isSetUpElsewhere } from '../../plan/other-computer.ts';
import { formatUnfinished, listWaiting } from '../../plan/unfinished.ts';
import type { Profile } from '../../profile/schema.ts';
import { createDataChecks } from '../../runner/data-checks.ts';
import { ClusterState, readMemberAccess } from '../../state/cluster.ts';
import { readProgress } from '../../state/progress.ts';

/** Milliseconds. Shorter than in the health pane, so that the home screen appears quickly. */
const TIMEOUTS: Timeouts = { connect: 1500, tls: 1500, request: 1500 };

/**
 * Dials all members in parallel and reads the state on this machine, without prompts and without SSH. Never rejects:
 * errors become part of the status.
 */
export async function readProfileStatus(
  io: Pick<CommandIo, 'paths' | 'features' | 'environment'>,
  profile: Profile,
  signal: AbortSignal,
): Promise<ProfileStatus> {
  try {
    const clusterState = new ClusterState(io.paths.state, profile.name);
    const profileArg = quote(profile.name);
    const {
      known: savedState,
      unfinished,
      running,
      waitingRotation,
    } = await readProgress(clusterState, profileArg, io.features?.journalKinds);
    const status = await checkCluster({ io, profile, clusterState, state: savedState }, signal);
    if (running) return { ...status, remark: running.what, running: running.what };
    // A cluster that is new, or was set up from another computer, needs no remark: opening it shows its next step.
    if (status.state === 'new' || status.state === 'elsewhere') return status;
    // CSRs that wait for an external CA.
    const waitingRequests = listWaiting(savedState, profileArg);
    // The external CA may never answer, so waiting CSRs replace another warning only once a signed file has arrived.
    const showsWaiting =
      waitingRequests.length > 0 && (!status.remark || (await clusterState.requests.readResponses()).length > 0);
    const shownOperation = unfinished[0] ?? (showsWaiting ? waitingRequests[0] : undefined);
    if (shownOperation) return { ...status, remark: formatUnfinished(shownOperation), unfinished: shownOperation.what };
    return waitingRotation ? { ...status, waitingRotation } : status;
  } catch (thrown) {
    const { message } = asWizardError(thrown);
    return {
      state: 'unknown',
      text: t`not checked`,
      remark: signal.aborted ? t`stopped before the check finished` : message,
    };
  }
}

interface SavedCluster {
  io: HealthAccess['io'];
  profile: Profile;
  /** The cluster's state folder on this computer. */
  clusterState: ClusterState;
  /** What has been read from that folder. */
  state: ControllerState;
}

async function checkCluster(
  { io, profile, clusterState, state }: SavedCluster,
  signal: AbortSignal,
): Promise<ProfileStatus> {
  const access = await readMemberAccess(profile, clusterState);
  const rows = buildExpiryTable({ profile, facts: [], state, now: Date.now(), inspect });
  const expiry = findFirstExpiry(rows);
  const expiryField = expiry === undefined ? {} : { expiry };
  const wasSetUp = state.bootstrappedAt !== undefined;
  const { resolved } = state;
  // An uninstall removes the cluster token, and keeps the other resolved values for the next cluster.
  const isTakenDown = !wasSetUp && resolved !== undefined && resolved.token === undefined;
  // This computer has no client certificate, so the members cannot be dialed.
  if (access === undefined) {
    if (wasSetUp) return { state: 'unknown', text: t`no local client certificate`, ...expiryField };
    if (isSetUpElsewhere(profile, state)) return { state: 'elsewhere', text: t`needs its certificates` };
    const isWaiting = Object.keys(state.requests ?? {}).length > 0;
    return { state: 'new', text: isWaiting ? t`awaiting signatures` : t`not set up yet`, ...expiryField };
  }
  const withDataChecks = createDataChecks({ profile, profileArg: quote(profile.name), state: clusterState });
  const [health, renewal, backupWarnings] = await Promise.all([
    unlessAborted(
      sampleCluster({ members: listMembers(profile), ...access, timeouts: TIMEOUTS }).then(withDataChecks),
      signal,
    ),
    checkRenewal(io, profile, clusterState),
    describeFailedBackups(clusterState, profile),
  ]);
  const samples = health.members.map(({ sample }) => sample);
  const expiryWarnings = renewal.listWarnings?.(samples).map(({ text }) => text) ?? [];
  if (health.state === 'healthy')
    health.remarks.push(...expiryWarnings, ...backupWarnings, ...(renewal.warnings ?? []));
  const status = summarizeStatus(health, findFirstExpiry(rows, health, profile.ca.vault?.renewOnHosts), wasSetUp);
  return status.state === 'new' && isTakenDown ? { ...status, text: t`taken down` } : status;
}

/** Checks automatic renewal. The home screen is where a user first sees that it has stopped. */
async function checkRenewal(io: HealthAccess['io'], profile: Profile, state: ClusterState): Promise<FeatureHealth> {
  // This check runs only once, so its reads need no throttling.
  return createRenewalCheck({ io, profile, profileArg: quote(profile.name), state, throttle: (read) => read })();
}
