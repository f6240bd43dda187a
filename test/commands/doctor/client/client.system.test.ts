/** `doctor --client` against a real etcd, on this computer and through a real sshd. test/doctor/clients has the real clients. */

import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { openRemoteHost } from '../../../../src/doctor/gather/client-check/remote-host.ts';
import type { Diagnosis } from '../../../../src/doctor/types.ts';
import { waitForQuorum } from '../../../../src/health/wait.ts';
import { createLocalTransport } from '../../../../src/hosts/local.ts';
import { applyEdits } from '../../../doctor/client/apply-edits.ts';
import { makeAuthority, TestCluster } from '../../../health/cluster.ts';
import { shells } from '../../../hosts/shells.ts';
import { freePort, MISSING, MISSING_USERS, type SshdOptions, startSshd } from '../../../hosts/sshd.ts';
import { endWorld, makeWorld, type World } from '../../../hosts/world.ts';
import { findEtcd } from '../../../setup/etcd.ts';
import { Home } from '../../../support/home.ts';

const binaries = await findEtcd('3.5');
const home = new Home();

describe.skipIf(binaries === undefined || MISSING !== undefined)('doctor --client', { timeout: 60_000 }, () => {
  let cluster: TestCluster;
  let world: World;
  const own = (name: string) => join(cluster.folder, name);
  const other = (name: string) => join(world.folder, 'other', name);

  beforeAll(async () => {
    world = makeWorld();
    mkdirSync(join(home.path, '.ssh'));
    mkdirSync(other(''));
    copyFileSync(world.key, join(home.path, '.ssh/id_ed25519'));
    cluster = await TestCluster.create(binaries?.etcd ?? '', 1);
    cluster.start('m1');
    await waitForQuorum(cluster, { signal: new AbortController().signal, timeoutMs: 30_000, emit: () => undefined });
    const authority = await makeAuthority('another-ca');
    const stranger = await authority.issue({ role: 'client', commonName: 'stranger' });
    writeFileSync(other('client.pem'), stranger.certificatePem);
    writeFileSync(other('client-key.pem'), stranger.keyPem);
    writeFileSync(other('ca.pem'), authority.caPem);
    // The client runs as the SSH user.
    for (const name of ['', 'ca.pem', 'client.pem', 'client-key.pem']) chmodSync(own(name), 0o755);
  }, 60_000);
  afterAll(() => Promise.all([cluster.remove(), endWorld(world)]));

  const etcdctl = (changes: Record<string, string> = {}): string => {
    const files = { cacert: own('ca.pem'), cert: own('client.pem'), key: own('client-key.pem') };
    const flags = Object.entries({ endpoints: cluster.member('m1').clientUrl, ...files, ...changes });
    return `etcdctl ${flags.flatMap(([name, value]) => (value ? `--${name}=${value}` : [])).join(' ')} get a\n`;
  };
  const patroni = (target = cluster): string =>
    `scope: shop\netcd3:\n  hosts: 127.0.0.1:${target.member('m1').clientPort}\n  protocol: https\n  cacert: ${own('ca.pem')}\n  cert: ${own('client.pem')}\n  key: ${own('client-key.pem')}\n`;

  async function check(text: string, flags: string[] = [], env: Record<string, string> = {}) {
    const file = join(world.folder, 'client.conf');
    writeFileSync(file, text);
    const { code, stdout, stderr } = await home.run(['--json', 'doctor', '--client', file, ...flags], { env });
    expect(stdout, stderr).toContain('"findings"');
    return { code, stdout, ...(JSON.parse(stdout) as Diagnosis) };
  }

  it('blames a running member that cannot load its key, and not the client’s certificate', async () => {
    renameSync(own('server-key.pem'), other('server-key.pem'));
    onTestFinished(() => renameSync(other('server-key.pem'), own('server-key.pem')));
    expect(await check(etcdctl())).toMatchObject({ code: 5, findings: [{ id: 'file-unreadable' }] });
  });

  const places: [string, string | undefined, SshdOptions | undefined][] = [
    ['on this computer', undefined, undefined],
    ['over SSH', undefined, {}],
    ['over SSH without forwarding', undefined, { config: ['AllowTcpForwarding no'] }],
    ['over SSH with a sudo password', MISSING_USERS, { users: { pat: { password: 'pw', sudoers: 'ALL=(ALL) ALL' } } }],
  ];
  describe.each(places.filter(([, missing]) => missing === undefined))('%s', (_place, _missing, options) => {
    let flags: string[] = [];
    const run = (text: string) => check(text, flags, { ETCD_WIZARD_SUDO_PASSWORD: 'pw' });
    beforeAll(async () => {
      if (options === undefined) return;
      const { port } = await startSshd(world.folder, options);
      flags = ['--ssh', `${options.users ? 'pat@' : ''}127.0.0.1:${port}`, '--accept-new-host-keys'];
    });

    it.each([
      ['gRPC', etcdctl],
      ['the JSON gateway', patroni],
    ])('passes settings that work, with a real request over %s', async (_api, write) => {
      const { code, findings, client, stdout } = await run(write());
      expect(JSON.parse(stdout).next).toEqual([`etcd-wizard doctor --ssh ${flags[1] ?? '127.0.0.1'} --watch`]);
      expect({ code, findings }).toEqual({ code: 0, findings: [] });
      expect(client?.checks.filter(({ state }) => state !== 'passed')).toEqual([]);
    });

    it.each<[string, string, () => Record<string, string>]>([
      ['wrong-ca', 'a CA of another cluster', () => ({ cacert: other('ca.pem') })],
      ['wrong-ca', 'a certificate of another CA', () => ({ cert: other('client.pem'), key: other('client-key.pem') })],
      ['client-without-ca', 'no CA', () => ({ cacert: '' })],
      ['key-mismatch', 'another key', () => ({ key: other('client-key.pem') })],
      ['wrong-file-content', 'swapped files', () => ({ cert: own('client-key.pem'), key: own('client.pem') })],
      ['client-without-certificate', 'no certificate', () => ({ cert: '', key: '' })],
      ['client-dials-peer-port', 'the peer port', () => ({ endpoints: cluster.member('m1').peerUrl })],
    ])('reports %s for %s, and passes after its edits', async (id, _fault, change) => {
      const text = etcdctl(change());
      const { code, findings } = await run(text);
      expect({ code, findings }).toMatchObject({ code: 5, findings: [{ id, certainty: 'proved' }] });
      expect((await run(applyEdits(text, findings[0]?.fix.edits ?? []))).findings).toEqual([]);
    });

    it('never takes a key without PEM markers for a path', async () => {
      const body = readFileSync(own('client-key.pem'), 'utf8').replace(/-----.*-----|\n/g, '');
      const { stdout } = await run(patroni().replace(own('client-key.pem'), body));
      expect(stdout).not.toContain(body.slice(50, 70));
      expect(stdout).not.toContain('removed');
    });

    it('takes the roles of an unknown program’s files from their content', async () => {
      const files = ['client-key.pem', 'client.pem', 'ca.pem'].map((name, index) => {
        copyFileSync(own(name), join(world.folder, `${index}.pem`));
        return join(world.folder, `${index}.pem`);
      });
      const { code, client } = await run(JSON.stringify({ store: { url: cluster.member('m1').clientUrl, files } }));
      expect(code).toBe(0);
      expect(client?.assumptions).toContain('Assuming 2.pem (line 1) is the CA file.');
    });

    it('puts a fault of the client before a member that is down', async () => {
      const endpoints = `https://127.0.0.1:1,${cluster.member('m1').clientUrl}`;
      const { findings } = await run(etcdctl({ endpoints, cacert: other('ca.pem') }));
      expect(findings.map(({ id }) => id)).toEqual(['wrong-ca', 'member-down']);
    });
  });

  it('also tests the advertised URLs, to which Patroni switches', async () => {
    const closed = `127.0.0.1:${await freePort()}`;
    const moved = await TestCluster.create(
      binaries?.etcd ?? '',
      1,
      [`--advertise-client-urls=https://${closed}`],
      cluster.authority,
    );
    onTestFinished(() => moved.remove());
    moved.start('m1');
    await waitForQuorum(moved, { signal: AbortSignal.timeout(30_000), timeoutMs: 30_000, emit: () => undefined });
    const text = patroni(moved);
    expect((await check(text)).findings).toMatchObject([{ id: 'advertised-client-url-wrong', hosts: [closed] }]);
    expect((await check(`${text}  use_proxies: true\n`)).findings).toEqual([]);
  });

  it('tells APISIX, which ignores IP SANs, to use a name', async () => {
    const tls = `{ cert: ${own('client.pem')}, key: ${own('client-key.pem')} }`;
    const text = `apisix:\n  ssl:\n    ssl_trusted_certificate: ${own('ca.pem')}\ndeployment:\n  etcd:\n    host: ["${cluster.member('m1').clientUrl}"]\n    tls: ${tls}\n`;
    const { findings } = await check(text);
    expect(findings).toMatchObject([{ id: 'server-san-missing', title: 'APISIX cannot verify an IP address' }]);
    expect((await check(applyEdits(text, findings[0]?.fix.edits ?? []))).findings).toEqual([]);
  });

  it('blames this clock for a certificate that is valid by the clock of a fake server', async () => {
    const { certificatePem, keyPem } = await cluster.authority.issue(
      { role: 'server', ipAddresses: ['127.0.0.1'] },
      -30,
    );
    const date = new Date(Date.now() + 31 * 86_400_000).toUTCString();
    const server = createServer({ cert: certificatePem, key: keyPem }, (_, response) =>
      response.setHeader('date', date).end(),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const { findings } = await check(`curl --cacert ${own('ca.pem')} https://127.0.0.1:${port}/health`);
    expect(findings).toMatchObject([{ id: 'clock-wrong' }]);
  });

  it('reads a command line from standard input, and shows no password', async () => {
    const input = etcdctl({ user: 'app:hunter2', cacert: other('ca.pem') });
    for (const flags of [[], ['--json'], ['--verbose']]) {
      const { code, stdout } = await home.run([...flags, 'doctor', '--client', '-'], { input });
      expect(code).toBe(5);
      expect(stdout).toContain('another-ca');
      expect(stdout).not.toContain('hunter2');
    }
  });

  it.each([
    ['a missing file', 'nowhere.yml', '', /does not exist/],
    ['a folder', '.', '', /is a directory/],
    ['a log', '-', 'Error: context deadline exceeded\n', /No etcd endpoint/],
    ['broken YAML', '-', 'scope: shop\netcd3:\n  hosts: [a:2379\n  protocol: https\n', /Line \d/],
  ])('refuses %s with exit code 65', async (_what, file, input, reason) => {
    const { code, stderr } = await home.run(['doctor', '--client', file], { input });
    expect({ code, stderr }).toEqual({ code: 65, stderr: expect.stringMatching(reason) });
  });

  it.each([101, 30_000])('gives a next step for a file with %i containers', async (length) => {
    const services = Array.from({ length }, (_, index) => `  a${index}: { image: a }\n`);
    const input = `services:\n${services.join('')}  b: { image: b, command: etcdctl get a }\n`;
    const { code, stdout } = await home.run(['doctor', '--client', '-', '--json'], { input });
    expect(code).toBe(65);
    expect(JSON.parse(stdout).error).toMatchObject({ code: 'bad-input', next: [expect.any(String)] });
  });

  it.each(shells())('leaves keys that stand in a configuration on their host under $name', async (shell) => {
    const key = readFileSync(own('client-key.pem'), 'utf8');
    const encoded = Buffer.from(key).toString('base64');
    const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
    const bodies = [
      createPrivateKey(key).export({ format: 'der', type: 'pkcs8' }),
      createPrivateKey(key).export({ format: 'der', type: 'sec1' }),
      generateKeyPairSync('ed25519').privateKey.export({ format: 'der', type: 'pkcs8' }),
      rsa.export({ format: 'der', type: 'pkcs1' }),
      rsa.export({ format: 'der', type: 'pkcs8', cipher: 'aes-256-cbc', passphrase: 'hunter2' }),
      Buffer.from(`Bag Attributes\n${key}`),
    ].map((bytes) => bytes.toString('base64'));
    const forms = [
      ...bodies.flatMap((body) =>
        ['', ' ', '\\n', '\n  '].map((gap) => `key: "${body.match(/.{1,64}/g)?.join(gap)}"\n`),
      ),
      `block: |\n${key.replace(/^(?=.)/gm, '  ')}`,
      `quoted: ${JSON.stringify(key)}\n`,
      `data: ${encoded}\n`,
      `wrapped: >\n${encoded.replace(/.{1,76}/g, '  $&\n')}`,
    ];
    const file = join(world.folder, 'inline.yml');
    const original = forms.map((form, index) => `${form}path${index}: /etc/etcd/ca.pem\n`).join('');
    writeFileSync(file, original);
    const undo = shell.use();
    const { text = '' } = await openRemoteHost(createLocalTransport('db1'), AbortSignal.timeout(30_000), file).finally(
      undo,
    );
    expect(text).not.toMatch(/[A-Za-z0-9+/]{20}/);
    const listPaths = (all: string) => all.split('\n').map((line) => (line.startsWith('path') ? line : ''));
    expect(listPaths(text)).toEqual(listPaths(original));
  });
});
