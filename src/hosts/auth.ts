/** SSH authentication: keys, then password, then keyboard-interactive, as far as the host offers them. */

import type { AnyAuthMethod, AuthenticationType, BaseAgent, KeyboardInteractiveAuthMethod, ParsedKey } from 'ssh2';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { isPowerShell, quoteForPowerShell } from '../base/system.ts';
import type { Identity, Ssh2 } from './identities.ts';
import type { PromptQueue } from './prompter.ts';
import { formatEndpoint, formatSshCommand, type SshTarget } from './ssh-target.ts';

const TRIES = 3;

/** Runs a user prompt while the host timeout is paused. */
export type PauseTimeout = <T>(task: () => Promise<T>) => Promise<T>;

export interface LoginSession {
  ssh2: Ssh2;
  prompter: PromptQueue;
  /** From the environment or a file, so the user is not asked, and all hosts can log in at once. */
  isPasswordPreset: boolean;
}

/** Identifies the login password among the accepted secrets. */
export const formatPasswordId = (target: SshTarget): string => `ssh-password:${target.user}@${formatEndpoint(target)}`;

/** The state of one login. ssh2 calls `next` for a method to try, again after each refusal. */
export class Login {
  /** Attempts, for the error: "key ~/.ssh/id_ed25519", "password". */
  readonly tried: string[] = [];
  readonly #ssh2: Ssh2;
  readonly #target: SshTarget;
  readonly #prompter: PromptQueue;
  readonly #pauseTimeout: PauseTimeout;
  readonly #identities: Identity[];
  /** Labels of all keys, including those that were tried and so removed from `#identities`. */
  readonly #keyLabels: readonly string[];
  #hasTriedNone = false;
  readonly #isPasswordPreset: boolean;
  /** Resolves when it is this host's turn to ask for the password. */
  #passwordTurn: Promise<void> | undefined;
  #password: string | undefined;
  #passwordTries = 0;
  #keyboardTries = 0;
  /** The host asked for more than the password, such as a one-time code. */
  #hasExtraPrompts = false;
  /** The authentication methods that the host offers. */
  #methods: readonly string[] = [];
  /**
   * A key has just signed. If `next` is called after that, the host refused the signature or requires a second method
   * (AuthenticationMethods).
   */
  #hasJustSigned = false;

  /** Resolves when this login has succeeded or failed. */
  readonly #ended: Promise<void>;
  /** The connection calls this to resolve `#ended`. */
  readonly end: () => void;

