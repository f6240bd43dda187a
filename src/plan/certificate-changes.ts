/** Says how new certificates differ from the ones that they replace. */

import { t } from '../base/language.ts';
import { unique } from '../base/unique.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { DueLeaf } from './certificates.ts';
import { compareNames } from './leaves.ts';

/** @returns such as "add etcd.home.lab"; empty for first certificates and plain renewals */
export function listCertificateChanges(due: readonly DueLeaf[]): string[] {
  const replaced = due.flatMap(({ leaf, found }) => (found === undefined ? [] : [{ leaf, found }]));
  const compared = replaced.flatMap(({ leaf, found }) => [
    compareNames(leaf.dnsNames, found.dnsNames, (name) => name.toLowerCase()),
    compareNames(leaf.ipAddresses, found.ipAddresses, normalizeIp),
  ]);
  const added = unique(compared.flatMap(({ missing }) => missing));
  // An external CA may add names of its own again.
  const isRequested = due.some(({ request }) => request !== undefined);
  const removed = isRequested ? [] : unique(compared.flatMap(({ extra }) => extra));
  const rekeyed = replaced.filter(({ leaf, found }) => leaf.keyAlgorithm !== found.publicKeyAlgorithm);
  return [
    ...(due.some(({ isForeign }) => isForeign) ? [t`switch to the cluster’s CA`] : []),
    ...(added.length > 0 ? [t`add ${added.join(', ')}`] : []),
    ...(removed.length > 0 ? [t`remove ${removed.join(', ')}`] : []),
    ...unique(rekeyed.map(({ leaf }) => t`switch to ${leaf.keyAlgorithm} keys`)),
  ];
}
