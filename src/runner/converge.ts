/**
 * Sets up {@link converge}, the engine that makes the hosts match a profile, to run over SSH. Used by `replay`, `plan`,
 * `new` and the app.
 */

import { hostname } from 'node:os';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import { createCaSource } from '../ca/source.ts';
import { readCredentialsFile } from '../ca/vault/credentials-file.ts';
import type { VaultSecrets } from '../ca/vault/secrets.ts';
import { createMemberService } from '../engine/apply/member-service.ts';
import { type ConvergeResult, converge } from '../engine/converge.ts';
import { getResumeCommand } from '../engine/journal.ts';
import type { JobSecrets, ProfileOptions } from '../engine/options.ts';
import { type ConvergeOptions, REPLAY } from '../engine/options.ts';
import type { CommandIo, Secrets } from '../frontends/io.ts';
import { openTransports } from '../hosts/connect.ts';
import { isMove } from '../plan/allowed.ts';
import { getArchiveSource } from '../plan/archive.ts';
import type { Interaction, RunContext } from '../plan/interaction.ts';
import { withSigningCa } from '../plan/rotation.ts';
import { readProfile } from '../profile/read.ts';
import { findRepository } from '../profile/repository.ts';
import type { Profile, ProfileFile } from '../profile/schema.ts';
import { type LoadedProfile, ProfileStore } from '../profile/store.ts';
import { ClusterState } from '../state/cluster.ts';
import { readFirstSettings, readLastApplied } from '../state/last-applied.ts';
import { withLastSeen } from '../state/last-seen.ts';
import { createRunId } from '../state/run-id.ts';
import { markRunning } from '../state/running.ts';
import { readSecretFile } from '../state/secret-file.ts';
import { type AccessOptions, buildConnectOptions } from './connect-options.ts';
import { SharedRecord } from './shared-record.ts';
import { recordWithheld } from './withheld-hosts.ts';

/** A run as it is asked for: a replay, unless it names another operation. */
export interface ConvergeRequest
  extends Partial<
      Pick<
        ConvergeOptions,
        'operation' | 'dryRun' | 'takeOver' | 'newCaPassphrase' | 'downloadProblem' | 'fallbackRelease' | 'onPlanned'
      >
    >,
    JobSecrets {
  profile: LoadedProfile;
  /** The profile's name or path, as the user typed it. */
  profileName: string;
  /** Applies the profile even if it lacks newer changes. */
  undoNewer?: boolean | undefined;
  /** Where the data is saved before an upgrade. */
  snapshotFolder?: string | undefined;
  /** Started by a timer. */
  isUnattended?: boolean;
  /**
   * The operation's own change to the saved profile. `when` says when it is saved: once the plan is accepted, once an
   * external CA has signed what the plan needs, or after the final verification.
   */
  edit?: { apply(file: ProfileFile): ProfileFile; when: 'planned' | 'signed' | 'verified' };
}

