/** Metrics listeners that other hosts can reach. */
import { stripBrackets } from '../pki/hostname.ts';
import { isLoopback } from '../pki/ip.ts';
import { isUnspecified } from '../profile/names.ts';
import type { Profile } from '../profile/schema.ts';
import { formatUrlHost, getPort } from './members.ts';

/** A member's metrics endpoint as seen from other hosts. */
export interface OpenMetrics {
  name: string;
  scheme: 'http' | 'https';
  /** host:port */
  target: string;
  port: number;
}

/**
 * "Open" means reachable from other hosts: a valid URL that is not on loopback. It has nothing to do with the
 * OpenMetrics format.
 */
export const isOpenMetricsUrl = (text = ''): boolean => {
  const hostname = URL.canParse(text) ? stripBrackets(new URL(text).hostname) : 'localhost';
  return hostname !== 'localhost' && !isLoopback(hostname);
};

/** Leaves out members that serve metrics on loopback only. */
export const listOpenMetrics = ({ hosts, etcd }: Profile): OpenMetrics[] =>
  hosts.flatMap(({ name, address, metricsUrl = etcd.metricsUrl }) => {
    if (!isOpenMetricsUrl(metricsUrl)) return [];
    const url = new URL(metricsUrl);
    const host = isUnspecified(stripBrackets(url.hostname)) ? formatUrlHost(address) : url.hostname;
    const port = getPort(url);
    return [{ name, scheme: url.protocol === 'https:' ? 'https' : 'http', target: `${host}:${port}`, port }];
  });

/** All members serve their metrics to everyone who reaches them: no certificate is needed. */
export const hasPlainMetrics = (profile: Profile): boolean =>
  listOpenMetrics(profile).filter(({ scheme }) => scheme === 'http').length === profile.hosts.length;
