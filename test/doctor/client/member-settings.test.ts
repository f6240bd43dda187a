/** Failures that only the settings of the host's etcd explain. The servers are fakes, and so is their discovery. */

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { diagnoseClient } from '../../../src/doctor/client/diagnose-client.ts';
import type { ClientTest, HostEtcd } from '../../../src/doctor/client/evidence.ts';
import { readClientConfigs } from '../../../src/doctor/client/read/index.ts';
import { listOutcomes } from '../../../src/doctor/client/run-checks.ts';
import type { ClientConfig } from '../../../src/doctor/client/types.ts';
import type { ClientHost } from '../../../src/doctor/gather/client-check/host.ts';
import { testClient } from '../../../src/doctor/gather/client-check/index.ts';
import { createLocalHost } from '../../../src/doctor/gather/client-check/local-host.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { NO_SCRIPTS } from './no-scripts.ts';

const folder = mkdtempSync(join(tmpdir(), 'member-settings-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const authority = await makeAuthority();
const leaf = await authority.issue({ role: 'server', dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'] });
const client = await authority.issue({ role: 'peer', dnsNames: ['app.lan'] });
const caPath = write('ca.pem', authority.caPem);
const FILES = `--cacert ${caPath} --cert ${write('app.pem', client.certificatePem)} --key ${write('app.key', client.keyPem)}`;

const respond: RequestListener = (_, response) => response.end('{"health":"true"}');
/** As etcd does with a revoked certificate. */
const hangUp: RequestListener = ({ socket }) => socket.destroy();

async function serve(options: ServerOptions, listener = respond): Promise<string> {
  const server = createServer({ cert: leaf.certificatePem, key: leaf.keyPem, ...options }, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void server.close());
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const open = await serve({});
const tls13 = await serve({ minVersion: 'TLSv1.3' });
const rejecting = await serve({ requestCert: true, ca: authority.caPem }, hangUp);
const rejectingTls13 = await serve({ requestCert: true, ca: authority.caPem, minVersion: 'TLSv1.3' }, hangUp);
const denying = await serve({}, (_, response) =>
  response.writeHead(400).end('{"message":"etcdserver: user name is empty"}'),
);
const closed = 'https://127.0.0.1:9';

const localHost = createLocalHost({ HOME: folder }, NO_SCRIPTS);

async function measure(line: string, etcd?: Partial<HostEtcd>, changes: Partial<ClientHost> = {}) {
  const etcds = etcd ? [{ isRunning: true, urlsByFlag: {}, ...etcd }] : [];
  const host = { ...localHost, findEtcds: async () => ({ etcds }), ...changes };
  const config = readClientConfigs(line)[0] as ClientConfig;
  return testClient({ host, config, user: host.login, signal: AbortSignal.timeout(20_000) });
}

const diagnose = async (...parameters: Parameters<typeof measure>) =>
  diagnoseClient([await measure(...parameters)], []);

describe('an option of the client', () => {
  it.each([
    ['--tls-max 1.2', tls13, 'fails'],
    ['--tls-max 1.2', open, 'works'],
    ['--tls-max 1.3', tls13, 'works'],
    ['-sSfL -m3 -o - --retry 2', open, 'works'],
    ['--tls-max 1.1', open, 'unchecked'],
    ['--tlsv1.3', open, 'unchecked'],
    ['--ciphers AES128-SHA', open, 'unchecked'],
    ['--pinnedpubkey key.pem', open, 'unchecked'],
    ['-s6', open, 'unchecked'],
  ])('%s at %s: %s', async (option, url, verdict) => {
    const { client, findings } = await diagnose(`curl --cacert ${caPath} ${option} ${url}/health`);
    expect(client?.verdict).toBe(verdict);
    expect(findings.map(({ id }) => id)).toEqual(verdict === 'fails' ? ['no-common-version'] : []);
  });

  it('keeps a failure from counting if it sends the request elsewhere', async () => {
    const { client } = await diagnose(`curl --unix-socket ${folder}/etcd.sock ${open}/health`);
    expect(client?.verdict).toBe('unchecked');
  });

  it('is read from Prometheus’s settings too', () => {
    const job = '- job_name: etcd\n  static_configs: [{ targets: ["pi1:2379"] }]\n  scheme: https\n  tls_config:';
    const [config] = readClientConfigs(`scrape_configs:\n${job}\n    max_version: TLS12\n`);
    expect(config?.tls12Limit?.edits).toMatchObject([{ text: expect.stringContaining('TLS13') }]);
  });
});

describe('a command in a member’s container', () => {
  const [ca, certificate, key] = [caPath, write('member.pem', leaf.certificatePem), write('member.key', leaf.keyPem)];
  async function findChanges(options: string, memberFiles: string[]) {
    const [read] = readClientConfigs(`curl ${options} ${rejecting}/health`);
    const config = { ...read, memberFiles } as ClientConfig;
    const host = { ...localHost, workingFolder: '/nonexistent', findEtcds: async () => ({ etcds: [] }) };
    const test = await testClient({ host, config, user: host.login, signal: AbortSignal.timeout(20_000) });
    // Only the member's files are in sight.
    const nearby = test.nearby.filter(({ path }) => memberFiles.includes(path));
    return listOutcomes({ ...test, nearby })[0]?.failure?.fix.change;
  }

  it('gets the member’s pair, which no other client gets', async () => {
    expect(await findChanges(`--cacert ${ca}`, [certificate, key])).toEqual({ certificate, key });
    expect((await findChanges(`--cacert ${ca}`, []))?.key).not.toBe(key);
  });

  it('trusts the member’s certificate only if the container has no CA file', async () => {
    expect(await findChanges('', [certificate, ca])).toMatchObject({ ca });
    expect(await findChanges('', [certificate])).toMatchObject({ ca: certificate });
  });
});

describe('a peer port', () => {
  it.each(['http', 'https'])('is named before its scheme, for a client with %s', async (scheme) => {
    const urlsByFlag = { 'listen-peer-urls': [rejecting], 'listen-client-urls': ['http://127.0.0.1:4001'] };
    const { findings } = await diagnose(`etcdctl --endpoints=${rejecting.replace('https', scheme)} get a`, {
      urlsByFlag,
    });
    expect(findings).toMatchObject([{ id: 'client-dials-peer-port', certainty: 'proved' }]);
    expect(findings[0]?.fix.words[0]).toContain('4001');
  });
});

describe('a rejected certificate', () => {
  const serial = new X509Certificate(client.certificatePem).serialNumber;
  const crl = { path: '/etc/etcd/clients.crl' };
  const withList = (serials: string[]): Partial<ClientHost> => ({
    readFiles: async (paths, account) =>
      paths[0] === crl.path
        ? [{ ...crl, exists: true, certificates: [], crl: { issuer: '', thisUpdate: 0, serials } }]
        : localHost.readFiles(paths, account),
  });
  const onClientPort = { urlsByFlag: { 'listen-client-urls': [rejecting] } };
  const onMetricsPort = { urlsByFlag: { 'listen-metrics-urls': [rejecting] } };

  it.each<[string, string, Partial<HostEtcd>, string[]]>([
    ['client-name-not-allowed', 'proved', { ...onClientPort, allowedHostnames: ['db.lan'] }, []],
    ['certificate-revoked', 'proved', { ...onMetricsPort, crl }, [serial]],
    ['peer-source-not-in-san', 'likely', { ...onMetricsPort, crl }, ['01']],
    ['peer-source-not-in-san', 'possible', { ...onMetricsPort, crl: { path: undefined } }, []],
    ['certificate-revoked', 'possible', { ...onClientPort, crl, allowedHostnames: ['db.lan', 'app.lan'] }, ['01']],
  ])('gets %s (%s)', async (id, certainty, etcd, serials) => {
    const { findings } = await diagnose(`curl ${FILES} ${rejecting}/metrics`, etcd, withList(serials));
    expect(findings).toMatchObject([{ id, certainty }]);
  });

  it.each([
    ['that etcd has loaded', 60_000, 'wrong-ca'],
    ['that has changed since etcd started', -600_000, 'certificate-revoked'],
  ])('is compared with a CA file %s, if the port allows only TLS 1.3', async (_, delayMs, id) => {
    const etcd = {
      urlsByFlag: { 'listen-client-urls': [rejectingTls13] },
      caPath: write('other-ca.pem', (await makeAuthority('Other CA')).caPem),
      startedAt: Date.now() + delayMs,
    };
    expect((await diagnose(`curl ${FILES} ${rejectingTls13}/health`, etcd)).findings).toMatchObject([{ id }]);
  });
});

describe('a URL from the member list', () => {
  async function diagnoseListed(url: string, port: object, config: Partial<ClientConfig>, etcds: HostEtcd[] = []) {
    const test = await measure(`curl -k ${open}/health`);
    const probes = test.probes.map((probe) => ({
      endpoint: { ...probe.endpoint, url },
      port: { ...probe.port, ...port },
      answer: probe.answer,
      isFromMemberList: true,
      target: { addresses: ['10.0.0.1'], isHost: true, etcds },
    }));
    const listed = { ...test, config: { ...test.config, ...config }, probes } as ClientTest;
    return diagnoseClient([listed], []).findings.map(({ id }) => id);
  }

  it.each([
    ['127.0.0.1', ['advertised-client-url-wrong']],
    ['localhost', []],
  ])('is taken from the member’s settings if the list needs a login: %s', async (host, ids) => {
    const advertised = host === 'localhost' ? denying.replace('127.0.0.1', host) : closed;
    const urlsByFlag = { 'listen-client-urls': [denying], 'advertise-client-urls': [advertised] };
    const patroni = `etcd3:\n  url: ${denying}\n  cacert: ${caPath}\n  username: app\n  password: secret\n`;
    const { findings } = await diagnose(`scope: db\n${patroni}`, { urlsByFlag });
    expect(findings.map(({ id }) => id)).toEqual(ids);
  });

  it.each(['localhost', '0.0.0.0'])('with %s fails only a client in another container', async (host) => {
    const containerNetwork = { addresses: new Map(), lacksEtcd: true };
    const url = `https://${host}:2379`;
    expect(await diagnoseListed(url, {}, { containerNetwork })).toEqual(['advertised-client-url-wrong']);
    expect(await diagnoseListed(url, {}, {})).toEqual([]);
  });

  it.each([
    [2379, 'advertised-client-url-wrong'],
    [2479, 'member-down'],
  ])('that refuses, while its member listens on port %i, gets %s', async (port, id) => {
    const url = 'https://10.0.0.1:2479';
    const urlsByFlag = { 'advertise-client-urls': [url], 'listen-client-urls': [`https://0.0.0.0:${port}`] };
    const refused = { stage: 'tcp', code: 'ECONNREFUSED' };
    expect(await diagnoseListed(url, refused, {}, [{ isRunning: true, urlsByFlag }])).toEqual([id]);
  });
});
