/** Runs one command on one SSH channel. */
import type { Duplex } from 'node:stream';
import type { Client, ClientChannel } from 'ssh2';
import type { WizardError } from '../base/errors.ts';
import type { RunningCommand } from './command.ts';
import { dialThrough } from './dial.ts';
import { execBehindGate, isDropbear } from './dropbear.ts';

/** What a transport needs from a connection, whether ssh2 or the ssh program made it. */
export interface SshConnection {
  /**
   * Starts a command. Its `ended` promise may later reject with the same errors.
   * @throws ChannelRefused before anything ran; what `createLostError` makes for a connection that broke
   */
  start(command: string, createLostError: () => WizardError): Promise<RunningCommand>;
  /** From the host. @throws DialError */
  dial(address: string, port: number, timeoutMs: number, signal?: AbortSignal): Promise<Duplex>;
  onError(listener: (error: Error) => void): void;
  onClose(listener: () => void): void;
  end(): void;
  destroy(): void;
}

export const wrapClient = (client: Client): SshConnection => ({
  start: (command, createLostError) => startOnChannel(client, command, createLostError),
  dial: (address, port, timeoutMs, signal) => dialThrough(client, address, port, timeoutMs, signal),
  onError: (listener) => void client.on('error', listener),
  onClose: (listener) => void client.once('close', listener),
  end: () => void client.end(),
  destroy: () => void client.destroy(),
});

type Exit = Awaited<RunningCommand['ended']>;

/** The host refused to open another channel (MaxSessions). */
export class ChannelRefused extends Error {}

/**
 * @param createLostError for a connection that broke
 * @throws ChannelRefused before anything ran
 */
function startOnChannel(client: Client, command: string, createLostError: () => WizardError): Promise<RunningCommand> {
  return new Promise((resolve, reject) => {
    const onOpened = (error: (Error & { reason?: unknown }) | undefined, channel: ClientChannel) => {
      // A numeric `reason` is the server's code for refusing the channel.
      if (error)
        return reject(typeof error.reason === 'number' ? new ChannelRefused(error.message) : createLostError());
      const ended = new Promise<Exit>((resolveExit, rejectAsLost) => {
        let exit: Exit | undefined;
        channel.on('exit', (code: number | null, signal?: string) => {
          exit = { code, signal };
        });
        channel.on('error', () => rejectAsLost(createLostError()));
        channel.on('close', () => (exit ? resolveExit(exit) : rejectAsLost(createLostError())));
      });
      const { stderr } = channel;
      resolve({ stdin: channel, stdout: channel, stderr, ended, stop: () => stop(client, channel) });
    };
    try {
      // With Dropbear, the command is tried again if its channel closes before it has started (dropbear.ts).
      if (isDropbear(client)) execBehindGate(client, command, onOpened);
      else client.exec(command, onOpened);
    } catch {
      reject(createLostError()); // ssh2 throws only when the socket is gone
    }
  });
}

/**
 * Ends a command: signals its process group, then closes the channel. sshd signals only processes of the login user; commands under
 * sudo end when their pipes break.
 */
function stop(client: Client, channel: ClientChannel): void {
  // channel.signal() has no effect after standard input has ended, so the message is sent directly.
  const clientInternals = client as unknown as { _protocol?: { signal?: (channel: number, name: string) => void } };
  const channelInternals = channel as unknown as { outgoing?: { id?: number; state?: string }; _chunk?: Buffer };
  const id = channelInternals.outgoing?.id;
  if (id !== undefined && (channelInternals.outgoing?.state === 'open' || channelInternals.outgoing?.state === 'eof'))
    clientInternals._protocol?.signal?.(id, 'TERM');
  // ssh2 would send the remaining input before it closes, and so let a canceled upload finish.
  channelInternals._chunk = undefined;
  channel.close();
  channel.resume();
  channel.stderr.resume();
}
