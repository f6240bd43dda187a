/** Runs end with the verification of access. The hosts and etcd are fakes; access.system.test.ts has a real etcd. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import READ_FILES from '../../src/engine/verify/access/read-files.sh';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../support/fake-cluster.ts';
import { MemoryUsers } from '../support/memory-users.ts';
import { variant } from '../support/variants.ts';

const cluster = new FakeCluster('built');
const LIST = '/etc/etcd/revoked.crl';
const CONF = '/etc/etcd/etcd.conf';
const APP = '{ commonName: app, access: [{ prefix: /app/, may: write }] }';
const PATRONI = '{ commonName: patroni, anonymous: true, access: [{ prefix: /service/, may: write }] }';

let users: MemoryUsers;
beforeEach(() => {
  users = new MemoryUsers();
  cluster.etcd.users = users;
});

const run = (line: string, code = 0, ...parts: string[]) =>
  cluster.expectRun(`${line} --accept-new-host-keys --yes --json`, code, parts);
const setClients = (...clients: string[]) =>
  cluster.configure(`certificates: { clients: [${['{ commonName: root }', ...clients].join(', ')}] }`);

/** From now on, writes to this file have no effect. */
function freeze(name: Name, frozenPath: string) {
  const { files } = cluster.hosts[name];
  const spy = vi
    .spyOn(files, 'set')
    .mockImplementation((path, file) => (path === frozenPath ? files : Map.prototype.set.call(files, path, file)));
  onTestFinished(() => spy.mockRestore());
  return spy;
}

it('fails every run until a limit is seen to hold, and then leaves a replay alone', async () => {
  await setClients(APP);
  const fault = vi.spyOn(users, 'canRead').mockReturnValue(true);
  expect(await run('replay lab', 4, '"access-too-wide"')).not.toContain('Limits verified');
  await run('replay lab', 4, '"access-too-wide"');
  fault.mockRestore();
  await run('replay lab', 0, 'Limits verified: app.');
  const answer = vi.spyOn(cluster.hosts.pi1, 'answer');
  expect(await run('replay lab')).not.toContain('Limits verified');
  expect(answer.mock.calls.map(([{ script }]) => script)).not.toContain(READ_FILES);
});

it('tries the replaced files of a client on every member, also in a later run', async () => {
  await setClients('{ commonName: app }');
  await run('replay lab', 0, 'Access verified: app.');
  const frozen = freeze('pi2', LIST);
  expect(await run('certs revoke lab app', 4, '"access-kept"', 'Tested on pi2.')).not.toContain('Now refused');
  frozen.mockRestore();
  await run('replay lab', 0, 'Now refused: old files of app.');
  expect(await cluster.state.clients.listRevoked()).toEqual([]);
});

it('tries the files of a host that leaves, and stores none of its keys', async () => {
  const key = cluster.hosts.pi3.files.get('/etc/etcd/ssl/client-key.pem')?.text.split('\n')[1] ?? expect.fail();
  freeze('pi1', LIST);
  const output = await run('member remove lab pi3', 4, '"access-kept"');
  const entries = await readdir(cluster.path, { recursive: true, withFileTypes: true });
  const texts = entries
    .filter((each) => each.isFile())
    .map((each) => readFile(join(each.parentPath, each.name), 'utf8'));
  expect([output, ...(await Promise.all(texts))].join()).not.toContain(key);
});

variant('says of a removed host only what was seen', async () => {
  expect(await run('member remove lab pi3', 0, 'Now refused: pi3.')).not.toContain('not tested');
  await cluster.reset();
  await cluster.etcd.halt('pi3');
  cluster.hosts.pi3.refusesLogins = true;
  expect(await run('member remove lab pi3', 4, 'not tested: old files of pi3.')).not.toContain('Now refused');
});

variant('finds a client’s files on a leaving host that no record names', async () => {
  await setClients('{ commonName: app }');
  await run('replay lab');
  const { certPem = '', keyPem = '' } = (await cluster.state.clients.read('app')) ?? {};
  cluster.hosts.pi3.files.set('/etc/etcd-wizard/lab/pi/client.pem', { text: certPem });
  cluster.hosts.pi3.files.set('/etc/etcd-wizard/lab/pi/client-key.pem', { text: keyPem });
  await run('member remove lab pi3', 4, '"access-kept"', 'pi on pi3');
});

variant('logs in with the password on the program’s host', async () => {
  await setClients(PATRONI);
  await run('replay lab', 0, 'Limits verified: patroni.');
  await run('handoff patroni lab --hosts pi1 --no-check', 0, 'Limits verified: patroni and patroni on pi1.');
  const path = '/etc/patroni/etcd-lab/etcd3.yml';
  const section = cluster.hosts.pi1.files.get(path) ?? expect.fail();
  cluster.hosts.pi1.files.set(path, { ...section, text: section.text.replace(/password: .*/, 'password: invented') });
  freeze('pi1', path);
  await run('certs renew lab --all', 4, '"access-login"', 'refused: patroni on pi1.');
});

variant('names a program whose host is off', async () => {
  await run(`handoff k3s lab --no-check --hosts pi1,root@${ADDRESSES.pi4}:${PORTS.ssh}`);
  cluster.hosts.pi4.refusesLogins = true;
  await run(
    'handoff limit lab k3s --prefix /registry/ --prefix /bootstrap --prefix compact_rev_key',
    0,
    'not tested: k3s on 10.0.11.4.',
    'k3s on pi1',
  );
});

variant('tries the peer port with a limited client’s files if one CA signs for both ports', async () => {
  await cluster.wipe();
  await cluster.configure(`{ ca: { peers: same }, certificates: { clients: [{ commonName: root }, ${APP}] } }`);
  await run('replay lab', 0, 'Limits verified: app.');
  const conf = cluster.hosts.pi2.files.get(CONF) ?? expect.fail();
  cluster.hosts.pi2.files.set(CONF, { ...conf, text: conf.text.replace(/^ETCD_PEER_CERT_ALLOWED.*\n/m, '') });
  freeze('pi2', CONF);
  await cluster.etcd.halt('pi2');
  cluster.refresh();
  await cluster.state.forgetProof();
  await run('replay lab', 4, '"access-peer-port"', 'Tested on pi2.');
});

variant('confirms a limit that needs no change only after trying it', async () => {
  await setClients(APP);
  await run('replay lab');
  vi.spyOn(users, 'canRead').mockReturnValue(true);
  await run('handoff limit lab app --prefix /app/', 4, '"access-too-wide"');
});
