/** Whatever leaves the profile is revoked by the same plan. The hosts and etcd are fakes; the lab has real ones. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { parseCrl } from '../../../src/pki/crl.ts';
import { type AppliedRecord, RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { readLastApplied, saveLastApplied } from '../../../src/state/last-applied.ts';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';
import { installKubelet } from '../../support/fake-kubelet.ts';
import { VERSION } from '../../support/fake-scripts.ts';
import { MemoryUsers } from '../../support/memory-users.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const LIST = '/etc/etcd/revoked.crl';
const CONF = '/etc/etcd/etcd.conf';
const K3S = '/etc/rancher/k3s/etcd/client.pem';
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const RESTART = '"kind":"restart"';

const run = (line: string, code = 0, ...parts: string[]) =>
  cluster.expectRun(`${line} --accept-new-host-keys --yes --json`, code, parts);
const expectNothingToDo = () => cluster.expectRun('plan lab', 0, []);
const readSerial = (name: Name, path: string) =>
  inspectCertificate(cluster.hosts[name].files.get(path)?.text ?? '').serial;
const listSerials = (name: Name) =>
  ['server', 'peer', 'client'].map((role) => readSerial(name, `/etc/etcd/ssl/${role}.pem`));
const listRevoked = (name: Name) => parseCrl(cluster.hosts[name].files.get(LIST)?.bytes ?? Buffer.of())?.serials.sort();

function expectOrder(output: string, ...ids: string[]): void {
  const done = output.split('\n').filter((line) => line.includes('"type":"action"') && line.includes('"state":"done"'));
  expect(done.map((line) => JSON.parse(line).id).filter((id) => ids.includes(id))).toEqual(ids);
}

/** @returns the serial number of the new client's certificate */
async function addClient(fields = ''): Promise<string> {
  await cluster.configure(`certificates: { clients: [{ commonName: root }, { commonName: app, ${fields} }] }`);
  await run('replay lab');
  return inspectCertificate((await cluster.state.read()).clients.app ?? '').serial;
}

it('revokes a removed client, closes its connections, and gives it a new certificate when it returns', async () => {
  const serial = await addClient();
  await cluster.configure();
  await cluster.expectRun('plan lab --json', 2, '"access-revoked"');
  expect((await cluster.state.read()).resolved?.revoked).toBeUndefined();
  await run('replay lab', 0, RESTART);
  expect(listRevoked('pi2')).toEqual([serial]);
  expect(await addClient()).not.toBe(serial);
});

variant('closes the connections of the last limited client before authentication goes off', async () => {
  cluster.etcd.users = new MemoryUsers();
  await addClient('access: [{ prefix: /app/, may: read }]');
  await cluster.configure();
  const output = await run('replay lab', 0, RESTART);
  expect(output.lastIndexOf(`${RESTART},"state":"done"`)).toBeLessThan(output.indexOf('"kind":"users","state"'));
});

it('revokes every certificate that a removed member has had, although its host is off', async () => {
  const earlier = listSerials('pi3');
  await run('certs renew lab --all');
  const serials = [...earlier, ...listSerials('pi3')].sort();
  await cluster.etcd.halt('pi3');
  cluster.hosts.pi3.refusesLogins = true;
  // Two members cannot restart without an outage, so open connections stay until a replay.
  expect(await run('member remove lab pi3', 4, '"revocation-unfinished"')).not.toContain(RESTART);
  expect([listRevoked('pi1'), listRevoked('pi2')]).toEqual([serials, serials]);
  await run('replay lab', 0, '"restart:pi1"', '"restart:pi2"');
  expect((await cluster.state.read()).operations).toBeUndefined();
  await expectNothingToDo();
});

