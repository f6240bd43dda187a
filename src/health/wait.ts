/** Samples a whole cluster: once, until it has a quorum, or to read its members. */

import { WizardError } from '../base/errors.ts';
import { pluralize } from '../base/format.ts';
import { t } from '../base/language.ts';
import { pause, unlessAborted } from '../base/parallel.ts';
import type { Member } from '../etcd/members.ts';
import type { Dial, Timeouts } from '../etcd-client/connect.ts';
import { EndpointError, ignoreEndpointError } from '../etcd-client/failure.ts';
import { readUsers } from '../etcd-client/users.ts';
import { DialError, type Transport } from '../hosts/transport.ts';
import type { TlsCredentials } from '../pki/types.ts';
import type { Emit } from '../plan/events.ts';
import type { ObservedCluster } from '../plan/input.ts';
import { evaluateHealth } from './evaluate.ts';
import { dialFrom, dialOnHost, Link } from './link.ts';
import { readRevision } from './revision-drop.ts';
import type { ClusterHealth, MemberHealth, Sample } from './types.ts';

export interface ClusterTarget {
  members: readonly Pick<Member, 'name' | 'clientUrl'>[];
  credentials: TlsCredentials;
  /** Open SSH connections by member name, for members without a direct route. */
  transports?: ReadonlyMap<string, Transport>;
  /** Connections that are opened where there is no direct route, by member name. */
  dialers?: ReadonlyMap<string, Dial>;
  timeouts?: Partial<Timeouts>;
  /** Members may still serve clients without TLS only, as in an adopted cluster. */
  plain?: boolean;
  /** Members are only dialed from their own hosts, since their URLs have the loopback address. */
  fromHosts?: boolean;
  /** Also finds a leader that ignores writes. */
  checksWrites?: boolean;
  /** The database quota in the members' settings. */
  quotaBytes?: number | undefined;
}

/** Creates one link for each member, in the members' order. The caller closes them. */
export function createLinks(target: ClusterTarget): Link[] {
  const { members, credentials, transports, dialers, timeouts, plain, fromHosts } = target;
  const dial = fromHosts ? dialOnHost : dialFrom;
  // Without its host's connection, a loopback URL would lead to this computer.
  const failingDial: Dial | undefined = fromHosts ? () => Promise.reject(new DialError('closed', 'SSH')) : undefined;
  return members.map(({ name, clientUrl }) => {
    const transport = transports?.get(name);
    const sshDial = transport ? dial(transport, clientUrl, timeouts?.connect) : (dialers?.get(name) ?? failingDial);
    const isSshOnly = fromHosts || transport?.isOnlyRouteTo?.(clientUrl);
    return new Link({ name, url: clientUrl }, credentials, {
      timeouts,
      plain,
      checksWrites: target.checksWrites,
      ...(isSshOnly ? { dial: sshDial } : { fallback: sshDial }),
    });
  });
}

/** Closes the links afterwards. */
export async function withLinks<T>(target: ClusterTarget, work: (links: Link[]) => Promise<T>): Promise<T> {
  const links = createLinks(target);
  try {
    return await work(links);
  } finally {
    for (const link of links) link.close();
  }
}

/** Samples every member at once. Failures are part of the result. @throws the signal's reason */
export const sampleLinks = (links: readonly Link[], signal?: AbortSignal): Promise<Sample[]> =>
  unlessAborted(Promise.all(links.map((link) => link.sample())), signal);

/** The answer of the first member that gives one. @throws the last member's EndpointError */
export async function askFirst<T>(links: readonly Link[], ask: (link: Link) => Promise<T>): Promise<T> {
  let last = new EndpointError('etcd', 'etcd', t`no member has quorum`);
  for (const link of links) {
    try {
      return await ask(link);
    } catch (thrown) {
      if (!(thrown instanceof EndpointError)) throw thrown;
      last = thrown;
    }
  }
  throw last;
}

export const sampleCluster = (target: ClusterTarget): Promise<ClusterHealth> =>
  withLinks(target, async (links) => evaluateSamples(await sampleLinks(links), target));

export const evaluateSamples = (
  samples: readonly Sample[],
  { members, quotaBytes }: Pick<ClusterTarget, 'members' | 'quotaBytes'>,
) => evaluateHealth(samples, { now: Date.now(), expected: members, quotaBytes });

