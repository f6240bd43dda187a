/**
 * Renders the members' DNS names as records for `handoff dns`: for /etc/hosts, RouterOS, dnsmasq, Unbound or BIND. Hosts without
 * a name get none.
 */

import { isIP, isIPv6 } from 'node:net';
import { t } from '../../../base/language.ts';
import { formatReverseName } from '../../../pki/ip.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import type { ProfileHost } from '../../../profile/schema.ts';

type NamedHost = Pick<ProfileHost, 'name' | 'address' | 'dnsNames'>;

const getRecordType = (address: string): 'A' | 'AAAA' => (isIPv6(address) ? 'AAAA' : 'A');

/** Lines of /etc/hosts; none for hosts without a name. */
export const listHostsLines = (hosts: readonly NamedHost[]): string[] =>
  hosts.flatMap(({ address, dnsNames }) => (dnsNames.length === 0 ? [] : [`${address} ${dnsNames.join(' ')}`]));

interface RecordInput {
  hosts: readonly NamedHost[];
  cluster: string;
  /** The profile's name or path, quoted for a shell. */
  profileArg: string;
  /** Adds reverse records, from each address to the host's first name. */
  ptr: boolean;
}

/** By format: the records, and notes on where they go. */
const WRITERS: Record<HandoffInput<'dns'>['format'], (input: RecordInput) => { records: string[]; notes: string[] }> = {
  hosts: ({ hosts, profileArg, ptr }) => ({
    records: listHostsLines(hosts),
    notes: [
      t`Add to /etc/hosts on every machine that needs to resolve these names. On the members, the wizard can manage these lines:`,
      `  etcd-wizard handoff dns ${profileArg} --install-hosts`,
      ...(ptr ? [t`Reverse lookups in a hosts file return the first name on the line.`] : []),
    ],
  }),

  routeros: ({ hosts, cluster, ptr }) => ({
    // RouterOS creates A records by default, so only AAAA needs a type. The comment lets the user find the records again.
    records: hosts.flatMap(({ address, dnsNames }) =>
      dnsNames.map(
        (name) =>
          `/ip/dns/static/add name=${name}${isIPv6(address) ? ' type=AAAA' : ''} address=${address} comment="etcd-wizard ${cluster}"`,
      ),
    ),
    notes: [
      t`Paste these into the router’s terminal (SSH or WinBox). To remove previously added records:`,
      `  /ip/dns/static/remove [find comment="etcd-wizard ${cluster}"]`,
      t`To let other machines query the router: /ip/dns/set allow-remote-requests=yes`,
      ...(ptr
        ? [
            t`RouterOS has no static PTR records. Members do not need them as long as they connect from the address in the profile, which their certificates include.`,
          ]
        : []),
    ],
  }),

  dnsmasq: ({ hosts, cluster, ptr }) => ({
    // A host-record also gives dnsmasq the reverse record for its first name.
    records: hosts.map(({ address, dnsNames }) => `host-record=${[...dnsNames, address].join(',')}`),
    notes: [
      t`Save to a file such as /etc/dnsmasq.d/etcd-${cluster}.conf, then restart dnsmasq.`,
      t`Pi-hole 6 reads that directory if misc.etc_dnsmasq_d is enabled: sudo pihole-FTL --config misc.etc_dnsmasq_d true`,
      ...(ptr ? [t`host-record also handles reverse lookups.`] : []),
    ],
  }),

  unbound: ({ hosts, cluster, ptr }) => ({
    records: [
      'server:',
      ...hosts.flatMap(({ address, dnsNames }) => [
        ...dnsNames.map((name) => `  local-data: "${name}. IN ${getRecordType(address)} ${address}"`),
        ...(ptr ? [`  local-data-ptr: "${address} ${dnsNames[0]}"`] : []),
      ]),
    ],
    notes: [
      t`Save to a file such as /etc/unbound/unbound.conf.d/etcd-${cluster}.conf, then run: sudo systemctl restart unbound`,
      t`OPNsense: /usr/local/etc/unbound.opnsense.d/etcd-${cluster}.conf, then restart Unbound DNS.`,
    ],
  }),

  // The names are absolute, with a final dot, so that they are right whatever the zone's origin is.
  bind: ({ hosts, ptr }) => ({
    records: [
      ...hosts.flatMap(({ address, dnsNames }) =>
        dnsNames.map((name) => `${name}. IN ${getRecordType(address)} ${address}`),
      ),
      ...(ptr
        ? [
            t`; add to the reverse zones:`,
            ...hosts.map(({ address, dnsNames }) => `${formatReverseName(address)}. IN PTR ${dnsNames[0]}.`),
          ]
        : []),
    ],
    notes: [t`Add to the zone file for these names, increment its serial number, then run: sudo rndc reload`],
  }),
};

/** Empty if no host has a name. */
export function renderDns({
  profile: { name: cluster, hosts: allHosts, addressing, certificates },
  profileArg,
  format,
  ptr = false,
}: Pick<HandoffInput<'dns'>, 'profile' | 'profileArg' | 'format' | 'ptr'>): Rendered {
  const hosts = allHosts.filter(({ dnsNames }) => dnsNames.length > 0);
  if (hosts.length === 0)
    return {
      content: '',
      notes: [t`No records needed: the hosts of ${cluster} have no DNS names, so members are reached by IP address.`],
    };
  const hostsWithoutNames = allHosts.filter((host) => !hosts.includes(host)).map(({ name }) => name);
  // DNS names that are in every member's certificate. Addresses and wildcards need no record.
  const sharedNames = certificates.extraSans.filter((each) => isIP(each) === 0 && !each.startsWith('*'));
  const { records, notes } = WRITERS[format]({ hosts, cluster, profileArg, ptr });
  return {
    content: records.join('\n'),
    notes: [
      ...(hostsWithoutNames.length > 0 ? [t`No DNS names, so no records: ${hostsWithoutNames.join(', ')}.`] : []),
      ...(addressing === 'ip'
        ? [
            t`Members advertise IP addresses, so etcd itself works without these records; the certificates are also valid for the names.`,
          ]
        : []),
      ...(sharedNames.length > 0
        ? [
            t`Every member’s certificate is also valid for ${sharedNames.join(', ')}: add a record for each member’s address.`,
          ]
        : []),
      ...notes,
    ],
  };
}
