/** Connection options shared by all commands: known hosts, passwords and prompts. */

import { WizardError } from '../base/errors.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { ConnectHost, ConnectOptions } from '../hosts/connect.ts';
import { PasswordGate } from '../hosts/password-gate.ts';
import type { Transport } from '../hosts/transport.ts';
import { SharedRecord } from './shared-record.ts';
import { listWithheldHosts, type ProfileAtHand } from './withheld-hosts.ts';

/** Flags of all commands that reach hosts or a CA. */
export interface AccessOptions {
  acceptNewHostKeys?: boolean;
  sudoPasswordFile?: string;
  sshPasswordFile?: string;
  caPassphraseFile?: string;
  vaultCredentials?: string;
}

/**
 * @param access the command's flags; the app has none and prompts for unknown host keys
 * @param run the run's profile, which may not be saved. It is named in the advice for a "withheld" host: one that is
 *   not contacted, because a thief may have it
 * @param record for a command that writes the shared record, or whose profile may not be saved
 */
export const buildConnectOptions = (
  io: Pick<CommandIo, 'environment' | 'paths' | 'secrets' | 'stolen'>,
  questions: ConnectOptions['questions'],
  signal: AbortSignal,
  access: AccessOptions = {},
  run?: ProfileAtHand,
  record = new SharedRecord(io.paths, signal),
): ConnectOptions => ({
  questions,
  acceptNewHostKeys: access.acceptNewHostKeys ?? false,
  environment: io.environment,
  ownKnownHosts: io.paths.knownHosts,
  listWithheld: () => listWithheldHosts(io, record, run),
  gate: new PasswordGate(record),
  sudoPassword: io.secrets.sudoPassword,
  isPasswordPreset: io.secrets.sshPassword !== undefined,
  accepted: io.secrets.accepted,
  signal,
});

/**
 * Connects to all hosts at once, and closes the connections after the work. For a host that cannot be reached, the map
 * has the error.
 */
export async function withTransports<T>(
  hosts: readonly ConnectHost[],
  options: ConnectOptions,
  work: (connections: ReadonlyMap<string, Transport | WizardError>) => Promise<T>,
): Promise<T> {
  // The import is lazy and conditional, because it loads an SSH client, which most diagnoses of endpoints do not need.
  const connections =
    hosts.length > 0 ? await (await import('../hosts/connect.ts')).openTransports(hosts, options) : new Map();
  try {
    return await work(connections);
  } finally {
    const all = [...connections.values()];
    await Promise.all(
      all.map((each) => (each instanceof WizardError ? undefined : each.close().catch(() => undefined))),
    );
  }
}
