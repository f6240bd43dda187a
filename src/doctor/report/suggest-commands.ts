/** Suggests the commands that gather more evidence about the cluster in a log. */

import { quote, quotePath } from '../../base/quote.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { readClientFiles } from '../log/typed-command.ts';

export interface SavedCluster {
  name: string;
  addresses: readonly string[];
  /** The clients that its profile limits to a key prefix. */
  limitedClients?: readonly string[];
}

/** A cluster without a profile. Fields hold the typed text; '' if empty. */
export interface EndpointsTarget {
  endpoints: string;
  cacert: string;
  cert: string;
  key: string;
  /** user@host, separated by spaces or commas. */
  ssh: string;
}

const MAX_MEMBERS = 5;
export const ASK_FOR_TARGET = 'etcd-wizard doctor';

export function findSavedClusters({ lines }: Pick<Evidence, 'lines'>, saved: readonly SavedCluster[]): string[] {
  // A member that rejects a client logs the name by which it was dialed.
  const dialed = lines.flatMap(({ fields }) => fields['server-name']?.toLowerCase() ?? []);
  const called = new Set([...lines.flatMap(listMemberAddresses), ...dialed]);
  return saved
    .filter(({ addresses }) => addresses.some((each) => called.has(each.toLowerCase())))
    .map(({ name }) => name);
}

/** SSH takes the user from its own configuration. */
export function suggestEndpoints({ lines }: Pick<Evidence, 'lines'>): EndpointsTarget {
  const hosts = [...new Set(lines.flatMap(listMemberAddresses))]
    .filter((host) => !/^(?:127\.|0\.0\.0\.0$|::1?$|localhost$)/.test(host) && !isMasked(host))
    .slice(0, MAX_MEMBERS);
  const endpoints = hosts.map((host) => {
    const address = `${host.includes(':') ? `[${host}]` : host}:2379`;
    // A wrong scheme shows only if it is dialed again.
    const isPlain = lines.some(({ raw, program }) => program !== 'etcd' && raw.includes(`http://${address}`));
    return `${isPlain ? 'http' : 'https'}://${address}`;
  });
  const { ca = '', certificate = '', key = '' } = (hosts.length > 0 && readClientFiles(lines)) || {};
  return { endpoints: endpoints.join(','), cacert: ca, cert: certificate, key, ssh: hosts.join(' ') };
}

/** Returns commands that run as they stand, best first. Without a known host the doctor asks for the endpoints. */
export function suggestCommands(evidence: Pick<Evidence, 'lines'>, saved: readonly SavedCluster[]): string[] {
  const known = findSavedClusters(evidence, saved);
  if (known.length > 0) return known.map((name) => `etcd-wizard doctor ${quote(name)}`);
  const { endpoints, cacert, cert, key, ssh } = suggestEndpoints(evidence);
  if (endpoints === '') return [ASK_FOR_TARGET];
  return [
    [
      `etcd-wizard doctor --endpoints ${quote(endpoints)}`,
      ...(cacert === '' ? [] : [`--cacert ${quotePath(cacert)} --cert ${quotePath(cert)} --key ${quotePath(key)}`]),
      ...ssh.split(' ').map((host) => `--ssh ${quote(host)}`),
    ].join(' '),
  ];
}

function listMemberAddresses({ target, remote, side, port }: LogLine): string[] {
  // Connections to a client port come from clients, not members.
  const dialled = side === 'acceptor' && port !== 'peer' ? undefined : (target ?? remote);
  const host = dialled === undefined || OTHER_SERVICE.test(dialled) ? undefined : parseHost(dialled);
  return host === undefined ? [] : [host];
}

/** URLs of etcd have a port, and these belong to DNS, web servers, registries and Kubernetes. */
const OTHER_SERVICE = /^https?:\/\/[^:/]+(?:\/|$)|:(?:22|53|80|443|5000|6443|8080|8443)(?:\/|$)/;

function parseHost(target: string): string | undefined {
  const url = /^[a-z]+:\/\//i.test(target) ? target : `https://${isBareIpv6(target) ? `[${target}]` : target}`;
  const host = URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase() : '';
  return /^[a-z0-9]([a-z0-9.:-]{0,252})$/.test(host) ? host : undefined;
}

/** Users hide addresses: xxx.xx.x.xx, 10.x.x.5, a.b.c.d. */
export const isMasked = (host: string): boolean => /(?:^|\.)x{1,3}(?=\.|$|:)|^(?:[a-z]\.){3}[a-z]$/i.test(host);

const isBareIpv6 = (text: string): boolean => !text.startsWith('[') && (text.match(/:/g) ?? []).length > 1;
