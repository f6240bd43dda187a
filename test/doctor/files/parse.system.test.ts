/** Parses files like Go; a real etcd confirms the expected results. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildFileEvidence } from '../../../src/doctor/files/parse.ts';
import { encryptKey, readPublicKey } from '../../../src/pki/private-key.ts';
import { findFreePorts } from '../../../src/sandbox/ports.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { createWorkspace, openssl } from '../../pki/openssl.ts';
import { findEtcd } from '../../setup/etcd.ts';

const authority = await makeAuthority();
const { certificatePem: leaf, keyPem: key } = await authority.issue({ role: 'peer', ipAddresses: ['127.0.0.1'] });
const cert = leaf.trimEnd();
const two = `${cert}\n${authority.caPem}`;
const { write } = createWorkspace();
const about = { path: '/etc/etcd/ssl/peer.pem', mode: 0o400, owner: 'etcd' };
const judge = (content: string | Buffer) => buildFileEvidence(Buffer.from(content as string), about);
const body = cert.replace(/-----[^\n]*-----/g, '').replace(/\s+/g, '');
const indented = (text: string) => text.replace(/^/gm, '    ');
const der = openssl(['x509', '-outform', 'der'], leaf).out;
const csr = openssl(['req', '-new', '-key', write('key.pem', key), '-subj', '/CN=x']).text;

interface Case {
  what: string;
  content: string | Buffer;
  /** Number of certificates that Go reads. */
  reads: number;
  form?: string;
  damage?: RegExp;
}
const CASES: Case[] = [
  { what: 'one certificate', content: leaf, reads: 1 },
  { what: 'two, in their order', content: two, reads: 2 },
  { what: 'no line end at its end', content: cert, reads: 1 },
  { what: 'CRLF', content: leaf.replaceAll('\n', '\r\n'), reads: 1 },
  { what: 'text around the block', content: `Certificate:\n    Data: x\n${leaf}\nend\n`, reads: 1 },
  { what: 'blanks behind the lines', content: leaf.replaceAll('\n', '  \n'), reads: 1 },
  {
    what: 'one long line of base64',
    content: `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`,
    reads: 1,
  },
  {
    what: 'an indented body between unindented markers',
    content: indented(leaf).replace(/^ +-----/gm, '-----'),
    reads: 1,
  },
  { what: 'an empty file', content: ' \n', reads: 0, form: 'empty' },
  { what: 'DER', content: der, reads: 0, form: 'der', damage: /a certificate in binary form/ },
  { what: 'a text', content: 'not found\n', reads: 0, form: 'none' },
  { what: 'a web page', content: '<!DOCTYPE html><html>502</html>', reads: 0, form: 'none', damage: /web page/ },
  { what: 'JSON around it', content: JSON.stringify({ certificate: leaf }), reads: 0, damage: /JSON/ },
  {
    what: 'base64 without its frame',
    content: `${body}\n`,
    reads: 0,
    form: 'none',
    damage: /without BEGIN and END lines/,
  },
  {
    what: 'base64 of the PEM',
    content: Buffer.from(leaf).toString('base64'),
    reads: 0,
    form: 'none',
    damage: /Kubernetes Secret/,
  },
  { what: 'UTF-16', content: Buffer.from(`\ufeff${leaf}`, 'utf16le'), reads: 0, form: 'none', damage: /UTF-16/ },
  { what: 'a byte-order mark', content: `\ufeff${leaf}`, reads: 0, damage: /byte-order mark/ },
  { what: 'a byte-order mark before two', content: `\ufeff${two}`, reads: 1, damage: /byte-order mark/ },
  { what: 'indented as in YAML', content: indented(leaf), reads: 0, damage: /line 1 is indented, as in YAML/ },
  {
    what: 'without its END',
    content: cert.replace(/-----END.*/, ''),
    reads: 0,
    damage: /starts on line 1 has no END line: the file is truncated/,
  },
  {
    what: 'the first of two without its END',
    content: two.replace(/-----END CERTIFICATE-----\n/, ''),
    reads: 1,
    damage: /starts on line 1 has no END line/,
  },
  {
    what: 'two glued together',
    content: two.replace('-----END CERTIFICATE-----\n', '-----END CERTIFICATE-----'),
    reads: 0,
    damage: /without a line break between them/,
  },
  {
    what: 'characters missing',
    content: leaf.replace(/(\n.{20}).{7}/, '$1'),
    reads: 0,
    damage: /truncated: characters are missing/,
  },
  { what: 'characters changed', content: leaf.replace(/(\n.{20}).{3}/, '$1…'), reads: 0, damage: /not valid base64/ },
  {
    what: 'another END',
    content: cert.replace('-----END CERTIFICATE', '-----END EC PRIVATE KEY'),
    reads: 0,
    damage: /ends a EC PRIVATE KEY/,
  },
  {
    what: 'four dashes',
    content: leaf.replace('-----BEGIN CERTIFICATE-----', '----BEGIN CERTIFICATE----'),
    reads: 0,
    form: 'none',
    damage: /dashes/,
  },
  {
    what: 'dashes of a word processor',
    content: leaf.replace(/-----/g, '—–'),
    reads: 0,
    form: 'none',
    damage: /dashes/,
  },
  { what: 'all on one line', content: cert.replaceAll('\n', ' '), reads: 0, damage: /one line/ },
  { what: 'something before BEGIN', content: `cert: ${leaf}`, reads: 0, damage: /before BEGIN on line 1/ },
];

