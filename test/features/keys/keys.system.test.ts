/** `keys` and its plain menu against a real etcd: odd keys and values, authentication, members that are down, and SSH. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isHostile } from '../../../src/base/clean.ts';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { TestCluster } from '../../health/cluster.ts';
import { MISSING, makeKey, startSshd, stopAll } from '../../hosts/sshd.ts';
import { leafSpec } from '../../pki/certificates.ts';
import { DEFAULT_ETCD, type EtcdVersion, findEtcd } from '../../setup/etcd.ts';
import { waitFor } from '../../setup/process.ts';
import { expectMenu } from '../../support/app.ts';
import { Home } from '../../support/home.ts';
import { runningCluster } from '../../support/running-cluster.ts';

const versions: EtcdVersion[] = ['3.4', DEFAULT_ETCD];
const binaries = new Map(await Promise.all(versions.map(async (each) => [each, await findEtcd(each)] as const)));
const PROGRAM = join(import.meta.dirname, '../../../dist/cli.js');
const maxBuffer = 4_000_000;
const MANY = Array.from({ length: 250 }, (_, index) => `many/password=${1000 + index}secret`);

async function readJson(home: Home, ...words: string[]) {
  const { code, stdout } = await home.run(['keys', ...words, '--json']);
  return { code, ...JSON.parse(stdout) };
}
const listNames = ({ entries }: { entries: { name: string }[] }) => entries.map(({ name }) => name);

describe.each(versions)('with etcd %s', { timeout: 120_000 }, (version) => {
  const { etcd = '', etcdctl = '' } = binaries.get(version) ?? {};
  describe.skipIf(etcd === '')('the keys of a running cluster', () => {
    const home = new Home();
    const keys = (...words: string[]) => readJson(home, 'lab', ...words);
    let cluster: TestCluster;
    let client: EndpointClient;
    const runEtcdctl = (line: string) =>
      execFileSync(
        etcdctl,
        [`--endpoints=${client.url}`, '--command-timeout=60s', '--dial-timeout=60s']
          .concat('--cacert=ca.pem', '--cert=client.pem', '--key=client-key.pem')
          .concat(line.split(' ')),
        { cwd: cluster.folder, encoding: 'utf8', maxBuffer },
      );

    beforeAll(async () => {
      home.refuseSsh();
      cluster = await runningCluster(home, etcd, ['root', 'app']);
      const { clientUrl } = cluster.member('m1');
      client = new EndpointClient(clientUrl, cluster.credentials, { timeouts: { request: 60_000 } });
      await home.expectRun('profile import ./lab.yaml --yes', 0, []);
    }, 120_000);
    afterAll(async () => {
      client?.close();
      await cluster?.remove();
    });

    it('are none at first', async () => {
      expect(await keys()).toMatchObject({ code: 0, quorum: true, total: 0, entries: [], next: null });
    });

    it('are listed like folders, without values', async () => {
      await client.put('app/leader', 'first');
      await client.put('app/leader', 'the value', await client.grantLease(3600));
      await client.put('huge', 'x'.repeat(1_400_000));
      await client.put(Buffer.from('odd\xff\0', 'latin1'), Buffer.from('\x1b[2J\xff\0\\', 'latin1'));
      await client.replace(
        MANY.map((name) => ({ key: Buffer.from(name), value: Buffer.alloc(0), lease: '0', revision: 0 })),
      );
      const page = await keys();
      expect(page).toMatchObject({ total: 253, next: null });
      expect(listNames(page)).toEqual(['app/', 'huge', 'many/', 'odd\\xff\\x00']);
      expect(listNames(await keys('--filter', 'LEAD'))).toEqual(['app/leader']);
      expect(await home.expectRun('keys lab app/', 0, 'app/leader')).not.toContain('the value');
    });

    it('are paged, even if their names look like secrets', async () => {
      const first = await keys('many/');
      const second = await keys('many/', '--from', first.next);
      const third = await keys('many/', '--from', second.next);
      expect([first, second, third].map(({ entries }) => entries.length)).toEqual([100, 100, 50]);
      expect(third.next).toBeNull();
      expect(await keys('--key', third.entries[0].name)).toMatchObject({ code: 0, key: third.entries[0].name });
    });

    it('have the value, revisions and lease that etcdctl reports', async () => {
      const [stored] = JSON.parse(runEtcdctl('get app/leader -w json')).kvs;
      const key = await keys('--key', 'app/leader');
      expect(key).toMatchObject({ value: 'the value', bytes: 9, version: 2, binary: false });
      expect(key).toMatchObject({ revision: stored.mod_revision, createRevision: stored.create_revision });
      expect(runEtcdctl('lease list')).toContain(`\n${key.lease.id}\n`);
      expect(key.lease.secondsLeft).toBeGreaterThan(0);
    });

    it('are escaped and cut off on a terminal', async () => {
      const show = async (key: string) => (await home.run(['keys', 'lab', '--key', key], { isTyped: true })).stdout;
      expect(await show('odd\\xff\\x00')).toContain('\n\\x1b[2J\\xff\\x00\\x5c\n');
      expect(await show('huge')).toMatch(/\nx{64000}\n$/);
    });

    it.each<[string, string | Buffer, boolean]>([
      ['text', '\ufeffGrüße\n\t"\\x00" ', false],
      ['a password', '{"password":"hunter2secret","url":"postgres://app:hunter2secret@db/app"}', false],
      ['CRLF', 'one\r\ntwo\r\n', false],
      ['controls', '\x1b[1m\x7f\x9b\u202e\u{e0001}', false],
      ['nothing', '', false],
      ['every byte', Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)), true],
      ['1.4 MB', 'x'.repeat(1_400_000), false],
    ])('give a script the bytes that etcdctl prints, for %s', async (_, value, binary) => {
      await client.put('huge', value);
      const stored = Buffer.from(JSON.parse(runEtcdctl('get huge -w json')).kvs[0].value ?? '', 'base64');
      const { stdout } = await home.run(['keys', 'lab', '--key', 'huge', '--json']);
      const key = JSON.parse(stdout);
      expect(key.binary).toBe(binary);
      expect(Buffer.from(key.value, binary ? 'base64' : 'utf8').equals(stored)).toBe(true);
      expect(isHostile(stdout.trimEnd())).toBe(false);
      const env = { HOME: home.path, PATH: process.env.PATH };
      const piped = execFileSync(process.execPath, [PROGRAM, 'keys', 'lab', '--key', 'huge'], { env, maxBuffer });
      expect(piped.equals(stored)).toBe(true);
    });

    it.each([
      ['--key missing', 65],
      ['app/ --key app/leader', 64],
      ['app/ --from many/', 64],
      ['--key huge --filter h', 64],
    ])('refuse "%s"', async (words, code) => {
      expect((await keys(...words.split(' '))).code).toBe(code);
    });

    it('are browsed in the plain menu', async () => {
      const lines = ['Browse keys', '1', '1', '<', '*UGE', '<', 'many/', '>', '>', '<', '<'];
      await expectMenu(home, lines, 'the value', '1. huge', '  50. ');
    });

    it('are limited to the prefix of a limited client', async () => {
      for (const line of [
        ...['user add root --no-password', 'user grant-role root root', 'user add app --no-password', 'role add app'],
        ...['role grant-permission app read app/ --prefix', 'user grant-role app app', 'auth enable'],
      ])
        runEtcdctl(line);
      expect(await keys()).toMatchObject({ code: 0, total: 253 });
      const profile = readFileSync(join(home.path, 'lab.yaml'), 'utf8');
      writeFileSync(join(home.path, 'app.yaml'), profile.replace('{ commonName: root }, ', ''));
      expect(JSON.stringify(await readJson(home, './app.yaml'))).toContain('"authentication"');
      expect(listNames(await readJson(home, './app.yaml', 'app/'))).toEqual(['app/leader']);
      expect(listNames(await readJson(home, './app.yaml', 'app/', '--from', 'app/a'))).toEqual(['app/leader']);
      expect(await readJson(home, './app.yaml', '--key', 'app/leader')).toMatchObject({ value: 'the value' });
    });

    it('are read while members are down, and marked if the quorum is lost', async () => {
      await cluster.stop('m1');
      await waitFor('the others have a leader', async () => (await keys()).quorum === true);
      await cluster.stop('m2');
      const key = await keys('--key', 'app/leader');
      expect(key).toMatchObject({ code: 0, member: 'm3', quorum: false, lease: { secondsLeft: null } });
      await cluster.stop('m3');
      await home.expectRun('keys lab', 1, 'etcd-wizard health lab');
    });
  });
});

const defaultEtcd = binaries.get(DEFAULT_ETCD)?.etcd ?? '';

describe.skipIf(defaultEtcd === '' || MISSING !== undefined)('a member without a direct route', () => {
  const home = new Home();
  let cluster: TestCluster;
  afterAll(() => Promise.all([cluster?.remove(), stopAll()]));

  it('is read through SSH', { timeout: 120_000 }, async () => {
    // The member's name leads to 127.0.0.1, where nothing listens. Its host dials the address instead.
    cluster = await TestCluster.create(defaultEtcd, 1);
    const member = cluster.member('m1');
    Object.assign(member, { clientUrl: `https://127.0.0.2:${member.clientPort}` });
    cluster.start('m1');
    const folder = join(home.path, '.ssh');
    mkdirSync(folder);
    cpSync(`${makeKey(join(folder, 'id_ed25519'))}.pub`, join(folder, 'authorized_keys'));
    const sshd = await startSshd(folder);
    writeFileSync(join(folder, 'known_hosts'), `[127.0.0.1]:${sshd.port} ${readFileSync(`${sshd.hostKey}.pub`)}`);
    const ssh = {
      host: '127.0.0.1',
      port: sshd.port,
      user: userInfo().username,
      identityFile: join(folder, 'id_ed25519'),
    };
    const host = { name: 'm1', address: '127.0.0.2', dnsNames: ['localhost'], clientPort: member.clientPort, ssh };
    const profile = { schemaVersion: 1, name: 'lab', addressing: 'dns', hosts: [host] };
    writeFileSync(join(home.path, 'lab.yaml'), JSON.stringify(profile));
    const state = new ClusterState(join(home.path, '.local/state/etcd-wizard'), 'lab');
    await state.saveCa('client', { certificatePem: cluster.authority.caPem });
    const leaf = await cluster.authority.issue({ role: 'client', commonName: 'root' });
    await state.clients.save({ ...leaf, spec: leafSpec({ ...leaf.spec, id: 'client/root' }) });
    await waitFor('the member serves', async () => (await readJson(home, './lab.yaml')).quorum === true);
    await sshd.stop();
    expect(await readJson(home, './lab.yaml')).not.toHaveProperty('entries');
  });
});
