/**
 * Finds members that listen for their peers without TLS. etcd logs every connection to a TLS peer port that is not from
 * a member, and the doctor reports those lines. So a peer port is only probed after another member has reported that it
 * cannot connect there; a healthy cluster only gets requests for its metrics.
 */

import { formatMemberId, type MemberIdentity } from '../etcd/members.ts';
import { type Dial, openTcp, parseAddress, readFirstBytes, TIMEOUTS } from '../etcd-client/connect.ts';
import type { TlsCredentials } from '../pki/types.ts';
import { readMetrics } from './metrics.ts';
import type { Sample } from './types.ts';

export interface PeerPortAccess {
  expected: readonly MemberIdentity[];
  credentials: TlsCredentials;
  /** By member name: connect to its client port from its host. */
  dialers?: ReadonlyMap<string, Dial> | undefined;
  /** By member name: connect to its peer port from its host. */
  peerDialers?: ReadonlyMap<string, Dial> | undefined;
}

const CHECK_INTERVAL_MS = 30_000;

/**
 * Checks with the first sample, when a member comes or goes, and twice a minute. Only the first call waits for the result.
 * @returns a function that takes the latest samples and returns the names of members whose peer port has no TLS
 */
export function watchPeerPorts(access: PeerPortAccess): (samples: readonly Sample[]) => Promise<readonly string[]> {
  let found: readonly string[] = [];
  let last: { at: number; members: string } | undefined;
  let isChecking = false;
  return async (samples) => {
    const up = samples.filter(({ failedAt }) => failedAt === undefined);
    const now = { at: performance.now(), members: up.map(({ endpoint }) => endpoint.name).join() };
    const isFirst = last === undefined;
    if (isChecking || (last?.members === now.members && now.at - last.at < CHECK_INTERVAL_MS)) return found;
    last = now;
    isChecking = true;
    const check = findPlainPeerPorts(up, access).then((names) => {
      found = names;
      isChecking = false;
    });
    if (isFirst) await check;
    return found;
  };
}

/** Never rejects: a port that cannot be reached is not reported. */
async function findPlainPeerPorts(up: readonly Sample[], access: PeerPortAccess): Promise<string[]> {
  if (up.length < 2) return [];
  const reports = await Promise.all(up.map((sample) => readReport(sample, access).catch(() => '')));
  const inactive = new Set(reports.flatMap((metrics) => [...metrics.matchAll(INACTIVE_PEER)].map(([, id]) => id)));
  const names = await Promise.all(
    up.map(async ({ memberId, endpoint: { name } }) => {
      const url = access.expected.find((each) => each.name === name)?.peerUrl;
      const isSuspect = url !== undefined && memberId !== undefined && inactive.has(formatMemberId(memberId));
      return isSuspect && (await answersPlainHttp(url, access.peerDialers?.get(name))) ? [name] : [];
    }),
  );
  return names.flat();
}

/** The gauge drops to 0 whenever connecting to that peer fails (rafthttp/peer_status.go). */
const INACTIVE_PEER = /^etcd_network_active_peers\{Local="\w+",Remote="(\w+)"\} 0$/gm;

async function readReport({ endpoint, tls, viaSsh }: Sample, access: PeerPortAccess): Promise<string> {
  if (tls !== 'verified') return '';
  return readMetrics(endpoint.url, access.credentials, viaSsh ? access.dialers?.get(endpoint.name) : undefined);
}

/**
 * The beginning of a TLS record, which an HTTP server answers with status 400. A TLS server waits for the rest, and
 * only logs that the connection was closed: a complete request would be logged as a client's mistake.
 */
const PROBE = `\x16\x03\x01\x02\x00${' '.repeat(24)}\r\n\r\n`;
const PROBE_TIMEOUT_MS = 1000;

/** @param fallback used if there is no direct route: firewalls often open the peer port to members only */
async function answersPlainHttp(url: string, fallback: Dial | undefined): Promise<boolean> {
  const open = (dial?: Dial) => openTcp(parseAddress(url), TIMEOUTS, dial).catch(() => undefined);
  const raw = (await open()) ?? (fallback && (await open(fallback)));
  if (raw === undefined) return false;
  const { received } = await readFirstBytes(raw, PROBE, PROBE_TIMEOUT_MS, 5);
  return received.toString('latin1').startsWith('HTTP/');
}
