/** SSH connections, opened without prompts when an endpoint cannot be dialled directly. */

import { asWizardError, type ErrorCode, type WizardError } from '../base/errors.ts';
import type { Member } from '../etcd/members.ts';
import type { Dial } from '../etcd-client/connect.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { ConnectOptions } from '../hosts/connect.ts';
import type { Transport } from '../hosts/transport.ts';
import type { Profile } from '../profile/schema.ts';
import { buildConnectOptions } from './connect-options.ts';
import { SharedRecord } from './shared-record.ts';

/**
 * Only these failures are retried. Any other has reached sshd, which counts failed logins per address and would in the
 * end block the user's own logins, too.
 */
const RETRIED: readonly ErrorCode[] = ['connect', 'timeout', 'interrupted'];

interface Tunnel {
  /** The host's entry in the profile, as JSON. */
  host: string;
  transport: Promise<Transport>;
  /** The login's error, if it is of a kind that is not retried. */
  refusal?: WizardError;
}

export class SshTunnels {
  readonly #tunnels = new Map<string, Tunnel>();
  readonly #io: CommandIo;
  /** Shared by the connections, so that each knows what the other members have said. */
  #logins: { options: ConnectOptions; record: SharedRecord };
  #profile: Profile;
  #isClosed = false;

  constructor(io: CommandIo, profile: Profile) {
    this.#io = io;
    this.#profile = profile;
    this.#logins = this.#createLogins();
  }

  /** Dials a port of the member from its host. */
  dialer({ name, address, clientPort }: Member, port = clientPort): Dial {
    return async () => (await this.open(name)).dial(address, port);
  }

  /**
   * Opens one connection for each host and keeps it until `close`. A refused login is not repeated.
   * @param name the member's name
   */
  async open(name: string): Promise<Transport> {
    const tunnel = this.#tunnels.get(name) ?? this.#connect(name);
    const transport = await tunnel.transport;
    if (!transport.isClosed || this.#isClosed) return transport;
    // The connection was lost, as after a reboot. Reconnect, unless a concurrent call already has.
    if (this.#tunnels.get(name) === tunnel) this.#tunnels.delete(name);
    return (this.#tunnels.get(name) ?? this.#connect(name)).transport;
  }

  /**
   * Saves what other computers have added to the shared record, as the members had it at their login.
   * @param names members that are asked again
   */
  async mergeRecord(names: readonly string[] = []): Promise<void> {
    const { record } = this.#logins;
    const hosts = this.#profile.hosts.filter(({ name }) => names.includes(name));
    await Promise.allSettled(hosts.map(async (host) => record.read(host, await this.open(host.name))));
    await record.merge();
  }

  getRefusal(name: string): WizardError | undefined {
    return this.#tunnels.get(name)?.refusal;
  }

  forgetRefusals(): void {
    for (const [name, { refusal }] of this.#tunnels) if (refusal) this.#tunnels.delete(name);
  }

  /** Keeps the connections to the hosts that have not changed. */
  update(profile: Profile): void {
    const hasChanged = JSON.stringify(profile) !== JSON.stringify(this.#profile);
    this.#profile = profile;
    if (hasChanged) this.#logins = this.#createLogins();
    for (const [name, tunnel] of this.#tunnels) {
      if (tunnel.host === JSON.stringify(this.#findHost(name))) continue;
      this.#tunnels.delete(name);
      void closeTunnel(tunnel);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const tunnel of this.#tunnels.values()) await closeTunnel(tunnel);
  }

  #createLogins() {
    const io = this.#io;
    // Every prompt is declined.
    const questions = { acceptHostKey: async () => false, secret: async () => undefined };
    const record = new SharedRecord(io.paths, io.signal, this.#profile);
    return { options: buildConnectOptions(io, questions, io.signal, {}, undefined, record), record };
  }

  #findHost(name: string) {
    return this.#profile.hosts.find((each) => each.name === name);
  }

  #connect(name: string): Tunnel {
    const host = this.#findHost(name);
    if (host === undefined) throw new RangeError(`no host ${name}`);
    const { options } = this.#logins;
    const transport = import('../hosts/connect.ts').then(({ openTransport }) => openTransport(host, options));
    const tunnel: Tunnel = { host: JSON.stringify(host), transport };
    transport.catch((thrown: unknown) => {
      const error = asWizardError(thrown);
      if (!RETRIED.includes(error.code)) tunnel.refusal = error;
      else if (this.#tunnels.get(name) === tunnel) this.#tunnels.delete(name);
    });
    this.#tunnels.set(name, tunnel);
    return tunnel;
  }
}

const closeTunnel = ({ transport }: Tunnel): Promise<void> =>
  transport.then((each) => each.close()).catch(() => undefined);
