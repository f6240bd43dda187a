/** Names for hosts whose DNS names begin alike: etcd.az1.home and etcd.az2.home become etcd-az1 and etcd-az2. */

import { groupBy } from '../../base/group.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { MEMBER_NAME } from '../../profile/names.ts';
import type { ListEntry, ListedHost } from './types.ts';
import { isZoneName } from './words.ts';

const listLabels = ({ dnsNames = [] }: ListedHost): string[] => dnsNames[0]?.toLowerCase().split('.') ?? [];

/**
 * Extends the host's name by the DNS labels in which it differs from similar hosts. It does so only if the name is the
 * first label of the host's DNS name.
 */
export function withDistinctName<Host extends ListedHost>(host: Host, others: readonly ListedHost[]): Host {
  const ownLabels = listLabels(host);
  const [first] = ownLabels;
  if (first === undefined || first !== host.name?.toLowerCase()) return host;
  // The labels of the DNS names that have as many labels as this one, and the same first and last.
  const similarLabels = others
    .map(listLabels)
    .filter(
      (labels) => labels[0] === first && labels.length === ownLabels.length && labels.at(-1) === ownLabels.at(-1),
    );
  const differingLabels = ownLabels.filter((label, index) => similarLabels.some((labels) => labels[index] !== label));
  // pi1.wifi.home and pi1.lan.home are probably one host, so a numbered name is extended only by a zone.
  if (/\d/.test(first) && !differingLabels.some(isZoneName)) return host;
  const name = [host.name, ...differingLabels].join('-');
  return differingLabels.length > 0 && MEMBER_NAME.test(name) ? { ...host, name } : host;
}

/** Gives distinct names to the entries of a list, except to those that the user has named with `NAME=`. */
export function distinguishEntries(entries: readonly ListEntry[], existing: readonly ListedHost[] = []): ListEntry[] {
  const hosts = [...existing, ...entries.flatMap(({ host }) => ('problem' in host ? [] : host))];
  const byLabel = groupBy(hosts, (host) => listLabels(host)[0]);
  return entries.map((entry) => {
    const { host, typedText } = entry;
    if ('problem' in host || typedText?.startsWith(`${host.name}=`)) return entry;
    const alike = byLabel.get(listLabels(host)[0]) ?? [];
    return { ...entry, host: withDistinctName(host, alike.slice(0, MAX_COUNT.hosts)) };
  });
}