export async function convergeOverSsh(
  io: CommandIo,
  request: ConvergeRequest,
  access: AccessOptions,
  run: RunContext,
): Promise<ConvergeResult> {
  const { interaction, signal } = run;
  const wantedProfile = request.profile.profile;
  const state = new ClusterState(io.paths.state, wantedProfile.name);
  const operation = (await request.operation?.open?.(state)) ?? request.operation ?? REPLAY;
  const jobs = (await io.features?.loadJobs()) ?? [];
  // A host that joins has no record yet.
  const members = wantedProfile.hosts.filter(({ name }) => !operation.allowed.joining?.includes(name));
  const clusterBefore = { ...wantedProfile, hosts: members };
  const shared = new SharedRecord(io.paths, signal, clusterBefore);
  const connect = buildConnectOptions(io, interaction, signal, access, request, shared);
  const prepare = (profile: Profile) => prepareProfile(profile, { io, request, run, state, operation, jobs, connect });
  const acceptPlan: Interaction['acceptPlan'] = async (plan, changed) => {
    const isAccepted = await interaction.acceptPlan(plan, changed);
    // Remembers a host that the user has reported stolen, so that later runs do not contact it.
    if (isAccepted) await recordWithheld(io, state, request.profile, operation.allowed.joining);
    return isAccepted;
  };
  let snapshotFile: string | undefined;
  const isGivenByPath = !request.profile.stored;
  const uneditedProfile = await readUnedited(io, request);
  const options: Omit<ConvergeOptions, 'interaction'> = {
    ...request,
    ...run,
    ...(await prepare(wantedProfile)),
    prepare,
    operation,
    // The versions of the profile that the engine compares, to tell pending edits from changes made on other computers.
    history: {
      wantedProfile,
      savedProfile: isGivenByPath ? undefined : uneditedProfile,
      profileByPath: isGivenByPath ? uneditedProfile : undefined,
      repository: findRepository(request.profile),
      undoNewer: request.undoNewer,
      ownEdit: request.edit?.apply,
      owns: operation.owns,
      bypassedProfile: isGivenByPath ? await findSaved(io, wantedProfile.name) : undefined,
      seenRecord: await readLastApplied(state),
      firstSetup: await readFirstSettings(state),
      version: io.version,
    },
    dryRun: request.dryRun ?? false,
    // Neither an own edit nor the revocation of a certificate is saved before the plan is accepted.
    hasUnsavedChange: request.edit !== undefined || state.revocation !== undefined,
    takeOver: request.takeOver ?? [],
    state,
    jobs,
    journalKinds: io.features?.journalKinds,
    waitsForCertificates: io.interactive && !io.flags.json,
    lockOwner: `${io.who.user}@${hostname()} (pid ${io.who.pid})`,
    runId: () => createRunId(io.paths.state, hostname(), io.who.pid),
    record: (decided) => saveResolvedSettings(io, request, decided),
    writeSharedRecord: (transports) => shared.write(clusterBefore, transports),
    async saveBeforeUpgrade(currentRun, transports) {
      snapshotFile ??= await io.features?.saveBeforeUpgrade(io, currentRun, transports, request.snapshotFolder);
    },
    now: Date.now,
  };
  // While the run lasts, a mark in the state folder tells other windows about it.
  const mark = { folder: state.folder, command: getResumeCommand(options) };
  const result = await markRunning(mark, { ...interaction, acceptPlan }, (markingInteraction) =>
    converge({ ...options, interaction: markingInteraction }),
  );
  if (snapshotFile === undefined) return result;
  return { ...result, summary: [...result.summary, t`Pre-upgrade snapshot:`, `  ${snapshotFile}`] };
}

interface Context extends Required<Pick<ConvergeOptions, 'state' | 'operation' | 'jobs'>> {
  io: CommandIo;
  request: ConvergeRequest;
  run: RunContext;
  /** The options for opening SSH connections. The `connect` of `ProfileOptions` is the function that opens them. */
  connect: ReturnType<typeof buildConnectOptions>;
}

/** The options of a run that depend on its profile. The engine calls this again if it changes the profile. */
async function prepareProfile(wanted: Profile, context: Context): Promise<ProfileOptions> {
  const { io, request, state, operation, jobs, connect } = context;
  const { interaction, emit, signal } = context.run;
  // During a CA rotation, the profile already names the new CA, but the old one signs until all members trust both.
  const profile = withSigningCa(wanted, await state.cas.rotation());
  const clientAccess = { io: { ...io, signal }, profile, profileName: request.profileName, state, connect };
  const secrets: JobSecrets = {};
  for (const job of jobs) Object.assign(secrets, await job.loadSecrets?.(profile, state, request));
  const archives =
    profile.etcd.archives.length > 0
      ? (await import('../engine/archive/source.ts')).createArchiveSource({
          profile,
          cacheDir: io.paths.cache,
          environment: io.environment,
          emit,
          signal,
        })
      : undefined;
  return {
    profile,
    archives,
    openClients: async () => io.features?.createClientUpdater(clientAccess, operation),
    ...secrets,
    connect: (tried) => connectHosts(profile, tried, context),
    service: createMemberService(profile, (host, reason) => emit({ type: 'waiting', host, reason })),
    authority: (transports) =>
      createCaSource({
        profile,
        profileArg: quote(request.profileName),
        isUnattended: request.isUnattended,
        newHost: findNewHost(request),
        state,
        transports,
        interaction,
        caPassphrase: io.secrets.caPassphrase ?? request.newCaPassphrase,
        vault: io.secrets.vault,
        environment: io.environment,
        signal,
        report: (text) => emit({ type: 'note', text }),
        now: Date.now,
      }),
  };
}