describe('certificates in a file', () => {
  it.each(CASES)('are read as by Go: $what ($reads found)', ({ content, reads, form = 'pem', damage }) => {
    const found = judge(content);
    expect(found).toMatchObject({ ...about, exists: true, form });
    expect(found.certificates).toHaveLength(reads);
    if (damage) expect(found.damage).toMatch(damage);
    else expect(found.damage).toBeUndefined();
    if (reads > 0) expect(found.text).toContain('-----BEGIN CERTIFICATE-----');
  });

  it('are distinguished from other content', () => {
    expect(judge(key)).toMatchObject({ blocks: ['PRIVATE KEY'], certificates: [] });
    expect(judge(csr)).toMatchObject({ form: 'pem', blocks: ['CERTIFICATE REQUEST'], certificates: [] });
    expect(judge(csr).text).toContain('BEGIN CERTIFICATE REQUEST');
    const twice = `-----BEGIN CERTIFICATE-----\n${Buffer.from(body).toString('base64')}\n-----END CERTIFICATE-----\n`;
    expect(judge(twice)).toMatchObject({
      malformed: ['x509: malformed certificate'],
      damage: 'it was base64-encoded twice',
    });
    expect(judge(leaf.replace(/\n.{8}/, '\nAAAAAAAA'))).toMatchObject({
      malformed: [expect.stringMatching(/^x509: /)],
    });
    const p12 = openssl(['pkcs12', '-export', '-nokeys', '-in', write('leaf.pem', leaf), '-passout', 'pass:x']).out;
    expect(judge(p12)).toMatchObject({ form: 'pkcs12', certificates: [] });
    expect(judge(Buffer.of(0xfe, 0xed, 0xfe, 0xed, 0, 0, 0, 2))).toMatchObject({ form: 'binary' });
  });
});

describe('keys in a file', () => {
  const legacy = openssl(['ec', '-aes128', '-passout', 'pass:x'], key).text.replace(/^[^-]*\n/, '');
  it('are reported by type and public half', () => {
    const publicKey = readPublicKey(key);
    expect(judge(key).key).toEqual({ encrypted: false, algorithm: 'ecdsa-p256', publicKey });
    expect(judge(openssl(['ec'], key).text).key).toMatchObject({ publicKey });
    const withParameters = openssl(['ecparam', '-name', 'prime256v1', '-genkey']).text;
    expect(judge(withParameters)).toMatchObject({
      blocks: ['EC PARAMETERS', 'EC PRIVATE KEY'],
      key: { algorithm: 'ecdsa-p256' },
    });
    expect(judge(leaf + key)).toMatchObject({ certificates: [expect.anything()], key: { publicKey } });
  });
  it('are recognized as encrypted or damaged', () => {
    expect(judge(encryptKey(key, 'x')).key).toEqual({ encrypted: true });
    expect(legacy).toContain('Proc-Type: 4,ENCRYPTED');
    expect(judge(legacy).key).toEqual({ encrypted: true });
    expect(judge(key.replace(/\n.{8}/, '\nAAAAAAAA')).key).toEqual({ encrypted: false });
  });
  it('are never part of the evidence, even with a wrong label', () => {
    const lines = key.split('\n').slice(1, -2);
    for (const label of ['CERTIFICATE', 'CERTIFICATE REQUEST', 'X509 CRL', 'PUBLIC KEY']) {
      const said = JSON.stringify(judge(key.replaceAll('PRIVATE KEY', label)));
      for (const line of lines) expect(said).not.toContain(line);
    }
    const all = JSON.stringify([
      judge(key),
      judge(leaf + key),
      judge(key.replace('-----END', '----END')),
      judge(lines.join('\n')),
    ]);
    for (const line of lines) expect(all).not.toContain(line);
  });
});