it('closes the connections of a removed host while its member still votes', async () => {
  const [server, peer, client] = listSerials('pi3');
  let listedAtRemoval: string[] | undefined;
  cluster.etcd.onChange = (_, call) => {
    if (call.startsWith('remove')) listedAtRemoval = listRevoked('pi1');
  };
  const output = await run('member remove lab pi3');
  expect(output).not.toContain('"restart-outage"');
  expectOrder(output, 'files:pi2', 'restart:pi2', 'member-remove:pi3');
  expect(listedAtRemoval).toEqual([server, client].sort());
  expect(listRevoked('pi1')).toEqual([server, peer, client].sort());
  await expectNothingToDo();
});

variant('leaves a removal unfinished if the client port accepts the peer certificate, too', async () => {
  await cluster.wipe();
  await cluster.configure('ca: { peers: same }');
  await run('replay lab');
  await run('member remove lab pi3', 4, '"revocation-unfinished"');
  await run('replay lab', 0, '"restart:pi1"', '"restart:pi2"');
  await expectNothingToDo();
});

function editRecord(edit: (record: AppliedRecord) => Partial<AppliedRecord>): void {
  for (const name of MEMBERS) {
    const file = cluster.hosts[name].files.get(RECORD_FILE) ?? expect.fail();
    const record = JSON.parse(file.text ?? '');
    cluster.hosts[name].files.set(RECORD_FILE, { ...file, text: JSON.stringify({ ...record, ...edit(record) }) });
  }
  cluster.refresh();
}

const claimForPi3 = (serials: readonly string[]) =>
  editRecord(() => ({ members: serials.map((serial) => ({ member: 'pi3', serial, notAfter: 8e14 })) }));

it('never lists the serial number of a CA or of another client, and says so', async () => {
  const { clients, ca } = await cluster.state.read();
  const spared = [clients.root, ca.client?.certificatePem].map((pem = '') => inspectCertificate(pem).serial);
  claimForPi3(spared);
  const serials = listSerials('pi3').sort();
  await run('member remove lab pi3', 4, '"revocation-spared"', ...spared);
  expect(listRevoked('pi1')).toEqual(serials);
  expect((await cluster.state.read()).clients.root).toBe(clients.root);
  await run('replay lab', 4, '"revocation-spared"');
  await run('certs revoke lab root', 4, '"revocation-spared"');
  expect(listRevoked('pi1')).toEqual([...serials, spared[0]].sort());
});

it('gives a staying host new certificates before any member lists its old ones', async () => {
  const serials = [...listSerials('pi1'), ...listSerials('pi3')].sort();
  claimForPi3(serials);
  const output = await run('member remove lab pi3');
  expect(listRevoked('pi2')).toEqual(serials);
  expect(listSerials('pi1').filter((serial) => serials.includes(serial))).toEqual([]);
  expectOrder(output, 'files:pi1:replacement', 'files:pi2');
  await expectNothingToDo();
});

describe('a client that an earlier release removed', () => {
  async function forgetApp(): Promise<string> {
    const serial = await addClient();
    await cluster.configure();
    const dropApp = ({ profile }: Pick<AppliedRecord, 'profile'>) => ({
      profile: { ...profile, certificates: { ...profile.certificates, clients: [{ commonName: 'root' }] } },
    });
    editRecord(dropApp);
    const seen = (await readLastApplied(cluster.state)) ?? expect.fail();
    await saveLastApplied(cluster.state, { ...seen, ...dropApp(seen) });
    return serial;
  }

  it('is revoked by the next replay, and not by a run that does only its own work', async () => {
    const serial = await forgetApp();
    await run('handoff program lab --client web');
    await run('certs renew lab');
    expect((await cluster.state.read()).resolved?.revoked).toBeUndefined();
    await run('replay lab', 0, '"access-revoked"', RESTART);
    expect(listRevoked('pi2')).toEqual([serial]);
    await expectNothingToDo();
  });

  variant('is revoked by a computer that knows it only from the record', async () => {
    const serial = await forgetApp();
    await forgetIssuing();
    await run('replay lab');
    expect(listRevoked('pi2')).toEqual([serial]);
  });
});

/** Makes it a computer that has not issued the certificate of `app`. */
const forgetIssuing = () =>
  Promise.all(['clients/app.pem', 'issued-clients.ndjson'].map((file) => rm(join(cluster.state.folder, file))));

