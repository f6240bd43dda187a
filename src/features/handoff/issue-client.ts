/** Gives a program a client certificate of its own, which can be revoked without locking anyone else out. */
import type { DoctorJob } from '../../../components/features/doctor/services.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Interaction } from '../../plan/interaction.ts';
import { formatPlan } from '../../plan/render.ts';
import { hasLimitedClients } from '../../profile/client-access.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { type OperationRequest, startRequest } from '../../runner/run.ts';
import { settingsOperation } from '../replay/operations.ts';

/** Otherwise a new client needs a decision of the user: its rights, a Vault role, or a signature from elsewhere. */
export const canIssue = ({ profile, stored }: LoadedProfile): boolean =>
  stored &&
  !hasLimitedClients(profile) &&
  profile.ca.allowedNames.client === undefined &&
  (profile.ca.source === 'self-signed' || profile.ca.existing?.keyFile !== undefined);

export type PlanJob = Pick<DoctorJob, 'interaction' | 'signal' | 'confirm' | 'confirmPlan'>;

/** Runs an operation as part of other work. @param question follows the plan in plain text @returns false if it was declined */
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
  const run = { interaction, signal: job.signal, emit: () => undefined };
  return (await startRequest(io, request, access, run)).outcome !== 'declined';
}

/** Adds the client to the profile and replays it. @returns false if the plan was declined */
export async function issueClient(
  given: CommandIo,
  { profile }: LoadedProfile,
  client: Profile['certificates']['clients'][number],
  context: { access: AccessOptions; job: PlanJob },
): Promise<boolean> {
  const { commonName } = client;
  const io = await loadSecretFiles(given, context.access);
  const apply = (file: ProfileFile): ProfileFile => {
    const others = (file.certificates?.clients ?? profile.certificates.clients).filter(
      (each) => each.commonName !== commonName,
    );
    return { ...file, certificates: { ...file.certificates, clients: [...others, client] } };
  };
  const request = await settingsOperation.build(io, profile.name, { apply });
  return runInJob(io, request, t`Add the client "${commonName}" to ${profile.name}?`, context);
}
