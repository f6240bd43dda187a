/**
 * `rescue`: takes a snapshot of the newest data that is left (salvage.ts), and restores it on the remaining hosts (rebuild.ts).
 */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import { isAddress } from '../../profile/owned-fields.ts';
import { type LoadedProfile, openProfile } from '../../profile/store.ts';
import { convergeOverSsh, loadSecretFiles } from '../../runner/converge.ts';
import { type Converge, type OperationRequest, planRequest } from '../../runner/run.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readLostHosts } from '../../state/lost-hosts.ts';
import { readUnappliedEdits } from '../../state/unapplied-edits.ts';
import { keepOnHosts } from '../snapshots/backups/keep.ts';
import { releaseData } from '../snapshots/file/data-file.ts';
import { CONTROL_PLANE_RESTORE } from '../snapshots/restore/control-plane.ts';
import { convergeWithOffer } from '../snapshots/restore/offer-new-ca.ts';
import { listNextSteps } from '../snapshots/restore/run.ts';
import type { Rescue, RescueOptions } from './context.ts';
import { findInterrupted } from './interrupted.ts';
import { buildRebuild, type Rebuild } from './rebuild.ts';
import { salvageData } from './salvage.ts';
import { assertRescueNeeded } from './survey.ts';

/** @throws WizardError `usage` */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: RescueOptions,
): Promise<OperationRequest> {
  const state = await checkOptions(io, loaded, options);
  const profiles = { loaded: await withPresentLayout(loaded, state), wanted: loaded.profile };
  return {
    profile: loaded,
    profileName: reference,
    around: (converge, run) => rescueCluster({ io, ...profiles, reference, options, state, run }, converge),
  };
}

/**
 * `rescue --dry-run`. The plan depends on the data, so a temporary copy of the data is read.
 * @returns the exit code, as for `plan`
 */
export async function planRescue(given: CommandIo, reference: string, options: RescueOptions): Promise<number> {
  const io = await loadSecretFiles(given, options);
  const loaded = await openProfile(io, reference);
  const state = await checkOptions(io, loaded, options);
  const run = { interaction: createInteraction(io), emit: () => undefined, signal: io.signal };
  const appliedProfile = await withPresentLayout(loaded, state);
  const rescue = { io, loaded: appliedProfile, wanted: loaded.profile, reference, options, state, run };
  const interrupted = await findInterrupted(rescue);
  const salvage = await salvageData(rescue, interrupted);
  try {
    const converge: Converge = (request, context) => convergeOverSsh(io, request, options, context);
    return await planRequest(io, await buildRebuild(rescue, { salvage, interrupted }, converge), options);
  } finally {
    await releaseData(salvage.data);
  }
}

/**
 * Checks the names in the flags.
 * @returns the cluster's state on this computer
 * @throws WizardError `usage`
 */
async function checkOptions(io: CommandIo, { profile }: LoadedProfile, options: RescueOptions): Promise<ClusterState> {
  const { name, hosts } = profile;
  const { over, without = [], takeOver = [] } = options;
  if (over !== undefined && over !== name)
    throw new WizardError('usage', t`--over specifies ${over}, but the cluster is named ${name}.`);
  const state = new ClusterState(io.paths.state, name);
  // An interrupted run may have removed its lost hosts from the profile already.
  const knownHosts = [...hosts, ...(await readLostHosts(state))];
  const unknownHost = [...without, ...takeOver].find((host) => knownHosts.every((each) => each.name !== host));
  if (unknownHost !== undefined)
    throw new WizardError('usage', t`The profile has no host ${unknownHost}.`, {
      next: [t`Its hosts: ${formatList(hosts)}.`],
    });
  return state;
}

/** The profile with the ports and folders that were last applied. The survivors still use those, whatever was edited since. */
async function withPresentLayout(loaded: LoadedProfile, state: ClusterState): Promise<LoadedProfile> {
  // A profile given by its path is used as it is: edits are tracked only for a saved one.
  if (!loaded.stored) return loaded;
  // Edits of addresses are kept, because the hosts may be reachable only there.
  const { appliedProfile } = await readUnappliedEdits(loaded.profile, state, isAddress);
  return { ...loaded, profile: { ...appliedProfile, ca: loaded.profile.ca } };
}

async function rescueCluster(rescue: Rescue, converge: Converge): Promise<RunEnd> {
  const interrupted = await findInterrupted(rescue);
  const salvage = await salvageData(rescue, interrupted);
  return restoreSalvage(rescue, { salvage, interrupted }, converge).finally(() => releaseData(salvage.data));
}

async function restoreSalvage(rescue: Rescue, { salvage, interrupted }: Rebuild, converge: Converge): Promise<RunEnd> {
  const { gone, survivor, survivorRevision, file } = salvage.decisions;
  const { newSnapshot } = salvage;
  let places: string[] | undefined;
  let refusal: unknown;
  const begin: Rebuild['begin'] = async (context, transports) => {
    try {
      // Hosts may have come back while the data was read, or while the plan was on the screen.
      await assertRescueNeeded(rescue, transports, interrupted);
      // An interrupted rescue continues with this snapshot, also if another host is lost meanwhile.
      if (newSnapshot) places ??= await keepOnHosts(context, transports, newSnapshot, { copies: transports.size });
    } catch (thrown) {
      if (!context.signal.aborted) refusal = thrown;
      throw thrown;
    }
  };
  const request = await buildRebuild(rescue, { salvage, interrupted, begin }, converge);
  const { outcome, summary, plan } = await convergeWithOffer(request, rescue, converge).catch((thrown: unknown) => {
    // A refusal is passed on unchanged, because the engine's version of it advises running the rescue again.
    throw refusal ?? thrown;
  });
  if (outcome === 'declined') return { outcome, summary };
  const heading =
    survivorRevision === undefined ? t`The data from ${survivor} is saved in:` : t`The newest data is in:`;
  const snapshotLines = [heading, ...(places ?? [file]).map((place) => `  ${place}`)];
  // kubeadm adds the members of a control plane.
  const hostsToAdd = plan.findings.some(({ id }) => id === CONTROL_PLANE_RESTORE) ? [] : gone;
  return {
    outcome: 'healthy',
    summary: [...summary, ...listNextSteps(plan), ...snapshotLines, ...listFollowUps(rescue, hostsToAdd)],
  };
}

function listFollowUps({ loaded: { profile }, reference }: Rescue, goneHosts: readonly string[]): string[] {
  const additions = profile.hosts
    .filter(({ name }) => goneHosts.includes(name))
    .map((host) => quoteAll(['etcd-wizard', 'member', 'add', reference, host.name, '--address', host.address]));
  return [
    '',
    t`Save a new recovery kit:`,
    `  etcd-wizard snapshot save ${quote(reference)} --with-state`,
    ...(additions.length > 0
      ? ['', t`When you have new hosts, add them:`, ...additions.map((each) => `  ${each}`)]
      : []),
  ];
}
