/** The members' names as records of what answers for DNS at home. Only hosts with names have any. */

import { isIP, isIPv6 } from 'node:net';
import { t } from '../../../base/language.ts';
import { formatReverseName } from '../../../pki/ip.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import type { ProfileHost } from '../../../profile/schema.ts';

type NamedHost = Pick<ProfileHost, 'name' | 'address' | 'dnsNames'>;

const typeOf = (address: string): 'A' | 'AAAA' => (isIPv6(address) ? 'AAAA' : 'A');

/** Lines of /etc/hosts; none for hosts without a name. */
export const listHostsLines = (hosts: readonly NamedHost[]): string[] =>
  hosts.flatMap(({ address, dnsNames }) => (dnsNames.length === 0 ? [] : [`${address} ${dnsNames.join(' ')}`]));

interface RecordInput {
  hosts: readonly NamedHost[];
  cluster: string;
  profileArg: string;
  /** Also address → first name. */
  ptr: boolean;
}

/** The records, where they go, and what a format does with reverse names. */
const WRITERS: Record<HandoffInput<'dns'>['format'], (input: RecordInput) => { records: string[]; notes: string[] }> = {
  hosts: ({ hosts, profileArg, ptr }) => ({
    records: listHostsLines(hosts),
    notes: [
      t`For /etc/hosts of every machine that is to know the names. On the members the wizard keeps these lines itself:`,
      `  etcd-wizard handoff dns ${profileArg} --install-hosts`,
      ...(ptr ? [t`A hosts file answers for the address with the first name of its line.`] : []),
    ],
  }),

  routeros: ({ hosts, cluster, ptr }) => ({
    // RouterOS answers A by default; anything else is named (/ip/dns/static). A comment finds them again.
    records: hosts.flatMap(({ address, dnsNames }) =>
      dnsNames.map(
        (name) =>
          `/ip/dns/static/add name=${name}${isIPv6(address) ? ' type=AAAA' : ''} address=${address} comment="etcd-wizard ${cluster}"`,
      ),
    ),
    notes: [
      t`Paste them into a terminal of the router (SSH or WinBox). The records of an earlier time are taken away by:`,
      `  /ip/dns/static/remove [find comment="etcd-wizard ${cluster}"]`,
      t`Other machines are answered once the router allows it: /ip/dns/set allow-remote-requests=yes`,
      ...(ptr
        ? [
            t`RouterOS has no PTR among its static records; members need none, as long as they dial from the address in the profile, which is in their certificates.`,
          ]
        : []),
    ],
  }),

  dnsmasq: ({ hosts, cluster, ptr }) => ({
    // host-record has the reverse of its first name in it.
    records: hosts.map(({ address, dnsNames }) => `host-record=${[...dnsNames, address].join(',')}`),
    notes: [
      t`For a file such as /etc/dnsmasq.d/etcd-${cluster}.conf, then restart dnsmasq.`,
      t`Pi-hole 6 reads that folder when misc.etc_dnsmasq_d is on: sudo pihole-FTL --config misc.etc_dnsmasq_d true`,
      ...(ptr ? [t`host-record answers for the address, too.`] : []),
    ],
  }),

  unbound: ({ hosts, cluster, ptr }) => ({
    records: [
      'server:',
      ...hosts.flatMap(({ address, dnsNames }) => [
        ...dnsNames.map((name) => `  local-data: "${name}. IN ${typeOf(address)} ${address}"`),
        ...(ptr ? [`  local-data-ptr: "${address} ${dnsNames[0]}"`] : []),
      ]),
    ],
    notes: [
      t`For a file such as /etc/unbound/unbound.conf.d/etcd-${cluster}.conf, then: sudo systemctl restart unbound`,
      t`OPNsense: /usr/local/etc/unbound.opnsense.d/etcd-${cluster}.conf, then restart Unbound DNS.`,
    ],
  }),

  // Whole names with a dot at their end, so that the lines are right in any zone file that is for them.
  bind: ({ hosts, ptr }) => ({
    records: [
      ...hosts.flatMap(({ address, dnsNames }) => dnsNames.map((name) => `${name}. IN ${typeOf(address)} ${address}`)),
      ...(ptr
        ? [
            t`; into the zones of the addresses:`,
            ...hosts.map(({ address, dnsNames }) => `${formatReverseName(address)}. IN PTR ${dnsNames[0]}.`),
          ]
        : []),
    ],
    notes: [t`For the zone file of these names: raise its serial number, then: sudo rndc reload`],
  }),
};

/** Empty if no host has a name. */
export function renderDns({
  profile: { name: cluster, hosts: all, addressing, certificates },
  profileArg,
  format,
  ptr = false,
}: Pick<HandoffInput<'dns'>, 'profile' | 'profileArg' | 'format' | 'ptr'>): Rendered {
  const hosts = all.filter(({ dnsNames }) => dnsNames.length > 0);
  if (hosts.length === 0)
    return {
      content: '',
      notes: [t`No record is needed: no host of ${cluster} has DNS names, members are reached by address.`],
    };
  const nameless = all.filter((host) => !hosts.includes(host)).map(({ name }) => name);
  const forAll = certificates.extraSans.filter((each) => isIP(each) === 0 && !each.startsWith('*'));
  const { records, notes } = WRITERS[format]({ hosts, cluster, profileArg, ptr });
  return {
    content: records.join('\n'),
    notes: [
      ...(nameless.length > 0 ? [t`Without names, and so without records: ${nameless.join(', ')}.`] : []),
      ...(addressing === 'ip'
        ? [
            t`Members announce their addresses, so etcd itself works without these; the certificates are valid for the names, too.`,
          ]
        : []),
      ...(forAll.length > 0
        ? [
            t`Every member’s certificate is valid for ${forAll.join(', ')}, too: add a record for each member’s address.`,
          ]
        : []),
      ...notes,
    ],
  };
}
