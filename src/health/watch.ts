/** The source of the health pane: endpoints are sampled independently, so that a dead one delays no other. */

import { t } from '../base/language.ts';
import { pause } from '../base/parallel.ts';
import type { EtcdMember } from '../etcd/members.ts';
import { isHttp } from '../etcd/peer-tls.ts';
import type { Dial, Timeouts } from '../etcd-client/connect.ts';
import { ignoreEndpointError } from '../etcd-client/failure.ts';
import type { TlsCredentials } from '../pki/types.ts';
import type { SizeRecord } from './database-size.ts';
import { evaluateHealth } from './evaluate.ts';
import { Link } from './link.ts';
import { watchPeerPorts } from './peer-ports.ts';
import type {
  ClusterHealth,
  Endpoint,
  FeatureCheck,
  HealthContext,
  HealthSource,
  PlainPeer,
  RecordedCertificate,
  Sample,
} from './types.ts';

export interface HealthSourceOptions
  extends Pick<HealthContext, 'expected' | 'renewsOnHosts' | 'isThrowaway' | 'upgradeTo' | 'quotaBytes'> {
  title: string;
  endpoints: readonly Endpoint[];
  credentials: TlsCredentials;
  /** Members may still serve clients without TLS only, as in an adopted cluster. */
  plain?: boolean;
  /** By endpoint name: dials through the host's SSH connection, for endpoints without a direct route. */
  dialers?: ReadonlyMap<string, Dial>;
  /** The same for peer ports. */
  peerDialers?: ReadonlyMap<string, Dial>;
  timeouts?: Partial<Timeouts>;

  /** What was put on the members' hosts: peer and client certificates are not seen on the client port. */
  recorded?: readonly RecordedCertificate[];
  featureChecks?: readonly FeatureCheck[] | undefined;
  /** Keeps the size that the largest database has in use. @returns all that is known, the latest last */
  recordSize?: (bytes: number) => Promise<readonly SizeRecord[]>;
  /** What this computer's records add to a report. Called with each sample. */
  readRecords?: () => Promise<Pick<HealthContext, 'unfinished' | 'warnings'>>;
  /** Set if the profile limits clients, which takes etcd's authentication: the command that enables it. */
  enableLimits?: string;
  onClose?: () => void;
}

/** Extra time for endpoints that failed last time. Milliseconds. */
const GRACE_MS = 200;
/** The member list changes rarely: it is read again after this many samples. */
const LIST_EVERY = 30;

/** @throws EndpointError for an invalid endpoint URL */
export function createHealthSource(options: HealthSourceOptions): HealthSource {
  const links = options.endpoints.map(
    (endpoint) =>
      new Link(endpoint, options.credentials, {
        fallback: options.dialers?.get(endpoint.name),
        plain: options.plain,
        checksWrites: true,
        timeouts: options.timeouts,
      }),
  );
  const { expected } = options;
  // Only a profile says that peers should use TLS.
  const checkPeerPorts = expected && watchPeerPorts({ ...options, expected });
  let members: EtcdMember[] | undefined;
  let usesAuth = true;
  let sampleCount = 0;
  let current: Promise<ClusterHealth> | undefined;

  const sampleHealth = async (): Promise<ClusterHealth> => {
    const [samples, features, records] = await Promise.all([
      sampleAll(links),
      Promise.all(options.featureChecks?.map((check) => check()) ?? []),
      options.readRecords?.(),
    ]);
    const newcomer = samples.some(
      ({ memberId }) => memberId !== undefined && !members?.some(({ id }) => id === memberId),
    );
    const { unfinished = [], warnings = [] } = records ?? {};
    const isDue = newcomer || sampleCount++ % LIST_EVERY === 0;
    if (isDue) members = (await askMember(links, (client) => client.members()))?.members ?? members;
    if (options.enableLimits !== undefined && (isDue || !usesAuth))
      usesAuth = (await askMember(links, (client) => client.usesAuth())) ?? usesAuth;
    const limitsOff = [
      t`Client access limits are disabled: every client can read and write all keys.`,
      ...(unfinished.length === 0 ? [t`To enable them: ${options.enableLimits}`] : []),
    ].join(' ');
    const used = Math.max(...samples.flatMap(({ dbInUseBytes }) => dbInUseBytes ?? []));
    return evaluateHealth(
      samples.map((sample) => withMemberName(sample, members, options.expected !== undefined)),
      {
        now: Date.now(),
        expected: options.expected,
        known: members,
        extraCertificates: options.recorded?.map(({ member, certificate }) => ({ name: member, certificate })),
        renewsOnHosts: options.renewsOnHosts,
        features,
        plainPeers: checkPeerPorts && listPlainPeers(await checkPeerPorts(samples), members),
        isThrowaway: options.isThrowaway,
        upgradeTo: options.upgradeTo,
        quotaBytes: options.quotaBytes,
        sizes: used > 0 ? await options.recordSize?.(used) : undefined,
        unfinished,
        warnings: usesAuth ? warnings : [limitsOff, ...warnings],
      },
    );
  };
  return {
    title: options.title,
    ...(options.recorded && { recorded: options.recorded }),
    sample: () => {
      current ??= sampleHealth().finally(() => {
        current = undefined;
      });
      return current;
    },
    close: () => {
      for (const link of links) link.close();
      options.onClose?.();
    },
  };
}

function listPlainPeers(probed: readonly string[], members: readonly EtcdMember[] = []): Map<string, PlainPeer> {
  const listed = members.filter(({ peerUrls }) => peerUrls.some(isHttp));
  return new Map([
    ...probed.map((name) => [name, 'mismatched'] as const),
    ...listed.map(({ name }) => [name, 'listed'] as const),
  ]);
}

async function sampleAll(links: readonly Link[]): Promise<Sample[]> {
  const failing = links.filter(({ last }) => last?.failedAt !== undefined);
  const slow = Promise.all(failing.map((link) => link.sample()));
  await Promise.all(links.filter((link) => !failing.includes(link)).map((link) => link.sample()));
  if (failing.length > 0) await Promise.race([slow, pause(GRACE_MS)]);
  return links.flatMap(({ last }) => last ?? []);
}

/** @returns undefined without an answer: a report does without these extras */
async function askMember<T>(
  links: readonly Link[],
  ask: (client: Link['client']) => Promise<T>,
): Promise<T | undefined> {
  const able = links.find(({ last }) => last?.quorumRead === true);
  return able && ask(able.client).catch(ignoreEndpointError);
}

/**
 * An endpoint given by address takes its member's name, even while that member is down; one from a profile keeps its
 * name.
 */
function withMemberName(sample: Sample, members: readonly EtcdMember[] | undefined, byProfile: boolean): Sample {
  if (byProfile || members === undefined) return sample;
  const { endpoint, memberId } = sample;
  const name = members.find(({ id, clientUrls }) =>
    memberId === undefined ? clientUrls.includes(endpoint.url) : id === memberId,
  )?.name;
  return name ? { ...sample, endpoint: { ...endpoint, name } } : sample;
}
