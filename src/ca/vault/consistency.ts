/**
 * Transient failures: an overloaded server, and standbys that have not yet replicated a change. HashiCorp's and
 * OpenBao's documentation ("Eventual consistency", "Vault server temporarily overloaded") recommends retrying with
 * backoff.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { RequestContext } from './errors.ts';
import type { ParsedResponse } from './http-request.ts';

interface Obstacle {
  /** Completes "Vault at … ": "is overloaded". */
  reason: string;
  /** Milliseconds before each further try. */
  pauses: readonly number[];
}

/** Half a minute in total. Jitter keeps clients from retrying in step. */
const GROWING = [250, 500, 1000, 2000, 4000, 8000, 16_000].map((ms) => Math.round(ms * (0.8 + Math.random() * 0.4)));
/** Replication takes milliseconds; a missing object stays missing. */
const SHORT = GROWING.slice(0, 5);
/** Enough for a limit per second. */
const STEADY = Array<number>(5).fill(1000);

export function findTemporaryError({ status, errors }: ParsedResponse): Obstacle | undefined {
  if (status === 429) return { reason: t`is rate limiting requests`, pauses: STEADY };
  if (status === 412) return { reason: t`has not replicated the last change to all nodes yet`, pauses: GROWING };
  // A sealed Vault needs an operator, so retrying is useless.
  if (status === 503 && !/sealed/i.test(errors.join()))
    return { reason: t`is overloaded (${cleanLine(errors[0] ?? t`status 503`)})`, pauses: GROWING };
  return undefined;
}

/** Certificates are backdated by 30 s, and may not begin before a CA that another program has just signed. */
export const findNewCa = ({ errors }: ParsedResponse): Obstacle | undefined =>
  errors.some((text) => text.includes("notBefore before signer's notBefore"))
    ? { reason: t`cannot sign yet because its CA is too new`, pauses: [...GROWING, 8000] }
    : undefined;

/** Read-after-write consistency across the nodes of a Vault cluster. */
export class Consistency {
  /** Paths of mounts that this client made. */
  readonly #mounts: string[] = [];
  #index: string | undefined;

  /** A node that has not reached this state refuses with 412 or 429 (Vault Enterprise; OpenBao since 2.7). */
  get headers(): Record<string, string> {
    return this.#index === undefined ? {} : { 'x-vault-index': this.#index };
  }

  learn({ method, path }: Pick<RequestContext, 'method' | 'path'>, { status, index }: ParsedResponse): void {
    if (status >= 400) return;
    this.#index = index ?? this.#index;
    const mount = /^sys\/(?:mounts\/|(auth\/))(?!.*\/tune$)(.+)$/.exec(path);
    if (method === 'POST' && mount) this.#mounts.push(`${mount[1] ?? ''}${mount[2]}/`);
  }

  /** Standbys of OpenBao 2.5 and 2.6 briefly report a new mount as missing, with one of two messages. */
  findLag(path: string, { status, errors }: ParsedResponse): Obstacle | undefined {
    const isMissing = status === 403 || (status === 404 && errors.some((text) => /no handler for route/i.test(text)));
    return isMissing && this.#mounts.some((mount) => path.startsWith(mount))
      ? { reason: t`has not replicated ${cleanLine(path)} to all nodes yet`, pauses: SHORT }
      : undefined;
  }
}
