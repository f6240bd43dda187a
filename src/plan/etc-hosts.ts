/** Reads /etc/hosts, and the template from which cloud-init rewrites it at every boot. Pure. */
import { isIP } from 'node:net';
import type { HostFacts } from '../base/facts.ts';
import { isLoopback } from '../pki/ip.ts';

/** When this file is requested from a host, the host also reports its cloud-init setup (`HostFacts.cloudInit`). */
export const ETC_HOSTS = '/etc/hosts';

/** @returns undefined for comments and other text. In a template, a name can be the placeholder {{hostname}} or {{fqdn}}. */
export function parseHostsLine(line: string): { address: string; names: string[] } | undefined {
  // Drops a comment, and the spaces inside a placeholder: "{{ fqdn }}" becomes "{{fqdn}}".
  const entry = line.replace(/#.*/s, '').replace(/\{\{\s*(\w+)\s*\}\}/g, '{{$1}}');
  const [address = '', ...names] = entry.trim().split(/\s+/);
  return isIP(address) === 0 ? undefined : { address, names };
}

const parseHosts = (text = '') => text.split('\n').flatMap((line) => parseHostsLine(line) ?? []);

export const isInHostsFile = ({ files }: HostFacts, name: string): boolean =>
  parseHosts(files[ETC_HOSTS]?.content).some(({ names }) =>
    names.some((each) => each.toLowerCase() === name.toLowerCase()),
  );

export const getShortHostname = ({ hostname }: HostFacts): string => hostname.toLowerCase().replace(/\..*/, '');

/**
 * The names that a name or placeholder in a hosts line stands for, in lowercase. The value of {{fqdn}} is unknown, so
 * all candidates are returned: the hostname, and every name that /etc/hosts gives a loopback address.
 */
export function expandName(word: string, facts: HostFacts): string[] {
  if (word === '{{hostname}}') return [getShortHostname(facts)];
  if (word !== '{{fqdn}}') return [word.toLowerCase()];
  const loopbackEntries = parseHosts(facts.files[ETC_HOSTS]?.content).filter(({ address }) => isLoopback(address));
  return [facts.hostname, ...loopbackEntries.flatMap(({ names }) => names)].map((name) => name.toLowerCase());
}

/** The addresses that a name will have on the host after its next boot. */
export function resolveAfterBoot(facts: HostFacts, name: string): string[] {
  const { cloudInit, resolves, files } = facts;
  const currentAddresses = resolves[name] ?? [];
  // Without a cloud-init template, the boot does not rewrite /etc/hosts.
  if (cloudInit?.template.content === undefined) return currentAddresses;
  const lookUp = (text?: string) =>
    parseHosts(text)
      .filter(({ names }) => names.some((word) => expandName(word, facts).includes(name.toLowerCase())))
      .map(({ address }) => address);
  const addressesInTemplate = lookUp(cloudInit.template.content);
  if (addressesInTemplate.length > 0) return addressesInTemplate;
  // The boot removes a line that is only in /etc/hosts, and then DNS decides.
  return lookUp(files[ETC_HOSTS]?.content).length > 0 ? (cloudInit.inDns[name] ?? []) : currentAddresses;
}
