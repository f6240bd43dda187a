/**
 * Starts commands on Dropbear. When one command exits, versions 2022.82 to 2024.85 close every channel that is open but has no command
 * yet. They still run the command that arrives next, and its first output ends the whole connection (Dropbear's issue 321).
 */

import type { Client, ClientChannel } from 'ssh2';

/**
 * A prefix that holds a command back until a line arrives on its input. The line is sent only if the channel stayed
 * open. On a closed channel the prefix sleeps until the server has forgotten the channel, because even an early exit
 * counts as output. Its syntax suits every login shell.
 */
export const GATE = "sh -c 'read line || { sleep 10; exit 1; }' && ";

/** The bug strikes only when another command exits, so this limit is reached only if the server runs no commands at all. */
const MAX_ATTEMPTS = 50;

/** Matches every version of Dropbear, because some systems hide the version number. */
export function isDropbear(client: Client): boolean {
  const { _remoteVer: software = '' } = client as unknown as { _remoteVer?: string };
  return software.startsWith('dropbear');
}

/** Like `client.exec`, but tries again if the channel was closed before the command started. */
export function execBehindGate(
  client: Client,
  command: string,
  onOpened: (error: Error | undefined, channel: ClientChannel) => void,
  attempt = 1,
): void {
  client.exec(GATE + command, (error, channel) => {
    if (!error) channel.write('\n');
    // That is ssh2's message for a channel that closed before the reply.
    if (error?.message !== 'Unable to exec' || attempt >= MAX_ATTEMPTS) return onOpened(error, channel);
    try {
      execBehindGate(client, command, onOpened, attempt + 1);
    } catch {
      onOpened(error, channel); // ssh2 throws only when the socket is gone
    }
  });
}
