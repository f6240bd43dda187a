/** Downloads that go wrong. `fetch` is a fake: nothing is dialled. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { download, fetchText } from '../../../src/engine/archive/download.ts';

const URL = 'https://mirror.example/v3.5.36/SHA256SUMS';
const NO_INTERNET = 'this computer may be offline.';
const OPEN = 'https, so an attacker on the network could tamper with the download.';
const { signal } = new AbortController();
const fake = vi.fn<typeof fetch>();
beforeEach(() => void vi.stubGlobal('fetch', fake.mockReset()));
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

const answer = (body: string, init?: ResponseInit, url = URL) =>
  fake.mockResolvedValue(Object.defineProperty(new Response(body, init), 'url', { value: url }));
const fail = (cause: object) =>
  fake.mockRejectedValue(new TypeError('fetch failed', { cause: Object.assign(new Error('it broke'), cause) }));
const hang = () =>
  fake.mockImplementation(
    (_, init) => new Promise((_, reject) => init?.signal?.addEventListener('abort', () => reject(init.signal?.reason))),
  );

describe('a text', () => {
  it.each<[why: string, prepare: () => unknown, url?: string]>([
    [`The URL does not use ${OPEN}`, () => answer('sums'), 'http://mirror.example/SHA256SUMS'],
    [`The server redirects to a URL without ${OPEN}`, () => answer('sums', {}, 'http://mirror.example/')],
    ['The server returned 404.', () => answer('', { status: 404 })],
    ['The download was cut short.', () => answer('sums', { headers: { 'content-length': '5' } })],
    ['The download is far too large: the limit is 1 MiB.', () => answer('x'.repeat(2 ** 20 + 1))],
    [
      `mirror.example could not be resolved: ${NO_INTERNET}`,
      () => fail({ code: 'ENOTFOUND', hostname: 'mirror.example' }),
    ],
    [`The server could not be resolved: ${NO_INTERNET}`, () => fail({ code: 'EAI_AGAIN' })],
    [`The server is not responding: ${NO_INTERNET}`, () => fail({ code: 'UND_ERR_CONNECT_TIMEOUT' })],
    ['It broke.', () => fail({})],
  ])('is refused: %s', async (why, prepare, url = URL) => {
    prepare();
    const message = `${url} could not be downloaded.`;
    await expect(fetchText(url, { signal })).rejects.toMatchObject({ code: 'install', message, why });
  });
});

describe('a download', () => {
  it('is given up after a minute of silence', async () => {
    vi.useFakeTimers();
    hang();
    const failing = download(URL, { signal });
    vi.advanceTimersByTime(60_000);
    await expect(failing).rejects.toMatchObject({ code: 'install', why: 'No data received for 60 s.' });
  });

  it('can be interrupted', async () => {
    hang();
    const controller = new AbortController();
    const failing = download(URL, { signal: controller.signal });
    controller.abort();
    await expect(failing).rejects.toMatchObject({
      code: 'interrupted',
      message: `Interrupted while downloading ${URL}.`,
    });
  });
});
