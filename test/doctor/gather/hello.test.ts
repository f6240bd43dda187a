/** Answers to a ClientHello, written byte by byte (RFC 5246). */
import { Duplex } from 'node:stream';
import { expect, it } from 'vitest';
import { type Hello, selectCredentials, sendHello } from '../../../src/doctor/gather/hello.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { makeAuthority } from '../../health/cluster.ts';

type Part = Buffer | string | number[];
const join = (...parts: Part[]) => Buffer.concat(parts.map((part) => Buffer.from(part as string)));
/** With its length in so many bytes before it. */
function vector(width: number, ...parts: Part[]): Buffer {
  const length = Buffer.alloc(width);
  length.writeUIntBE(join(...parts).length, 0, width);
  return join(length, ...parts);
}
const record = (...parts: Part[]) => join([22, 3, 3], vector(2, ...parts));
const message = (kind: number, ...parts: Part[]) => join([kind], vector(3, ...parts));
const hello = (minor: number, ...extensions: Part[]) =>
  message(2, [3, minor], Buffer.alloc(32), vector(1, 'session'), [0xc0, 0x2b, 0], vector(2, ...extensions));
const alpn = (name: string) => join([0, 16], vector(2, vector(2, vector(1, name))));
const chain = (...all: string[]) => message(11, vector(3, ...all.map((each) => vector(3, each))));
const request = (...names: Part[]) =>
  message(13, vector(1, [1, 64]), vector(2, [4, 3]), vector(2, ...names.map((name) => vector(2, name))));
const DONE = message(14);
const ALERT = [21, 3, 3, 0, 2, 2, 40];
/** CN=ca */
const NAME = Buffer.from('300d310b300906035504030c026361', 'hex');
const TLS_1_2 = { protocol: 'TLSv1.2', alpn: '' };
const OPEN = { asksCertificate: false };

/** A fake connection that answers with these chunks. @param isClosed by the server, after them */
async function ask(chunks: Part[], { name = '10.0.0.1', isClosed = false, timeoutMs = 5000 } = {}) {
  let sent = '';
  const raw = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      sent += chunk.toString('latin1');
      for (const each of chunks) raw.push(join(each));
      if (isClosed) raw.push(null);
      done();
    },
  });
  const found = await sendHello(raw, name, timeoutMs);
  expect(raw.destroyed).toBe(true);
  return { found: { ...found, chain: found.chain.map(String) }, sent };
}

it.each<[string, Part[], Hello['answer'], Hello['settings']?, string[]?]>([
  [
    'a server that asks for no certificate',
    [record(hello(3), chain('leaf', 'ca'), DONE)],
    'tls',
    { ...TLS_1_2, ...OPEN },
    ['leaf', 'ca'],
  ],
  [
    'its protocol after another extension',
    [record(hello(2, [0, 11], vector(2, 'ab'), alpn('h2'))), record(DONE)],
    'tls',
    { protocol: 'TLSv1.1', alpn: 'h2', ...OPEN },
  ],
  [
    'the beginning of a long protocol',
    [record(hello(1, alpn('x'.repeat(30))), DONE)],
    'tls',
    { protocol: 'TLSv1', alpn: 'x'.repeat(20), ...OPEN },
  ],
  ['an empty ServerHello', [record(message(2), DONE)], 'tls', { alpn: '', ...OPEN }],
  [
    'only valid names of CAs',
    [record(request('no name', NAME), DONE)],
    'tls',
    { asksCertificate: true, acceptableCas: ['CN=ca'] },
  ],
  [
    'a request that is cut off',
    [record(message(13, [2, 1, 64, 0]), DONE)],
    'tls',
    { asksCertificate: true, acceptableCas: [] },
  ],
  [
    'the first 100 CAs',
    [record(request(...Array(101).fill(NAME)), DONE)],
    'tls',
    { asksCertificate: true, acceptableCas: Array(100).fill('CN=ca') },
  ],
  ['the first 20 certificates', [record(chain(...Array(21).fill('c')), DONE)], 'tls', OPEN, Array(20).fill('c')],
  ['no certificate after an empty one', [record(chain('leaf', '', 'ca'), DONE)], 'tls', OPEN, ['leaf']],
  [
    'an answer that comes byte by byte',
    [...record(hello(3), chain('leaf'), DONE)].map((byte) => [byte]),
    'tls',
    { ...TLS_1_2, ...OPEN },
    ['leaf'],
  ],
  ['an alert', [ALERT], 'alert'],
  ['an alert after the ServerHello', [record(hello(3)), ALERT], 'alert', TLS_1_2],
  ['another record within the handshake', [record(hello(3)), [23, 3, 3, 0, 2, 0, 0]], 'cut', TLS_1_2],
  ['a handshake without an end', Array(5).fill(record(message(12, Buffer.alloc(16_000)))), 'cut'],
  ['a text', ['SSH-2.0'], 'other'],
  ['another version', [[22, 2]], 'other'],
])('reads %s', async (_, chunks, answer, settings = {}, chain = []) => {
  expect((await ask(chunks)).found).toEqual({ answer, settings, chain });
});

it.each<[string, Part[], Hello['answer'], string[]]>([
  ['at once', [], 'closed', []],
  ['within the first header', [[22, 3, 3, 0]], 'closed', []],
  ['after the first header', [[22, 3, 3, 0, 9]], 'cut', []],
  ['within an alert', [ALERT.slice(0, -1)], 'cut', []],
  ['within the chain', [record(chain('leaf', 'ca')).subarray(0, -1)], 'cut', ['leaf']],
])('keeps what came of a server that closes %s', async (_, chunks, answer, chain) => {
  expect((await ask(chunks, { isClosed: true })).found).toEqual({ answer, settings: {}, chain });
});

it('gives up on a silent server', async () => {
  expect((await ask([], { timeoutMs: 1 })).found).toEqual({ answer: 'silent', settings: {}, chain: [] });
});

it('sends a name without its last dot, and no address', async () => {
  expect((await ask([ALERT], { name: 'pi1.example.' })).sent).toContain('\0\x0bpi1.example');
  expect((await ask([ALERT])).sent).not.toContain('10.0.0.1');
});

const authority = await makeAuthority();
const issue = async (names: object) => (await authority.issue({ role: 'peer', ...names })).certificatePem;
const PEMS = {
  none: undefined,
  plain: (await authority.issue({ role: 'client' })).certificatePem,
  named: await issue({ dnsNames: ['pi1'] }),
  addressed: await issue({ ipAddresses: ['10.0.0.1'] }),
};
const OURS = { asksCertificate: true, acceptableCas: [inspectCertificate(authority.caPem).subject] };

it.each<['client' | 'peer', keyof typeof PEMS, Hello['settings'], string[]]>([
  ['client', 'none', OURS, ['none']],
  ['client', 'plain', OPEN, ['none', 'client']],
  ['client', 'plain', {}, ['client']],
  ['peer', 'plain', OPEN, ['none']],
  ['peer', 'plain', OURS, ['client']],
  ['peer', 'plain', { asksCertificate: true }, []],
  ['peer', 'none', OURS, []],
  ['peer', 'named', OURS, []],
  ['peer', 'addressed', OURS, []],
])(
  'a %s port, with the certificate "%s" and the request %j, is tried with %j',
  async (port, kind, settings, expected) => {
    expect(await selectCredentials(port, { certPem: PEMS[kind] }, settings)).toEqual(expected);
  },
);
