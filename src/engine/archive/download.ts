/** Downloads over http(s). Archives are only trusted after their checksum is verified. */

import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { upperFirst } from 'es-toolkit/string/upperFirst';
import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { RELEASES_URL } from '../../profile/releases.ts';

const MAX_TEXT_BYTES = 1 << 20;
/** A download without data for this long has failed. */
const SILENCE_MS = 60_000;
/** By default Node gives up on each of a server's addresses but the last after 250 ms, too soon for a slow line. */
const ADDRESS_ATTEMPT_MS = 2000;
const PROXY_VARIABLES = ['https_proxy', 'HTTPS_PROXY', 'http_proxy', 'HTTP_PROXY', 'all_proxy', 'ALL_PROXY'];

export interface DownloadOptions {
  signal: AbortSignal;
  /** Gets the received bytes and, if the server announces it, the total. */
  onProgress?: (received: number, total: number | undefined) => void;
}

class StatusError extends Error {
  readonly status: number;
  constructor(status: number) {
    super(t`the server returned ${status}`);
    this.status = status;
  }
}

/** True if the server of a failed download said that it has no such file. */
export const isNotFound = (thrown: unknown): boolean =>
  thrown instanceof WizardError && thrown.cause instanceof StatusError && thrown.cause.status === 404;

/** Redirects to any server are followed, since the checksum decides. @throws WizardError `install`, `interrupted` */
export const download = async (url: string, options: DownloadOptions): Promise<Buffer> =>
  (await receive(url, MAX_BYTES.archive, options)).bytes;

/** True for plain http, which an attacker on the route could tamper with, except on loopback. */
export function isInsecureUrl(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'http:' && !/^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname);
}

/** Fetches a text such as SHA256SUMS. It is trusted, so it has to come over https. @throws like {@link download} */
export async function fetchText(url: string, options: DownloadOptions): Promise<string> {
  const refuse = (why: string) => new WizardError('install', t`${url} could not be downloaded.`, { why });
  if (isInsecureUrl(url))
    throw refuse(t`The URL does not use https, so an attacker on the network could tamper with the download.`);
  const { bytes, finalUrl } = await receive(url, MAX_TEXT_BYTES, options);
  if (isInsecureUrl(finalUrl))
    throw refuse(
      t`The server redirects to a URL without https, so an attacker on the network could tamper with the download.`,
    );
  return bytes.toString('utf8');
}

/** Downloads into memory. */
async function receive(
  url: string,
  maxBytes: number,
  { signal, onProgress }: DownloadOptions,
): Promise<{ bytes: Buffer; finalUrl: string }> {
  // fetch() has no option for this timeout, so it is set for the whole process.
  setDefaultAutoSelectFamilyAttemptTimeout(ADDRESS_ATTEMPT_MS);
  const stalled = new AbortController();
  const timer = setTimeout(() => stalled.abort(new Error(t`no data received for ${SILENCE_MS / 1000} s`)), SILENCE_MS);
  try {
    const response = await fetch(url, {
      signal: AbortSignal.any([signal, stalled.signal]),
      headers: { 'accept-encoding': 'identity' },
    });
    if (!response.ok) throw new StatusError(response.status);
    const announcedLength = Number(response.headers.get('content-length') ?? Number.NaN);
    const chunks: Uint8Array[] = [];
    let received = 0;
    for await (const chunk of response.body ?? []) {
      timer.refresh();
      chunks.push(chunk);
      received += chunk.length;
      if (received > maxBytes) throw new Error(t`the download is far too large: the limit is ${formatBytes(maxBytes)}`);
      onProgress?.(received, Number.isNaN(announcedLength) ? undefined : announcedLength);
    }
    if (received < announcedLength) throw new Error(t`the download was cut short`);
    return { bytes: Buffer.concat(chunks), finalUrl: response.url };
  } catch (cause) {
    if (signal.aborted) throw new WizardError('interrupted', t`Interrupted while downloading ${url}.`, { cause });
    throw new WizardError('install', t`${url} could not be downloaded.`, { why: getReason(cause), cause });
  } finally {
    clearTimeout(timer);
  }
}

/** fetch() hides the reason in the error's cause. */
function getReason(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  // A server with several addresses has an error for each, and none overall.
  const inner: unknown = cause instanceof AggregateError ? cause.errors[0] : cause;
  const { code, hostname } = inner as { code?: string; hostname?: string };
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return t`${hostname ?? t`The server`} could not be resolved: this computer may be offline.`;
  if (code === 'UND_ERR_CONNECT_TIMEOUT') return t`The server is not responding: this computer may be offline.`;
  const text = inner instanceof Error ? inner.message : String(inner);
  return `${upperFirst(text)}.`;
}

/** @returns a sentence to append to the reason of a failed download; empty without a proxy */
export const mentionProxy = (environment: Readonly<Record<string, string | undefined>>): string =>
  PROXY_VARIABLES.some((name) => environment[name]) ? t` The proxy set in the environment is not used.` : '';

const CHECK_TIMEOUT_MS = 5_000;

/**
 * Tests whether a release of etcd can be downloaded, by fetching only its small checksum file.
 * @returns `problem`: why it cannot; '' if it can
 */
export async function findDownloadProblem(
  version: string,
  environment: Parameters<typeof toMirror>[1],
  signal: AbortSignal,
): Promise<{ problem: string; isUnpublished: boolean }> {
  const timeout = AbortSignal.timeout(CHECK_TIMEOUT_MS);
  try {
    const url = toMirror(`${RELEASES_URL}/v${version}/SHA256SUMS`, environment);
    await fetchText(url, { signal: AbortSignal.any([signal, timeout]) });
    return { problem: '', isUnpublished: false };
  } catch (thrown) {
    const { message, why = '' } = asWizardError(thrown);
    const reason = timeout.aborted ? t`The server is not responding: this computer may be offline.` : why || message;
    return { problem: reason + mentionProxy(environment), isUnpublished: isNotFound(thrown) };
  }
}

/**
 * Rewrites the URL of an official release to the mirror in ETCD_WIZARD_RELEASES, if that is set. A mirror has the same
 * folders, and serves computers that cannot reach GitHub.
 * @throws WizardError `bad-input` for an unusable mirror, without its value: it may hold a password
 */
export function toMirror(url: string, { ETCD_WIZARD_RELEASES: mirror }: Readonly<Record<string, string | undefined>>) {
  if (!mirror || !url.startsWith(`${RELEASES_URL}/`)) return url;
  const { protocol, username, password, search, hash } = URL.canParse(mirror) ? new URL(mirror) : {};
  if (!/^https?:$/.test(protocol ?? '') || username || password || search || hash)
    throw new WizardError('bad-input', t`ETCD_WIZARD_RELEASES is not a valid mirror URL.`, {
      why: t`Expected an http(s) URL without credentials, such as https://mirror.home/etcd.`,
      next: [t`Fix the environment variable, or unset it to use the official etcd releases.`],
    });
  return `${mirror.replace(/\/+$/, '')}${url.slice(RELEASES_URL.length)}`;
}

/** The SHA-256 (hex) of a file name in the format of `sha256sum`; undefined if no line has it. */
export function findChecksum(text: string, name: string): string | undefined {
  for (const line of text.split(/\r?\n/)) {
    const [, sum, file] = /^([0-9a-fA-F]{64}) [ *]?(?:\.\/)?(.+?)\s*$/.exec(line) ?? [];
    if (file === name) return sum?.toLowerCase();
  }
  return undefined;
}
