/** The fixes of `doctor --client`, and the rights that it uses, against real etcd, etcdctl and sshd. */
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { DoctorJob, TestedClient } from '../../../components/features/doctor/services.ts';
import { testClient } from '../../../src/commands/app/client-services.ts';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { waitForQuorum } from '../../../src/health/wait.ts';
import { applyEdits } from '../../doctor/client/apply-edits.ts';
import { makeAuthority, TestCluster } from '../../health/cluster.ts';
import { MISSING, MISSING_USERS, startSshd } from '../../hosts/sshd.ts';
import { endWorld, makeWorld, type World } from '../../hosts/world.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { must } from '../../setup/process.ts';
import { Home } from '../../support/home.ts';
import { CAUTIOUS, fakeIo } from '../app/fake-io.ts';

const binaries = await findEtcd('3.5');
const authority = await makeAuthority();
const home = new Home();

describe.skipIf(binaries === undefined || MISSING !== undefined)('doctor --client', { timeout: 60_000 }, () => {
  let cluster: TestCluster;
  /** Stands in for a member that missed a change of the CA. */
  let odd: TestCluster;
  let world: World;
  let folder: string;
  const at = (name: string) => join(folder, name);
  const put = (name: string, text: string, mode = 0o644) => writeFileSync(at(name), text, { mode });
  const copy = (...names: string[]) => {
    for (const name of names) put(name, readFileSync(join(cluster.folder, name), 'utf8'));
  };
  const listUrls = (...all: TestCluster[]) =>
    all.flatMap(({ members }) => members.map((each) => each.clientUrl)).join();

  beforeAll(async () => {
    world = makeWorld();
    cluster = await TestCluster.create(binaries?.etcd ?? '', 2, [], authority);
    cluster.start('m1', 'm2');
    const wait = { signal: AbortSignal.timeout(50_000), timeoutMs: 30_000, emit: () => undefined };
    await waitForQuorum(cluster, wait);
    odd = await TestCluster.create(binaries?.etcd ?? '', 1, [], makeAuthority('old-ca'));
    writeFileSync(join(odd.folder, 'ca.pem'), odd.authority.caPem + authority.caPem);
    odd.start('m1');
    await waitForQuorum(odd, wait);
  }, 60_000);
  afterAll(() => Promise.all([cluster.remove(), odd.remove(), endWorld(world)]));
  // For settings outside its home folder, root's new files would go to this machine's /etc.
  beforeEach(() => startIn(home.path));

  function startIn(parent: string): void {
    folder = mkdtempSync(join(parent, 'client-'));
    chmodSync(folder, 0o755);
    copy('ca.pem');
  }

  function writeEtcdctl(files: Record<string, string> = {}, endpoints = listUrls(cluster)): void {
    const named = Object.entries({ cacert: 'ca.pem', cert: 'client.pem', key: 'client-key.pem', ...files });
    const flags = named.flatMap(([flag, name]) => (name ? `--${flag}=${at(name)}` : []));
    put('job.sh', `etcdctl --endpoints=${endpoints} ${flags.join(' ')} endpoint health\n`);
  }

  async function check(...flags: string[]) {
    const { code, stdout, stderr } = await home.run(['--json', 'doctor', '--client', at('job.sh'), ...flags]);
    expect(stdout, stderr).toContain('"findings"');
    const { findings, client } = JSON.parse(stdout) as Diagnosis;
    return { code, verdict: client?.verdict, ...findings[0] };
  }

  async function expectFixToWork() {
    const { fix } = await check();
    const changed = applyEdits(readFileSync(at('job.sh'), 'utf8'), fix?.edits ?? []);
    await must('sh', [
      '-ec',
      [...(fix?.commands ?? []), changed.replace('etcdctl', binaries?.etcdctl ?? '')].join('\n'),
    ]);
    return fix;
  }

  it.each([true, false])('blames the one member with another CA (its file is at hand: %s)', async (isAtHand) => {
    copy('client.pem', 'client-key.pem');
    if (isAtHand) put('old-ca.pem', odd.authority.caPem);
    writeEtcdctl({}, listUrls(cluster, odd));
    const result = await check();
    expect(result).toMatchObject({ code: 5, verdict: 'fails', id: 'wrong-ca', hosts: [new URL(listUrls(odd)).host] });
    expect(result.fix?.edits).toBeUndefined();
  });

  it('keeps the one member that the client trusts while it adds the others', async () => {
    copy('client.pem', 'client-key.pem');
    put('old-ca.pem', odd.authority.caPem);
    writeEtcdctl({ cacert: 'old-ca.pem' }, listUrls(cluster, odd));
    expect((await expectFixToWork())?.trial).toEqual({ connected: 3, endpoints: 3 });
  });

  it.each<Record<string, string>>([
    { cacert: 'client.pem', cert: 'ca.pem' },
    { cacert: 'client-key.pem', key: 'ca.pem' },
    { cert: 'ca.pem' },
    { cert: 'server.pem' },
  ])('fixes %j without the key of the CA or a member', async (files) => {
    copy('client.pem', 'client-key.pem', 'server.pem', 'server-key.pem');
    put('ca.key', authority.caKeyPem);
    writeEtcdctl(files);
    const fix = await expectFixToWork();
    expect(fix?.trial).toEqual({ connected: 2, endpoints: 2 });
    expect(JSON.stringify(fix)).not.toMatch(/ca\.key|server-key/);
  });

  it('passes over a certificate that looks right, but that etcd refuses', async () => {
    const namesake = await makeAuthority();
    const { certificatePem, keyPem } = await namesake.issue({ role: 'client' });
    put('a.pem', certificatePem);
    put('a-key.pem', keyPem);
    put('ca.pem', authority.caPem + namesake.caPem);
    copy('client.pem', 'client-key.pem');
    writeEtcdctl({ cert: '', key: '' });
    const fix = await expectFixToWork();
    expect(fix?.edits?.[0]?.result).toMatch(/^etcdctl .*client-key\.pem.* endpoint health$/);
  });

  it('prints commands that issue a certificate', async () => {
    put('ca.key', authority.caKeyPem);
    writeEtcdctl({ cert: '', key: '' });
    await expectFixToWork();
  });

  it('undoes an edit with a plan that says where it applies', async () => {
    copy('client.pem', 'client-key.pem');
    writeEtcdctl({ cacert: '' });
    const script = readFileSync(at('job.sh'), 'utf8');
    expect(await home.run(['doctor', '--client', at('job.sh'), '--fix', '--yes'])).toMatchObject({ code: 0 });

    const { code, stdout, stderr } = await home.run(['doctor', '--undo', '--yes']);
    expect(code, stderr).toBe(0);
    expect(stdout).toContain('Plan for this computer');
    expect(readFileSync(at('job.sh'), 'utf8')).toBe(script);
  });

  it('says so if --fix can do nothing about a fake server’s expired certificate', async () => {
    const leaf = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] }, 200);
    const server = createServer({ cert: leaf.certificatePem, key: leaf.keyPem }, (_, response) => response.end());
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    put('job.sh', `curl --cacert ${at('ca.pem')} https://127.0.0.1:${(server.address() as AddressInfo).port}/health\n`);

    const { code, stdout } = await home.run(['--json', 'doctor', '--client', at('job.sh'), '--fix', '--yes']);
    expect(code).toBe(5);
    expect(JSON.parse(stdout).repair).toMatchObject({ outcome: 'nothing', notes: [expect.any(String)] });
  });

  const runLine = (line: string) => must('sh', ['-ec', line.replace('etcdctl ', `${binaries?.etcdctl} `)]);
  const listContents = () =>
    readdirSync(folder).map((name) => [name, readFileSync(at(name), 'utf8'), statSync(at(name)).mode]);
  const job = { interaction: CAUTIOUS, emit: () => undefined, signal: new AbortController().signal };

  async function testInApp(source: Parameters<typeof testClient>[1]): Promise<TestedClient> {
    const access = { acceptNewHostKeys: true };
    const toOptions = () => ({ ...job, access, timeout: 50 });
    return (await testClient(fakeIo(home.path), source, job as unknown as DoctorJob, toOptions)) as TestedClient;
  }

  const findCommand = ({ summary }: TestedClient['report']) => summary.find(({ kind }) => kind === 'command');

  async function putExpiredPair(): Promise<void> {
    const { certificatePem, keyPem } = await authority.issue({ role: 'client', commonName: 'job' }, 200);
    put('client.pem', certificatePem);
    put('client-key.pem', keyPem, 0o600);
  }

  it.each([
    ['one folder up', 'sub/'],
    ['in a folder that never existed', 'pki/etcd/'],
  ])('finds missing files by their names: %s', async (_, wrong) => {
    copy('client.pem', 'client-key.pem');
    writeEtcdctl({ cacert: `${wrong}ca.pem`, cert: `${wrong}client.pem`, key: `${wrong}client-key.pem` });
    const { report } = await testInApp({ text: readFileSync(at('job.sh'), 'utf8') });
    expect(report.repair).toBeUndefined();
    await runLine((findCommand(report) as { text: string }).text);
  });

  it('advises for an expired certificate what the repair does, and not another client’s pair', async () => {
    await putExpiredPair();
    const other = await authority.issue({ role: 'client', commonName: 'healthcheck' });
    put('other.pem', other.certificatePem);
    put('other-key.pem', other.keyPem);
    writeEtcdctl();
    const { id, fix } = await check();
    expect(id).toBe('certificate-expired');
    expect(JSON.stringify(fix)).not.toContain('other.pem');
  });

  it('offers a repair for a script, but only the edit for source code, given as its command line', async () => {
    copy('client.pem', 'client-key.pem');
    writeEtcdctl({ cacert: '' });
    expect((await testInApp({ text: `bash ${at('job.sh')}` })).report.repair).toBeDefined();

    const target = `host="127.0.0.1", port=${cluster.member('m1').clientPort}`;
    put('app.py', `import etcd3\netcd = etcd3.client(${target}, ca_cert="${at('ca.pem')}")\n`);
    const { report, install } = await testInApp({ text: `python3 -u ${at('app.py')}` });
    expect([report.repair, install]).toEqual([undefined, undefined]);
    expect(report.findings).toMatchObject([{ id: 'client-without-certificate' }]);
    expect(JSON.stringify(report.summary)).toContain(at('client-key.pem'));
    const { stdout } = await home.run(['--json', 'doctor', '--client', 'python app.py'], { cwd: folder });
    expect(JSON.parse(stdout).client).toMatchObject({ file: at('app.py') });
  });

  it('gives a pasted command with an expired certificate one new key, and changes none of its files', async () => {
    onTestFinished(() => rmSync(join(home.path, 'etcd-clients'), { recursive: true, force: true }));
    await putExpiredPair();
    put('ca.key', authority.caKeyPem);
    writeEtcdctl();
    const before = listContents();
    const { report } = await testInApp({ text: readFileSync(at('job.sh'), 'utf8') });
    const hooks = { acceptPlan: async () => true, confirm: async () => true, onStep: () => undefined };
    const end = await report.repair?.({ ...job, ...hooks } as never);

    expect(end?.report).toMatchObject({ findings: [], undo: expect.anything() });
    expect(end?.report.repair).toBeUndefined();
    const line = (end && findCommand(end.report)) as { text: string };
    await runLine(line.text);
    const keys = readdirSync(join(/--key=(\S+)/.exec(line.text)?.[1] ?? '', '..')).filter((name) => /key/.test(name));
    expect(keys).toHaveLength(1);
    expect(listContents()).toEqual(before);
  });

  describe.skipIf(MISSING_USERS !== undefined)('over SSH as a user with sudo', () => {
    let ssh: string[];
    beforeAll(async () => {
      mkdirSync(join(home.path, '.ssh'));
      copyFileSync(world.key, join(home.path, '.ssh/id_ed25519'));
      const { port } = await startSshd(world.folder, { users: { pat: { sudoers: 'ALL=(ALL) NOPASSWD: ALL' } } });
      ssh = ['--ssh', `pat@127.0.0.1:${port}`, '--accept-new-host-keys'];
    });
    beforeEach(() => {
      startIn(world.folder);
      copy('client.pem', 'client-key.pem', 'server.pem', 'server-key.pem');
      for (const name of ['client-key.pem', 'server-key.pem']) chmodSync(at(name), 0o600);
    });

    it.each([
      ['User=pat', 'fails'],
      ['User=pat\nGroup=60123', 'works'],
      ['User=unknown', 'unchecked'],
    ])('judges a unit with %j by that account: %s', async (account, verdict) => {
      chownSync(at('client-key.pem'), 0, 60_123);
      chmodSync(at('client-key.pem'), 0o640);
      writeEtcdctl();
      put('job.service', `[Service]\n${account}\nExecStart=/usr/bin/${readFileSync(at('job.sh'))}`);
      const { stdout } = await home.run(['--json', 'doctor', '--client', at('job.service'), ...ssh]);
      expect(JSON.parse(stdout).client).toMatchObject({ verdict });
    });

    it('corrects a pasted command that needs root, and gives the login no access', async () => {
      writeEtcdctl({ cacert: 'client.pem', cert: 'ca.pem' });
      const before = listContents();
      const input = readFileSync(at('job.sh'), 'utf8').replace(' --key', ' \\\n  --key');
      const { code, stdout } = await home.run(['doctor', '--client', '-', ...ssh, '--fix', '--yes'], { input });
      expect(code).toBe(5);
      await runLine(/Run: sudo (.*)/.exec(stdout)?.[1] ?? `echo '${stdout}'; false`);
      expect(listContents()).toEqual(before);
    });

    it.each([
      ['tls: private key does not match public key', false],
      ['open /etc/app/client-key.pem: permission denied', true],
    ])('after the error %j, offers the login access to a script’s key: %s', async (error, isOffered) => {
      writeEtcdctl();
      const { report } = await testInApp({ file: at('job.sh'), ssh: ssh[1], pasted: `Error: ${error}` });
      expect(report.findings).toMatchObject([{ id: 'file-unreadable' }]);
      expect([report.repair !== undefined, report.commands.length > 0]).toEqual([isOffered, isOffered]);
    });

    it('grants read access to the key behind a link', async () => {
      symlinkSync(at('client-key.pem'), at('link.pem'));
      writeEtcdctl({ key: 'link.pem' });
      const { id, fix } = await check(...ssh);
      expect(id).toBe('file-unreadable');
      expect(fix?.commands).toContain(`sudo chmod g+r ${at('client-key.pem')}`);
    });

    it.each([
      ['client', ['ca.pem', 'client.pem', 'client-key.pem']],
      ['server', ['ca.pem']],
    ])('opens the closed CA file together with the pair of a %s: %j', async (pair, opened) => {
      for (const name of ['ca.pem', `${pair}.pem`]) chmodSync(at(name), 0o600);
      writeEtcdctl({ cert: `${pair}.pem`, key: `${pair}-key.pem` });
      const { fix } = await check(...ssh);
      expect(fix?.commands.at(-1)).toBe(`sudo chmod g+r ${opened.map(at).join(' ')}`);
    });

    it('opens only the public files to a group that other accounts may share', async () => {
      chmodSync(at('ca.pem'), 0o600);
      writeEtcdctl();
      put('job.service', `[Service]\nUser=pat\nGroup=daemon\nExecStart=/usr/bin/${readFileSync(at('job.sh'))}`);
      const { stdout } = await home.run(['--json', 'doctor', '--client', at('job.service'), ...ssh]);
      expect((JSON.parse(stdout) as Diagnosis).findings[0]?.fix.commands).toEqual([
        `sudo chgrp daemon ${at('ca.pem')}`,
        `sudo chmod g+r ${at('ca.pem')}`,
        `sudo chown pat ${at('client-key.pem')}`,
      ]);
    });

    it.each([
      ['600', true],
      ['644', false],
    ])('opens a folder that has another client’s key with mode %s: %s', async (mode, isOpened) => {
      mkdirSync(at('tls'), 0o700);
      for (const name of ['ca.pem', 'client.pem', 'client-key.pem']) put(`tls/${name}`, readFileSync(at(name), 'utf8'));
      put('tls/admin-key.pem', readFileSync(join(odd.folder, 'client-key.pem'), 'utf8'), Number.parseInt(mode, 8));
      writeEtcdctl({ cacert: 'tls/ca.pem', cert: 'tls/client.pem', key: 'tls/client-key.pem' });
      const { id, fix } = await check(...ssh);
      expect(id).toBe('file-unreadable');
      expect(fix?.commands.includes(`sudo chmod g+x ${at('tls')}`)).toBe(isOpened);
    });

    it.each<Record<string, string>>([{ key: 'notes.txt' }, { cert: 'server.pem', key: 'server-key.pem' }])(
      'grants no access to %j',
      async (files) => {
        put('notes.txt', 'private\n', 0o600);
        writeEtcdctl(files);
        const { id, fix } = await check(...ssh);
        expect(id).toBe('file-unreadable');
        expect(fix?.commands.join()).not.toContain(files.key);
      },
    );

    /** Points the script at a fake server. @returns how many requests that has got so far */
    async function writeCurl(pair: string, sudo = ''): Promise<() => number> {
      const [cert, key] = ['server.pem', 'server-key.pem'].map((name) => readFileSync(at(name)));
      let requests = 0;
      const server = createServer({ cert, key, ca: authority.caPem, requestCert: true }, (_, response) => {
        requests++;
        response.end();
      });
      onTestFinished(() => void server.close());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const files = `--cacert ${at('ca.pem')} --cert ${at(`${pair}.pem`)} --key ${at(`${pair}-key.pem`)}`;
      put('job.sh', `${sudo}curl ${files} https://127.0.0.1:${(server.address() as AddressInfo).port}/health\n`);
      return () => requests;
    }

    it.each([
      ['client', true],
      ['server', false],
    ])('tries a repair with the closed key of a %s only if it opens that key: %s', async (pair, isTried) => {
      const countRequests = await writeCurl(pair);
      chmodSync(at('ca.pem'), 0o600);
      await home.run(['doctor', '--client', at('job.sh'), ...ssh, '--fix', '--yes']);
      expect(countRequests() > 0).toBe(isTried);
    });

    it.each([
      ['the login', '', 0, 'fails'],
      ['the owner of a script with sudo', 'sudo ', 60_123, 'unchecked'],
    ])('sends a fake server no request with a key that %s cannot read', async (_who, sudo, owner, verdict) => {
      const countRequests = await writeCurl('client', sudo);
      chownSync(at('job.sh'), owner, owner);
      expect(await check(...ssh)).toMatchObject({ verdict });
      expect(countRequests()).toBe(0);
    });
  });
});
