/** Verifies a host's key before any secret is sent to it, and records accepted keys. */

import { mkdir, open } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import pLimit from 'p-limit';
import type { ServerHostKeyAlgorithm } from 'ssh2';
import { type ChangedHostKey, ChangedKeyError, getFingerprintCommand } from '../base/changed-host-keys.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { OtherMemberError } from '../base/moved-hosts.ts';
import { quote } from '../base/quote.ts';
import { readFileOrPipe, readUtf8, type UnreadableFileError } from '../base/regular-file.ts';
import {
  coversName,
  dropReplaced,
  formatEntry,
  formatFingerprint,
  formatKnownHostsName,
  type KnownHostEntry,
  listHostKeyAlgorithms,
  listPlainNames,
  parseKnownHosts,
  readKeyType,
  verifyHostKey,
} from './known-hosts.ts';
import { readOwnHostKeys } from './own-host-keys.ts';
import type { PromptQueue } from './prompter.ts';
import { listsKey } from './revoked-keys.ts';
import { formatEndpoint, formatSshCommand, type SshTarget } from './ssh-target.ts';

/** A member's host, at the address where it was last seen. `target.host` is the member's name, not an address. */
export interface KnownMember {
  target: SshTarget;
  /** The user says that the same host has a new address. */
  hasMoved: boolean;
}

export class HostKeys {
  readonly #members: readonly KnownMember[];
  readonly #ownFile: string;
  readonly #prompter: PromptQueue;
  readonly #acceptNew: boolean;
  readonly #files = new Map<string, Promise<KnownHostEntry[]>>();
  /** Keys accepted in this run, so that a repeated connection does not ask again. */
  readonly #accepted: KnownHostEntry[] = [];
  /** Accepted keys that are not in the file yet, because sshd may close the connection while the user decides. */
  readonly #unrecorded = new Set<KnownHostEntry>();
  readonly #enqueue = pLimit(1);

  /** @param own the wizard's own known_hosts, the only file that is written */
  constructor(own: string, prompter: PromptQueue, acceptNew: boolean, members: readonly KnownMember[] = []) {
    this.#members = members;
    this.#ownFile = own;
    this.#prompter = prompter;
    this.#acceptNew = acceptNew;
  }

