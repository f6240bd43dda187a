/**
 * Tests whether Vault accepts a login's secret, while a plan is made.
 *
 * Guard: a test neither uses a login up nor locks it. A secret ID that may have a use limit is not tried, and is
 * reported as `limited`. A refused secret is not tried again for an hour. Every plan with `renewOnHosts` passes this.
 */

import { WizardError } from '../../../base/errors.ts';
import { withTimeout } from '../../../base/parallel.ts';
import type { LoginState } from '../../../plan/input.ts';
import type { SourceOptions } from '../../types.ts';
import { VaultClient } from '../client.ts';
import { WrongSecretError } from '../errors.ts';
import { getVariable, listIdentities, type VaultProfile } from '../identity.ts';
import { Logins } from '../logins.ts';
import { isReusableSecretId } from '../prepare/write-credentials.ts';
import { digestSecret, isPreparedByWizard, readLoginRecord, updateLoginRecord } from './record.ts';

/**
 * How long a refused secret is not tried again. Vault locks a login after five failures, and forgets them after 15
 * minutes without one.
 */
const RETRY_MS = 3_600_000;
/** A plan that signs nothing should not wait for a Vault that is down. */
const TIMEOUT_MS = 5000;

type Options = Pick<SourceOptions, 'profile' | 'state' | 'interaction' | 'signal' | 'now'>;

export class LoginTests {
  readonly #options: Options;
  readonly #vault: VaultProfile;
  readonly #results = new Map<string, Promise<LoginState>>();
  /** The secrets that hosts have and Vault accepts, by host. */
  readonly working = new Map<string, string>();

  constructor(options: Options, vault: VaultProfile) {
    this.#options = options;
    this.#vault = vault;
  }

  /**
   * Tests the login that is installed on a host.
   * @param login the content of the host's file. Only its secret is used, so that a host cannot cause failed logins
   * under another name
   */
  async testHost(host: string, login: string): Promise<LoginState> {
    const secret = readSecret(login, this.#vault.auth === 'approle' ? 'secret_id' : 'password');
    if (secret === undefined) return 'refused';
    const result = await this.test(host, secret);
    if (result === 'works') this.working.set(host, secret);
    if (result !== 'limited') return result;
    // A secret that cannot be tested still counts as refused if the saved login record shows that another one has
    // replaced it.
    const replacementDigest = (await readLoginRecord(this.#options.state)).replaced[host];
    return replacementDigest === undefined || replacementDigest === digestSecret(host, secret) ? result : 'refused';
  }

  /** Each secret is tried once in a run. @throws WizardError `interrupted` */
  test(subject: string, secret: string): Promise<LoginState> {
    const key = `${subject}\n${secret}`;
    const result = this.#results.get(key) ?? this.#test(subject, secret);
    this.#results.set(key, result);
    return result;
  }

  /**
   * Removes the saved notes that this secret was refused and that the host's secret was replaced. Call it when Vault
   * has accepted the secret, and the host is about to get it.
   */
  recordDelivery(host: string, secret: string): Promise<void> {
    return updateLoginRecord(this.#options.state, ({ refused, replaced }) => {
      delete refused[digestSecret(host, secret)];
      delete replaced[host];
    });
  }

  async #test(subject: string, secret: string): Promise<LoginState> {
    const { profile, state, now } = this.#options;
    if (this.#vault.auth === 'approle') {
      // A secret ID is tried only if the wizard created it without a use limit.
      // Only an administrator can read how many uses a secret ID has left.
      const isReusable = isReusableSecretId(secret) && (await isPreparedByWizard(profile.name, state));
      if (!isReusable) return 'limited';
    }
    const digest = digestSecret(subject, secret);
    const isRecent = (at = 0) => Math.abs(now() - at) < RETRY_MS;
    if (isRecent((await readLoginRecord(state)).refused[digest])) return 'refused';
    const result = await this.#logIn(subject, secret);
    if (result === 'refused')
      await updateLoginRecord(state, (record) => {
        const recentRefusals = Object.entries(record.refused).filter(([, at]) => isRecent(at));
        record.refused = { ...Object.fromEntries(recentRefusals), [digest]: now() };
      });
    return result;
  }

  async #logIn(subject: string, secret: string): Promise<LoginState> {
    const { profile, interaction, signal, now } = this.#options;
    const client = new VaultClient(this.#vault, { signal: withTimeout(signal, TIMEOUT_MS), now });
    const given = { byVariable: { [getVariable(this.#vault.auth, subject)]: secret } };
    const sources = { profile: profile.name, origin: client.origin, given, environment: {}, interaction };
    const logins = new Logins(client, sources);
    try {
      for (const identity of listIdentities(this.#vault, [subject], given.byVariable)) await logins.open(identity);
      return 'works';
    } catch (thrown) {
      if (signal.aborted || !(thrown instanceof WizardError)) throw thrown;
      return thrown instanceof WrongSecretError ? 'refused' : 'unknown';
    } finally {
      await logins.close();
      await client.close();
    }
  }
}

function readSecret(login: string, field: string): string | undefined {
  try {
    const secret: unknown = JSON.parse(login)[field];
    return typeof secret === 'string' && secret !== '' ? secret : undefined;
  } catch {
    return undefined;
  }
}
