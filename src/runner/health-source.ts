/** Health checks for a profile's cluster, with this machine's client certificate and SSH tunnels as fallback. */

import { asWizardError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { nameProgram } from '../base/program-name.ts';
import { listMembers, type Member } from '../etcd/members.ts';
import type { Dial } from '../etcd-client/connect.ts';
import type { CommandIo } from '../frontends/io.ts';
import { getQuota } from '../health/database-size.ts';
import { createSizeRecorder } from '../health/size-log.ts';
import type { HealthSource } from '../health/types.ts';
import type { Transport } from '../hosts/transport.ts';
import { adviseOnImport, isSetUpElsewhere } from '../plan/other-computer.ts';
import { listUnfinished } from '../plan/unfinished.ts';
import { formatUpgradeCommand } from '../plan/upgrade-command.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import { hasLimitedClients } from '../profile/client-access.ts';
import type { Profile } from '../profile/schema.ts';
import { ClusterState, readMemberAccess } from '../state/cluster.ts';
import { describeOutdatedPack } from '../state/last-pack.ts';
import { buildConnectOptions } from './connect-options.ts';

/**
 * @param profileArg the profile as typed by the user, quoted, for commands in messages
 * @throws WizardError `not-looked` without a usable client certificate on this machine
 */
export async function openProfileHealth(
  io: CommandIo,
  profile: Profile,
  profileArg = profile.name,
): Promise<HealthSource> {
  const state = new ClusterState(io.paths.state, profile.name);
  const access = await readClientState(() => readMemberAccess(profile, state));
  if (!access) {
    const needsImport =
      hasOwnAuthority(profile) && isSetUpElsewhere(profile, await readClientState(() => state.read()));
    throw new WizardError('not-looked', t`This computer has no client certificate for ${profile.name}.`, {
      why: needsImport
        ? t`The cluster was set up from another computer, which has its CA and client certificates.`
        : t`etcd responds only to clients that present one. A replay issues it on the computer where the replay runs.`,
      next: needsImport ? adviseOnImport(profile.name) : [`etcd-wizard replay ${profileArg}`],
    });
  }
  const { createHealthSource } = await import('../health/watch.ts');
  const { inspectCertificates } = await import('../pki/certificate.ts');
  const issued = await readClientState(() => state.issued());
  const recorded = Object.entries(issued).flatMap(([id, { certificatePem }]) => {
    const [member = '', use = ''] = id.split('/');
    const [certificate] = inspectCertificates(certificatePem);
    return certificate && profile.hosts.some(({ name }) => name === member) ? [{ member, use, certificate }] : [];
  });
  const tunnels = new SshTunnels(io, profile);
  const source = createHealthSource({
    title: profile.name,
    endpoints: listMembers(profile).map(({ name, clientUrl }) => ({ name, url: clientUrl })),
    ...access,
    expected: listMembers(profile),
    recorded,
    renewsOnHosts: profile.ca.vault?.renewOnHosts,
    dialers: new Map(listMembers(profile).map((member) => [member.name, tunnels.dialer(member)])),
    peerDialers: new Map(listMembers(profile).map((member) => [member.name, tunnels.dialer(member, member.peerPort)])),
    featureChecks: await io.features?.createHealthChecks({ profile, state, connections: tunnels, throttle }),
    upgradeTo: (version) => formatUpgradeCommand(profile, profileArg, version),
    quotaBytes: getQuota(profile.etcd.extraArgs),
    recordSize: createSizeRecorder(state.folder),
    // Damaged records keep no member from being asked.
    readRecords: throttle(() => readRecords(io, state, profile, profileArg).catch(() => ({}))),
    ...(hasLimitedClients(profile) && { enableLimits: nameProgram(`etcd-wizard replay ${profileArg}`) }),
    onClose: () => void tunnels.close(),
  });
  return {
    ...source,
    profile,
    async sample() {
      const health = await source.sample();
      if (health.state === 'healthy') await state.lastHealthy.touch(Date.now());
      return health;
    },
  };
}

async function readRecords(io: CommandIo, state: ClusterState, profile: Profile, profileArg: string) {
  const outdated = await describeOutdatedPack(state, profile, profileArg);
  return {
    unfinished: listUnfinished(await state.read(), profileArg, io.features?.journalKinds),
    warnings: outdated ? [outdated] : [],
  };
}

/** Only a run in another window changes these files, and reading them with each sample takes longer than the sample’s own work. */
const READ_AGAIN_MS = 5000;

function throttle<T>(read: () => Promise<T>): () => Promise<T> {
  let last: { at: number; result: Promise<T> } | undefined;
  return () => {
    const now = performance.now();
    if (last === undefined || now - last.at >= READ_AGAIN_MS) last = { at: now, result: read() };
    return last.result;
  };
}

/** Unreadable local state says nothing about the cluster, so `health` must not report a lost quorum. */
async function readClientState<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (thrown) {
    const { code, message, why, next } = asWizardError(thrown);
    if (code !== 'state') throw thrown;
    throw new WizardError('not-looked', message, { why, next: [...next], cause: thrown });
  }
}

/** SSH connections, opened without prompts when an endpoint cannot be dialled directly. */
export class SshTunnels {
  readonly #open = new Map<string, Promise<Transport>>();
  readonly #io: CommandIo;
  readonly #profile: Profile;

  constructor(io: CommandIo, profile: Profile) {
    this.#io = io;
    this.#profile = profile;
  }

  /** Dials a port of the member from its host. */
  dialer({ name, address, clientPort }: Member, port = clientPort): Dial {
    return async () => (await this.open(name)).dial(address, port);
  }

  /** One connection for each host, until `close`. @param name of the member */
  open(name: string): Promise<Transport> {
    let transport = this.#open.get(name);
    if (transport === undefined) {
      transport = this.#connect(name);
      // Removes a failed connection, so that the next sample retries.
      transport.catch(() => this.#open.delete(name));
      this.#open.set(name, transport);
    }
    return transport;
  }

  async close(): Promise<void> {
    for (const transport of this.#open.values()) await transport.then((each) => each.close()).catch(() => undefined);
  }

  async #connect(name: string): Promise<Transport> {
    const host = this.#profile.hosts.find((each) => each.name === name);
    if (host === undefined) throw new RangeError(`no host ${name}`);
    const { openTransport } = await import('../hosts/connect.ts');
    const questions = { acceptHostKey: async () => false, secret: async () => undefined };
    return openTransport(host, buildConnectOptions(this.#io, questions, this.#io.signal));
  }
}
