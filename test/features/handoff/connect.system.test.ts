/** What later runs do with the copies that `handoff … --hosts` has installed. The lab runs the client check and real clients. */

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { ADDRESSES, describeHost, type Name } from '../../support/fake-cluster.ts';
import { CERTIFICATE, DROP_IN, OTHER, setUpCluster } from './connected-cluster.ts';

const { cluster, read, readCurrent, run, runPartly, connect } = setUpCluster();

it('renews without a client host that is off, reports it, and catches up when it is back', async () => {
  await connect(`pi1,${OTHER}`);
  cluster.hosts.pi4.refusesLogins = true;
  await runPartly('certs renew lab --all --json', '"client-outdated"');
  expect(read('pi1', CERTIFICATE)).toBe(await readCurrent());
  expect(read('pi4', CERTIFICATE)).not.toBe(await readCurrent());
  await cluster.expectRun('health lab --json', 0, ['K3s on 10.0.11.4 has outdated files', '"clientExpiry"']);
  cluster.hosts.pi4.refusesLogins = false;
  await run('certs renew lab --due');
  expect(read('pi4', CERTIFICATE)).toBe(await readCurrent());
  expect(await cluster.show('health lab --json')).not.toContain('outdated');
});

it('replaces a revoked certificate only on request, even after a new CA', async () => {
  await connect('pi1');
  const revoked = read('pi1', CERTIFICATE);
  await run('certs revoke lab k3s --json', '"client-revoked"');
  for (const _phase of [1, 2, 3]) await run('certs rotate-ca lab');
  await run('replay lab');
  expect(read('pi1', CERTIFICATE)).toBe(revoked);
  await connect('pi1');
  expect(read('pi1', CERTIFICATE)).toBe(await readCurrent());
});

it('gives the new endpoints to a client on a member that leaves', async () => {
  await connect('pi1,pi3');
  await run('member remove lab pi3');
  for (const host of ['pi1', 'pi3'] as const) expect(read(host, DROP_IN)).not.toContain(ADDRESSES.pi3);
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
});

it('stops updating hosts that are no longer listed', async () => {
  await connect('pi1');
  await connect('none --json', '"access-revoked"');
  await run('certs renew lab --all');
  expect(read('pi1', CERTIFICATE)).not.toBe(await readCurrent());
});

it('updates a copy that 1.0 recorded, adds no settings, and does not bring back a deleted one', async () => {
  for (const { files } of Object.values(cluster.hosts)) files.delete(RECORD_FILE);
  await cluster.edit(/^etcd:/m, `consumers: [{ kind: k3s, hosts: [${JSON.stringify(describeHost('pi4'))}] }]\netcd:`);
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
  await run('handoff k3s lab --install');
  await rm(join(cluster.state.folder, 'installed-clients.json'));
  const record = join(cluster.state.folder, 'cluster.json');
  await writeFile(record, JSON.stringify({ ...JSON.parse(await readFile(record, 'utf8')), format: undefined }));
  await run('certs renew lab --all');
  expect([read('pi4', CERTIFICATE), read('pi4', DROP_IN)]).toEqual([await readCurrent('root'), undefined]);
  cluster.hosts.pi4.files.clear();
  await run('certs renew lab --all');
  expect(cluster.hosts.pi4.files.size).toBe(0);
  expect(await cluster.show('health lab --json')).not.toContain('outdated');
});

it('keeps the stored K3s token when a server reports another one', async () => {
  await connect('pi1');
  const first = await cluster.state.clients.findPassword('k3s-token');
  const { answer } = cluster.hosts.pi1;
  cluster.hosts.pi1.answer = (request) =>
    request.script.includes('server/token') ? { stdout: 'token\trotated\n' } : answer(request);
  await connect('pi1,pi2');
  const folder = join(cluster.state.folder, 'clients');
  const names = (await readdir(folder)).filter((name) => name.startsWith('k3s-token')).sort();
  const tokens = await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')));
  expect(tokens).toEqual([`${first}\n`, 'rotated\n']);
});

it('names a connected host that it has to skip when the user connects it again', async () => {
  await connect(`pi1,${OTHER}`);
  cluster.hosts.pi4.refusesLogins = true;
  await runPartly(`handoff k3s lab --hosts pi1,${OTHER} --no-check --json`, '"id":"client-host","severity":"warn"');
});

