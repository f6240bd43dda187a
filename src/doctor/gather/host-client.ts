/**
 * Queries each member from its own host, for its health, its JSON gateway and the member list. This is the fallback
 * when this computer has no client files that work.
 */

import { ignoreEndpointError } from '../../etcd-client/failure.ts';
import { findRoute } from '../container-queries.ts';
import type { DialAnswers } from '../dial-answers.ts';
import type { MemberEvidence } from '../evidence.ts';
import { getSettingUrls, isSettingGiven, parseUrl, type UrlParts } from '../queries.ts';
import { queryEtcd } from './exchange.ts';
import {
  askHealth,
  describeComplaint,
  findHostAccess,
  type HostAccess,
  type HostContext,
  REQUEST_MS,
} from './host-access.ts';
import { StreamClient } from './stream-client.ts';

export const addHostAnswers = (context: HostContext): Promise<MemberEvidence[]> =>
  Promise.all(context.evidence.members.map(async (member) => ({ ...member, ...(await askMember(member, context)) })));

async function askMember(
  member: MemberEvidence,
  context: HostContext,
): Promise<Pick<MemberEvidence, 'hostAnswers' | 'memberList'>> {
  const { evidence, signal } = context;
  const url = chooseUrl(member);
  // A member that waits for its first quorum accepts TCP connections, but completes no handshake.
  const isWaiting = evidence.dials.some(
    ({ to, port, stage, code }) => to === member.name && port === 'client' && stage !== 'tcp' && code === 'ETIMEDOUT',
  );
  if (url === undefined || member.process === undefined || isWaiting) return {};
  const access = findHostAccess(member, context);
  if (access === undefined) return {};

  const client = new StreamClient(url.url, access.open(url, 'h2'), REQUEST_MS);
  const fetchMemberList = async () => (await client.members().catch(ignoreEndpointError))?.members;
  try {
    // If the user gave client files, only those decide whether the member serves, so just the list is fetched.
    if (evidence.client !== undefined) return { memberList: await fetchMemberList() };
    const [sample, memberList, httpAnswers] = await Promise.all([
      askHealth(client, signal),
      fetchMemberList(),
      askHttp(member, url, access),
    ]);
    if (sample === undefined) return {};
    const complaint = sample.healthy ? undefined : describeComplaint(sample);
    const denial = sample.denied !== undefined && { isDenied: true as const };
    return {
      memberList,
      hostAnswers: { url: url.url, servesGrpc: sample.healthy, complaint, ...denial, ...httpAnswers },
    };
  } finally {
    client.close();
  }
}

const isHttps = (url: UrlParts | undefined): boolean => url?.scheme === 'https' && URL.canParse(url.url);

/**
 * Prefers a listen URL, because a host may not reach its own advertised address. For a container with its own network,
 * only the advertised URL is of use.
 */
function chooseUrl(member: MemberEvidence): UrlParts | undefined {
  if (!member.container?.network) return getSettingUrls(member, 'listen-client-urls').find(isHttps);
  const url = parseUrl(member.clientUrl ?? '');
  return isHttps(url) && findRoute(member, url?.url)?.obstacle === undefined ? url : undefined;
}

async function askHttp(
  member: MemberEvidence,
  grpcUrl: UrlParts,
  access: HostAccess,
): Promise<DialAnswers | undefined> {
  // With --client-cert-allowed-hostname, etcd rejects its own JSON gateway, so asking it would show nothing.
  if (isSettingGiven(member, 'client-cert-allowed-hostname')) return undefined;
  const httpOnlyUrls = getSettingUrls(member, 'listen-client-http-urls');
  // In a container's own network, those listen URLs cannot be reached from the host.
  if (httpOnlyUrls.length > 0 && member.container?.network) return undefined;
  const url = httpOnlyUrls.length > 0 ? httpOnlyUrls.find(isHttps) : grpcUrl;
  if (url === undefined) return undefined;
  const address = { host: url.host, port: Number(url.port) };
  const answers = await queryEtcd(access.open(url, 'http/1.1'), address, 'client', REQUEST_MS).catch(() => undefined);
  return answers?.etcd;
}
