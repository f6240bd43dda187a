/**
 * Transient failures: an overloaded server, and standbys that have not yet replicated a change. HashiCorp's and
 * OpenBao's documentation ("Eventual consistency", "Vault server temporarily overloaded") recommends retrying with
 * backoff.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { RequestContext } from './errors.ts';
import type { ParsedResponse } from './http-request.ts';

interface RetryPolicy {
  /** Completes "Vault at … ": "is overloaded". */
  reason: string;
  /** Milliseconds before each further try. */
  pauses: readonly number[];
}

/** Half a minute in total. Jitter keeps clients from retrying in step. */
const BACKOFF_PAUSES = [250, 500, 1000, 2000, 4000, 8000, 16_000].map((ms) =>
  Math.round(ms * (0.8 + Math.random() * 0.4)),
);
/** Fewer retries, because replication takes only milliseconds and the object may really be missing. */
const REPLICATION_PAUSES = BACKOFF_PAUSES.slice(0, 5);
/** Five retries a second apart, which outlast a rate limit that is counted per second. */
const RATE_LIMIT_PAUSES = Array<number>(5).fill(1000);

export function findTemporaryError({ status, errors }: ParsedResponse): RetryPolicy | undefined {
  if (status === 429) return { reason: t`is rate limiting requests`, pauses: RATE_LIMIT_PAUSES };
  if (status === 412) return { reason: t`has not replicated the last change to all nodes yet`, pauses: BACKOFF_PAUSES };
  // A sealed Vault needs an operator, so retrying is useless.
  if (status === 503 && !/sealed/i.test(errors.join()))
    return { reason: t`is overloaded (${cleanLine(errors[0] ?? t`status 503`)})`, pauses: BACKOFF_PAUSES };
  return undefined;
}

/**
 * Vault backdates certificates by 30 s, but refuses to let one begin before its CA. So a CA that another program has
 * just signed is unusable for that long.
 */
export const findNewCa = ({ errors }: ParsedResponse): RetryPolicy | undefined =>
  errors.some((text) => text.includes("notBefore before signer's notBefore"))
    ? { reason: t`cannot sign yet because its CA is too new`, pauses: [...BACKOFF_PAUSES, 8000] }
    : undefined;

/** Read-after-write consistency across the nodes of a Vault cluster. */
export class Consistency {
  /** Paths of the mounts that this client has created, each with a trailing slash. */
  readonly #newMounts: string[] = [];
  /** The latest X-Vault-Index: Vault's storage state after this client's last change. */
  #index: string | undefined;

  /** Makes a node refuse with 412 or 429 until it has replicated that state (Vault Enterprise; OpenBao since 2.7). */
  get headers(): Record<string, string> {
    return this.#index === undefined ? {} : { 'x-vault-index': this.#index };
  }

  /** Records a successful response's replication index, and the mount that its request created, if any. */
  learn({ method, path }: Pick<RequestContext, 'method' | 'path'>, { status, index }: ParsedResponse): void {
    if (status >= 400) return;
    this.#index = index ?? this.#index;
    // Matches sys/mounts/NAME and sys/auth/NAME, but not their /tune. They are served at NAME/ and auth/NAME/.
    const [, authPrefix = '', name] = /^sys\/(?:mounts\/|(auth\/))(?!.*\/tune$)(.+)$/.exec(path) ?? [];
    if (method === 'POST' && name !== undefined) this.#newMounts.push(`${authPrefix}${name}/`);
  }

  /** Standbys of OpenBao 2.5 and 2.6 briefly report a new mount as missing, with one of two messages. */
  findLag(path: string, { status, errors }: ParsedResponse): RetryPolicy | undefined {
    const isMissing = status === 403 || (status === 404 && errors.some((text) => /no handler for route/i.test(text)));
    return isMissing && this.#newMounts.some((mount) => path.startsWith(mount))
      ? { reason: t`has not replicated ${cleanLine(path)} to all nodes yet`, pauses: REPLICATION_PAUSES }
      : undefined;
  }
}