/** @param tried the hosts to leave out, because a connection was already attempted */
async function connectHosts(profile: Profile, tried: readonly string[], context: Context) {
  const { request, state, operation, connect, run } = context;
  const { joining } = operation.allowed;
  // In a move to new addresses, `profile` has the new ones, and the profile's file still has the old ones.
  const hostsBeforeMove = isMove(operation) ? request.profile.file.hosts : undefined;
  let members = withLastSeen(profile.hosts, await state.read(), hostsBeforeMove);
  // A "withheld" host is not contacted, because a thief may have it. Its replacement is another machine, which must not
  // be recognized by the old address or host key.
  if (joining !== undefined) {
    const withheld = (await connect.listWithheld()).map(({ name }) => name).filter((name) => joining.includes(name));
    members = members.map((host) => (withheld.includes(host.name) ? { ...host, lastSeen: undefined } : host));
  }
  const hosts = [...members, ...(operation.formerHost ? [operation.formerHost] : [])];
  const untried = hosts.filter(({ name }) => !tried.includes(name));
  return openTransports(untried, {
    ...connect,
    onState: (host, state, detail) => run.emit({ type: 'host', host, state, detail }),
    onWait: (host, reason) => run.emit({ type: 'waiting', host, reason }),
  });
}

/** The profile as it is stored. It is read again, because an operation may have edited the one in its request. */
async function readUnedited(io: CommandIo, { profile: loaded, operation, edit }: ConvergeRequest): Promise<Profile> {
  const { profile, stored, text, path } = loaded;
  if (operation === undefined && edit === undefined) return profile;
  if (!stored) return readProfile(text, path).profile;
  return (await new ProfileStore(io.paths.config).load(profile.name)).profile;
}

async function findSaved(io: CommandIo, name: string): Promise<Profile | undefined> {
  const loaded = await new ProfileStore(io.paths.config).load(name).catch(() => undefined);
  return loaded?.stored ? loaded.profile : undefined;
}

/** The host that joins, as "name=address dnsName…", if the profile's file does not have it yet. */
function findNewHost({ profile: { profile, file }, operation }: ConvergeRequest): string | undefined {
  const host = profile.hosts.find(({ name }) => operation?.allowed.joining?.includes(name));
  if (host === undefined || file.hosts.some(({ name }) => name === host.name)) return undefined;
  return [`${host.name}=${host.address}`, ...host.dnsNames].join(' ');
}

/**
 * Writes the run's decisions, and the operation's own edit once that is due, into a stored profile. A profile given by
 * path stays as it is.
 */
async function saveResolvedSettings(
  io: CommandIo,
  { profile, edit }: ConvergeRequest,
  { token, caFingerprint, archives, verified, waits: waitsForSignatures }: Parameters<ConvergeOptions['record']>[0],
): Promise<void> {
  await new ProfileStore(io.paths.config).record(profile, (stored) => {
    const isReached = { planned: true, signed: !waitsForSignatures, verified };
    const file = edit && isReached[edit.when] ? edit.apply(stored) : stored;
    return {
      ...file,
      etcd: {
        ...file.etcd,
        token,
        ...(file.etcd?.archives && { archives: addChecksums(file.etcd.archives, archives) }),
      },
      ...(caFingerprint !== undefined && { ca: { ...file.ca, fingerprint: caFingerprint } }),
    };
  });
}

/** Adds the checksum that the run found to each archive that has none in the profile. */
const addChecksums = (entries: ArchiveEntries, resolved: ResolvedArchives): ArchiveEntries =>
  entries.map((entry) => {
    const archive = resolved?.[entry.arch];
    const lacksChecksum = entry.sha256 === undefined && archive?.source === getArchiveSource(entry);
    return lacksChecksum ? { ...entry, sha256: archive.sha256 } : entry;
  });
type ArchiveEntries = NonNullable<NonNullable<ProfileFile['etcd']>['archives']>;
type ResolvedArchives = Parameters<ConvergeOptions['record']>[0]['archives'];

/** Reads secrets from the files that flags name. Flags never hold secrets themselves. */
export async function loadSecretFiles(io: CommandIo, access: AccessOptions): Promise<CommandIo> {
  const readSecret = async (file: string | undefined, given: string | undefined) =>
    file === undefined ? given : await readSecretFile(file);
  const secrets = {
    ...io.secrets,
    sudoPassword: await readSecret(access.sudoPasswordFile, io.secrets.sudoPassword),
    sshPassword: await readSecret(access.sshPasswordFile, io.secrets.sshPassword),
    caPassphrase: await readSecret(access.caPassphraseFile, io.secrets.caPassphrase),
    ...(access.vaultCredentials !== undefined && {
      vault: await mergeVaultCredentials(access.vaultCredentials, io.secrets.vault),
    }),
  };
  return { ...io, secrets };
}

/** The file overrides the environment, because it was named for this run. */
async function mergeVaultCredentials(path: string, given: Secrets['vault']): Promise<VaultSecrets> {
  const { byVariable, ...token } = await readCredentialsFile(path);
  return { ...given, ...token, byVariable: { ...given?.byVariable, ...byVariable } };
}