  constructor(
    { ssh2, prompter, isPasswordPreset }: LoginSession,
    target: SshTarget,
    identities: readonly Identity[],
    pauseTimeout: PauseTimeout,
  ) {
    let end = (): void => undefined;
    this.#ended = new Promise((resolve) => {
      end = resolve;
    });
    this.end = end;
    this.#isPasswordPreset = isPasswordPreset;
    this.#ssh2 = ssh2;
    this.#target = target;
    this.#identities = [...identities];
    this.#keyLabels = identities.map(({ label }) => label);
    this.#prompter = prompter;
    this.#pauseTimeout = pauseTimeout;
  }

  /** The next method for ssh2's authHandler; false if none is left. */
  async next(methodsLeft: readonly AuthenticationType[] | null): Promise<AnyAuthMethod | false> {
    const username = this.#target.user;
    // The method "none" makes the host list its methods. It is repeated after a signature, because ssh2 drops that list
    // then.
    if (!this.#hasTriedNone || this.#hasJustSigned) {
      this.#hasTriedNone = true;
      this.#hasJustSigned = false;
      return { type: 'none', username };
    }
    if (methodsLeft) this.#methods = methodsLeft;
    const offers = (method: string) => this.#methods.includes(method);
    const identity = offers('publickey') ? this.#identities.shift() : undefined;
    if (identity) {
      this.tried.push(t`key ${identity.label}`);
      return {
        type: 'agent',
        username,
        agent: createOneKeyAgent(this.#ssh2, {
          label: identity.label,
          publicKey: async () => {
            const key = await this.#pauseTimeout(() => identity.publicKey());
            // The excluded key is withheld to test whether the user can log in without that key.
            return key?.getPublicSSH().toString('base64') === this.#target.excludedKey ? undefined : key;
          },
          sign: async (data, hash) => {
            try {
              const signature = await this.#pauseTimeout(() => identity.sign(data, hash));
              this.#hasJustSigned = true;
              return signature;
            } catch (thrown) {
              this.tried.push(cleanLine((thrown as Error).message));
              throw thrown;
            }
          },
        }),
      };
    }
    // If the user has a key that only the ssh program can use, this login ends without a prompt, and connect.ts tries
    // that program first.
    const { prompts } = this.#target;
    if (prompts && (offers('password') || offers('keyboard-interactive')) && (await prompts.hasSshOnlyKey())) {
      prompts.areHeldBack = true;
      return false;
    }
    if (offers('password') || offers('keyboard-interactive'))
      await this.#pauseTimeout(async () => this.#target.beforePassword?.());
    if (offers('password') && this.#passwordTries < TRIES) {
      const password = await this.#askPassword();
      if (password !== undefined) {
        this.#passwordTries++;
        this.tried.push('password');
        return { type: 'password', username, password };
      }
      if (this.#passwordTries === 0) this.tried.push(t`password: none provided`);
      // The user gave no password, so the remaining attempts count as used.
      this.#passwordTries = TRIES;
    }
    // Once the password attempts are used up or declined, this method would only ask for the same password again.
    if (offers('keyboard-interactive') && this.#keyboardTries < TRIES && this.#passwordTries !== TRIES) {
      this.#keyboardTries++;
      this.tried.push('keyboard-interactive');
      return { type: 'keyboard-interactive', username, prompt: this.#answerKeyboardPrompts };
    }
    return false;
  }

  /** @param notes why keys could not be used @param detail ssh2's error message */
  createError(notes: readonly string[], detail?: string): WizardError {
    const { host, user, port, hostname } = this.#target;
    const hasTooManyTries = detail !== undefined && /too many authentication/i.test(detail);
    const triedText =
      this.tried.length > 0
        ? t`Tried: ${this.tried.map((each) => each.trim()).join('; ')}.`
        : t`No key, agent or password was available.`;
    const acceptsText = this.#methods.length > 0 ? t` The host accepts: ${cleanLine(this.#methods.join(', '))}.` : '';
    const unusableText = notes.length > 0 ? t` Not usable: ${notes.join('; ')}.` : '';
    const assumedUserText = this.#target.isUserAssumed
      ? t` ${user} is your username on this computer; it may be different on the host.`
      : '';
    const file = this.#target.identityFiles.find(({ path }) => this.#keyLabels.includes(path));
    return new WizardError(
      'authentication',
      t`${host} (${formatEndpoint(this.#target)}) denied the login for ${user}.`,
      {
        host,
        step: t`logging in`,
        why: `${hasTooManyTries ? t`The host disconnected after too many keys were tried (MaxAuthTries). ` : ''}${triedText}${acceptsText}${unusableText}${assumedUserText}`,
        next: [
          ...(this.#target.isUserAssumed
            ? [t`Put the remote username before the address, as in pi@${hostname}; in a profile: ssh: { user: pi }`]
            : []),
          ...(hasTooManyTries
            ? [
                t`Specify the correct key: ssh: { identityFile: … } in the profile, with "IdentitiesOnly yes" in ~/.ssh/config.`,
              ]
            : []),
          ...(this.#keyLabels.length === 0
            ? [t`To log in without a password, generate a key and copy it to the host:`, 'ssh-keygen -t ed25519']
            : [t`Copy your public key to the host:`]),
          formatKeyCopy(file?.path, port, `${user}@${hostname}`),
          t`or try ssh directly:`,
          formatSshCommand(this.#target),
        ],
      },
    );
  }

  async #askPassword(): Promise<string | undefined> {
    const { user, hostname, port, answerKeyOffer } = this.#target;
    const host = this.#hostLabel;
    const endpoint = formatEndpoint(this.#target);
    const question = {
      id: this.#passwordId,
      kind: 'ssh-password' as const,
      prompt:
        host === hostname
          ? t`Password for ${user} on ${port === 22 ? host : endpoint}`
          : t`Password for ${user} on ${host} (${endpoint})`,
      // With this callback, the prompt offers to install an SSH key. That helps only if the host accepts keys.
      ...(answerKeyOffer && this.#methods.includes('publickey') && { answerKeyOffer }),
    };
    this.#password = await this.#pauseTimeout(async () => {
      if (!this.#isPasswordPreset) await this.#waitForTurn();
      // An earlier password of this login was rejected. It may still be right if it was sent with a one-time code.
      const rejectedPassword = this.#password;
      const mayBeRight = this.#hasExtraPrompts;
      return this.#prompter.secret(question, rejectedPassword, this.#account, mayBeRight);
    });
    return this.#password;
  }

  /**
   * Joins the queue of logins with this user name, and holds up the later ones until this login has ended. Only then is
   * its password known to be right, so that it can be offered for the next host.
   */
  #waitForTurn(): Promise<void> {
    this.#passwordTurn ??= new Promise((begin) => {
      void this.#prompter.searchInTurn(this.#account, () => {
        begin();
        return this.#ended;
      });
    });
    return this.#passwordTurn;
  }

  /** Call after a successful login, which proves the password, if one was used. */
  rememberPassword(): void {
    if (this.#password !== undefined)
      this.#prompter.rememberAccepted(this.#passwordId, this.#account, this.#hostLabel, this.#password);
  }

  /** A member without a profile is named after its endpoint, whose port has nothing to do with the login. */
  get #hostLabel(): string {
    const { host, hostname } = this.#target;
    return host.startsWith(`${hostname}:`) || host.startsWith(`[${hostname}]:`) ? hostname : host;
  }

  get #passwordId(): string {
    return formatPasswordId(this.#target);
  }

  /**
   * Groups the hosts for which the same password is offered. The prefix keeps it apart from the sudo password, which
   * may differ.
   */
  get #account(): string {
    return `ssh ${this.#target.user}`;
  }

  /** PAM's usual "Password:" is the password. Other answers, such as one-time codes, are never kept. */
  readonly #answerKeyboardPrompts: KeyboardInteractiveAuthMethod['prompt'] = (
    _name,
    instructions,
    _language,
    prompts,
    finish,
  ) => {
    const reply = async (): Promise<string[]> => {
      const answers: string[] = [];
      for (const { prompt } of prompts) {
        const text = cleanLine(prompt.trim());
        // Matches "Password:", "Password for pi@host:" and "(pi@host) Password:".
        if (/^(\([^)]*\) ?)?password( for [^:]*)?:?$/i.test(text)) answers.push((await this.#askPassword()) ?? '');
        else {
          this.#hasExtraPrompts = true;
          const instructionsText = instructions.trim() === '' ? '' : ` (${cleanLine(instructions.trim())})`;
          const question = {
            id: `keyboard:${this.#target.user}@${formatEndpoint(this.#target)}:${text}`,
            kind: 'keyboard-interactive' as const,
            prompt: `${this.#target.host}: ${text}${instructionsText}`,
          };
          const isRetry = this.#keyboardTries > 1;
          answers.push((await this.#pauseTimeout(() => this.#prompter.oneTimeSecret(question, isRetry))) ?? '');
        }
      }
      // Without an answer there is no second attempt, which could count towards a lockout.
      if (answers.every((answer) => answer === '')) this.#keyboardTries = TRIES;
      return answers;
    };
    reply().then(finish, () => finish([]));
  };
}

/** Presents one key as an agent, so that ssh2 offers the public key first and asks for a passphrase only if the host accepts it. */
function createOneKeyAgent(ssh2: Ssh2, identity: Identity): BaseAgent {
  class OneKeyAgent extends ssh2.BaseAgent<ParsedKey> {
    override getIdentities(callback: (error?: Error | null, keys?: ParsedKey[]) => void): void {
      identity.publicKey().then(
        (key) => callback(null, key ? [key] : []),
        (error: Error) => callback(error),
      );
    }
    override sign(
      _key: ParsedKey,
      data: Buffer,
      options: { hash?: string } | ((error?: Error | null, signature?: Buffer) => void),
      callback?: (error?: Error | null, signature?: Buffer) => void,
    ): void {
      const done = typeof options === 'function' ? options : callback;
      const hash = typeof options === 'function' ? undefined : options.hash;
      identity.sign(data, hash).then(
        (signature) => done?.(null, signature),
        (error: Error) => done?.(error),
      );
    }
  }
  return new OneKeyAgent() as BaseAgent;
}

/** Puts a public key on a host. Windows has no ssh-copy-id. */
export function formatKeyCopy(key: string | undefined, port: number, login: string, jump?: string): string {
  const route = [...(jump === undefined ? [] : ['-o', `ProxyJump=${jump}`]), '-p', String(port)];
  if (!isPowerShell())
    return `ssh-copy-id ${quoteAll([...(key === undefined ? [] : ['-i', `${key}.pub`]), ...route, login])}`;
  const file = key === undefined ? '~\\.ssh\\id_ed25519.pub' : quoteForPowerShell(`${key}.pub`);
  return `Get-Content ${file} | ssh ${quoteAll(route)} ${quoteForPowerShell(login)} 'umask 77; mkdir -p .ssh; cat >>.ssh/authorized_keys'`;
}
