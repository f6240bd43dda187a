/** The final verification of a run. */

import { asWizardError, WizardError } from '../../base/errors.ts';
import type { HostFacts } from '../../base/facts.ts';
import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatMemberId, listMembers } from '../../etcd/members.ts';
import { readRevision } from '../../health/revision-drop.ts';
import { describeClusterState } from '../../health/status.ts';
import type { Proof } from '../../health/verify-cluster.ts';
import { verifyCluster } from '../../health/verify-cluster.ts';
import { waitForQuorum } from '../../health/wait.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { TlsCredentials } from '../../pki/types.ts';
import { isRenewal } from '../../plan/allowed.ts';
import { dialsFromOwnAddress } from '../../plan/peer-sources.ts';
import { describeDrop, listDropSteps } from '../../plan/revision-drop.ts';
import { requireMemberAccess } from '../../state/member-access.ts';
import type { ConvergeOptions } from '../options.ts';
import { findDropInRun } from '../revision-drop.ts';
import { verifyBoot } from './boot.ts';
import { storeLeftOut } from './left-out.ts';
import { storeRevocations } from './revocation.ts';
import { verifyPhase } from './rotation.ts';
import { adviseOnSpace } from './space.ts';
import { formatSummary, type SummaryLength } from './summary.ts';

/** How long a cluster may be without a leader before that counts as a failure: ten times etcd’s default election timeout. */
const ELECTION_MS = 10_000;

/**
 * Dials every member with the real client certificate.
 * @param readOnly the run had nothing to do, so the test writes nothing
 * @param peers the peer certificates issued in this run, by member
 * @returns lines for the run's summary
 * @throws WizardError `proof` if a check fails
 */
export async function verifyRun(
  options: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
  readOnly: boolean,
  peers?: ReadonlyMap<string, TlsCredentials>,
  factsAfterRun?: Promise<readonly HostFacts[]>,
): Promise<string[]> {
  const { profile, state, emit, signal } = options;
  const { isMidMove, absentMembers = [], joiningOrLeaving = [] } = options.operation.allowed;
  const access = await requireMemberAccess(profile, state);
  const { credentials } = access;
  const members = listMembers(profile).filter(({ name }) => !absentMembers.includes(name));
  // A cluster that etcd-wizard did not set up may still have no TLS, for example if this run only removed a member.
  // Then only its quorum is checked.
  const servesWithoutTls = credentials.caPem === '';
  if (servesWithoutTls) {
    const health = await waitForQuorum({ members, transports, ...access }, { signal, timeoutMs: ELECTION_MS, emit });
    return [t`${describeClusterState(profile.name, health.state)}: ${health.quorum}`];
  }
  const verify = () =>
    verifyCluster({
      members,
      credentials,
      // The peer port is tested through SSH forwarding, which cannot choose its source address. So a member that dials
      // from an address of its own is left out; the writes through each member verify its peer connections.
      peerCredentials: (host) => (dialsFromOwnAddress(profile, host) ? undefined : peers?.get(host)),
      transports,
      readOnly,
      isMidMove,
      skipped: [...absentMembers, ...joiningOrLeaving],
      emit,
      signal,
    });
  let proof = await verify();
  const failures = proof.health.members.flatMap(({ up, sample }) => (up ? [] : [sample.failure]));
  // An election, after a member returned or a connection broke, ends within seconds and is no failure: the port is open
  // but silent meanwhile. Nor is a port that a starting member has not opened yet.
  const mayBeTemporary = failures.every((failure) => failure === 'silent' || failure === 'refused');
  if (!proof.ok && mayBeTemporary) {
    const next = [t`Find the cause:`, `etcd-wizard doctor ${quote(options.profileName)}`];
    await waitForQuorum({ members, credentials, transports }, { signal, timeoutMs: ELECTION_MS, emit, next }).catch(
      (thrown: unknown) => {
        // A port that stays closed is reported by the verification.
        if (!failures.includes('refused') || asWizardError(thrown).code !== 'quorum') throw thrown;
      },
    );
    proof = await verify();
  }
  if (!proof.ok) throw await explainFailedProof(options, transports, proof);
  await state.saveMemberIds(
    proof.health.members.flatMap(({ sample }) =>
      sample.memberId === undefined ? [] : formatMemberId(sample.memberId),
    ),
  );
  const drop = await findDropInRun(options, transports, readRevision(proof.health.members.map(({ sample }) => sample)));
  await storeRevocations(options, { members, credentials, transports }, readOnly);
  await storeLeftOut(options, { members, credentials, transports });
  // The start at boot needs no check after an empty plan, which has just checked it, or after a renewal, which changes
  // only certificates. Embedded members have no service manager.
  if (!readOnly && !isRenewal(options.operation) && options.embedded === undefined) {
    await verifyBoot(options, transports, await factsAfterRun);
  }
  // With members left out, the summary is one line. The phase of a CA rotation is still verified.
  if (members.length < profile.hosts.length) {
    await verifyPhase(options, transports);
    return [t`${profile.name} has quorum. Verified: ${formatList(members)}.`];
  }
  return [
    ...formatSummary(profile, proof, readOnly, await chooseLength(options)),
    ...(await verifyPhase(options, transports)),
    ...(drop ? [`▲ ${describeDrop(drop)}`, ...listDropSteps(quote(options.profileName))] : []),
    // A removal takes members that are down out of this run's profile, so the early return above misses them.
    ...(absentMembers.length > 0
      ? [
          t`${formatList(absentMembers, t`does`, t`do`)} not respond but ${pluralize(absentMembers.length, t`is`, t`are`)} still in the cluster.`,
        ]
      : []),
  ];
}

async function explainFailedProof(
  options: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
  proof: Proof,
): Promise<WizardError> {
  // If a member refuses a peer, only its own log has the reason.
  const failedPeerChecks = proof.results.filter(({ what, outcome }) => what === 'peer' && outcome === 'failed');
  const { readMemberLogs } = await import('../apply/start.ts');
  const { explainLogs } = await import('../../doctor/explain.ts');
  const refusingHosts = failedPeerChecks.map(({ to }) => to);
  const profileArg = quote(options.profileName);
  const logs = await readMemberLogs({ transports, service: options.service }, refusingHosts);
  const explanations = explainLogs(logs, profileArg);
  return new WizardError('proof', t`${options.profile.name} did not pass the final verification.`, {
    step: 'proof',
    why: [...proof.problems, ...explanations.map(({ sentence }) => sentence)].join(' '),
    next: [
      ...new Set(explanations.flatMap(({ next }) => next)),
      ...(adviseOnSpace(options, proof.health) ?? [
        `etcd-wizard health ${profileArg}`,
        `etcd-wizard doctor ${profileArg}`,
      ]),
      `etcd-wizard replay ${profileArg}`,
    ],
  });
}

async function chooseLength({ operation, state }: ConvergeOptions): Promise<SummaryLength> {
  if (isRenewal(operation)) return 'renewal';
  // Details of the verification would bury the result of an operation that is not about certificates. Only those have a
  // headline.
  if (operation.headline !== undefined) return 'brief';
  // The checks are listed once, after the setup.
  return (await state.read()).bootstrappedAt === undefined ? 'full' : 'routine';
}
