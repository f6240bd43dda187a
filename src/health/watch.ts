/**
 * The source of the health pane: samples all endpoints, keeps the member list current, and builds a report from both.
 */

import type { EtcdMember } from '../etcd/members.ts';
import type { Dial, Timeouts } from '../etcd-client/connect.ts';
import { ignoreEndpointError } from '../etcd-client/failure.ts';
import type { TlsCredentials } from '../pki/types.ts';
import { Link } from './link.ts';
import { buildHealthReport, type ReportOptions, readExtras } from './report.ts';
import { Sampler } from './sampler.ts';
import type { ClusterHealth, Endpoint, HealthSource, Sample } from './types.ts';
import { PeerWatcher } from './watch-peers.ts';

export interface HealthSourceOptions extends ReportOptions {
  title: string;
  endpoints: readonly Endpoint[];
  credentials: TlsCredentials;
  /** Plain HTTP is tried too, because the members of an adopted cluster may not have TLS yet. */
  plain?: boolean;
  /** By endpoint name: dials through the host's SSH connection, for endpoints without a direct route. */
  dialers?: ReadonlyMap<string, Dial>;
  /** By member name: dials its peer port through the host's SSH connection. */
  peerDialers?: ReadonlyMap<string, Dial>;
  timeouts?: Partial<Timeouts>;
}

/** The member list changes rarely: it is read again after this many samples. */
const SAMPLES_PER_MEMBER_LIST = 30;

/** @throws EndpointError for an invalid endpoint URL */
export function createHealthSource(options: HealthSourceOptions): HealthSource {
  const links = options.endpoints.map(
    (endpoint) =>
      new Link(endpoint, options.credentials, {
        fallback: options.dialers?.get(endpoint.name),
        plain: options.plain,
        checksWrites: true,
        returnsToDirect: true,
        timeouts: options.timeouts,
      }),
  );
  const { expected: profileMembers } = options;
  const sampler = new Sampler(links);
  const peers = new PeerWatcher(links, options);
  let members: EtcdMember[] | undefined;
  // Assumed until a member says otherwise, so that the report does not warn without an answer.
  let usesAuth = true;
  let sampleCount = 0;
  let pendingReport: Promise<ClusterHealth> | undefined;

  const sampleHealth = async (): Promise<ClusterHealth> => {
    const [samples, extras] = await Promise.all([sampler.sample(), readExtras(options)]);
    const hasUnknownMember = samples.some(
      ({ memberId }) => memberId !== undefined && !members?.some(({ id }) => id === memberId),
    );
    const isListDue = hasUnknownMember || sampleCount++ % SAMPLES_PER_MEMBER_LIST === 0;
    if (isListDue) members = (await askMember(links, (client) => client.members()))?.members ?? members;
    // Authentication matters only if the profile limits clients' access. While authentication is off, every sample
    // checks again.
    if (options.hasLimitedClients && (isListDue || !usesAuth))
      usesAuth = (await askMember(links, (client) => client.usesAuth())) ?? usesAuth;
    const namedSamples = samples.map((sample) => withMemberName(sample, members, profileMembers !== undefined));
    const faults = await peers.update(namedSamples);
    return buildHealthReport(options, { samples: namedSamples, members, usesAuth, ...faults }, extras);
  };
  return {
    title: options.title,
    ...(options.recorded && { recorded: options.recorded }),
    sample: () => {
      pendingReport ??= sampleHealth().finally(() => {
        pendingReport = undefined;
      });
      return pendingReport;
    },
    close: () => {
      peers.close();
      for (const link of links) link.close();
    },
  };
}

/** Asks a member that has a quorum. @returns undefined without an answer; the report then does without it */
async function askMember<T>(
  links: readonly Link[],
  ask: (client: Link['client']) => Promise<T>,
): Promise<T | undefined> {
  const linkWithQuorum = links.find(({ last }) => last?.quorumRead === true);
  return linkWithQuorum && ask(linkWithQuorum.client).catch(ignoreEndpointError);
}

/**
 * An endpoint given by address takes its member's name, even while that member is down; one from a profile keeps its
 * name.
 */
function withMemberName(sample: Sample, members: readonly EtcdMember[] | undefined, isNamedByProfile: boolean): Sample {
  if (isNamedByProfile || members === undefined) return sample;
  const { endpoint, memberId } = sample;
  const name = members.find(({ id, clientUrls }) =>
    memberId === undefined ? clientUrls.includes(endpoint.url) : id === memberId,
  )?.name;
  return name ? { ...sample, endpoint: { ...endpoint, name } } : sample;
}
