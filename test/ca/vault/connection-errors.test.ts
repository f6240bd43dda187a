/** What is said of a Vault that cannot be reached or trusted. After a change: npx vitest run test/ca/vault/connection-errors.test.ts -u */
import type { AddressInfo } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { toConnectionError } from '../../../src/ca/vault/connection-errors.ts';
import { subjectAltName } from '../../../src/pki/extension-builder.ts';
import { caExtensions, makeCertificate } from '../../pki/certificates.ts';

/** Shows a certificate of "Home CA", and one that signed itself. */
const servers: Server[] = [];
beforeAll(async () => {
  const ca = await makeCertificate({ name: 'Home CA', extensions: caExtensions() });
  const extensions = [subjectAltName(['vault.home'], ['127.0.0.1'])];
  for (const made of [
    await makeCertificate({ name: 'vault', issuer: ca, extensions }),
    await makeCertificate({ name: 'vault', extensions }),
  ]) {
    const server = createServer({ cert: made.pem, key: made.key.export({ type: 'pkcs8', format: 'pem' }) });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    servers.push(server);
  }
});
afterAll(() => Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve)))));

const CERTIFICATES = [
  'CERT_NOT_YET_VALID',
  'CERT_HAS_EXPIRED',
  'ERR_TLS_CERT_ALTNAME_INVALID',
  'INVALID_PURPOSE',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
];
const OTHERS: readonly [code: string | undefined, message: string][] = [
  ['ENOTFOUND', 'getaddrinfo ENOTFOUND vault.home'],
  ['ECONNREFUSED', 'connect ECONNREFUSED 10.0.0.9:8200 - Local (0.0.0.0:0)'],
  ['ETIMEDOUT', 'connect ETIMEDOUT 10.0.0.9:8200'],
  ['EHOSTUNREACH', 'connect EHOSTUNREACH 10.0.0.9:8200'],
  ['ERR_NO_ANSWER', ''],
  ['ERR_TOO_LARGE', 'too large'],
  ['HPE_INVALID_CONSTANT', 'Parse Error: Expected HTTP/'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'error:0A00010B:SSL routines:ssl3_get_record:wrong version number\nmore'],
  ['EPROTO', 'write EPROTO error:0A0000C6:SSL routines:tls_get_more_records:packet length too long'],
  ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'tlsv13 alert certificate required'],
  ['ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE', 'sslv3 alert handshake failure'],
  ['ERR_SSL_UNSUPPORTED_PROTOCOL', 'unsupported protocol'],
  ['EPROTO', 'write EPROTO something else'],
  ['ECONNRESET', 'socket hang up'],
  [undefined, 'it is odd'],
];

it.runIf(process.platform === 'linux')('each error is explained as in the file', async () => {
  const explain = async (code: string | undefined, message: string, url: string, caFile?: string): Promise<string> => {
    const error = await toConnectionError(Object.assign(new Error(message), { code }), new URL(url), caFile);
    return [
      `=== ${code ?? 'no code'}${caFile ? `, ${caFile}` : ''}`,
      `${error.kind}: ${error.message}`,
      error.why,
      ...error.next,
      '',
    ].join('\n');
  };
  const urls = servers.map((server) => `https://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const texts: string[] = [];
  for (const [code, message] of OTHERS) texts.push(await explain(code, message, 'https://vault.home:8200'));
  for (const url of urls)
    for (const code of CERTIFICATES)
      for (const caFile of code.startsWith('D') ? [undefined, './vault-ca.pem'] : [undefined])
        texts.push(await explain(code, code, url, caFile));
  const text = texts
    .join('\n')
    .replace(/127\.0\.0\.1:\d+/g, '127.0.0.1:PORT')
    .replace(/this computer is [\d: -]+ UTC/g, 'this computer is NOW')
    .replace(/SHA256:[\dA-F:]+/g, 'SHA256:…');
  await expect(text).toMatchFileSnapshot('connection-errors.txt');
});
