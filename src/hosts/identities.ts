/**
 * Finds the SSH keys with which to log in, in files and in the agent. Each file is read once for all hosts, and an
 * encrypted key is decrypted only after a host has accepted its public key.
 */

import type { BaseAgent, ParsedKey } from 'ssh2';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { quotePath } from '../base/quote.ts';
import { readFileOrPipe, readRegularFile, type UnreadableFileError } from '../base/regular-file.ts';
import type { PromptQueue } from './prompter.ts';
import { type SshTarget, WINDOWS_AGENT } from './ssh-target.ts';

export type Ssh2 = typeof import('ssh2');

export interface Identity {
  /** For messages: the file's path or "agent key COMMENT". */
  label: string;
  /** May ask for a passphrase if the file does not have its public key in clear text. */
  publicKey(): Promise<ParsedKey | undefined>;
  /** May ask for a passphrase. @throws Error */
  sign(data: Buffer, hash: string | undefined): Promise<Buffer>;
}

type KeyFile =
  | { state: 'private'; key: ParsedKey }
  | { state: 'encrypted'; key: ParsedKey | undefined; data: Buffer }
  | { state: 'public'; key: ParsedKey }
  // `ssh-only`: a key in a format that ssh reads and ssh2 does not.
  | { state: 'missing' | 'broken' | 'ssh-only'; why: string };

/**
 * PKCS#8, and OpenSSH's format encrypted with ChaCha20, which ssh2 takes for a wrong passphrase. The Base64 is
 * "openssh-key-v1" and the cipher's name.
 */
const SSH_ONLY_FORMAT = /BEGIN (?:ENCRYPTED )?PRIVATE KEY|b3BlbnNzaC1rZXktdjEAAAAAHWNoYWNoYTIw/;
const AGENT_TIMEOUT_MS = 5_000;
const PASSPHRASE_TRIES = 3;
/** With UseKeychain, ssh never asks, so the user may have forgotten the passphrase. A reboot empties the agent. */
const KEYCHAIN_HINT = {
  text: t`Saved in your Keychain? Load it, then start again:`,
  command: 'ssh-add --apple-load-keychain',
};

export class Identities {
  readonly #ssh2: Ssh2;
  readonly #prompter: PromptQueue;
  readonly #files = new Map<string, Promise<KeyFile>>();
  readonly #unlocked = new Map<string, Promise<ParsedKey | undefined>>();

  constructor(ssh2: Ssh2, prompter: PromptQueue) {
    this.#ssh2 = ssh2;
    this.#prompter = prompter;
  }