/**
 * Reads members and leader from the running cluster; undefined if no member answers.
 * @throws what the signal was aborted with
 */
export const observeCluster = (
  target: ClusterTarget & { signal?: AbortSignal },
): Promise<ObservedCluster | undefined> =>
  withLinks(target, async (links) => {
    const samples = await sampleLinks(links, target.signal);
    // Members with a quorum first; an isolated member still has its last list.
    const orderedLinks = [true, false].flatMap((hasQuorum) =>
      links.filter((_, index) => {
        const sample = samples[index];
        return sample?.failedAt === undefined && (sample?.quorumRead ?? false) === hasQuorum;
      }),
    );
    try {
      const [list, users] = await Promise.all([
        askFirst(orderedLinks, ({ client }) => client.members()),
        samples.some(({ quorumRead }) => quorumRead) ? findUsers(orderedLinks) : undefined,
      ]);
      const [storageVersion, ...otherStorageVersions] = new Set(samples.map((sample) => sample.storageVersion));
      const leader = samples.find(({ memberId, leaderId }) => memberId !== undefined && memberId === leaderId);
      const viaSsh = samples.filter((sample) => sample.viaSsh && sample.reachable).map(({ endpoint }) => endpoint.name);
      const versions = samples.flatMap(({ endpoint, version }) => (version ? [[endpoint.name, version]] : []));
      const databases = samples.flatMap(({ endpoint, dbBytes }) =>
        dbBytes ? { member: endpoint.name, bytes: dbBytes } : [],
      );
      return {
        ...list,
        reading: readRevision(samples),
        ...(databases.length > 0 && { databases }),
        ...(versions.length > 0 && { versions: Object.fromEntries(versions) }),
        serving: samples.filter(({ quorumRead }) => quorumRead).map(({ endpoint }) => endpoint.name),
        ...(viaSsh.length > 0 && { viaSsh }),
        ...(leader && { leader: leader.endpoint.name }),
        ...(storageVersion && otherStorageVersions.length === 0 && { storageVersion }),
        ...users,
      };
    } catch (thrown) {
      return ignoreEndpointError(thrown);
    }
  });

/** @returns neither field if authentication is disabled */
async function findUsers(links: readonly Link[]): Promise<Pick<ObservedCluster, 'users' | 'usersProblem'>> {
  try {
    return await askFirst(links, async ({ client }) =>
      (await client.usesAuth()) ? { users: await readUsers(client) } : {},
    );
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    return { usersProblem: thrown.message };
  }
}

/**
 * Asks the members that have a quorum until one answers, the leader first, since only it can serve some requests.
 * @throws the last member's EndpointError
 */
export const askWithQuorum = <T>(target: ClusterTarget, ask: (client: Link['client']) => Promise<T>): Promise<T> =>
  withLinks(target, async (links) => {
    const samples = await sampleLinks(links);
    const isLeader = (index: number) => samples[index]?.memberId === samples[index]?.leaderId;
    const linksWithQuorum = links.flatMap((link, index) =>
      samples[index]?.quorumRead ? [{ link, isLeader: isLeader(index) }] : [],
    );
    const orderedLinks = linksWithQuorum
      .sort((a, b) => Number(b.isLeader) - Number(a.isLeader))
      .map(({ link }) => link);
    return askFirst(orderedLinks, ({ client }) => ask(client));
  });

export interface WaitOptions {
  signal: AbortSignal;
  timeoutMs: number;
  emit: Emit;
  /** What the user can do if the time runs out. */
  next?: string[];
  /** Is called after each sample of the links, and may end the wait with an error. */
  inspect?: (links: readonly Link[]) => Promise<void>;
}

/**
 * How long a host may be unreachable, milliseconds. A member whose port refuses connections may just be slow to start,
 * and gets the full timeout.
 */
const MAX_HOST_ABSENCE_MS = 30_000;

/** Pauses between samples in milliseconds: short at first, because a small cluster is up within a second. */
const PAUSES_MS = [100, 150, 250, 400];
const PAUSE_MS = 500;

/**
 * Waits until every member takes part: it answers, sees a leader, and reads through the quorum. Alarms and old
 * certificates do not keep it waiting. Emits the reason for the wait whenever it changes, and gives up early on a host that is gone.
 * @throws WizardError `quorum` when the time is over, with each member's reason; `interrupted`
 */