it('reads issuer, dates and serials of a CRL, as PEM and DER', () => {
  const ca = openssl([
    'req',
    '-x509',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-subj',
    '/CN=lists',
    '-keyout',
    write('ca.key', ''),
  ]).text;
  const index = write('index.txt', `R\t350101000000Z\t251101000000Z\t0AFF\tunknown\t/CN=gone\n`);
  const configuration = write(
    'ca.cnf',
    `[ca]\ndefault_ca=a\n[a]\ndatabase=${index}\ndefault_md=sha256\ndefault_crl_days=30\n`,
  );
  const pem = openssl([
    'ca',
    '-gencrl',
    '-config',
    configuration,
    '-cert',
    write('ca.pem', ca.slice(ca.indexOf('-----BEGIN CERT'))),
    '-keyfile',
    write('ca.key2', openssl(['pkey', '-in', index.replace('index.txt', 'ca.key')]).text),
  ]).out;
  const expected = {
    version: 1,
    issuer: 'CN=lists',
    thisUpdate: expect.any(Number),
    nextUpdate: expect.any(Number),
    serials: ['0AFF'],
  };
  expect(judge(pem)).toMatchObject({ form: 'pem', blocks: ['X509 CRL'], crl: expected });
  expect(judge(openssl(['crl', '-outform', 'der'], pem).out)).toMatchObject({ form: 'der', crl: expected });
});

it('limits the work on hostile files', () => {
  const many = '-----BEGIN CERTIFICATE-----\n'.repeat(30_000);
  expect(judge(many)).toMatchObject({ certificates: [], damage: expect.stringContaining('has no END line') });
  expect(judge(`-----BEGIN A-----\n${'x: '.repeat(200_000)}`).certificates).toEqual([]);
  for (const label of ['OTHER', 'CERTIFICATE'])
    expect(judge(`${many}\n-----END ${label}-----\n`).certificates).toEqual([]);
  expect(judge(`-----BEGIN CERTIFICATE-----${' '.repeat(900_000)}x\n`).certificates).toEqual([]);
  expect(judge(Buffer.alloc(3_000_000, 0x41))).toMatchObject({ form: 'oversized' });
});

describe.each(['3.4', '3.5'] as const)('etcd %s', async (version) => {
  const binary = (await findEtcd(version))?.etcd;
  let folder = '';
  let ports: number[] = [];
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-files-'));
    await writeFile(join(folder, 'key.pem'), key);
    ports = await findFreePorts(CASES.length * 2);
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  /** etcd's error about the file, '' if it accepts it. */
  async function opinion(index: number, content: string | Buffer): Promise<string> {
    const file = join(folder, `${index}.pem`);
    await writeFile(file, content);
    const peer = `https://127.0.0.1:${ports[index * 2]}`;
    const client = `http://127.0.0.1:${ports[index * 2 + 1]}`;
    const flags = {
      name: 'x',
      'data-dir': join(folder, `${index}.etcd`),
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `x=${peer}`,
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'peer-cert-file': file,
      'peer-key-file': join(folder, 'key.pem'),
      logger: 'zap',
    };
    const child = spawn(
      binary ?? '',
      Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
      { stdio: ['ignore', 'ignore', 'pipe'] },
    );
    let said = '';
    child.stderr.on('data', (chunk: Buffer) => {
      said += chunk;
      if (/serving peer traffic|"msg":"listening|starting an etcd server|"msg":"opened backend db/.test(said))
        child.kill('SIGKILL');
    });
    await once(child, 'close');
    return /tls: failed to find[^"\\]*/.exec(said)?.[0] ?? (/x509: [^"\\]*/.exec(said)?.[0] || '');
  }

  it.skipIf(binary === undefined)('finds certificates in the same files as buildFileEvidence', async () => {
    const opinions = await Promise.all(CASES.map(({ content }, index) => opinion(index, content)));
    const wrong = CASES.flatMap(({ what, reads }, index) =>
      (opinions[index] === '') === reads > 0 ? [] : [`${what}: ${opinions[index] || 'taken'}`],
    );
    expect(wrong).toEqual([]);
  });
});