  /**
   * Lists keys in the order of attempts: named files, default files, then the agent's other keys (sshd gives up after MaxAuthTries).
   * If the agent holds the key of a file, it signs, since it needs no passphrase.
   * @param notes gets unusable keys and why
   * @throws WizardError `authentication` if the profile names an unusable key
   */
  async listFor(target: SshTarget, notes: string[]): Promise<Identity[]> {
    const agent = target.agent === undefined ? undefined : this.#ssh2.createAgent(target.agent);
    const agentKeys = agent === undefined ? [] : await this.#listAgentKeys(agent, target.agent ?? '', notes);
    const identities: Identity[] = [];
    const listedKeys = new Set<string>();
    for (const { path, from } of target.identityFiles) {
      const file = await this.#loadFile(path);
      if ('why' in file) {
        reportUnusableFile(target, { path, from }, file, notes);
        continue;
      }
      // An encrypted file may not reveal its public key.
      const publicKey = file.key && encodePublicKey(file.key);
      if (publicKey !== undefined && listedKeys.has(publicKey)) continue;
      if (publicKey !== undefined) listedKeys.add(publicKey);
      const agentKey = agentKeys.find((key) => encodePublicKey(key) === publicKey);
      if (agent && agentKey) identities.push(createAgentIdentity(agent, agentKey, path));
      else if (file.state === 'public')
        notes.push(t`${path}: this is a public key, and the agent does not have its private key`);
      else identities.push(this.#createFileIdentity(path, file));
    }
    if (agent === undefined || target.identitiesOnly) return identities;
    const otherAgentIdentities = agentKeys
      .filter((key) => !listedKeys.has(encodePublicKey(key)))
      .map((key) => createAgentIdentity(agent, key, t`agent key ${cleanLine(key.comment || key.type)}`));
    return [...identities, ...otherAgentIdentities];
  }

  async hasSshOnlyKey({ identityFiles }: SshTarget): Promise<boolean> {
    const files = await Promise.all(identityFiles.map(({ path }) => this.#loadFile(path)));
    return files.some(({ state }) => state === 'ssh-only');
  }

  #createFileIdentity(path: string, file: Extract<KeyFile, { state: 'private' | 'encrypted' }>): Identity {
    const open = async () => (file.state === 'private' ? file.key : await this.#unlock(path, file.data));
    return {
      label: path,
      publicKey: async () => file.key ?? (await open()),
      sign: async (data, hash) => {
        const key = await open();
        if (key === undefined) throw new Error(t`${path} was not unlocked`);
        const signature: Buffer | Error = key.sign(data, hash);
        if (signature instanceof Error) throw signature;
        return signature;
      },
    };
  }

  #loadFile(path: string): Promise<KeyFile> {
    const file = this.#files.get(path) ?? this.#read(path);
    this.#files.set(path, file);
    return file;
  }

  async #read(path: string): Promise<KeyFile> {
    let data: Buffer;
    try {
      data = (await readFileOrPipe(path, MAX_BYTES.pem)).bytes;
    } catch (thrown) {
      const cause = thrown as UnreadableFileError;
      if (cause.failure === 'huge') return { state: 'broken', why: cause.message };
      const publicKey = await this.#readPublicKey(path);
      // The private key may be in the agent alone (a hardware key).
      if (publicKey) return { state: 'public', key: publicKey };
      return cause.failure === 'missing'
        ? { state: 'missing', why: t`no such file` }
        : { state: 'broken', why: cause.message };
    }
    const key = this.#parse(data);
    if (!(key instanceof Error)) return { state: key.isPrivateKey() ? 'private' : 'public', key };
    if (SSH_ONLY_FORMAT.test(data.toString('latin1')))
      return { state: 'ssh-only', why: t`only the ssh program reads this format` };
    if (/encrypted|passphrase/i.test(key.message)) {
      return { state: 'encrypted', key: this.#extractPublicKey(data) ?? (await this.#readPublicKey(path)), data };
    }
    return { state: 'broken', why: t`not a usable key (${cleanLine(key.message)})` };
  }

  #parse(data: Buffer, passphrase?: string): ParsedKey | Error {
    const parsed: ParsedKey | Error | ParsedKey[] = this.#ssh2.utils.parseKey(data, passphrase);
    return Array.isArray(parsed) ? (parsed[0] ?? new Error(t`contains no key`)) : parsed;
  }

  async #readPublicKey(path: string): Promise<ParsedKey | undefined> {
    // It is optional beside the private key.
    const file = await readRegularFile(`${path}.pub`, MAX_BYTES.pem).catch(() => undefined);
    const key = file && this.#parse(file.bytes);
    return key instanceof Error ? undefined : key;
  }

