/** One HTTP request to Vault. Unlike `fetch` it limits each stage and the size of the response. */

import { type Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { isObject, parseJson } from '../../base/objects.ts';
import { createNotVaultError } from './connection-errors.ts';
import { type RequestContext, VaultError } from './errors.ts';
import { getStrings, type VaultResponse } from './response.ts';

/** Milliseconds: for connecting, and for the request after that. */
export interface VaultTimeouts {
  connect: number;
  request: number;
}

export interface ParsedResponse extends VaultResponse {
  /** The target of a redirect. */
  location?: string;
  /** Milliseconds that Vault asks to wait. */
  retryMs?: number;
  /** The cluster's storage state after a change (X-Vault-Index); opaque. */
  index?: string;
}

export interface HttpResponse {
  status: number;
  headers: IncomingMessage['headers'];
  text: string;
}

/** A reused connection closed before the response started. */
export class StaleConnectionError extends Error {}

/** @throws StaleConnectionError, and errors of Node and OpenSSL */
export function sendRequest(
  url: URL,
  agent: Agent,
  headers: Record<string, string>,
  { method, body }: Pick<RequestContext, 'method'> & { body?: object },
  { signal, timeouts }: { signal: AbortSignal; timeouts: VaultTimeouts },
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
    const outgoing = send(url, {
      agent,
      // For LIST, the caller has added `?list=true` to the URL, which Vault takes as the same request.
      method: method === 'LIST' ? 'GET' : method,
      headers,
      signal,
    });
    let hasResponse = false;
    let timer: NodeJS.Timeout | undefined;
    const startTimeout = (phase: keyof VaultTimeouts) => {
      clearTimeout(timer);
      timer = setTimeout(() => fail({ code: phase === 'connect' ? 'ETIMEDOUT' : 'ERR_NO_ANSWER' }), timeouts[phase]);
    };
    const fail = (error: unknown) => {
      clearTimeout(timer);
      outgoing.destroy();
      const code = (error as { code?: unknown }).code;
      const isClosed = code === 'ECONNRESET' || code === 'EPIPE';
      const isStale = isClosed && !hasResponse && outgoing.reusedSocket;
      reject(isStale ? new StaleConnectionError('closed', { cause: error }) : error);
    };
    outgoing.once('socket', (socket) => {
      if (!socket.connecting) return startTimeout('request');
      startTimeout('connect');
      socket.once(url.protocol === 'https:' ? 'secureConnect' : 'connect', () => startTimeout('request'));
    });
    outgoing.once('error', fail);
    outgoing.once('response', (incoming) => {
      hasResponse = true;
      const chunks: Buffer[] = [];
      let size = 0;
      incoming.on('data', (chunk: Buffer) => {
        size += chunk.length;
        if (size > MAX_BYTES.vaultReply) return fail({ code: 'ERR_TOO_LARGE' });
        chunks.push(chunk);
      });
      incoming.once('error', fail);
      incoming.once('end', () => {
        clearTimeout(timer);
        resolve({
          status: incoming.statusCode ?? 0,
          headers: incoming.headers,
          text: Buffer.concat(chunks).toString('utf8'),
        });
      });
    });
    outgoing.end(body && JSON.stringify(body));
  });
}

/**
 * @param began epoch milliseconds before the request
 * @param ended epoch milliseconds after the response
 * @throws VaultError `not-vault`, `https-only`
 */
export function parseResponse(
  url: URL,
  { status, headers, text }: HttpResponse,
  began: number,
  ended: number,
): ParsedResponse {
  if (status >= 300 && status < 400 && headers.location !== undefined)
    return { ...EMPTY_RESPONSE, status, location: headers.location };
  // Go’s HTTP server answers this in plain text, before Vault sees the request.
  if (url.protocol === 'http:' && status === 400 && /HTTP request to an HTTPS server/i.test(text))
    throw new VaultError('https-only', t`Vault at ${url.origin} requires HTTPS.`, {
      why: t`Its listener uses TLS, but the profile specifies http://.`,
      next: [t`Set this in the profile and remove plainHttp:`, `ca.vault.address: https://${url.host}`],
    });
  const serverTime = Date.parse(headers.date ?? '');
  // The header has whole seconds, rounded down: half a second corrects that on average.
  const clock = Number.isNaN(serverTime) ? {} : { aheadMs: serverTime + 500 - (began + ended) / 2 };
  const retryAfterSeconds = Number(headers['retry-after']);
  const index = headers['x-vault-index'];
  const base = {
    ...EMPTY_RESPONSE,
    ...clock,
    status,
    // Retry-After is honored up to 10 seconds.
    ...(retryAfterSeconds > 0 && { retryMs: Math.min(retryAfterSeconds, 10) * 1000 }),
    ...(typeof index === 'string' && { index }),
  };
  if (text.trim() === '') return base;
  const body = parseJson(text);
  if (!isObject(body)) throw createNotVaultError(url, t`It returned status ${status} with a non-JSON body.`);
  return {
    ...base,
    body,
    data: isObject(body.data) ? body.data : {},
    auth: isObject(body.auth) ? body.auth : undefined,
    errors: getStrings(body.errors),
  };
}

const EMPTY_RESPONSE = { data: {}, errors: [], body: {} };
