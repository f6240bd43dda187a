/**
 * Guard: no SSH or sudo password goes to a host before the other members were asked whether it is withheld. Another
 * computer may have reported it stolen. Logins with keys do not wait. If every member wants a password, one of them has
 * to get it first, and the others wait for its record.
 */

import type { ProfileHost } from '../profile/schema.ts';
import type { Transport } from './transport.ts';

type Host = Pick<ProfileHost, 'name' | 'address' | 'ssh'>;

export interface RecordReader {
  /** Reads a member's record without a password. @returns false if that failed, or the host is no member */
  read(host: Host, transport: Transport): Promise<boolean>;
  /** The other members of the clusters that the host belongs to or is a client of. */
  listFellows(host: Host): Promise<Host[]>;
}

/** `waiting`: for its turn to send a password. `passed`: it has got that turn. `ended`: without a record. */
type LoginState = 'running' | 'waiting' | 'passed' | 'read' | 'ended';

/** Once one member has answered, the others get this long. One that is off must not hold up every prompt. */
const GRACE_MS = 1000;

export class PasswordGate {
  readonly #reader: RecordReader;
  readonly #logins = new Map<string, LoginState>();
  #change = Promise.withResolvers<void>();

  constructor(reader: RecordReader) {
    this.#reader = reader;
  }

  /** Runs a login, and reads the host's record. Passwords for other hosts wait for that. */
  async track<T extends Transport>(host: Host, logIn: () => Promise<T>): Promise<T> {
    this.#set(host, 'running');
    let isRead = false;
    try {
      const transport = await logIn();
      isRead = await this.#reader.read(host, transport);
      return transport;
    } finally {
      this.#set(host, isRead ? 'read' : 'ended');
    }
  }

  /**
   * Resolves once the other members have said what they can without this host's password.
   * @param visit logs in to a member through `track`, for a command that connects to none of them
   */
  async wait(host: Host, visit: (fellow: Host) => void): Promise<void> {
    const fellows = await this.#reader.listFellows(host);
    const has = (state: LoginState) => fellows.some((fellow) => this.#logins.get(getId(fellow)) === state);
    if (!fellows.some((fellow) => this.#logins.has(getId(fellow)))) for (const fellow of fellows) visit(fellow);
    const isLoggingIn = this.#logins.get(getId(host)) === 'running';
    if (isLoggingIn) this.#set(host, 'waiting');
    // The first in the profile goes first, not the quickest: a host must not be able to win that place.
    const findFirstWaiting = () =>
      [...this.#logins].find(([id, state]) => state === 'waiting' && [host, ...fellows].map(getId).includes(id))?.[0];
    const isNext = () => !has('running') && !has('passed') && (findFirstWaiting() ?? getId(host)) === getId(host);
    while (!has('read') && !isNext()) await this.#change.promise;
    if (isLoggingIn) this.#set(host, 'passed');
    const graceEnd = Promise.withResolvers<true>();
    const timer = setTimeout(graceEnd.resolve, GRACE_MS, true);
    while (has('running') && !(await Promise.race([this.#change.promise, graceEnd.promise])));
    clearTimeout(timer);
  }

  #set(host: Host, state: LoginState): void {
    this.#logins.set(getId(host), state);
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}

const getId = ({ name, address }: Host): string => `${name} ${address}`;
