/** Commands that need root, as a user would type them. */
import type { HostFacts, Privilege } from '../base/facts.ts';
import { quote } from '../base/quote.ts';

export function toRootCommands(
  { privilege }: { privilege: Privilege | undefined },
  commands: readonly string[],
): string[] {
  const prefix = privilege === 'root' ? '' : privilege === 'doas' ? 'doas ' : 'sudo ';
  return commands.map((command) => `${prefix}${command}`);
}

/** The command with which root lets a user become root, by the distribution's own tools. */
export function getRootAccessCommand(manager: HostFacts['package']['manager'], user: string): string {
  if (manager === 'apk') return `apk add doas && echo ${quote(`permit nopass ${user} as root`)} >>/etc/doas.conf`;
  return manager === 'dnf'
    ? `dnf install sudo && usermod -aG wheel ${quote(user)}`
    : `apt-get install sudo && usermod -aG sudo ${quote(user)}`;
}