  /** OpenSSH's own format has the public key in clear text before the encrypted part (PROTOCOL.key). */
  #extractPublicKey(data: Buffer): ParsedKey | undefined {
    const body = /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]+?)-----END/.exec(data.toString('latin1'))?.[1];
    if (body === undefined) return undefined;
    const blob = Buffer.from(body, 'base64');
    let at = 'openssh-key-v1\0'.length;
    const readField = (): Buffer => {
      const start = at + 4;
      at = start + blob.readUInt32BE(at);
      return blob.subarray(start, at);
    };
    try {
      readField(); // cipher
      readField(); // key derivation
      readField(); // its options
      at += 4; // number of keys
      const key = this.#parse(Buffer.from(`${readTypeName(blob, at)} ${readField().toString('base64')}`));
      return key instanceof Error ? undefined : key;
    } catch (cause) {
      if (cause instanceof RangeError) return undefined; // truncated: reported when it is decrypted
      throw cause;
    }
  }

  /** Asks for the passphrase once for all hosts, at most three times. */
  #unlock(path: string, data: Buffer): Promise<ParsedKey | undefined> {
    const ask = async (): Promise<ParsedKey | undefined> => {
      let wrongPassphrase: string | undefined;
      for (let tries = 0; tries < PASSPHRASE_TRIES; tries++) {
        const question = {
          id: `key-passphrase:${path}`,
          kind: 'key-passphrase' as const,
          prompt: t`Passphrase for ${path}`,
          ...(process.platform === 'darwin' && { hint: KEYCHAIN_HINT }),
        };
        const passphrase = await this.#prompter.secret(question, wrongPassphrase);
        if (passphrase === undefined) return undefined;
        const key = this.#parse(data, passphrase);
        if (!(key instanceof Error)) {
          // The id also stands for the account, so that the passphrase is not offered as a host's password.
          this.#prompter.rememberAccepted(question.id, question.id, path, passphrase);
          return key;
        }
        wrongPassphrase = passphrase;
      }
      return undefined;
    };
    const unlocked = this.#unlocked.get(path) ?? ask();
    this.#unlocked.set(path, unlocked);
    return unlocked;
  }

  async #listAgentKeys(agent: BaseAgent, socket: string, notes: string[]): Promise<ParsedKey[]> {
    let timer: NodeJS.Timeout | undefined;
    try {
      const keys = await new Promise<readonly unknown[]>((resolve, reject) => {
        timer = setTimeout(() => reject(new Error(t`not responding`)), AGENT_TIMEOUT_MS);
        agent.getIdentities((error, found) => (error ? reject(error) : resolve(found ?? [])));
      });
      return keys.flatMap((key) => {
        const parsed = this.#ssh2.utils.parseKey(key as Buffer);
        return parsed instanceof Error ? [] : [parsed];
      });
    } catch (error) {
      // On Windows the agent is off by default, so its absence is not worth a note.
      if (socket !== WINDOWS_AGENT || (error as NodeJS.ErrnoException).code !== 'ENOENT')
        notes.push(t`SSH agent ${socket}: ${cleanLine((error as Error).message)}`);
      return [];
    } finally {
      clearTimeout(timer);
    }
  }
}

const encodePublicKey = (key: ParsedKey): string => key.getPublicSSH().toString('base64');

/** A key from the profile must be usable. Other keys only get a note, except a missing default key, which is normal. */
function reportUnusableFile(
  target: SshTarget,
  { path, from }: SshTarget['identityFiles'][number],
  { state, why }: Extract<KeyFile, { why: string }>,
  notes: string[],
): void {
  if (from === 'profile' && state !== 'ssh-only') throw createKeyError(target, path, why);
  if (from === 'config' || state !== 'missing') notes.push(`${path}: ${why}`);
}

function createAgentIdentity(agent: BaseAgent, key: ParsedKey, label: string): Identity {
  return {
    label,
    publicKey: async () => key,
    sign: (data, hash) =>
      new Promise((resolve, reject) => {
        const options = hash === undefined ? {} : { hash: hash as 'sha1' | 'sha256' | 'sha512' };
        agent.sign(key, data, options, (error, signature) => {
          if (error || !signature) reject(error ?? new Error(t`the agent returned no signature`));
          else resolve(signature);
        });
      }),
  };
}

/** Reads the type name of the key blob at an offset. The blob's length and the name's length, 4 bytes each, come first. */
const readTypeName = (blob: Buffer, at: number): string =>
  blob.toString('latin1', at + 8, at + 8 + blob.readUInt32BE(at + 4));

function createKeyError(target: SshTarget, path: string, why: string): WizardError {
  return new WizardError('authentication', t`Cannot use the key file ${path} for ${target.host}.`, {
    host: target.host,
    step: 'reading the SSH key',
    why,
    next: [
      t`Correct ssh.identityFile in the profile, or make sure the file is a private key that you can read:`,
      `ls -l ${quotePath(path)}`,
    ],
  });
}
