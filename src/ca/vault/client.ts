/** Client of Vault’s HTTP API: one server, reused connections, timeouts. Ignores proxies of the environment. */

import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { createInterruptedError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { pause } from '../../base/parallel.ts';
import { registerSecret } from '../../base/secrets/known.ts';
import { readSystemCas } from '../../state/system-cas.ts';
import { createNotVaultError, toConnectionError } from './connection-errors.ts';
import { Consistency, findNewCa, findTemporaryError } from './consistency.ts';
import { createResponseError, type RequestContext, VaultError } from './errors.ts';
import {
  type ParsedResponse,
  parseResponse,
  StaleConnectionError,
  sendRequest,
  type VaultTimeouts,
} from './http-request.ts';
import type { VaultResponse } from './response.ts';
import { readTrustedCas } from './trusted-cas.ts';

const MAX_REDIRECTS = 3;
/** Number of retries before a wait is reported. */
const SILENT_RETRIES = 3;
const MAX_CONNECTIONS = 8;
/** Milliseconds for revoking a token after the run. */
const REVOKE_TIMEOUT_MS = 3000;
const TIMEOUTS: VaultTimeouts = { connect: 10_000, request: 30_000 };

export interface VaultSettings {
  /** `https://vault.home:8200`; may have a path before `/v1`. */
  address: string;
  caFile?: string;
  namespace?: string;
}

export interface ClientOptions {
  signal: AbortSignal;
  /** The profile as an argument of commands in errors, quoted. */
  profileArg?: string;
  /** Epoch milliseconds. */
  now(): number;
  timeouts?: Partial<VaultTimeouts>;
  /** Tells the user why a request takes long. */
  report?(text: string): void;
}

export interface RequestOptions extends Omit<RequestContext, 'namespace' | 'authenticated'> {
  /** Below `/v1/`, and already escaped by `buildPath`. */
  path: string;
  /** A secret; sent to this client’s origin only. */
  token?: string;
  body?: Readonly<Record<string, unknown>>;
  /** Ignores the profile’s namespace, as sys/health requires. */
  isRootNamespace?: boolean;
  /** Statuses of 400 and above that are returned instead of thrown. */
  accept?: readonly number[];
  /** Sends the request once, with a short timeout, even after an interruption: for revoking a token. */
  isFinal?: boolean;
}

export class VaultClient {
  /** Scheme, host and port. */
  readonly origin: string;
  readonly namespace: string | undefined;
  readonly profileArg: string;
  readonly #base: URL;
  readonly #settings: VaultSettings;
  readonly #options: ClientOptions;
  #agent: Promise<HttpAgent> | undefined;
  readonly #consistency = new Consistency();
  readonly #cachedResponses = new Map<string, Promise<VaultResponse>>();

  constructor(settings: VaultSettings, options: ClientOptions) {
    this.#base = new URL(settings.address);
    this.#settings = settings;
    this.#options = options;
    this.origin = this.#base.origin;
    this.profileArg = options.profileArg ?? 'PROFILE';
    this.namespace = settings.namespace?.replace(/^\/+|\/+$/g, '') || undefined;
  }

  get isPlainHttp(): boolean {
    return this.#base.protocol === 'http:';
  }

  /**
   * Retries transient failures such as a rate limit; follows redirects within the same origin.
   * @throws VaultError for connection errors, and for statuses of 400 and above that are not accepted; WizardError
   *   `interrupted`
   */
  async request(options: RequestOptions): Promise<VaultResponse> {
    let url = new URL(`${this.#base.pathname.replace(/\/+$/, '')}/v1/${options.path}`, this.#base);
    // Vault accepts both forms (HTTP API, "Transport"); proxies and Node’s parser may not know the method LIST.
    if (options.method === 'LIST') url.searchParams.set('list', 'true');
    let [retries, redirects] = [0, 0];
    for (;;) {
      const answer = await this.#sendOnce(url, options);
      if (answer.location !== undefined) {
        url = this.#resolveRedirect(url, answer.location, redirects++);
        continue;
      }
      this.#consistency.learn(options, answer);
      const isAccepted = answer.status < 400 || options.accept?.includes(answer.status) === true;
      // Even an accepted status is retried if a standby lags behind, or if the CA is too new to sign.
      const retryPolicy =
        this.#consistency.findLag(options.path, answer) ??
        findNewCa(answer) ??
        (isAccepted ? undefined : findTemporaryError(answer));
      const pauseMs = options.isFinal ? undefined : retryPolicy?.pauses[retries];
      // No policy applies, or its retries are used up.
      if (retryPolicy === undefined || pauseMs === undefined) {
        if (isAccepted || options.isFinal) return answer;
        throw this.createError(answer, options);
      }
      if (retries === SILENT_RETRIES)
        this.#options.report?.(t`Vault at ${this.origin} ${retryPolicy.reason}; retrying.`);
      await pause(Math.max(pauseMs, answer.retryMs ?? 0), this.#options.signal);
      retries += 1;
    }
  }

  /** Like {@link request}, but a successful response is cached for the rest of the run. */
  read(options: RequestOptions): Promise<VaultResponse> {
    const key = JSON.stringify([options.token, options.method, options.path, options.body]);
    const cached = this.#cachedResponses.get(key);
    if (cached !== undefined) return cached;
    const answer = this.request(options);
    this.#cachedResponses.set(key, answer);
    const forget = () => this.#cachedResponses.delete(key);
    answer.then(({ status }) => {
      if (status >= 400) forget();
    }, forget);
    return answer;
  }

  /** Clears the cache of {@link read}. Call it after a change in Vault. */
  forgetAnswers(): void {
    this.#cachedResponses.clear();
  }

  /** Closes all connections; running requests fail. */
  async close(): Promise<void> {
    (await this.#agent?.catch(() => undefined))?.destroy();
  }

  /** The error that explains a response with a status of 400 or above. */
  createError(answer: VaultResponse, { path, token, isRootNamespace, ...request }: RequestOptions): VaultError {
    const namespace = isRootNamespace ? undefined : this.namespace;
    const context = { ...request, path: decodeURIComponent(path), namespace, authenticated: token !== undefined };
    return createResponseError(answer, context, this.origin);
  }

  /** The URL to which a redirect leads. Another origin is refused, because it would receive the token. */
  #resolveRedirect(from: URL, location: string, redirects: number): URL {
    let to: URL;
    try {
      to = new URL(location, from);
    } catch {
      throw createNotVaultError(from, t`It redirects to an invalid URL.`);
    }
    if (to.origin === this.origin && redirects < MAX_REDIRECTS) return to;
    if (to.origin === this.origin)
      throw createNotVaultError(from, t`It keeps redirecting, most recently to ${to.origin}${to.pathname}.`);
    const isDowngrade = from.protocol === 'https:' && to.protocol === 'http:';
    throw new VaultError('redirect', t`Vault at ${this.origin} redirects to ${to.origin}.`, {
      why: isDowngrade
        ? t`The redirect target does not use TLS, so no token or password is sent to it.`
        : t`This happens when a standby does not forward requests (its api_addr, or a load balancer). Tokens and passwords are sent only to the confirmed address.`,
      next: isDowngrade
        ? [t`Correct api_addr in the Vault configuration: it must start with https://.`]
        : [t`If that is your Vault, set this in the profile:`, `ca.vault.address: ${to.origin}`],
    });
  }

  async #sendOnce(url: URL, options: RequestOptions): Promise<ParsedResponse> {
    const { now } = this.#options;
    const signal = options.isFinal ? AbortSignal.timeout(REVOKE_TIMEOUT_MS) : this.#options.signal;
    const timeouts = { ...TIMEOUTS, ...this.#options.timeouts };
    if (signal.aborted) throw createInterruptedError();
    registerSecrets(options);
    this.#agent ??= this.#createAgent();
    const agent = await this.#agent;
    const startedAt = now();
    const send = () => sendRequest(url, agent, this.#buildHeaders(options), options, { signal, timeouts });
    try {
      // Vault had closed the reused connection: repeats the request on a new one.
      const received = await send().catch((error: unknown) =>
        error instanceof StaleConnectionError ? send() : Promise.reject(error),
      );
      return parseResponse(url, received, startedAt, now());
    } catch (thrown) {
      if (signal.aborted) throw createInterruptedError();
      throw await toConnectionError(
        thrown instanceof StaleConnectionError ? thrown.cause : thrown,
        url,
        this.#settings.caFile,
      );
    }
  }

  async #createAgent(): Promise<HttpAgent> {
    const common = { keepAlive: true, maxSockets: MAX_CONNECTIONS };
    if (this.isPlainHttp) return new HttpAgent(common);
    const { caFile } = this.#settings;
    const ca = caFile === undefined ? await readSystemCas() : await readTrustedCas(caFile, this.#options.now());
    // Explicit, since NODE_TLS_REJECT_UNAUTHORIZED=0 in the environment would turn the check off.
    return new HttpsAgent({ ...common, ca, minVersion: 'TLSv1.2', rejectUnauthorized: true });
  }

  #buildHeaders({ token, body, isRootNamespace }: RequestOptions): Record<string, string> {
    return {
      accept: 'application/json',
      // Vault may require it against request forgery in browsers (listener: require_request_header).
      'x-vault-request': 'true',
      ...(token !== undefined && { 'x-vault-token': token }),
      ...(this.namespace !== undefined && isRootNamespace !== true && { 'x-vault-namespace': this.namespace }),
      ...this.#consistency.headers,
      ...(body !== undefined && { 'content-type': 'application/json' }),
    };
  }
}

/** Registers the request's secrets for redaction, because a server or proxy may repeat them in its errors. */
function registerSecrets({ token, body }: RequestOptions): void {
  for (const each of [token, body?.password, body?.secret_id]) if (typeof each === 'string') registerSecret(each);
}
