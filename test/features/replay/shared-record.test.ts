/** What one computer learns from another through the members' shared record. Hosts and etcd are fake. */
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { parseCrl } from '../../../src/pki/crl.ts';
import { SHARED_RECORD_FILE } from '../../../src/plan/applied/shared-file.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { readLostHosts, recordLostHosts } from '../../../src/state/lost-hosts.ts';
import { etcdServer } from '../../health/servers.ts';
import { describeHost, FakeCluster, type Name } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const { pi1, pi2, pi3 } = cluster.hosts;
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const SECOND = { XDG_CONFIG_HOME: join(cluster.path, 'b/config'), XDG_STATE_HOME: join(cluster.path, 'b/state') };
const secondState = new ClusterState(join(SECOND.XDG_STATE_HOME, 'etcd-wizard'), 'lab');
const IMPORT = 'profile import old --passphrase-file passphrase';
const REFUSAL = 'pi3 gets no login';

const first = (line: string, code = 0) => cluster.expectRun(`${line} --yes`, code, []);
const second = (line: string, code = 0, parts: string[] = [], env = {}) =>
  cluster.expectRun(`${line} --yes`, code, parts, { env: { ...SECOND, ...env } });
const listFiles = () => MEMBERS.map((name) => cluster.hosts[name].files.get(SHARED_RECORD_FILE));
const listRevoked = () => parseCrl(pi1.files.get('/etc/etcd/revoked.crl')?.bytes ?? Buffer.of())?.serials;
const readWithheld = async (state: ClusterState) => (await state.read()).withheld;

function plant(names: readonly Name[], kind: string, value: unknown): void {
  const text = JSON.stringify({ format: 1, cluster: 'lab', entries: [{ kind, value, version: Date.now() }] });
  for (const name of names) cluster.hosts[name].files.set(SHARED_RECORD_FILE, { text });
}

/** The state folder is as 2.0.0 leaves it. Any run then writes the record. */
async function withholdPi3(): Promise<void> {
  await cluster.state.saveWithheld(() => ['pi3']);
  await first('certs renew lab --all', 4);
}

/** @returns the hosts that were sent a password, in that order */
function requirePasswords(...names: Name[]): Name[] {
  const receivers: Name[] = [];
  for (const name of names)
    cluster.hosts[name].acceptsLogin = ({ method }) => method === 'password' && receivers.push(name) > 0;
  return receivers;
}
const PASSWORD = { ETCD_WIZARD_SSH_PASSWORD: 'a login password' };

beforeAll(async () => {
  await writeFile(join(cluster.path, 'passphrase'), 'a long passphrase for the pack\n', { mode: 0o600 });
  await cluster.configure(`consumers: [{ kind: k3s, members: [pi3] }]
certificates: { clients: [{ commonName: root }, { commonName: k3s }] }`);
  await first('replay lab');
  await first('profile export lab old --with-state --passphrase-file passphrase');
  await second(IMPORT);
  await second('plan lab --accept-new-host-keys');
  await cluster.checkpoint();
});

it('is not written while there is nothing to share', () => {
  expect(listFiles()).toEqual([undefined, undefined, undefined]);
});

describe('files from --install', () => {
  const INSTALL = 'handoff k3s lab --install --no-check';
  const CERTIFICATE = '/etc/rancher/k3s/etcd/client.pem';

  it('are updated by the other computer, whose next replay writes nothing', async () => {
    await first(INSTALL);
    const before = pi3.files.get(CERTIFICATE)?.text;
    await second('certs renew lab --all');
    expect(pi3.files.get(CERTIFICATE)?.text).not.toBe(before);
    await second('replay lab');
    const files = listFiles();
    await second('replay lab');
    expect(listFiles().map((file, index) => file === files[index])).toEqual([true, true, true]);
  });

  it('are revoked when the other computer takes their host out of the profile', async () => {
    await first(INSTALL);
    const { serial } = inspectCertificate(pi3.files.get(CERTIFICATE)?.text ?? '');
    await second('handoff k3s lab --disconnect pi3');
    expect(listRevoked()).toContain(serial);
    await first('profile pull lab');
    await first('replay lab');
    for (const state of [cluster.state, secondState])
      expect(await state.installedClients.read()).toMatchObject([{ isGone: true }]);
  });

  variant('fail the command if the members cannot be told', async () => {
    for (const host of [pi1, pi2]) host.refusesLogins = true;
    await first(INSTALL, 1);
    for (const host of [pi1, pi2]) host.refusesLogins = false;
    await first('replay lab');
    await second('plan lab');
    expect(await secondState.installedClients.read()).toMatchObject([{ kind: 'k3s', host: 'pi3' }]);
  });
});

it('lets the other computer report and finish a waiting revocation', async () => {
  await cluster.dropRevocationLists();
  await secondState.saveResolved({ token: '', versions: {}, ...(await cluster.state.read()).resolved });
  const { serial } = inspectCertificate(pi3.files.get('/etc/etcd/ssl/client.pem')?.text ?? '');
  await cluster.edit(/^consumers:[\s\S]*?(?=^\w)/m, '');
  await first('replay lab');
  await cluster.etcd.halt('pi3');
  cluster.refresh();
  await first('member remove lab pi3', 4);
  await second('profile pull lab');
  expect((await secondState.read()).operations).toMatchObject([{ kind: 'revocation' }]);
  await second('replay lab');
  expect(listRevoked()).toContain(serial);
  await first('plan lab');
  expect((await cluster.state.read()).operations).toBeUndefined();
});

