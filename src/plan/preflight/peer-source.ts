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
      what: t`${from} would connect to ${formatList(by)} from ${address} instead of its address in the profile, ${own?.address}.`,
      why: t`Members check the source address of each connection: the certificate of ${from} must include that address or a name that resolves to it. ${formatList(by)} would reject ${from} (${address} "does not match any of DNSNames") because ${name === undefined ? t`its certificate has no names` : t`${pluralize(by.length, t`it finds`, t`they find`)} none of the certificate’s names for that address`}.`,
      remedy: [
        t`Set the address of ${from} to ${address} in the profile, or have ${from} connect from ${own?.address}. To check the source address, run this on ${from}:`,
        `ip route get ${profile.hosts.find((each) => each.name === by[0])?.address}`,
        ...(name === undefined
          ? []
          : [
              // A name with a line in the hosts file is not looked up in DNS, so the file needs both addresses.
              t`Or map ${address} to the name of ${from}, with a record in the DNS server that ${formatList(by, t`queries`, t`query`)} or with these lines in /etc/hosts there:`,
              `${formatReverseName(address)}. IN PTR ${name}.`,
              `${own?.address} ${name}`,
              `${address} ${name}`,
              ...adviseOnCloudInit(hosts.filter((view) => by.includes(view.name))),
            ]),
        ...(profile.addressing === 'ip' && isIP(own?.address ?? '') !== 0
          ? [
              t`Since etcd 3.6, a member can connect from its own address; set this under etcd in the profile:`,
              `extraArgs: { feature-gates: ${FROM_OWN_ADDRESS}=true }`,
            ]
          : []),
      ],
    });
  });
};
