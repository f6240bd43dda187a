/**
 * Adds one client to a cluster as part of other work, for `handoff program` and the doctor. With a certificate of its own, a
 * program can be revoked without locking out any other.
 */

import { t } from '../../base/language.ts';
import type { DoctorJob } from '../../doctor/guide/services.ts';
import type { Operation } from '../../engine/options.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Emit } from '../../plan/events.ts';
import type { Interaction } from '../../plan/interaction.ts';
import { formatPlan } from '../../plan/render.ts';
import { canNeedRequests } from '../../plan/requests.ts';
import { signsWithKey } from '../../profile/authority.ts';
import { hasLimitedClients } from '../../profile/client-access.ts';
import { ownFields } from '../../profile/owned-fields.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { type OperationRequest, startRequest } from '../../runner/run.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readUnappliedEdits } from '../../state/unapplied-edits.ts';
import { settingsOperation } from '../replay/operations.ts';
import { planClient } from './plan-client.ts';

/**
 * Whether a client can be added without a decision of the user, such as its rights, a Vault role, or a signature from an
 * external CA.
 * @param getsLogin a Vault login that can sign for the client is available
 */
export const canIssue = ({ profile, stored: isSavedProfile }: LoadedProfile, getsLogin: boolean): boolean =>
  isSavedProfile &&
  !hasLimitedClients(profile) &&
  profile.ca.allowedNames.client === undefined &&
  (signsWithKey(profile) || getsLogin);

/** The prompts and the abort signal of the command within which an operation runs. */
export type PlanJob = Pick<DoctorJob, 'interaction' | 'signal' | 'confirm' | 'confirmPlan'> & {
  /** Shows what the run does. Without it, the run ends instead of waiting for an external CA's signature. */
  report?: Emit;
  /** Replaces `confirm` on a screen that confirms only plans. */
  confirmStep?(step: { host: string; title: string; details: string[] }): Promise<boolean>;
};

/**
 * Runs an operation within another command, using that command's prompts.
 * @param question asked after the plan, in plain text
 * @returns false if the plan was declined
 */
export async function runInJob(
  io: CommandIo,
  request: OperationRequest,
  question: string,
  { access, job }: { access: AccessOptions; job: PlanJob },
): Promise<boolean> {
  const interaction: Interaction = {
    ...job.interaction,
    acceptPlan: job.confirmPlan ?? ((plan) => job.confirm(formatPlan(plan), question)),
  };
  const run = { interaction, signal: job.signal, emit: job.report ?? (() => undefined) };
  const operation = request.operation && { ...request.operation, isSilent: job.report === undefined };
  return (await startRequest(io, { ...request, ...(operation && { operation }) }, access, run)).outcome !== 'declined';
}

export type Client = Profile['certificates']['clients'][number];

/**
 * Whether the client needs nothing but a certificate. Any other needs an etcd user, a signature from an external CA, or a
 * cluster that is set up first.
 */
async function needsOnlyCertificate(io: CommandIo, profile: Profile, client: Client): Promise<boolean> {
  const state = new ClusterState(io.paths.state, profile.name);
  const [known, { appliedProfile }] = await Promise.all([state.read(), readUnappliedEdits(profile, state)]);
  const isClusterSetUp = known.bootstrappedAt !== undefined && known.ca.client !== undefined;
  if (!isClusterSetUp) return false;
  // Limited clients need etcd users, and "requests" are CSRs.
  return client.access === undefined && !hasLimitedClients(appliedProfile) && !canNeedRequests(appliedProfile);
}

/**
 * Adds the client to the profile, and signs its certificate.
 * @param command the command line that resumes this run after an interruption
 * @returns false if the plan was declined
 */
export async function issueClient(
  originalIo: CommandIo,
  loaded: LoadedProfile,
  client: Client,
  context: { access: AccessOptions; job: PlanJob },
  command?: string,
): Promise<boolean> {
  const { commonName } = client;
  const { name, certificates } = loaded.profile;
  const io = await loadSecretFiles(originalIo, context.access);
  const apply = (file: ProfileFile): ProfileFile => {
    const clients = file.certificates?.clients ?? certificates.clients;
    const others = clients.filter((each) => each.commonName !== commonName);
    return { ...file, certificates: { ...file.certificates, clients: [...others, client] } };
  };
  const request = await settingsOperation.build(io, name, { apply });
  // Of the user's profile edits, the run applies only this client's entry.
  const owns = ownFields(['certificates', 'clients', commonName]);
  // A client that needs only a certificate gets a short plan that changes no member. Any other gets a full plan.
  // The short plan leaves unrelated work to a later run (`postpones`), and gets no journal entry.
  const operation: Operation = (await needsOnlyCertificate(io, loaded.profile, client))
    ? { owns, allowed: { postpones: true, addsClient: commonName }, skipsJournal: true, plan: planClient(commonName) }
    : { owns, allowed: {} };
  return runInJob(
    io,
    { ...request, operation: { ...operation, command } },
    t`Add the client "${commonName}" to ${name}?`,
    context,
  );
}
