/** Verifies a host's key before any secret is sent to it, and records accepted keys. */

import { mkdir, open, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { ServerHostKeyAlgorithm } from 'ssh2';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { createQueue } from '../base/parallel.ts';
import { quote } from '../base/quote.ts';
import {
  formatFingerprint,
  formatKnownHostsName,
  type KnownHostEntry,
  listHostKeyAlgorithms,
  listPlainNames,
  parseKnownHosts,
  readKeyType,
  verifyHostKey,
} from './known-hosts.ts';
import type { PromptQueue } from './prompter.ts';
import { listsKey } from './revoked-keys.ts';
import { formatEndpoint, formatSshCommand, type SshTarget } from './ssh-target.ts';

export class HostKeys {
  readonly #own: string;
  readonly #prompter: PromptQueue;
  readonly #acceptNew: boolean;
  readonly #files = new Map<string, Promise<KnownHostEntry[]>>();
  /** Keys accepted in this run, so that a repeated connection does not ask again. */
  readonly #accepted: KnownHostEntry[] = [];
  readonly #enqueue = createQueue();

  /** @param own the wizard's own known_hosts, the only file that is written */
  constructor(own: string, prompter: PromptQueue, acceptNew: boolean) {
    this.#own = own;
    this.#prompter = prompter;
    this.#acceptNew = acceptNew;
  }

  /** Algorithms to offer, those of known keys first. */
  async algorithms(target: SshTarget): Promise<ServerHostKeyAlgorithm[]> {
    return listHostKeyAlgorithms(await this.#entries(target), target.knownHostsHost, target.knownHostsPort);
  }

  /**
   * Verifies a host's key, and asks the user if it is unknown.
   * @returns `new` if it was just accepted; record it once the host has proved that it owns the key
   * @throws WizardError `host-key-unknown`, `host-key-changed`, `host-key-revoked`
   */
  async verify(target: SshTarget, key: Buffer): Promise<'known' | 'new'> {
    await assertNotRevoked(target, key);
    const entries = await this.#entries(target);
    const verdict = verifyHostKey(entries, target.knownHostsHost, target.knownHostsPort, key);
    if (verdict.state === 'known') return 'known';
    const offered = formatFingerprint(key);
    const type = readKeyType(key);
    if (verdict.state === 'changed') {
      const owner = entries.find((entry) => entry.marker === undefined && entry.key.equals(key));
      throw owner
        ? createMovedError(target, owner, verdict.entry)
        : createChangedError(target, type, offered, verdict.entry);
    }
    if (verdict.state === 'revoked')
      throw createRevokedError(target, key, `${verdict.entry.file}:${verdict.entry.line}`);
    const question = { host: target.host, address: formatEndpoint(target), type, fingerprint: offered };
    if (!this.#acceptNew && !(await this.#prompter.acceptHostKey(question)))
      throw createUnknownError(target, type, offered);
    const names = formatKnownHostsName(target.knownHostsHost, target.knownHostsPort);
    this.#accepted.push({ marker: undefined, names, type, key, file: this.#own, line: 0 });
    return 'new';
  }

  /** Records an accepted key. Each entry is one short append, so that parallel runs lose nothing. */
  record(target: SshTarget, key: Buffer): Promise<void> {
    const line = `${formatKnownHostsName(target.knownHostsHost, target.knownHostsPort)} ${readKeyType(key)} ${key.toString('base64')}\n`;
    const write = async () => {
      await mkdir(dirname(this.#own), { recursive: true, mode: 0o700 });
      const file = await open(this.#own, 'a+', 0o600);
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
        why: `${this.#own}: ${cause.message}`,
        next: [t`Make the file writable: ls -l ${quote(this.#own)}`],
        cause,
      });
    });
  }

  async #entries(target: SshTarget): Promise<KnownHostEntry[]> {
    const files = [...target.knownHostsFiles, this.#own];
    const read = files.map((path) => {
      const known = this.#files.get(path) ?? readEntries(path);
      this.#files.set(path, known);
      return known;
    });
    return [...(await Promise.all(read)).flat(), ...this.#accepted];
  }
}

/** A missing file counts as empty. An unreadable one is an error, since known hosts would look unknown. */
async function readEntries(path: string): Promise<KnownHostEntry[]> {
  try {
    return parseKnownHosts(await readFile(path, 'utf8'), path);
  } catch (thrown) {
    const cause = thrown as NodeJS.ErrnoException;
    if (cause.code === 'ENOENT' || cause.code === 'ENOTDIR') return [];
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

function createChangedError(target: SshTarget, type: string, offered: string, entry: KnownHostEntry): WizardError {
  const name = formatKnownHostsName(target.knownHostsHost, target.knownHostsPort);
  const why = t`The host presents ${type} ${offered}, but ${entry.file}:${entry.line} has ${entry.type} ${formatFingerprint(entry.key)}. Either the host was reinstalled or another machine is intercepting the connection.`;
  return createKeyError(target, 'changed', why, [
    t`Compare it with the key shown on the host’s console:`,
    getFingerprintCommand(type),
    t`Only if they match, remove the old key and run this again:`,
    `ssh-keygen -R ${quote(name)} -f ${quote(entry.file)}`,
  ]);
}

/** @param owner the entry that has the offered key under another name @param entry the target's previous entry */
function createMovedError(target: SshTarget, owner: KnownHostEntry, entry: KnownHostEntry): WizardError {
  const [known] = listPlainNames(owner);
  const why = t`The host presents the key that ${owner.file}:${owner.line} lists for ${known?.name ?? t`another host`}, so that host seems to have this address now.`;
  return createKeyError(target, 'changed', why, [
    t`Restore each host’s previous address (you can reserve it in your router’s DHCP settings).`,
    t`To keep the new address, update the profile, remove the old key and run this again:`,
    `ssh-keygen -R ${quote(formatKnownHostsName(target.knownHostsHost, target.knownHostsPort))} -f ${quote(entry.file)}`,
  ]);
}

/** As with ssh, no host is trusted while the list cannot be read. */
async function assertNotRevoked(target: SshTarget, key: Buffer): Promise<void> {
  const { revokedKeysFile: path } = target;
  if (path === undefined) return;
  let isListed: boolean;
  try {
    isListed = listsKey(await readFile(path), key);
  } catch (thrown) {
    const cause = thrown as Error;
    throw new WizardError('state', t`Cannot read the list of revoked host keys.`, {
      host: target.host,
      why: t`${cause.message}. Your SSH configuration refers to this file (RevokedHostKeys ${path}), and ssh will not trust any host without it.`,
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

const createUnknownError = (target: SshTarget, type: string, offered: string): WizardError =>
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

const getFingerprintCommand = (type: string): string => {
  const name = type.startsWith('ecdsa') ? 'ecdsa' : type.replace(/^ssh-/, '').replace(/[^a-z0-9]/g, '');
  return `ssh-keygen -lf /etc/ssh/ssh_host_${name}_key.pub`;
};