  /** Algorithms to offer, those of known keys first. */
  async algorithms(target: SshTarget): Promise<ServerHostKeyAlgorithm[]> {
    const entries = dropReplaced(await this.#readEntries(target), getName(target));
    const isKnown = entries.some(({ names }) => coversName(names, getName(target)));
    // A member at a new address still has the keys that were recorded for its former one.
    const { knownHostsHost, knownHostsPort } = isKnown ? target : (this.#findMember(target)?.target ?? target);
    return listHostKeyAlgorithms(entries, knownHostsHost, knownHostsPort);
  }

  /** A known_hosts file without the host's replaced keys, which ssh would still accept; undefined if there are none. */
  async formatCurrent(target: SshTarget): Promise<string | undefined> {
    const allEntries = await this.#readEntries(target);
    const current = dropReplaced(allEntries, getName(target));
    return current.length < allEntries.length ? current.map(formatEntry).join('') : undefined;
  }

  /**
   * For a member whose address this computer has, as may happen on another network.
   * @returns commands that forget the keys recorded for the address; none if one of those keys is this computer's
   */
  async listForeignKeyRemovals(target: SshTarget): Promise<string[]> {
    const name = getName(target);
    const recorded = dropReplaced(await this.#readEntries(target), name).filter(
      ({ marker, names }) => marker === undefined && coversName(names, name),
    );
    const own = await readOwnHostKeys();
    if (recorded.some(({ key }) => own.some((each) => each.equals(key)))) return [];
    return uniq(recorded.map(({ file }) => formatRemoval(target, file)));
  }

  /**
   * Verifies a host's key, and asks the user if it is unknown or has changed.
   * @returns `new` if it was just accepted; record it once the host has proved that it owns the key
   * @throws WizardError `host-key-unknown`, `host-key-changed`, `host-key-revoked`
   */
  async verify(target: SshTarget, key: Buffer): Promise<'known' | 'new'> {
    await assertNotRevoked(target, key);
    const knownHostsName = getName(target);
    const allEntries = await this.#readEntries(target);
    const currentEntries = dropReplaced(allEntries, knownHostsName);
    const verdict = verifyHostKey(currentEntries, target.knownHostsHost, target.knownHostsPort, key);
    // A key that was accepted earlier in this run stays `new` until it is in the file.
    if (verdict.state === 'known') return this.#findUnrecorded(knownHostsName, key) ? 'new' : 'known';
    if (verdict.state === 'revoked')
      throw createRevokedError(target, key, `${verdict.entry.file}:${verdict.entry.line}`);
    const entry = this.#createEntry(knownHostsName, key);
    if (await this.#recognizeMovedMember(target, key, verdict.state === 'changed')) {
      // The member has moved here, so its key replaces those of the host that had this address before.
      const otherEntries = allEntries.filter(
        (each) => !each.marker && coversName(each.names, knownHostsName) && !each.key.equals(key),
      );
      if (otherEntries.length > 0) {
        entry.replaces = uniq(otherEntries.map((each) => formatFingerprint(each.key)));
        entry.member = target.host;
      }
    } else if (verdict.state === 'changed')
      entry.replaces = await this.#confirmChange(target, key, verdict.entry, allEntries);
    else if (!this.#acceptNew && !(await this.#prompter.acceptHostKey(describeKey(target, key))))
      throw createUnknownError(target, entry.type, formatFingerprint(key));
    this.#accepted.push(entry);
    this.#unrecorded.add(entry);
    return 'new';
  }

  #findMember({ host }: SshTarget): KnownMember | undefined {
    return this.#members.find(({ target }) => target.host === host);
  }

  /**
   * Checks whether an unknown or changed key belongs to a member that has moved.
   * @returns true if the member had this key at its former address
   * @throws WizardError if the key shows that this is another host
   */
  async #recognizeMovedMember(target: SshTarget, key: Buffer, isChanged: boolean): Promise<boolean> {
    const member = this.#findMember(target);
    if (member === undefined) return false;
    const atFormerAddress = await this.#verifyMember(member.target, key);
    if (atFormerAddress.state === 'known') return true;
    if (atFormerAddress.state === 'revoked')
      throw createRevokedError(target, key, `${atFormerAddress.entry.file}:${atFormerAddress.entry.line}`);
    // An unknown key at an unchanged address is not compared with other members, because hosts cloned from one image
    // share their key.
    if (!isChanged && !member.hasMoved) return false;
    for (const other of this.#members) {
      const { state } = await this.#verifyMember(other.target, key);
      if (state === 'known') throw new OtherMemberError(target.host, target.hostname, other.target.host);
    }
    // The member is said to have moved, but the host at the new address has another key than the member had.
    if (!isChanged && atFormerAddress.state === 'changed' && !this.#acceptNew)
      throw createStrangerError(target, member.target);
    return false;
  }

  /**
   * Compares the key with those recorded at a member's former address. Entries of other members that have moved there
   * are ignored: they are recorded even if the move was not applied.
   */
  async #verifyMember(target: SshTarget, key: Buffer) {
    const otherMembers = this.#members.map((each) => each.target.host).filter((name) => name !== target.host);
    const entries = (await this.#readEntries(target)).filter(({ member = '' }) => !otherMembers.includes(member));
    return verifyHostKey(dropReplaced(entries, getName(target)), target.knownHostsHost, target.knownHostsPort, key);
  }

  /**
   * Only a person can confirm a changed key.
   * @returns fingerprints of all keys that the host had: a reinstalled host has lost those of every type
   */
  async #confirmChange(target: SshTarget, key: Buffer, old: KnownHostEntry, allEntries: readonly KnownHostEntry[]) {
    // A marker is @revoked or @cert-authority.
    const unmarkedEntries = allEntries.filter(({ marker }) => marker === undefined);
    const formerEntries = unmarkedEntries.filter(({ names }) => coversName(names, getName(target)));
    const otherHostEntry = unmarkedEntries.find((entry) => entry.key.equals(key) && !formerEntries.includes(entry));
    if (otherHostEntry) throw createMovedError(target, otherHostEntry, old);
    const change: ChangedHostKey = {
      ...describeKey(target, key),
      old: { fingerprint: formatFingerprint(old.key), place: `${old.file}:${old.line}` },
      removals: uniq(formerEntries.map(({ file }) => file)).map((file) => ({
        command: formatRemoval(target, file),
        isOwn: file === this.#ownFile,
      })),
    };
    if (!(await this.#prompter.replaceHostKey(change))) throw new ChangedKeyError(change);
    return uniq(formerEntries.flatMap((entry) => (entry.key.equals(key) ? [] : formatFingerprint(entry.key))));
  }

  #createEntry(names: string, key: Buffer): KnownHostEntry {
    return { marker: undefined, names, type: readKeyType(key), key, file: this.#ownFile, line: 0 };
  }

  #findUnrecorded(names: string, key: Buffer): KnownHostEntry | undefined {
    return [...this.#unrecorded].find((entry) => entry.names === names && entry.key.equals(key));
  }

  /** Records an accepted key. Each entry is one short append, so that parallel runs lose nothing. */
  record(target: SshTarget, key: Buffer): Promise<void> {
    const entry = this.#findUnrecorded(getName(target), key) ?? this.#createEntry(getName(target), key);
    this.#unrecorded.delete(entry);
    const line = formatEntry(entry);
    const write = async () => {
      await mkdir(dirname(this.#ownFile), { recursive: true, mode: 0o700 });
      const file = await open(this.#ownFile, 'a+', 0o600);
      try {
        await file.chmod(0o600);
        const { size } = await file.stat();
        const last = Buffer.alloc(1);
        if (size > 0) await file.read(last, 0, 1, size - 1);
        // After a power failure the last line may be incomplete.
        await file.appendFile(size > 0 && last.toString() !== '\n' ? `\n${line}` : line);
        await file.sync();
      } finally {
        await file.close();
      }
    };
    return this.#enqueue(write).catch((cause: Error) => {
      throw new WizardError('state', t`Cannot save the host key for ${target.host}.`, {
        host: target.host,
        why: `${this.#ownFile}: ${cause.message}`,
        next: [t`Make the file writable: ls -l ${quote(this.#ownFile)}`],
        cause,
      });
    });
  }

  async #readEntries(target: SshTarget): Promise<KnownHostEntry[]> {
    const files = [...target.knownHostsFiles, this.#ownFile];
    const read = files.map((path) => {
      const known = this.#files.get(path) ?? readEntries(path);
      this.#files.set(path, known);
      return known;
    });
    return [...(await Promise.all(read)).flat(), ...this.#accepted];
  }
}

const getName = (target: SshTarget): string => formatKnownHostsName(target.knownHostsHost, target.knownHostsPort);

const describeKey = (target: SshTarget, key: Buffer) => ({
  host: target.host,
  address: formatEndpoint(target),
  type: readKeyType(key),
  fingerprint: formatFingerprint(key),
});

const formatRemoval = (target: SshTarget, file: string): string =>
  `ssh-keygen -R ${quote(getName(target))}${isDefaultFile(file) ? '' : ` -f ${quote(file)}`}`;

/** ssh-keygen takes the home directory from the account, not from HOME. */
function isDefaultFile(file: string): boolean {
  try {
    return file === join(userInfo().homedir, '.ssh', 'known_hosts');
  } catch {
    return false; // a container's user may have no account
  }
}

/** A missing file counts as empty. An unreadable one is an error, since known hosts would look unknown. */
async function readEntries(path: string): Promise<KnownHostEntry[]> {
  try {
    return parseKnownHosts(await readUtf8(path, MAX_BYTES.settings), path);
  } catch (thrown) {
    const cause = thrown as UnreadableFileError;
    if (cause.failure === 'missing') return [];
    throw new WizardError('state', t`Cannot read the known host keys in ${path}.`, {
      why: cause.message,
      next: [`ls -l ${quote(path)}`],
      cause,
    });
  }
}

function createKeyError(
  target: SshTarget,
  state: 'changed' | 'revoked' | 'unknown',
  why: string,
  next: string[],
): WizardError {
  const key = t`The host key for ${target.host} (${formatEndpoint(target)})`;
  const what = {
    changed: t`${key} has changed.`,
    revoked: t`${key} has been revoked.`,
    unknown: t`${key} is unknown.`,
  }[state];
  const step = t`checking the host key`;
  return new WizardError(`host-key-${state}`, what, {
    host: target.host,
    step,
    why: t`${why} Nothing was sent to the host.`,
    next,
  });
}

/** @param owner the entry that has the offered key under another name @param entry the target's previous entry */
function createMovedError(target: SshTarget, owner: KnownHostEntry, entry: KnownHostEntry): WizardError {
  const [known] = listPlainNames(owner);
  const why = t`The host presents the key that ${owner.file}:${owner.line} lists for ${known?.name ?? t`another host`}, so that host seems to have this address now.`;
  return createKeyError(target, 'changed', why, [
    t`Restore each host’s previous address (you can reserve it in your router’s DHCP settings).`,
    t`To keep the new address, update the profile, remove the old key and run this again:`,
    formatRemoval(target, entry.file),
  ]);
}

const createStrangerError = (target: SshTarget, formerTarget: SshTarget): WizardError =>
  createKeyError(target, 'unknown', t`It is not the key that ${target.host} had at ${formerTarget.hostname}.`, [
    t`Check the address: it probably belongs to another device.`,
    t`If the host has a new key, accept it by connecting once:`,
    formatSshCommand(target),
  ]);

/** As with ssh, no host is trusted while the list cannot be read. */
async function assertNotRevoked(target: SshTarget, key: Buffer): Promise<void> {
  const { revokedKeysFile: path } = target;
  if (path === undefined) return;
  let isListed: boolean;
  try {
    isListed = listsKey((await readFileOrPipe(path, MAX_BYTES.settings)).bytes, key);
  } catch (thrown) {
    const cause = thrown as Error;
    throw new WizardError('state', t`Cannot read the list of revoked host keys.`, {
      host: target.host,
      why: t`${cause.message.replace(/\.$/, '')}. Your SSH configuration refers to this file (RevokedHostKeys ${path}), and ssh will not trust any host without it.`,
      next: [`ls -l ${quote(path)}`],
      cause,
    });
  }
  if (isListed) throw createRevokedError(target, key, path);
}

/** @param place of the line or file that revokes it */
function createRevokedError(target: SshTarget, key: Buffer, place: string): WizardError {
  const why = t`${place} revokes ${readKeyType(key)} ${formatFingerprint(key)}. Another machine with this key could impersonate the host.`;
  return createKeyError(target, 'revoked', why, [
    t`Generate new host keys from the host’s console, then run this again:`,
    'sudo rm /etc/ssh/ssh_host_*_key*',
    'sudo ssh-keygen -A',
  ]);
}

export const createUnknownError = (target: SshTarget, type: string, offered: string): WizardError =>
  createKeyError(
    target,
    'unknown',
    t`The host presents ${type} ${offered}, which is not in any known_hosts file and was not accepted.`,
    [
      t`Compare it with the key on the host:`,
      getFingerprintCommand(type),
      t`Accept it by connecting once, or run this again with --accept-new-host-keys:`,
      formatSshCommand(target),
    ],
  );