it('does not revoke a client that another computer has added', async () => {
  const seen = (await readLastApplied(cluster.state)) ?? expect.fail();
  await addClient();
  await forgetIssuing();
  await saveLastApplied(cluster.state, seen);
  await cluster.configure();
  await run('replay lab', 1, '"profile-outdated"');
  await run('certs revoke lab root');
  expect(listRevoked('pi2')).toHaveLength(1);
  await run('profile pull lab');
  await run('replay lab');
  expect(listRevoked('pi2')).toHaveLength(1);
});

variant('does not revoke a client whose removal waits for a replay', async () => {
  await addClient();
  await cluster.configure();
  await run('certs revoke lab root');
  expect(listRevoked('pi2')).toHaveLength(1);
});

describe('a stacked host with a copy of the first host’s API server certificate', () => {
  const API_SERVER = '/etc/kubernetes/pki/apiserver-etcd-client';

  function prepareHosts(): void {
    for (const name of MEMBERS) installKubelet(cluster.hosts[name].files);
    cluster.refresh();
  }

  /** @returns the serial number of the certificate that `kubeadm join` has copied */
  async function joinPi2(): Promise<string> {
    await cluster.wipe();
    await cluster.configure(`{ topology: stacked, etcd: { version: ${VERSION} } }`);
    prepareHosts();
    await run('replay lab');
    for (const path of [`${API_SERVER}.crt`, `${API_SERVER}.key`])
      cluster.hosts.pi2.files.set(path, cluster.hosts.pi1.files.get(path) ?? expect.fail(path));
    cluster.refresh();
    return readSerial('pi2', `${API_SERVER}.crt`);
  }

  it.each<[string, Name | undefined, Name]>([
    ['member replace lab pi1', 'pi1', 'pi2'],
    ['member replace lab pi2', 'pi2', 'pi1'],
    ['certs revoke lab kube-apiserver-etcd-client', undefined, 'pi2'],
  ])('loses it first with %s', async (line, lost, staying) => {
    const serial = await joinPi2();
    if (lost) await cluster.lose(lost);
    prepareHosts();
    const output = await run(line);
    const lists = MEMBERS.map((name) => [...cluster.hosts[name].files].find(([path]) => path.endsWith('.crl')));
    for (const list of lists) expect(parseCrl(list?.[1].bytes ?? Buffer.of())?.serials).toContain(serial);
    expect(readSerial(staying, `${API_SERVER}.crt`)).not.toBe(serial);
    expectOrder(output, `files:${staying}:replacement`, 'files:pi3');
    await expectNothingToDo();
  });

  variant('is promised no access when its member is removed, and can be disconnected', async () => {
    await joinPi2();
    await run('handoff kubeadm lab --no-check --hosts pi1,pi2');
    const output = await run('member remove lab pi2', 4, '"client-outdated"', 'handoff kubeadm lab --disconnect');
    expect(output).not.toContain('"client-stays"');
  });
});

variant('revokes a replaced member only if its successor has other certificates', async () => {
  const earlier = listSerials('pi3');
  await run('certs renew lab --all');
  const serials = [...earlier, ...listSerials('pi3')].sort();
  expect(await run('member replace lab pi3')).not.toContain('"access-revoked"');
  expect(listRevoked('pi1')).toEqual([]);
  await cluster.lose('pi3');
  expectOrder(await run('member replace lab pi3'), 'member-promote:pi3', 'restart:pi2');
  expect([listRevoked('pi1'), listRevoked('pi3')]).toEqual([serials, serials]);
  await expectNothingToDo();
});

