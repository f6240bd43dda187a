/** Suggests the commands that gather more evidence about the cluster in a log. */

import { quote, quotePath } from '../../base/quote.ts';
import type { Evidence } from '../evidence.ts';
import { readClientFiles } from '../log/typed-command.ts';
import { listNamedClusters, type SavedCluster } from '../route/choose-cluster.ts';
import { isIdentifying, listMemberAddresses, type Pasted } from '../route/named-hosts.ts';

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
/** Without arguments, the doctor asks what to check. */
export const ASK_FOR_TARGET = 'etcd-wizard doctor';

/**
 * Derives a target from the members' addresses in a log. Its logins have no user, so SSH takes that from its own
 * configuration.
 */
export function suggestEndpoints({ lines }: Pick<Evidence, 'lines'>): EndpointsTarget {
  const hosts = [...new Set(lines.flatMap(listMemberAddresses))].filter(isIdentifying).slice(0, MAX_MEMBERS);
  const endpoints = hosts.map((host) => {
    const address = `${host.includes(':') ? `[${host}]` : host}:2379`;
    // A client's http:// is kept, because a wrong scheme shows only if it is dialed again.
    const isPlain = lines.some(({ raw, program }) => program !== 'etcd' && raw.includes(`http://${address}`));
    return `${isPlain ? 'http' : 'https'}://${address}`;
  });
  const { ca = '', certificate = '', key = '' } = (hosts.length > 0 && readClientFiles(lines)) || {};
  return { endpoints: endpoints.join(','), cacert: ca, cert: certificate, key, ssh: hosts.join(' ') };
}

/** Returns commands that run as they stand, best first. Without a known host the doctor asks for the endpoints. */
export function suggestCommands(pasted: Pasted, saved: readonly SavedCluster[]): string[] {
  const namedClusters = listNamedClusters(pasted, saved);
  if (namedClusters.length > 0) return namedClusters.map((name) => `etcd-wizard doctor ${quote(name)}`);
  const { endpoints, cacert, cert, key, ssh } = suggestEndpoints(pasted.evidence);
  if (endpoints === '') return [ASK_FOR_TARGET];
  return [
    [
      `etcd-wizard doctor --endpoints ${quote(endpoints)}`,
      ...(cacert === '' ? [] : [`--cacert ${quotePath(cacert)} --cert ${quotePath(cert)} --key ${quotePath(key)}`]),
      ...ssh.split(' ').map((host) => `--ssh ${quote(host)}`),
    ].join(' '),
  ];
}
