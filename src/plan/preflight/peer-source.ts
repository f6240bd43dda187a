/** Checks that members accept each other's source addresses. */

import { isIP } from 'node:net';
import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { formatReverseName } from '../../pki/ip.ts';
import { stop, warn } from '../finding.ts';
import { listLeafSpecs } from '../leaves.ts';
import { findUnexpectedSources, isPeerAccepted } from '../peer-sources.ts';
import { inspectFile } from '../view.ts';
import type { Check } from './check.ts';
import { adviseOnCloudInit } from './names.ts';

/** With this feature gate etcd 3.6 dials from its advertised address, which must not be a name then. */
const FROM_OWN_ADDRESS = 'SetMemberLocalAddr';

export const checkPeerSources: Check = ({ input, hosts, state }) => {
  const { profile, facts } = input;
  const binds = new RegExp(`(^|,)${FROM_OWN_ADDRESS}=true(,|$)`).test(String(profile.etcd.extraArgs['feature-gates']));
  if (binds && profile.addressing === 'ip') return [];
  const refused = findUnexpectedSources(profile, facts).filter(({ from, to, address }) => {
    const view = hosts.find(({ name }) => name === from);
    const there = facts.find(({ host }) => host === to);
    const pair = view?.layout.certificates.peer;
    const kept = pair && inspectFile(input, view.facts.files[pair.cert]);
    const wanted = listLeafSpecs(profile).find(({ id }) => id === `${from}/peer`)?.dnsNames ?? [];
    return (
      there !== undefined &&
      !isPeerAccepted(address, [...wanted, ...(kept?.dnsNames ?? [])], {
        reverse: there.reverse?.[address],
        resolves: there.resolves,
      })
    );
  });
  const pairs = new Map(refused.map((each) => [`${each.from} ${each.address}`, each]));
  return [...pairs.values()].map(({ from, address }) => {
    const by = refused.filter((each) => each.from === from && each.address === address).map(({ to }) => to);
    const own = profile.hosts.find(({ name }) => name === from);
    const name = own?.dnsNames[0];
    const report = state === 'new' ? stop : warn;
    return report('peer-source', [from, ...by], {
      what: t`${from} would dial ${formatList(by)} from ${address}, which is not its address ${own?.address} in the profile.`,
      why: t`A member checks where a connection comes from: the certificate of ${from} must have the address, or a name that resolves to it. ${formatList(by)} would refuse ${from} (${address} "does not match any of DNSNames"), since ${name === undefined ? t`its certificate has no names` : t`${pluralize(by.length, t`it finds`, t`they find`)} none of its names by that address`}.`,
      remedy: [
        t`Put ${address} into the profile as the address of ${from}, or let ${from} dial from ${own?.address}; which it uses says, on ${from}:`,
        `ip route get ${profile.hosts.find((each) => each.name === by[0])?.address}`,
        ...(name === undefined
          ? []
          : [
              // A name with a line in the hosts file is not looked up in DNS, so the file needs both addresses.
              t`Or give ${address} the name of ${from}: a record in the DNS that ${formatList(by, t`asks`, t`ask`)}, or these lines in /etc/hosts there:`,
              `${formatReverseName(address)}. IN PTR ${name}.`,
              `${own?.address} ${name}`,
              `${address} ${name}`,
              ...adviseOnCloudInit(hosts.filter((view) => by.includes(view.name))),
            ]),
        ...(profile.addressing === 'ip' && isIP(own?.address ?? '') !== 0
          ? [
              t`From etcd 3.6 on it can dial from its own address; in the profile, below etcd:`,
              `extraArgs: { feature-gates: ${FROM_OWN_ADDRESS}=true }`,
            ]
          : []),
      ],
    });
  });
};
