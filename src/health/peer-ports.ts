/**
 * Finds members that listen for their peers without TLS. etcd logs every connection to a TLS peer port that is not from
 * a member, and the doctor reports those lines. So a peer port is only probed after another member has reported that it
 * cannot connect there; a healthy cluster only gets requests for its metrics.
 */

import type { MemberIdentity } from '../etcd/members.ts';
import { type Dial, openTcp, parseAddress, readFirstBytes, TIMEOUTS } from '../etcd-client/connect.ts';
import { getHexId, type PeerReport } from './peer-links.ts';
import type { Sample } from './types.ts';

export interface PeerPortAccess {
  /** The profile's members. Without a profile no port is probed, because nothing says that peers should use TLS. */
  expected?: readonly MemberIdentity[] | undefined;
  /** By member name: a function that connects to its peer port from its own host. */
  peerDialers?: ReadonlyMap<string, Dial> | undefined;
}

/** Never rejects: a port that cannot be reached is not reported. @returns names of members */
export async function findPlainPeerPorts(
  up: readonly Sample[],
  reports: readonly PeerReport[],
  { expected, peerDialers }: PeerPortAccess,
): Promise<string[]> {
  const verified = reports.filter(({ sample }) => sample.tls === 'verified');
  const suspects = up.filter((sample) => verified.some(({ isActive }) => isActive.get(getHexId(sample)) === false));
  const names = await Promise.all(
    suspects.map(async ({ endpoint: { name } }) => {
      const url = expected?.find((each) => each.name === name)?.peerUrl;
      return url !== undefined && (await answersPlainHttp(url, peerDialers?.get(name))) ? [name] : [];
    }),
  );
  return names.flat();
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
  const { received } = await readFirstBytes(raw, PROBE, PROBE_TIMEOUT_MS, 'HTTP/'.length);
  return received.toString('latin1').startsWith('HTTP/');
}
