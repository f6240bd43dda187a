/** `handoff remove`: takes a program out of the profile, through the operations that disconnect and revoke. */

import { getProgramTitle } from '../../../../components/features/handoff/connected.ts';
import { WizardError } from '../../../base/errors.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { formatOwnCommand } from '../../../base/suggested-command.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { RunEnd } from '../../../frontends/run-types.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { getOwnClient, listConnected, listConsumerHosts } from '../../../profile/consumers.ts';
import { OPEN_METRICS_URL } from '../../../profile/names.ts';
import { ownFields } from '../../../profile/owned-fields.ts';
import type { Profile, ProfileFile } from '../../../profile/schema.ts';
import { type LoadedProfile, openProfile } from '../../../profile/store.ts';
import type { AccessOptions } from '../../../runner/connect-options.ts';
import { createOwnFileError, parseChangedProfile } from '../../../runner/profile-edit.ts';
import { type OperationRequest, startRequest } from '../../../runner/run.ts';
import { runStandalone } from '../../../runner/standalone.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { revokeOperation } from '../../certs/operations.ts';
import { disconnect } from '../connect/disconnect.ts';
import {
  createBuiltInError,
  createUnknownError,
  findProgram,
  getWizardClient,
  type Identity,
  isCalled,
  readPrograms,
} from './read.ts';

interface RemoveOptions extends AccessOptions {
  program: string;
  dryRun?: boolean;
}

/** @returns the exit code: 0, or with `--dry-run` as for `plan` */
export const runRemove = (io: CommandIo, reference: string, options: RemoveOptions): Promise<number> =>
  runStandalone(io, reference, options, removeProgram);

/**
 * A program with hosts has two plans: the first one moves its files aside, and also works while the cluster is down.
 * @throws WizardError
 */
export async function removeProgram(
  io: CommandIo,
  reference: string,
  options: RemoveOptions,
  run: RunContext,
): Promise<RunEnd> {
  const loaded = await openProfile(io, reference);
  const program = await identifyProgram(io, loaded.profile, reference, options.program);
  const { kind } = program;
  // Built first in any case, so that a removal that is refused changes nothing.
  const request = await buildRemoval(io, loaded, reference, program);
  if (kind === undefined || listConsumerHosts(loaded.profile, kind).length === 0)
    return applyRemoval(io, request, options, run);

  const disconnection = await disconnect(io, reference, { ...options, program: kind }, run);
  if (disconnection.outcome === 'declined') return disconnection;
  const interaction: RunContext['interaction'] = {
    ...run.interaction,
    acceptPlan: (plan, whyShownAgain) => run.interaction.acceptPlan(plan, whyShownAgain || 'continued'),
  };
  const rest = await buildRemoval(io, await openProfile(io, reference), reference, program);
  // A host that is gone keeps its files, which is all the more reason to go on.
  const end = await applyRemoval(io, rest, options, { ...run, interaction });
  const undone = [...(disconnection.undone ?? []), ...(end.undone ?? [])];
  if (end.outcome !== 'declined')
    return { ...end, outcome: 'healthy', summary: [...end.summary, '', ...disconnection.summary], undone };
  const command = formatOwnCommand(['handoff', 'remove', reference, program.name]);
  const summary = [...disconnection.summary, '', t`It is still in the profile. To remove it:`, `  ${command}`];
  return { ...disconnection, summary, undone: [...undone, 'program-not-removed'] };
}

