/**
 * Orders the steps that take a cluster's peers from http to https without losing quorum or data. Pure.
 *
 * Peer URLs are stored in the cluster's data, so changed flags alone have no effect. An etcd with peer certificates
 * dials each peer by the scheme of its URL (rafthttp.Transport), and only --listen-peer-urls decides how it listens. So
 * first every member gets what it needs to dial with TLS, and then one member after another listens with TLS.
 */

export interface PeerUrls {
  name: string;
  /** From the cluster's member list. */
  listed: readonly string[];
  listening: readonly string[];
}

export interface PeerTlsStep {
  name: string;
  /**
   * dial: the member gets its peer certificate, key and CA. listen: its URL is changed in the cluster, then in its own
   * configuration, which also requires client certificates. Each step ends with a restart and a healthy cluster.
   */
  does: 'dial' | 'listen';
}

/** @returns empty where no URL is http */
export function orderPeerTlsSteps(members: readonly PeerUrls[]): PeerTlsStep[] {
  const plainMembers = members.filter(({ listed, listening }) => [...listed, ...listening].some(isHttp));
  if (plainMembers.length === 0) return [];
  // Members already listed with https go first: an interrupted run switched them halfway, and peers cannot reach them
  // until they listen with TLS.
  const listedWithHttps = members.filter(({ listed }) => !listed.some(isHttp));
  const listedWithHttp = members.filter(({ listed }) => listed.some(isHttp));
  return [
    ...[...listedWithHttps, ...listedWithHttp].map(({ name }) => ({ name, does: 'dial' as const })),
    ...plainMembers.map(({ name }) => ({ name, does: 'listen' as const })),
  ];
}

export const isHttp = (url: string): boolean => url.startsWith('http://');
export const toHttps = (url: string): string => url.replace(/^http:/, 'https:');
