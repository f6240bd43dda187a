/** The commands that open a member's ports in its host's firewall, now and after a reboot. Pure. */

import { isIP } from 'node:net';
import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import { unique } from '../base/unique.ts';
import { formatOnHost, toRootCommands } from '../hosts/service-commands.ts';
import type { Profile, ProfileHost } from '../profile/schema.ts';

interface Rule {
  /** Addresses, or shell expressions that give one. */
  sources: string[];
  ports: number[];
}

/** This computer, and the hosts of the profile's clients. */
function listClients({ consumers }: Profile, host: ProfileHost, { sshClient, isThisComputer }: HostFacts): string[] {
  const hosts = consumers.flatMap((each) => (typeof each === 'string' ? [] : each.hosts));
  // Behind a jump host, the connection comes from there.
  const own = sshClient === undefined || isThisComputer || host.ssh.jump !== undefined ? [] : [sshClient];
  return [...own, ...hosts.map(({ address }) => address)];
}

function listRules(profile: Profile, host: ProfileHost, facts: HostFacts, ports: [number, number]): Rule[] {
  const family = isIP(host.address);
  const members = profile.hosts.map(({ address }) => address);
  // ufw takes no names, and rules are loaded before DNS works.
  const resolve = (name: string) => `$(getent ahostsv${family} ${quote(name)} | head -n1 | cut -d" " -f1)`;
  const clients = unique(listClients(profile, host, facts))
    .filter((each) => !members.includes(each) && [0, family].includes(isIP(each)))
    .map((each) => (isIP(each) === 0 ? resolve(each) : each));
  return [
    { sources: members.filter((each) => each !== host.address), ports },
    { sources: clients, ports: [ports[0]] },
  ].filter(({ sources }) => sources.length > 0);
}

/** Where distributions save IPv6 rules, by their file for IPv4. */
const IP6TABLES_FILES: Readonly<Record<string, string>> = {
  '/etc/iptables/rules.v4': '/etc/iptables/rules.v6',
  '/etc/sysconfig/iptables': '/etc/sysconfig/ip6tables',
  '/etc/iptables/iptables.rules': '/etc/iptables/ip6tables.rules',
  '/etc/iptables/rules-save': '/etc/iptables/rules6-save',
};

function listIptablesCommands(rules: readonly Rule[], facts: HostFacts, isIpv6: boolean): string[] {
  const program = isIpv6 ? 'ip6tables' : 'iptables';
  const file = isIpv6 ? IP6TABLES_FILES[facts.firewallFile ?? ''] : facts.firewallFile;
  const inserts = rules.map(
    ({ sources, ports }) =>
      `${program} -I INPUT -p tcp -s ${sources.join()} -m multiport --dports ${ports.join()} -j ACCEPT`,
  );
  return toRootCommands(facts, file === undefined ? inserts : [...inserts, `${program}-save -f ${file}`]);
}

/** Reloading the file would flush the rules of Docker and Kubernetes, and saving the rule set would store them. */
function listNftCommands(rules: readonly Rule[], facts: HostFacts, isIpv6: boolean): string[] {
  const { firewallChains = [], firewallFile } = facts;
  const family = isIpv6 ? 'ip6' : 'ip';
  const chains = firewallChains.filter((chain) => chain.startsWith('inet ') || chain.startsWith(`${family} `));
  const script = chains
    .flatMap((chain) =>
      rules.map(
        ({ sources, ports }) =>
          `insert rule ${chain} ${family} saddr {${sources.join()}} tcp dport {${ports.join()}} accept`,
      ),
    )
    .join('; ');
  if (script === '') return [];
  const [apply = '', append] = toRootCommands(facts, [`nft "${script}"`, `tee -a ${firewallFile}`]);
  return firewallFile === undefined ? [apply] : [apply, `printf "\\n%s\\n" "${script}" | ${append}`];
}

function listCommands(profile: Profile, host: ProfileHost, facts: HostFacts): string[] {
  const { clientPort = profile.etcd.clientPort, peerPort = profile.etcd.peerPort } = host;
  const rules = listRules(profile, host, facts, [clientPort, peerPort]);
  switch (facts.firewall) {
    case 'firewalld':
      return toRootCommands(facts, [
        `firewall-cmd --permanent --add-port=${clientPort}/tcp --add-port=${peerPort}/tcp`,
        'firewall-cmd --reload',
      ]);
    case 'ufw':
      // First in the list, where no rule of the user's can deny them.
      return toRootCommands(
        facts,
        rules.flatMap(({ sources, ports }) =>
          sources.map((source) => `ufw prepend allow proto tcp from ${source} to any port ${ports.join()}`),
        ),
      );
    case 'nftables':
      return listNftCommands(rules, facts, isIP(host.address) === 6);
    case 'iptables':
      return listIptablesCommands(rules, facts, isIP(host.address) === 6);
    case undefined:
      return [];
  }
}

/** @returns one line to paste on this computer; undefined if the host has no known firewall */
export function adviseOnFirewall(profile: Profile, facts: HostFacts): { command: string; notes: string[] } | undefined {
  const host = profile.hosts.find(({ name }) => name === facts.host);
  const commands = host ? listCommands(profile, host, facts) : [];
  if (host === undefined || commands.length === 0) return undefined;
  const notes: string[] = [];
  if (facts.firewall === 'firewalld')
    notes.push(t`This opens them to any client that can reach the host. etcd itself still requires a certificate.`);
  else if (facts.firewall !== 'ufw' && facts.firewallFile === undefined)
    notes.push(t`To keep these rules after a reboot, also add them to the file or script that sets up the firewall.`);
  return { command: formatOnHost(host, commands, facts), notes };
}