/** An interrupted removal has already taken its client out of the profile, so a former client counts too. */
async function identifyProgram(io: CommandIo, profile: Profile, reference: string, name: string): Promise<Identity> {
  const programs = await readPrograms(io, reference);
  const program = findProgram(programs, name);
  const client = name === 'kubeadm' ? getOwnClient(name) : name.replace(/^client\//, '');
  if (program?.isBuiltIn || client === getWizardClient(profile)) throw createBuiltInError(name);
  if (program !== undefined) {
    // Guard: a removal by a client's name never leaves that client in the profile.
    if (isCalled(program, name) || findLeavingClient(profile, program) === client) return program;
    const users = programs.filter((each) => each.client === client);
    throw new WizardError(
      'bad-input',
      t`The client "${client}" is used by ${formatList(users.map(getProgramTitle))}.`,
      {
        why: t`Connect each program with another client, or remove it first.`,
        next: [...users.map((each) => each.name), name].map((each) =>
          formatOwnCommand(['handoff', 'remove', reference, each]),
        ),
      },
    );
  }
  const { resolved, operations = [] } = await new ClusterState(io.paths.state, profile.name).read();
  const isRevoked = resolved?.revoked?.some((each) => each.client === client);
  if (isRevoked || operations.some(({ decided }) => decided.client === client)) return { name, client };
  throw createUnknownError(profile.name, name, programs);
}

interface Removal extends OperationRequest {
  /** Replaces the headline of a run that has done everything. */
  headline: string;
}

async function applyRemoval(io: CommandIo, removal: Removal, access: AccessOptions, run: RunContext): Promise<RunEnd> {
  const end = await startRequest(io, removal, access, run);
  const isComplete = (end.outcome === 'healthy' || end.outcome === 'nothing-to-do') && !end.undone?.length;
  return isComplete ? { ...end, summary: [removal.headline, ...end.summary.slice(1)] } : end;
}

/** Guard: a client that another program or the wizard uses stays in the profile. */
function findLeavingClient(profile: Profile, { kind, client }: Identity): string | undefined {
  if (kind === undefined) return client;
  const isShared = listConnected(profile).some((each) => each.kind !== kind && each.client === client);
  return client === getOwnClient(kind) && !isShared && client !== getWizardClient(profile) ? client : undefined;
}

async function buildRemoval(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  program: Identity,
): Promise<Removal> {
  const { kind } = program;
  const title = getProgramTitle(program);
  const client = findLeavingClient(loaded.profile, program);
  const log = await new ClusterState(io.paths.state, loaded.profile.name).clientLog.read();
  const revocation =
    client !== undefined && log.some((each) => each.client === client)
      ? await revokeOperation.build(io, reference, { client, remove: true })
      : undefined;
  if (revocation && kind === undefined) return { ...revocation, headline: t`${title} is removed.` };
  if (!loaded.stored)
    throw createOwnFileError(loaded, [
      t`Remove ${kind ?? program.client} under consumers and certificates.clients, then replay the file.`,
    ]);

  const closesMetrics = kind === 'prometheus' && loaded.profile.etcd.metricsUrl === OPEN_METRICS_URL;
  const apply = (file: ProfileFile): ProfileFile => {
    const edited = { ...file };
    // etcdctl stays listed, as in every profile.
    if (file.consumers && kind !== 'etcdctl')
      edited.consumers = file.consumers.filter((each) => (typeof each === 'string' ? each : each.kind) !== kind);
    const clients = file.certificates?.clients?.filter(({ commonName }) => commonName !== client);
    if (clients) edited.certificates = { ...file.certificates, clients };
    const { metricsUrl: _, ...withClosedPort } = file.etcd ?? {};
    if (closesMetrics) edited.etcd = withClosedPort;
    return edited;
  };
  const profile = parseChangedProfile(apply(loaded.file), t`${title} cannot be removed.`, (field) => field);
  const keptClient = client === undefined ? program.client : undefined;
  return {
    profile: { ...loaded, profile },
    profileName: reference,
    edit: { apply, when: 'planned' },
    headline: closesMetrics ? t`${title} is removed, and the metrics port is closed.` : t`${title} is removed.`,
    operation: revocation?.operation ?? {
      owns: ownFields(['consumers', kind ?? ''], ['certificates', 'clients', client ?? '']),
      allowed: {},
      command: formatOwnCommand(['handoff', 'remove', reference, program.name]),
      resume: formatOwnCommand(['replay', reference]),
      conclude: async () =>
        keptClient === undefined ? [] : ['', t`The client "${keptClient}" stays, because it is not only for ${title}.`],
    },
  };
}
