/** Whatever leaves the profile is revoked by the same plan. The hosts and etcd are fakes; the lab has real ones. */
import { expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { parseCrl } from '../../../src/pki/crl.ts';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';
import { MemoryUsers } from '../../support/memory-users.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const LIST = '/etc/etcd/revoked.crl';
const CONF = '/etc/etcd/etcd.conf';
const K3S = '/etc/rancher/k3s/etcd/client.pem';
const RESTART = '"kind":"restart"';

const run = (line: string, code = 0, ...parts: string[]) =>
  cluster.expectRun(`${line} --accept-new-host-keys --yes --json`, code, parts);
const expectNothingToDo = () => cluster.expectRun('plan lab', 0, []);
const readSerial = (name: Name, path: string) =>
  inspectCertificate(cluster.hosts[name].files.get(path)?.text ?? '').serial;
const listSerials = (name: Name) =>
  ['server', 'peer', 'client'].map((role) => readSerial(name, `/etc/etcd/ssl/${role}.pem`));
const listRevoked = (name: Name) => parseCrl(cluster.hosts[name].files.get(LIST)?.bytes ?? Buffer.of())?.serials.sort();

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
  expect(await run('member remove lab pi3')).not.toContain(RESTART);
  expect([listRevoked('pi1'), listRevoked('pi2')]).toEqual([serials, serials]);
});

it('revokes nothing that stays, whatever the record claims', async () => {
  const { clients, ca } = await cluster.state.read();
  const staying = [clients.root, ca.client?.certificatePem].map((pem = '') => inspectCertificate(pem).serial);
  for (const name of ['pi1', 'pi2', 'pi3'] as const) {
    const file = cluster.hosts[name].files.get(RECORD_FILE) ?? expect.fail();
    const record = JSON.parse(file.text ?? '');
    const members = [...staying, ...listSerials('pi1')].map((serial) => ({ member: 'pi3', serial, notAfter: 8e14 }));
    cluster.hosts[name].files.set(RECORD_FILE, { ...file, text: JSON.stringify({ ...record, members }) });
  }
  cluster.refresh();
  const serials = listSerials('pi3').sort();
  await run('member remove lab pi3');
  expect(listRevoked('pi1')).toEqual(serials);
});

variant('revokes a replaced member only if its successor has other certificates', async () => {
  const serials = listSerials('pi3').sort();
  await run('member replace lab pi3');
  expect(listRevoked('pi1')).toEqual([]);
  await cluster.lose('pi3');
  await run('member replace lab pi3');
  expect([listRevoked('pi1'), listRevoked('pi3')]).toEqual([serials, serials]);
  await expectNothingToDo();
});

variant('replaces a program’s certificate on the host that stays before it revokes it', async () => {
  const other = `root@${ADDRESSES.pi4}:${PORTS.ssh}`;
  await run(`handoff k3s lab --no-check --hosts pi1,${other}`);
  const serial = readSerial('pi4', K3S);
  const output = await run(`handoff k3s lab --disconnect ${other}`);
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
