/**
 * Builds the second half of a rescue: a restore of the salvaged data on the remaining hosts. The restore also removes the lost
 * hosts from the profile, and creates a new CA if the old one can no longer sign.
 */

import { t } from '../../base/language.ts';
import type { Operation } from '../../engine/options.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Plan } from '../../plan/types.ts';
import { followMembers } from '../../profile/consumers.ts';
import { readProfile } from '../../profile/read.ts';
import { writeProfile } from '../../profile/rewrite.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import type { ConvergeRequest } from '../../runner/converge.ts';
import { createOwnFileError } from '../../runner/profile-edit.ts';
import type { Converge } from '../../runner/run.ts';
import { type RestoreRun, withChosenCa, withNewCa } from '../snapshots/restore/new-ca.ts';
import { createRestore, type RestoreRequest } from '../snapshots/restore/operation.ts';
import { createToken, prepareRestore } from '../snapshots/restore/run.ts';
import { formatCommand } from './command-line.ts';
import type { Rescue } from './context.ts';
import type { Interrupted } from './interrupted.ts';
import { describeLosses } from './losses.ts';
import type { Salvage } from './salvage.ts';

export interface Rebuild {
  salvage: Salvage;
  interrupted: Interrupted | undefined;
  /** Runs once the plan is accepted, before anything changes. */
  begin?: Operation['begin'];
}

/** @param converge plans and applies a request; used here only for a dry run */
export async function buildRebuild(rescue: Rescue, rebuild: Rebuild, converge: Converge): Promise<RestoreRun> {
  const { loaded, reference, options, run } = rescue;
  // The names of the hosts that take no part: they cannot be reached, or were left out with `--without`.
  const { gone } = rebuild.salvage.decisions;
  if (gone.length > 0 && !loaded.stored)
    throw createOwnFileError(loaded, [t`Import it first, because a rescue removes hosts from the profile.`]);
  const { addressing, name } = loaded.profile;
  const { adopted } = await rescue.state.read();
  const dropHosts = (before: ProfileFile): ProfileFile => {
    const hosts = before.hosts.filter((host) => !gone.includes(host.name));
    const controlPlaneHost = hosts.find((host) => adopted?.[host.name]?.isControlPlane)?.name;
    const after = followMembers(before, { ...withoutCaHost(before, gone, controlPlaneHost), hosts });
    // Addressing defaults to DNS names if all hosts have one, so removing a host without a name could switch it.
    const keepsAddressing = readProfile(writeProfile(after), '').profile.addressing === addressing;
    return keepsAddressing ? after : { ...after, addressing };
  };
  const restore = createRestore(await prepareRequest(rescue, rebuild));
  const losses = describeLosses(rebuild.salvage);
  const { leftOutData } = rebuild.salvage;
  const operation: Operation = {
    ...restore,
    plan: { ...restore.plan, leftOutData, check: (cluster) => [losses, restore.plan?.check?.(cluster)] },
    async open(state) {
      // The restore's `open` returns a plain restore, which would lack the rescue's additions.
      await restore.open?.(state);
      return operation;
    },
    async begin(context, transports) {
      await rebuild.begin?.(context, transports);
      await restore.begin?.(context, transports);
    },
  };
  const { profile } = readProfile(writeProfile(dropHosts(loaded.file)), t`${name} with this change`);
  const request: RestoreRun = {
    profile: { ...loaded, profile },
    profileName: reference,
    takeOver: options.takeOver?.filter((host) => !gone.includes(host)) ?? [],
    operation,
    // The saved profile loses the hosts only at the end of the run.
    ...(gone.length > 0 && { edit: { apply: dropHosts, when: 'verified' } }),
  };
  const requestWithChosenCa = await withChosenCa(request, rescue);
  if (requestWithChosenCa) return requestWithChosenCa;
  return (await needsNewCa(request, converge, run)) ? withNewCa(request, rescue, { keepsParentCa: true }) : request;
}

/**
 * Replaces `ca.existing.host` if that host is gone. kubeadm copies its CA to every host of a control plane. Any other CA's files
 * are then looked for on this computer.
 */
function withoutCaHost(file: ProfileFile, gone: readonly string[], controlPlaneHost?: string): ProfileFile {
  if (file.ca?.existing === undefined) return file;
  const { host = '', ...existing } = file.ca.existing;
  if (!gone.includes(host)) return file;
  return {
    ...file,
    ca: { ...file.ca, existing: { ...existing, ...(controlPlaneHost && { host: controlPlaneHost }) } },
  };
}

async function prepareRequest(rescue: Rescue, { salvage, interrupted }: Rebuild): Promise<RestoreRequest> {
  const { io, loaded, reference, options } = rescue;
  const { profile, file } = loaded;
  const { decisions } = salvage;
  // salvage.ts has already checked that the data is this cluster's, so the restore's own check is skipped.
  const prepared = await prepareRestore(io, loaded, reference, {
    ...options,
    file: salvage.data,
    otherCluster: true,
  });
  const goneHosts = profile.hosts
    .filter(({ name }) => decisions.gone.includes(name))
    .map((host) => {
      const { name, address } = host;
      const entry = file.hosts.find((each) => each.name === name);
      return { name, address, login: formatLogin(host), entry, restored: prepared.point };
    });
  return {
    ...prepared,
    ...(interrupted && { begunAt: interrupted.begunAt }),
    // A rescue that release 1.4.0 began has kept the old cluster's ID. A new token gives the cluster a new one.
    ...(interrupted?.startsOver && { token: createToken(profile) }),
    command: formatCommand(rescue, decisions.gone),
    rescue: decisions,
    leftOut: goneHosts,
    formerSize: profile.hosts.length,
    // Skips the restore's demand that the user types the cluster's name before a serving cluster's data is replaced.
    isConfirmed: true,
  };
}

/**
 * Findings that stop a plan because a certificate is due and nothing can sign it. A CA that only differs from the profile's is
 * not replaced.
 */
const CANNOT_SIGN = ['ca-key-missing', 'ca-elsewhere', 'ca-expired', 'rotation-cannot-sign'];

/** Finds out with a silent dry run whether the CA can sign what the restore needs. */
async function needsNewCa(request: ConvergeRequest, converge: Converge, run: RunContext): Promise<boolean> {
  let planned: Plan | undefined;
  const emit: RunContext['emit'] = (event) => {
    if (event.type === 'plan') planned = event.plan;
  };
  // The real run reports any other obstacle.
  await converge({ ...request, dryRun: true }, { ...run, emit }).catch(() => undefined);
  return planned?.findings.some(({ id, severity }) => severity === 'stop' && CANNOT_SIGN.includes(id)) ?? false;
}