variant('replaces a program’s certificate on the host that stays before it revokes it', async () => {
  const other = `root@${ADDRESSES.pi4}:${PORTS.ssh}`;
  await run(`handoff k3s lab --no-check --hosts pi1,${other}`);
  const serial = readSerial('pi4', K3S);
  const output = await run(`handoff k3s lab --disconnect ${other}`, 0, '"restart:pi2"');
  expect(listRevoked('pi2')).toEqual([serial]);
  expect(readSerial('pi1', K3S)).not.toBe(serial);
  expect(output.lastIndexOf('"kind":"client-files","state"')).toBeLessThan(output.indexOf('"kind":"files","state"'));
  await expectNothingToDo();
});

variant('waits with that while the host that stays is off', async () => {
  await run(`handoff k3s lab --no-check --hosts pi1,root@${ADDRESSES.pi4}:${PORTS.ssh}`);
  const serial = readSerial('pi4', K3S);
  cluster.hosts.pi4.refusesLogins = true;
  await run('handoff k3s lab --disconnect pi1', 4, '"revocation-unfinished"');
  await run('replay lab', 4);
  expect(listRevoked('pi2')).toEqual([]);
  expect(await cluster.show('health lab')).toContain('etcd-wizard replay lab');
  cluster.hosts.pi4.refusesLogins = false;
  await run('replay lab');
  expect(listRevoked('pi2')).toEqual([serial]);
  expect(readSerial('pi4', K3S)).not.toBe(serial);
  await expectNothingToDo();
});

variant('revokes a program’s certificate on the old disk of a reinstalled member, and only then', async () => {
  await run('handoff k3s lab --no-check --hosts pi1,pi3');
  const serial = readSerial('pi3', K3S);
  await run('member replace lab pi3');
  expect(listRevoked('pi1')).toEqual([]);
  await cluster.lose('pi3');
  await run('member replace lab pi3');
  expect(listRevoked('pi1')).toContain(serial);
  expect(readSerial('pi3', K3S)).toBe(readSerial('pi1', K3S));
  expect(readSerial('pi1', K3S)).not.toBe(serial);
});

it('does not remove the client of a program that is still connected', async () => {
  await run('handoff k3s lab --no-check --hosts pi1');
  await cluster.edit(/^ *- (?:\{ )?commonName: k3s.*\n/m, '');
  await run('replay lab', 1, '"client-in-use"');
  expect(listRevoked('pi1')).toEqual([]);
});

variant('restarts the members of an older cluster while the one that leaves still votes', async () => {
  await cluster.dropRevocationLists();
  const serials = listSerials('pi3').sort();
  const output = await run('member remove lab pi3', 0, RESTART);
  expect(output).not.toContain('"restart-outage"');
  expect(listRevoked('pi1')).toEqual(serials);
  await expectNothingToDo();
});

it('gives the peer port a list when a member leaves a cluster that has one only for clients', async () => {
  const readConf = (name: Name) => cluster.hosts[name].files.get(CONF) ?? expect.fail();
  for (const name of ['pi1', 'pi2', 'pi3'] as const)
    cluster.hosts[name].files.set(CONF, {
      ...readConf(name),
      text: readConf(name).text?.replace(/^ETCD_PEER_CRL.*\n/m, ''),
    });
  const { token = '', versions = {} } = (await cluster.state.read()).resolved ?? {};
  await cluster.state.saveResolved({ token, versions, revocationPorts: ['client'] });
  cluster.refresh();
  await expectNothingToDo();
  await run('member remove lab pi3', 0, RESTART);
  for (const name of ['pi1', 'pi2'] as const) expect(readConf(name).text).toMatch(/^ETCD_PEER_CRL_FILE=/m);
});

it('leaves the revocation to a replay if the restarts would cost an older cluster its quorum', async () => {
  await cluster.dropRevocationLists();
  const serials = listSerials('pi3').sort();
  await cluster.etcd.halt('pi3');
  expect(await run('member remove lab pi3', 4, '"revocation-unfinished"')).not.toContain(RESTART);
  expect(await cluster.show('health lab')).toContain('etcd-wizard replay lab');
  await run('replay lab', 0, '"restart-outage"');
  expect(listRevoked('pi1')).toEqual(serials);
  expect((await cluster.state.read()).operations).toBeUndefined();
});
