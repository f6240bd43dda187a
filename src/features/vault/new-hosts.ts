/** Hosts that `vault prepare` provides for before a saved profile has them. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { readProfile } from '../../profile/read.ts';
import { writeProfile } from '../../profile/rewrite.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import { describeFailures, parseHosts } from '../../wizard/host-lines.ts';

/**
 * Hosts come into a saved profile when they join, and need their certificates before.
 * @param profileArg the profile in commands
 * @returns the profile with them, and the commands by which they join
 * @throws WizardError `usage`
 */
export function withNewHosts(
  loaded: LoadedProfile,
  lines: readonly string[],
  profileArg: string,
): { loaded: LoadedProfile; joinCommands: string[] } {
  const { file } = loaded;
  if (lines.length === 0) return { loaded, joinCommands: [] };
  const { hosts, failed } = parseHosts(lines.join('\n'), []);
  if (failed.length > 0)
    throw new WizardError('usage', `--new-host: ${describeFailures(failed)}`, {
      next: [t`For example:`, `--new-host 'pi4=10.0.11.4 pi4.home'`],
    });
  // One of them may take the place, and the address, of another host.
  const others = file.hosts.filter((host) =>
    hosts.every(({ name, address }) => name !== host.name && address !== host.address),
  );
  const text = writeProfile({ ...file, hosts: [...others, ...hosts] });
  const joinCommands = hosts.flatMap(({ name, address, dnsNames: [dnsName] }) => {
    const former = file.hosts.find((host) => host.name === name) ?? file.hosts.find((host) => host.address === address);
    if (former?.name === name && former.address === address) return [];
    return quoteAll([
      ...['member', former ? 'replace' : 'add', profileArg, former?.name ?? name, '--address', address],
      ...(dnsName === undefined ? [] : ['--dns-name', dnsName]),
      ...(former && former.name !== name ? ['--name', name] : []),
    ]);
  });
  return { loaded: { ...loaded, profile: readProfile(text, t`${file.name} with --new-host`).profile }, joinCommands };
}
