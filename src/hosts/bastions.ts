/** Connections through bastions (ProxyJump). All hosts behind a bastion share one connection to it. */

import type { Client } from 'ssh2';
import { asWizardError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { DIRECT, openConnection, type Route, type Session } from './connection.ts';
import { dialThrough } from './dial.ts';
import { formatEndpoint, parseHop, resolveTarget, type SshTarget, type TargetOptions } from './ssh-target.ts';

/** An open connection. `release` gives up its share of the bastions in front of it. */
interface Connected {
  client: Client;
  release: () => Promise<void>;
}

interface Bastion {
  connected: Promise<Connected>;
  /** How many connections go through it. */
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
    const nearestBastion = chain.at(-1);
    if (nearestBastion === undefined)
      return { client: await openConnection(target, this.#session, DIRECT), release: async () => undefined };
    const bastion = this.#share(nearestBastion, chain.slice(0, -1));
    const release = runOnce(bastion.release);
    try {
      const { client } = await bastion.connected.catch((thrown: unknown) => {
        throw toHostError(target, nearestBastion.host, asWizardError(thrown));
      });
      const route: Route = {
        bastion: nearestBastion.host,
        dial: (hostname, port, limits) => dialThrough(client, hostname, port, limits.timeoutMs, limits.signal),
      };
      return { client: await openConnection(target, this.#session, route), release };
    } catch (thrown) {
      await release();
      throw thrown;
    }
  }

  /** Opens the connection to a bastion, or joins the open one. It closes when its last user has released it. */
  #share(target: SshTarget, chain: readonly SshTarget[]): Bastion {
    const key = [...chain, target].map((each) => `${each.user}@${formatEndpoint(each)}`).join(',');
    const existing = this.#bastions.get(key);
    if (existing) {
      existing.users++;
      return existing;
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
  let previousTarget = target;
  let remainingHops = [...target.jump];
  for (let hop = remainingHops.pop(); hop !== undefined; hop = remainingHops.pop()) {
    const hopSettings = parseHop(hop);
    const bastion = await resolveTarget(hop, hopSettings.host, hopSettings, options);
    // `Host *` with a ProxyJump matches the bastion, too, which is not reached through itself.
    if (isSameLogin(bastion, previousTarget)) break;
    if (isSameLogin(bastion, target) || chain.some((each) => isSameLogin(each, bastion)))
      throw createLoopError(target, hop);
    chain.unshift(bastion);
    previousTarget = bastion;
    // As with ssh -J, only the first bastion of a chain uses its own ProxyJump.
    if (remainingHops.length === 0) remainingHops = [...bastion.jump];
  }
  return chain;
}

const isSameLogin = (one: SshTarget, other: SshTarget): boolean =>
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