it('tells health of a lost host, without the first computer’s SSH key', async () => {
  const read = (name: string) => pi1.files.get(`/etc/etcd/ssl/${name}.pem`)?.text ?? '';
  const server = await etcdServer({ cert: read('peer'), key: read('peer-key') });
  onTestFinished(() => server.close());
  const host = { name: 'pi4', address: '127.0.0.1' };
  const entry = { ...host, peerPort: server.port, ssh: { user: 'root', identityFile: '/home/pat/key' } };
  await recordLostHosts(cluster.state, [{ ...host, entry }]);
  await first('replay lab');
  await second('health lab --json', 3, ['"returnedHosts":["pi4"]']);
  expect((await readLostHosts(secondState))[0]?.entry?.ssh).toEqual({ user: 'root' });
  expect((await readLostHosts(cluster.state))[0]?.entry).toEqual(entry);
});

describe('a host that the first computer withholds', () => {
  it.each([
    ['pi3 alone wants one', ['pi3'], []],
    ['all hosts want one', ['pi1', 'pi2', 'pi3'], ['pi1', 'pi2']],
  ] as const)('gets no password if %s', async (_, names, expected) => {
    await withholdPi3();
    const receivers = requirePasswords(...names);
    await second('plan lab', 1, [REFUSAL], PASSWORD);
    expect(receivers.toSorted()).toEqual(expected);
    expect(await readWithheld(secondState)).toEqual(['pi3']);
  });

  it('gets none from a command that connects to no other member', async () => {
    await withholdPi3();
    const receivers = requirePasswords('pi3');
    await second('handoff k3s lab --install --no-check', 1, [REFUSAL], PASSWORD);
    expect(receivers).toEqual([]);
  });

  variant('gets none from its removal', async () => {
    await withholdPi3();
    const receivers = requirePasswords('pi3');
    await cluster.show('member remove lab pi3 --yes', { env: { ...SECOND, ...PASSWORD } });
    expect(receivers).toEqual([]);
  });

  it('is dropped after a login with a key, and is let back in everywhere', async () => {
    await withholdPi3();
    await second('plan lab', 1, [REFUSAL]);
    await cluster.expectRun('doctor lab --fix', 0, [], typing('y'));
    await first('replay lab');
    await second('replay lab');
    await first('plan lab');
    expect([await readWithheld(cluster.state), await readWithheld(secondState)]).toEqual([undefined, undefined]);
  });

  variant('stays withheld if a pack from before the theft is imported', async () => {
    await withholdPi3();
    await second('plan lab', 1, [REFUSAL]);
    await second(IMPORT);
    await second('plan lab', 1, [REFUSAL]);
  });

  variant('is not brought back by a state folder of 2.0.0', async () => {
    await withholdPi3();
    await cluster.state.saveWithheld(() => []);
    await first('replay lab');
    await secondState.saveWithheld(() => ['pi3']);
    await second('replay lab');
    expect(await readWithheld(secondState)).toBeUndefined();
  });

  variant('frees its name when it is removed, and is released by deleting its file', async () => {
    await cluster.edit(/^consumers:[\s\S]*?(?=^\w)/m, '');
    await first('replay lab');
    await withholdPi3();
    await second('profile pull lab');
    expect(await readWithheld(secondState)).toEqual(['pi3']);
    // Two members cannot restart without an outage, so the revocation is left to a replay.
    await first('member remove lab pi3', 4);
    await second('profile pull lab');
    const listWithheldFiles = () => readdir(join(secondState.folder, 'withheld'));
    expect([await readWithheld(secondState), (await listWithheldFiles()).length]).toEqual([undefined, 1]);
    await rm(join(cluster.state.folder, 'withheld'), { recursive: true });
    await first('replay lab');
    await second('plan lab');
    expect(await listWithheldFiles()).toEqual([]);
  });
});

describe('one member alone', () => {
  it.each([
    [['pi2'], 0],
    [['pi2', 'pi3'], 1],
  ] as const)('cannot have a certificate revoked: on %j', async (names, count) => {
    const { serial } = inspectCertificate((await cluster.state.read()).clients.k3s ?? '');
    const { authorities } = JSON.parse(pi1.files.get('/var/lib/etcd-wizard/applied.json')?.text ?? '');
    plant(names, 'revoked', { serial, at: Date.now(), authorities, client: 'k3s' });
    await first('replay lab');
    expect(listRevoked()).toHaveLength(count);
  });

  it('holds back a password, but only while it says so', async () => {
    plant(['pi1'], 'withheld', { name: 'pi3', ...describeHost('pi3'), isMember: true });
    const receivers = requirePasswords('pi3');
    await second('plan lab', 1, [REFUSAL], PASSWORD);
    expect(receivers).toEqual([]);
    pi1.files.delete(SHARED_RECORD_FILE);
    await second('plan lab', 0, [], PASSWORD);
    expect(receivers).toEqual(['pi3']);
  });

  it('does not stop a run with a damaged or oversized file', async () => {
    pi1.files.set(SHARED_RECORD_FILE, { text: '{"format":1,' });
    plant(['pi2', 'pi3'], 'withheld', {
      name: 'pi1',
      ...describeHost('pi1'),
      isMember: true,
      more: 'x'.repeat(300_000),
    });
    await first('plan lab');
  });
});
