/** Connections through bastions (ProxyJump). All hosts behind a bastion share one connection to it. */

import type { Client } from 'ssh2';
import { asWizardError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { DIRECT, openConnection, type Route, type Session } from './connection.ts';
import { dialThrough } from './dial.ts';
import { formatEndpoint, parseHop, resolveTarget, type SshTarget, type TargetOptions } from './ssh-target.ts';

interface Connected {
  client: Client;
  release: () => Promise<void>;
}

interface Bastion {
  connected: Promise<Connected>;
  users: number;
  release: () => Promise<void>;
}

export class BastionPool {
  readonly #session: Session;
  readonly #bastions = new Map<string, Bastion>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** @param chain the bastions in front of the target; empty for a direct connection */
  async connect(target: SshTarget, chain: readonly SshTarget[]): Promise<Connected> {
    const last = chain.at(-1);
    if (last === undefined)
      return { client: await openConnection(target, this.#session, DIRECT), release: async () => undefined };
    const bastion = this.#share(last, chain.slice(0, -1));
    const release = runOnce(bastion.release);
    try {
      const { client } = await bastion.connected.catch((thrown: unknown) => {
        throw toHostError(target, last.host, asWizardError(thrown));
      });
      const route: Route = {
        bastion: last.host,
        dial: (hostname, port, limits) => dialThrough(client, hostname, port, limits.timeoutMs, limits.signal),
      };
      return { client: await openConnection(target, this.#session, route), release };
    } catch (thrown) {
      await release();
      throw thrown;
    }
  }

  /** The connection to a bastion closes with its last user. */
  #share(target: SshTarget, chain: readonly SshTarget[]): Bastion {
    const key = [...chain, target].map((each) => `${each.user}@${formatEndpoint(each)}`).join(',');
    const known = this.#bastions.get(key);
    if (known) {
      known.users++;
      return known;
    }
    const connected = this.connect(target, chain);
    const bastion: Bastion = {
      connected,
      users: 1,
      release: async () => {
        if (--bastion.users > 0) return;
        this.#bastions.delete(key);
        const opened = await connected.catch(() => undefined); // its users have reported the failure
        opened?.client.end();
        await opened?.release();
      },
    };
    this.#bastions.set(key, bastion);
    return bastion;
  }
}

/** Bastions in the order of connection. @throws WizardError `bad-input` for a loop */
export async function listBastions(target: SshTarget, options: TargetOptions): Promise<SshTarget[]> {
  const chain: SshTarget[] = [];
  let behind = target;
  let jump = [...target.jump];
  for (let hop = jump.pop(); hop !== undefined; hop = jump.pop()) {
    const named = parseHop(hop);
    const bastion = await resolveTarget(hop, named.host, named, options);
    // `Host *` with a ProxyJump matches the bastion, too, which is not reached through itself.
    if (isSame(bastion, behind)) break;
    if (isSame(bastion, target) || chain.some((each) => isSame(each, bastion))) throw createLoopError(target, hop);
    chain.unshift(bastion);
    behind = bastion;
    // As with ssh -J, only the first bastion of a chain uses its own ProxyJump.
    if (jump.length === 0) jump = [...bastion.jump];
  }
  return chain;
}

const isSame = (one: SshTarget, other: SshTarget): boolean =>
  one.hostname === other.hostname && one.port === other.port && one.user === other.user;

function createLoopError(target: SshTarget, hop: string): WizardError {
  return new WizardError('bad-input', t`The bastions for ${target.host} form a loop.`, {
    host: target.host,
    why: t`${hop} appears twice in the route.`,
    next: [t`Correct ProxyJump in ~/.ssh/config, or ssh.jump in the profile.`],
  });
}

/** Turns a bastion's error into that of a host behind it. */
function toHostError(target: SshTarget, bastion: string, error: WizardError): WizardError {
  const details = { ...error, host: target.host, cause: error };
  return new WizardError(error.code, t`${target.host} is behind ${bastion}: ${error.message}`, details);
}

function runOnce(task: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () => {
    done ??= task();
    return done;
  };
}
