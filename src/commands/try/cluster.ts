/**
 * Starts the embedded cluster of `try` on this computer, with the same engine as a real one, and removes it without
 * leftovers.
 */

import { join } from 'node:path';
import type { AppOperation } from '../../../components/operations.ts';
import { WizardError } from '../../base/errors.ts';
import { delayExit } from '../../base/interruption.ts';
import { t } from '../../base/language.ts';
import { isWindows } from '../../base/system.ts';
import { createOwnSource } from '../../ca/own.ts';
import { converge } from '../../engine/converge.ts';
import { REPLAY } from '../../engine/options.ts';
import { listMembers } from '../../etcd/members.ts';
import { createFix } from '../../features/replay/repair.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createHealthSource } from '../../health/watch.ts';
import { createLocalTransport } from '../../hosts/local.ts';
import type { Emit } from '../../plan/events.ts';
import type { Interaction, RunContext } from '../../plan/interaction.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Embedded } from '../../runtimes/layout.ts';
import { type FaultInjector, openFaultInjector } from '../../sandbox/faults/fault-injector.ts';
import { type FoundEtcd, findEtcd } from '../../sandbox/find.ts';
import { createRunFolder, removeStaleFolders } from '../../sandbox/folder.ts';
import { createTryProfile, TRY_NAME } from '../../sandbox/profile.ts';
import { EmbeddedService } from '../../sandbox/supervisor.ts';
import { ClusterState, readClientCredentials } from '../../state/cluster.ts';
import { type InspectOptions, inspectProfile } from '../doctor/inspect/inspect.ts';

export type EmbeddedCluster = Awaited<ReturnType<typeof startCluster>>;

/**
 * @param givenEtcd the etcd to use; default: searches for one, or downloads it
 * @throws WizardError if etcd is unavailable or the cluster does not start; no process is left running
 */
export async function startCluster(
  io: Pick<CommandIo, 'paths' | 'who'>,
  members: number,
  emit: Emit,
  signal: AbortSignal,
  givenEtcd?: FoundEtcd,
) {
  if (isWindows())
    throw new WizardError('unsupported', t`The sandbox cluster does not run on Windows.`, {
      why: t`Its members need a Unix shell. You can still manage clusters on other hosts from Windows.`,
      next: [t`Run it in WSL (Windows Subsystem for Linux):`, 'wsl --install'],
    });
  await removeStaleFolders(io.paths.cache);
  const etcd = givenEtcd ?? (await findEtcd({ cacheDir: io.paths.cache, emit, signal }));
  emit({ type: 'note', text: t`etcd ${etcd.version} from ${etcd.path}` });
  const parsed = parseProfile(await createTryProfile(members));
  if (!parsed.ok) throw new Error(t`the sandbox profile is invalid: ${JSON.stringify(parsed.problems)}`);
  const { profile } = parsed;
  const folder = await createRunFolder(io.paths.cache);
  const delay = delayExit(t`the members on this computer to stop`);
  const embedded: Embedded = { root: folder.path, etcdPath: etcd.path, etcdVersion: etcd.version };
  const service = new EmbeddedService(embedded);
  const state = new ClusterState(join(folder.path, 'state'), TRY_NAME);
  let injector: Promise<FaultInjector> | undefined;

  const cluster = {
    /** The summary of the checks that verified the cluster after its start. */
    proof: [] as string[],
    access: describeAccess(profile, embedded),
    health: () => openHealthSource(profile, state),
    /** Returns this cluster's fault injector, which is created on first use. */
    openFaultInjector: () => {
      injector ??= openFaultInjector({ profile, embedded, service, state });
      return injector;
    },
    /** Inspects the cluster as `doctor PROFILE` does. */
    inspect: (commandIo: CommandIo, options: InspectOptions) => {
      const folders = new Map(profile.hosts.map(({ name }) => [name, join(folder.path, name)]));
      return inspectProfile(commandIo, { profile }, options, { state, folders });
    },
    /** Makes the members match the profile, with the fix if one is given. @throws WizardError of the run */
    converge: (run: RunContext, fix?: AppOperation) =>
      converge({
        ...run,
        operation: createFix(TRY_NAME, fix?.kind === 'replay' ? fix : {}) ?? REPLAY,
        profile,
        profileName: TRY_NAME,
        state,
        // `try` needs no root, so fact gathering must not ask for it.
        connect: async () =>
          new Map(
            profile.hosts.map(({ name }) => [name, Object.assign(createLocalTransport(name), { privilege: 'none' })]),
          ),
        service,
        lockOwner: `${io.who.user} (pid ${io.who.pid})`,
        dryRun: false,
        takeOver: [],
        embedded,
        authority: async () => createOwnSource({ profile, state, ask: async () => undefined, now: Date.now }),
        record: async () => undefined,
        now: Date.now,
      }),
    async stop() {
      // An injector that could not be opened has nothing to release.
      await injector?.then(
        (opened) => opened.releaseResources(),
        () => undefined,
      );
      // The data is removed, so nothing is gained by waiting for the leader's handover.
      await service.stopAll(0);
      await folder.remove();
      delay[Symbol.dispose]();
    },
  };
  try {
    cluster.proof = (await cluster.converge({ interaction: AUTO_ACCEPT, emit, signal })).summary;
    return cluster;
  } catch (thrown) {
    await cluster.stop();
    throw thrown;
  }
}

/** `try` changes only its own folder and needs no secrets, so no prompts are shown. */
const AUTO_ACCEPT: Interaction = {
  acceptPlan: async () => true,
  typeName: async () => false,
  acceptHostKey: async () => false,
  sendCredentials: async () => false,
  secret: async () => undefined,
};

async function openHealthSource(profile: Profile, state: ClusterState) {
  const credentials = await readClientCredentials(profile, state);
  if (credentials === undefined) throw new Error(t`the sandbox has no client certificate`);
  return createHealthSource({
    title: profile.name,
    endpoints: listMembers(profile).map(({ name, clientUrl }) => ({ name, url: clientUrl })),
    credentials,
    expected: listMembers(profile),
    isThrowaway: true,
  });
}

/** What etcdctl needs. It uses the first member's client certificate, since faults are injected into the last member. */
function describeAccess(profile: Profile, embedded: Embedded) {
  const { certificates, trust } = getLayout(profile, { name: 'm1' }, embedded);
  const { cert, key } = certificates.client;
  return { endpoints: listMembers(profile).map(({ clientUrl }) => clientUrl), files: { ca: trust.client, cert, key } };
}
