/** Decides which CA a cluster is meant to use: the one that leaves the fewest files to change. */

import { uniqueBy } from '../../../base/unique.ts';
import type { FileRole } from '../../evidence.ts';
import { CLIENT } from '../../queries.ts';
import { findChain, isSameCa, isValid, listCas, readCertificates, type StoredCertificate } from './certificates.ts';
import type { Cluster } from './change.ts';

/** A cluster may have a separate CA for each. Undefined: none is known, as with a public CA. */
export type Authorities = Record<'peers' | 'servers' | 'clients', StoredCertificate | undefined>;

export function chooseAuthorities({ evidence, now }: Cluster): Authorities {
  const cas = uniqueBy(listCas(evidence), ({ info }) => info.fingerprint);
  const read = (role: FileRole) => evidence.members.map(({ name, files }) => readCertificates(files[role], name));
  const clientCa = [readCertificates(evidence.client?.ca, CLIENT)];
  const clientChain = [readCertificates(evidence.client?.certificate, CLIENT)];

  const ballots = cas.flatMap((ca) => {
    const trusting = (files: StoredCertificate[][]) =>
      files.filter((all) => all.some((each) => isSameCa(each, ca))).length;
    const signed = (chains: StoredCertificate[][]) =>
      chains.filter(([leaf]) => leaf && findChain(leaf, [ca], cas)).length;
    const peers = trusting(read('peer-ca')) + signed(read('peer-cert'));
    const servers = trusting(clientCa) + signed(read('server-cert'));
    const clients = trusting(read('client-ca')) + signed(clientChain);
    const all = peers + servers + clients;
    // A CA that only this computer knows is the client's mistake.
    return all > trusting(clientCa) + signed(clientChain) ? { ca, peers, servers, clients, all } : [];
  });
  type Ballot = (typeof ballots)[number];

  const elect = (count: (ballot: Ballot) => number): StoredCertificate | undefined =>
    ballots
      .filter((ballot) => count(ballot) > 0)
      .toSorted(
        (a, b) =>
          count(b) - count(a) ||
          b.all - a.all ||
          Number(isValid(b.ca, now)) - Number(isValid(a.ca, now)) ||
          Number(b.ca.info.selfSigned) - Number(a.ca.info.selfSigned),
      )[0]?.ca;
  const common = elect(({ all }) => all);
  const hasPeerCertificates = read('peer-cert').some((chain) => chain.length > 0);
  return {
    peers: hasPeerCertificates ? elect(({ peers }) => peers) : common,
    servers: elect(({ servers }) => servers),
    clients: elect(({ clients }) => clients) ?? common,
  };
}