export async function waitForQuorum(
  target: ClusterTarget,
  { signal, timeoutMs, emit, inspect, next }: WaitOptions,
): Promise<ClusterHealth> {
  const began = performance.now();
  /** By member name: when its host last answered. */
  const lastSeenAt = new Map<string, number>();
  const reportedReasons = new Map<string, string>();
  const reportReasons = (reasons: readonly WaitReason[]): void => {
    for (const { host, reason } of reasons) {
      if (reportedReasons.get(host) !== reason) emit({ type: 'waiting', host, reason });
      reportedReasons.set(host, reason);
    }
  };
  const assertTimeLeft = (health: ClusterHealth, reasons: readonly WaitReason[]): void => {
    const now = performance.now();
    for (const { name, sample } of health.members) if (!isHostAbsent(sample, target)) lastSeenAt.set(name, now);
    const isHostGone = health.members.some(({ name }) => now - (lastSeenAt.get(name) ?? began) > MAX_HOST_ABSENCE_MS);
    if (isHostGone || now - began > timeoutMs)
      throw new WizardError('quorum', describeTimeout(health, Math.round((now - began) / 1000)), {
        host: reasons.length === 1 ? reasons[0]?.host : undefined,
        step: t`wait for quorum`,
        why: reasons.map(({ host, reason }) => `${host}: ${reason}.`).join(' '),
        next,
      });
  };
  const pollUntilReady = async (links: Link[]): Promise<ClusterHealth> => {
    for (let round = 0; ; round++) {
      const health = evaluateSamples(await sampleLinks(links, signal), target);
      await inspect?.(links);
      const reasons = listWaitReasons(health);
      if (reasons.length === 0) return health;
      reportReasons(reasons);
      assertTimeLeft(health, reasons);
      await pause(PAUSES_MS[round] ?? PAUSE_MS, signal);
    }
  };
  try {
    return await withLinks(target, pollUntilReady);
  } catch (thrown) {
    if (signal.aborted)
      throw new WizardError('interrupted', t`Interrupted while waiting for quorum.`, { cause: thrown });
    throw thrown;
  }
}

interface WaitReason {
  host: string;
  reason: string;
}

const describeTimeout = ({ leader, quorum }: ClusterHealth, seconds: number): string =>
  leader === undefined
    ? t`The cluster did not form within ${seconds} s: ${quorum}.`
    : t`Not all members were ready within ${seconds} s: ${quorum}.`;

/**
 * Whether the host itself does not answer; a refused connection shows that it is up. For a member that is dialed only
 * from its own host, a lost SSH connection counts too.
 */
function isHostAbsent({ failure, failedAt }: Sample, { fromHosts }: ClusterTarget): boolean {
  if (fromHosts && failedAt === 'tcp') return failure !== 'refused';
  return failure === 'timeout' || failure === 'unreachable';
}

/** Why each member is not ready yet; empty if all are. Pure. */
export function listWaitReasons(health: ClusterHealth): WaitReason[] {
  // A silent member accepts connections without answering, so it has started and is not absent.
  const absent = health.members
    .filter((member) => !member.up && member.sample.failure !== 'silent')
    .map(({ name }) => name);
  return health.members.flatMap((member) => {
    const reason = getWaitReason(member, absent, health.leader);
    return reason === undefined ? [] : [{ host: member.name, reason }];
  });
}

function getWaitReason(
  { name, up, role, sample }: MemberHealth,
  absent: readonly string[],
  leader: string | undefined,
): string | undefined {
  const missing = absent.filter((each) => each !== name);
  const cause =
    missing.length === 0
      ? t`the members are still discovering each other`
      : t`${missing.join(', ')} ${pluralize(missing.length, t`has`, t`have`)} not joined yet`;
  if (sample.failure === 'refused') return t`not started yet: nothing is listening on its client port`;
  if (sample.failure === 'silent' && leader !== undefined) return t`not responding, although ${leader} is the leader`;
  // etcd opens its port at once but serves it only when it has joined a quorum.
  if (sample.failure === 'silent' || (up && sample.leaderId === '0')) return t`waiting for a leader: ${cause}`;
  if (!up) return sample.error ?? t`belongs to a different cluster`;
  if (role !== 'learner' && sample.quorumRead === false) return t`waiting for quorum: ${sample.complaint ?? cause}`;
  return undefined;
}