/** Has a host answer the script that contains `part`. */
function answerWith(host: Name, part: string, print: () => string): void {
  const { answer } = cluster.hosts[host];
  cluster.hosts[host].answer = (request) => (request.script.includes(part) ? { stdout: print() } : answer(request));
}

it('disconnects a host after showing a plan, also while the cluster is down', async () => {
  await connect(`pi1,${OTHER}`);
  await cluster.expectRun('handoff k3s lab --disconnect --dry-run --json', 2, '"client-removal"');
  expect(read('pi4', CERTIFICATE)).toBeDefined();
  await run(`handoff k3s lab --disconnect ${OTHER} --json`, '"access-revoked"');
  await run('replay lab');
  expect([read('pi4', CERTIFICATE), read('pi1', CERTIFICATE)]).toEqual([undefined, await readCurrent()]);
  // The fake hosts have K3s installed, which must not fall back to SQLite.
  expect(read('pi4', DROP_IN)).toContain('datastore-endpoint');
  for (const name of ['pi1', 'pi2', 'pi3'] as const) await cluster.etcd.halt(name);
  await cluster.expectRun('handoff k3s lab --disconnect --yes --json', 4, '"revocation-unfinished"');
  expect(cluster.etcd.isRunning('pi1')).toBe(false);
  expect(read('pi1', CERTIFICATE)).toBeUndefined();
});

it('uninstalls without a client host that is off, whose files the printed command moves later', async () => {
  await connect(`pi1,${OTHER}`);
  cluster.hosts.pi4.refusesLogins = true;
  const { stdout } = await cluster.run('uninstall lab --confirm lab --yes'.split(' '));
  expect([read('pi1', CERTIFICATE), read('pi4', CERTIFICATE)]).toEqual([undefined, await readCurrent()]);
  cluster.hosts.pi4.refusesLogins = false;
  await run(/handoff k3s lab --disconnect .*/.exec(stdout)?.[0] ?? '');
  expect(read('pi4', CERTIFICATE)).toBeUndefined();
});

it('gives a removed member no key from the CA that replaces a stolen one', async () => {
  await connect('pi1,pi3');
  await run('member remove lab pi3 --json', '"client-stays"');
  const stolen = read('pi3', CERTIFICATE);
  await runPartly('certs rotate-ca lab --stolen --json', '"client-revoked"', '"client-outage"');
  await run('replay lab');
  expect([read('pi1', CERTIFICATE), read('pi3', CERTIFICATE)]).toEqual([await readCurrent(), stolen]);
});

it.each([
  ['that started before it got the new CA', 1, { skew: 0, age: 7200 }],
  ['that was restarted', 0, { skew: 0, age: 60 }],
  ['whose host has booted with yesterday’s time', 0, { skew: -86_400, age: 60 }],
])('with a K3s %s, phase 2 of a rotation exits with %i', async (_, code, later) => {
  await connect('pi1');
  const written = Date.now() / 1000 - 3600;
  let now = { skew: 0, age: 7200 };
  const print = () =>
    `${Date.now() / 1000 + now.skew} ${written} ${now.age * 100}\n${read('pi1', '/etc/rancher/k3s/etcd/ca.pem')}`;
  answerWith('pi1', 'MainPID --value', print);
  await run('certs rotate-ca lab --json', '"client-restart"');
  await cluster.expectRun('health lab', 0, 'K3s on pi1');
  now = later;
  await cluster.expectRun('certs rotate-ca lab --yes --json', code, code === 0 ? [] : '"client-restart-due"');
  await run('certs rotate-ca lab --all-phases');
});

it('writes kubeadm’s shared address, keeps it, and warns of a reset', async () => {
  const kubeadm = 'handoff kubeadm lab --no-check --hosts pi1,pi2';
  await cluster.expectRun(`${kubeadm} --control-plane-endpoint https://k8s --yes`, 64, 'https://k8s');
  await run(`${kubeadm} --control-plane-endpoint k8s.home:6443 --json`, '"kubeadm-reset"');
  await run(`${kubeadm},pi3`);
  expect(read('pi3', '/etc/kubernetes/etcd-lab.yaml')).toContain('controlPlaneEndpoint: k8s.home:6443');
});
