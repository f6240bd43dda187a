/** Passes the prompts of the ssh program to the user, as the questions that a login with ssh2 asks. */

import { constants } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readUtf8 } from '../base/regular-file.ts';
import ASKPASS from './askpass.sh';
import { formatPasswordId } from './auth.ts';
import { createUnknownError } from './host-keys.ts';
import type { PromptQueue } from './prompter.ts';
import { formatEndpoint, type SshTarget } from './ssh-target.ts';

// ssh begins a prompt that the host has worded with "(user@host)", so a host cannot imitate the first two.
const PASSPHRASE = /^Enter passphrase for key '(?<path>.+)': $/;
const HOST_KEY =
  /^The authenticity of host '(?<address>[^ ']+).*?\n(?<type>\S+) key fingerprint is:? (?<fingerprint>[\w:+/]+)/s;
const PASSWORD = /^(?:(?<login>\S+)'s password|\((?<pamLogin>\S+)\) Password): $/;

/** The prompts of one login. */
export class SshPrompts {
  readonly #folder: string;
  readonly #target: SshTarget;
  readonly #prompter: PromptQueue;
  /** The last answer to each question. If ssh asks again, it was wrong. */
  readonly #answers = new Map<string, { secret: string; account: string; owner: string }>();

  /** @param folder private to this login */
  constructor(folder: string, target: SshTarget, prompter: PromptQueue) {
    this.#folder = folder;
    this.#target = target;
    this.#prompter = prompter;
  }

  /** @returns the variables that make ssh prompt here */
  async install(): Promise<NodeJS.ProcessEnv> {
    const path = join(this.#folder, 'askpass');
    await writeFile(path, ASKPASS, { mode: 0o700 });
    return { SSH_ASKPASS: path, SSH_ASKPASS_REQUIRE: 'force' };
  }

  /** @returns whether ssh had a prompt open */
  async answerOpenPrompt(): Promise<boolean> {
    const path = join(this.#folder, 'prompt');
    const prompt = await readUtf8(path, MAX_BYTES.settings).catch(() => undefined);
    if (prompt === undefined) return false;
    await rm(path, { force: true });
    let answer: string | undefined;
    try {
      answer = await this.#ask(prompt);
    } finally {
      const flag = constants.O_WRONLY | constants.O_NONBLOCK;
      // If ssh has ended meanwhile, its own message says why.
      await writeFile(join(this.#folder, 'answer'), answer === undefined ? '\n' : `=${answer}\n`, { flag }).catch(
        () => undefined,
      );
    }
    return true;
  }

  /** Call after a successful login, which proves the answers. */
  rememberAnswers(): void {
    for (const [id, { secret, account, owner }] of this.#answers)
      this.#prompter.rememberAccepted(id, account, owner, secret);
  }

  async #ask(prompt: string): Promise<string | undefined> {
    const target = this.#target;
    const { host } = target;
    const { path } = PASSPHRASE.exec(prompt)?.groups ?? {};
    if (path !== undefined) {
      const id = `key-passphrase:${path}`;
      return this.#askSecret({ id, kind: 'key-passphrase', prompt: t`Passphrase for ${path}` }, id, path);
    }
    const { address, type = '', fingerprint = '' } = HOST_KEY.exec(prompt)?.groups ?? {};
    if (address !== undefined) {
      const key = { host, address, type: type.toLowerCase(), fingerprint };
      if (await this.#prompter.acceptHostKey(key)) return 'yes';
      throw createUnknownError(target, key.type, fingerprint);
    }
    await target.beforePassword?.();
    const secret = await this.#askLoginSecret(prompt);
    // ssh would go on with empty answers, which count towards a lockout.
    if (secret === undefined) throw new Error(t`password: none provided`);
    return secret;
  }

  #askLoginSecret(prompt: string): Promise<string | undefined> {
    const target = this.#target;
    const { host, user, hostname } = target;
    const { login, pamLogin } = PASSWORD.exec(prompt)?.groups ?? {};
    // A jump host must not get the target's password.
    if ((login ?? pamLogin) === `${user}@${hostname}`) {
      const text = t`Password for ${user} on ${host} (${formatEndpoint(target)})`;
      return this.#askSecret({ id: formatPasswordId(target), kind: 'ssh-password', prompt: text }, `ssh ${user}`, host);
    }
    const text = `${host}: ${cleanLine(prompt.trim())}`;
    return this.#prompter.oneTimeSecret({ id: `keyboard:${text}`, kind: 'keyboard-interactive', prompt: text }, false);
  }

  async #askSecret(question: Parameters<PromptQueue['secret']>[0], account: string, owner: string) {
    const secret = await this.#prompter.secret(question, this.#answers.get(question.id)?.secret, account);
    if (secret !== undefined) this.#answers.set(question.id, { secret, account, owner });
    return secret;
  }
}
