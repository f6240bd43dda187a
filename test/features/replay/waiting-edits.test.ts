/** Which edits of the profile wait for a replay, and which ones another command has to take. On fake hosts. */
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SNAPSHOTS } from '../../../src/etcd/host-timers.ts';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { readUnappliedEdits } from '../../../src/state/unapplied-edits.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { ADDRESSES, describeHost, PORTS, START } from '../../support/fake-cluster.ts';
import { MemoryUsers } from '../../support/memory-users.ts';
import { variant, variants } from '../../support/variants.ts';
import { fakeTimers, getProfilePath, readHosts, setFields } from '../pending-edits.ts';
import { Disaster } from '../rescue/disaster.ts';

const cluster = new Disaster();
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const FLAG = { 'etcd.extraArgs.log-level': 'warn' };
const PI4 = { 'hosts.+': { name: 'pi4', ...describeHost('pi4') } };
const set = (fields: Record<string, unknown>) => setFields(cluster, fields);
const readConfigurations = () => MEMBERS.map((name) => cluster.hosts[name].files.get('/etc/etcd/etcd.conf')?.text);
const countFlags = () => readConfigurations().filter((text) => text?.includes('LOG_LEVEL')).length;

async function run(line: string, code = 0) {
  const result = await cluster.try(`${line} --yes --accept-new-host-keys`);
  expect(result.code, result.output).toBe(code);
  return result;
}

/** @returns the command that restores it */
async function saveSnapshot(): Promise<string> {
  await run('snapshot save lab');
  return `snapshot restore lab ${(await readdir(cluster.path)).find((name) => name.endsWith('.db'))} --over lab`;
}

/** This computer's profile and record stay as they were. */
async function replayElsewhere(fields: Record<string, unknown>): Promise<void> {
  const paths = [getProfilePath(cluster), join(cluster.state.folder, 'last-applied.json')];
  const before = await Promise.all(paths.map(async (path) => ({ path, bytes: await readFile(path) })));
  await set(fields);
  await run('replay lab');
  for (const { path, bytes } of before) await writeFile(path, bytes);
}

beforeEach(() => fakeTimers(cluster));

it.each([
  ['a new host', PI4],
  ...variants([
    'ports and folders',
    { 'etcd.clientPort': PORTS.spare, 'etcd.dataDir': '/srv/etcd', 'hosts.1.walDir': '/srv/wal' },
  ]),
  ['another topology', { topology: 'stacked' }],
  ['another CA', { 'ca.source': 'existing', 'ca.existing.certFile': '/nonexistent/ca.pem' }],
  ['an archive', { 'etcd.install': 'archive', 'etcd.archives': [{ arch: 'arm64', path: '/nonexistent/etcd.tar.gz' }] }],
])('schedules backups while %s waits', async (_what, fields) => {
  const before = readConfigurations();
  await set(fields);
  expect((await run('snapshot schedule lab')).findings).toContain('settings-differ');
  expect(readConfigurations()).toEqual(before);
  expect(cluster.hosts.pi1.files.has(SNAPSHOTS.settings)).toBe(true);
  expect(cluster.hosts.pi4.connections).toBe(0);
});

it('lists an edit until a replay has applied it, also in a profile that is given by path', async () => {
  const listFields = async () => {
    const profile = JSON.parse((await cluster.run(['profile', 'show', 'lab', '--json'])).stdout);
    return (await readUnappliedEdits(profile.profile ?? profile, cluster.state)).fields;
  };
  await set(FLAG);
  await run(`certs rotate-ca ${getProfilePath(cluster)}`);
  expect([countFlags(), await listFields()]).toEqual([0, Object.keys(FLAG)]);
  expect((await run('replay lab')).findings).not.toContain('settings-differ');
  expect([countFlags(), await listFields()]).toEqual([3, []]);
});

variant('keeps the members’ flags on a cluster without any record', async () => {
  for (const name of MEMBERS) cluster.hosts[name].files.delete(RECORD_FILE);
  await rm(join(cluster.state.folder, 'last-applied.json'));
  await set(FLAG);
  expect((await run('snapshot schedule lab')).findings).toContain('settings-differ');
  expect(countFlags()).toBe(0);
});

variant('does not take back a setting that members already serve with after an interrupted replay', async () => {
  await set(FLAG);
  await cluster.interrupt('replay lab --yes', 'pi3', START);
  await set({ 'certificates.extraSans': ['later.home'] });
  await run('snapshot schedule lab');
  expect(countFlags()).toBe(3);
  expect(readHosts(cluster)).not.toContain('later.home');
});

variant('takes the edit that its own stop has advised, and no other', async () => {
  await set({ 'etcd.version': '3.9.1' });
  await run('replay lab');
  for (const name of MEMBERS) cluster.installed.set(name, '3.9.2');
  cluster.refresh();
  expect((await run('snapshot schedule lab', 1)).findings).toContain('etcd-version');
  await set({ 'etcd.version': undefined, ...FLAG });
  await run('snapshot schedule lab');
  expect(countFlags()).toBe(0);
});

variant('gives a first backup schedule only to the new member', async () => {
  const listScheduled = () => Object.values(cluster.hosts).map(({ files }) => files.has(SNAPSHOTS.settings));
  await set({ ...PI4, snapshots: {} });
  await run('member add lab pi4');
  expect(listScheduled()).toEqual([false, false, false, true]);
  await run('notify lab --to command:/bin/tell');
  expect(listScheduled()).toEqual([false, false, false, true]);
});

variant('issues no new certificate when it revokes a client whose line was deleted', async () => {
  await run('handoff program lab --client app');
  await set({ 'certificates.clients': [{ commonName: 'root' }] });
  const { output, findings } = await run('certs revoke lab app');
  expect(output).not.toContain('issue-client');
  expect(findings).not.toContain('settings-differ');
});

variant('does not reconnect a program that was disconnected while the members refused logins', async () => {
  await run(`handoff k3s lab --hosts root@${ADDRESSES.pi4}:${PORTS.ssh} --no-check`);
  for (const name of MEMBERS) cluster.hosts[name].refusesLogins = true;
  await cluster.expectRun('handoff k3s lab --disconnect --yes --json', 4, '"revocation-unfinished"');
  for (const name of MEMBERS) cluster.hosts[name].refusesLogins = false;
  cluster.hosts.pi4.connections = 0;
  expect((await run('snapshot schedule lab')).findings).not.toContain('settings-differ');
  expect(cluster.hosts.pi4.connections).toBe(0);
});

variant('keeps the requests that an offline CA is signing for a waiting edit', async () => {
  const { caPem, caKeyPem } = await makeAuthority();
  await cluster.wipe();
  const existing = { certFile: join(cluster.path, 'ca.pem'), keyFile: join(cluster.path, 'ca-key.pem') };
  await writeFile(existing.certFile, caPem);
  await writeFile(existing.keyFile, caKeyPem, { mode: 0o600 });
  await set({ ca: { source: 'existing', existing } });
  await run('replay lab');
  await set({
    'ca.existing.keyFile': undefined,
    'certificates.clients': [{ commonName: 'root' }, { commonName: 'app' }],
  });
  await run('replay lab', 4);
  await run('snapshot schedule lab');
  expect(Object.keys((await cluster.state.read()).requests ?? {})).toEqual(['client/app']);
});

variant('resumes a failed setup of alerts without the other edits', async () => {
  await set(FLAG);
  cluster.failures.set('pi2', 'watch.sh first');
  const { next } = await run('notify lab --to command:/bin/tell', 4);
  await run(next.at(-1) ?? '');
  expect([countFlags(), (await cluster.state.read()).operations]).toEqual([0, undefined]);
});

variant('gives no new key to a program’s host that was removed from the profile', async () => {
  await run(`handoff k3s lab --hosts pi1,root@${ADDRESSES.pi4}:${PORTS.ssh} --no-check`);
  await set({ 'consumers.1.hosts': [] });
  cluster.hosts.pi4.connections = 0;
  // A renewal writes no revocation list.
  await cluster.expectRun('certs renew lab --all --yes --json', 4, '"revocation-unfinished"');
  expect(cluster.hosts.pi4.connections).toBe(0);
});

variant('removes a member while another one’s port waits, which explains a failed health check', async () => {
  await set({ 'hosts.1.clientPort': PORTS.spare });
  await run('member remove lab pi3');
  expect(readConfigurations()[1]).not.toContain(`:${PORTS.spare}`);
  expect(await cluster.show('health lab --once')).toContain('hosts.pi2.clientPort');
});

it('does not report a lost quorum because of a port that waits', async () => {
  await set({ 'etcd.clientPort': PORTS.spare });
  expect((await cluster.try('health lab --once')).code).toBe(6);
});

variant('opens the metrics port that Prometheus is to use', async () => {
  await set({ 'etcd.metricsUrl': 'http://0.0.0.0:2381', ...FLAG });
  await run('handoff prometheus lab --hosts pi1 --no-check');
  expect([readConfigurations()[0]?.includes('0.0.0.0:2381'), countFlags()]).toEqual([true, 0]);
});

variant('moves only the replaced member to an edited data directory', async () => {
  await set({ 'etcd.dataDir': '/srv/etcd' });
  await run('member replace lab pi2');
  expect(readConfigurations().map((text) => text?.includes('/srv/etcd'))).toEqual([false, true, false]);
});

variant('grants the requested prefix if the profile lists it without a replay', async () => {
  cluster.etcd.users = new MemoryUsers();
  onTestFinished(() => {
    cluster.etcd.users = undefined;
  });
  await run('handoff program lab --client app --prefix /one/');
  await set({ 'certificates.clients.1.access.+': { prefix: '/two/', may: 'write' } });
  await run('handoff program lab --client app --prefix /two/');
  await run('plan lab');
});

variant('does not keep the old version’s defaults in an upgrade', async () => {
  await cluster.wipe();
  for (const name of MEMBERS) cluster.installed.set(name, '3.4.99');
  cluster.candidate = '3.5.99';
  cluster.refresh();
  await run('replay lab');
  expect(readConfigurations()[0]).toContain('ETCD_LOGGER');
  expect((await run('upgrade lab')).findings).not.toContain('settings-differ');
  await run('plan lab');
});

it.each([
  ['leaves limits off that were never applied', false],
  ...variants(['turns applied limits on again, as after an interrupted upgrade', true]),
])('%s', async (_what, isApplied) => {
  cluster.etcd.users = new MemoryUsers();
  onTestFinished(() => {
    cluster.etcd.users = undefined;
  });
  await run('handoff program lab --client app');
  await set({ 'certificates.clients.1.access': [{ prefix: '/app/', may: 'write' }] });
  if (isApplied) await run('replay lab');
  cluster.etcd.users = new MemoryUsers();
  expect((await run('upgrade lab')).findings.includes('users-on')).toBe(isApplied);
});

describe('limits that are off', () => {
  beforeEach(async () => {
    cluster.etcd.users = new MemoryUsers();
    await run('handoff program lab --client app --prefix /app/');
    return () => {
      cluster.etcd.users = undefined;
    };
  });

  it('stay off in a fix, and health names the command that turns them on', async () => {
    await cluster.stopMembers('pi3');
    cluster.etcd.users = new MemoryUsers();
    expect((await run('doctor lab --fix')).findings).toEqual(['settings-differ']);
    expect(await cluster.show('health lab --once')).toContain('etcd-wizard replay lab');
    expect((await run('replay lab')).findings).toContain('users-on');
  });

  variant('come back with an upgrade on a cluster without any record', async () => {
    for (const name of MEMBERS) cluster.hosts[name].files.delete(RECORD_FILE);
    await rm(join(cluster.state.folder, 'last-applied.json'));
    cluster.etcd.users = new MemoryUsers();
    expect((await run('upgrade lab')).findings).toContain('users-on');
  });
});

variant('rescues the data from the folder in effect into the profile’s folder', async () => {
  await cluster.loseMajority();
  await set({ 'etcd.dataDir': '/srv/pending', 'hosts.0.dataDir': '/srv/pending' });
  const answer = vi.spyOn(cluster.hosts.pi1, 'answer');
  await run('rescue lab --without pi2 --without pi3');
  const reads = answer.mock.calls.filter(([{ script }]) => script.includes('@status'));
  expect(reads.map(([{ args }]) => args.includes('/var/lib/etcd/lab'))).toEqual([true]);
  expect(readConfigurations()[0]).toContain('/srv/pending');
});

variant('lets edits wait while a fix rewrites the missing configuration of every member', async () => {
  await cluster.stopMembers(...MEMBERS);
  for (const name of MEMBERS) cluster.hosts[name].files.delete('/etc/etcd/etcd.conf');
  await set(FLAG);
  expect((await run('doctor lab --fix')).findings).toContain('settings-differ');
  expect([cluster.etcd.isRunning('pi1'), countFlags()]).toEqual([true, 0]);
});

describe('a restore', () => {
  variant('is not stopped by a field that another computer has changed, too', async () => {
    const restore = await saveSnapshot();
    await replayElsewhere({ 'etcd.metricsUrl': 'http://127.0.0.1:2391' });
    await set({ 'etcd.metricsUrl': 'http://127.0.0.1:2392' });
    expect((await run(restore)).output).toContain('"field":"etcd.metricsUrl"');
  });

  it.each([
    ['keeps the settings in effect', [], 0],
    ...variants(['keeps them if one host still has them', ['pi2', 'pi3'], 0] as const),
    ...variants(['follows the profile on blank hosts', MEMBERS, 3]),
  ] as const)('%s, also when it is resumed', async (_what, blank, count) => {
    const restore = await saveSnapshot();
    await cluster.stopMembers(...MEMBERS);
    for (const name of blank) await cluster.lose(name);
    await set(FLAG);
    expect(await cluster.interrupt(`${restore} --yes`, 'pi1', START)).toContain('exit 130');
    await run(restore);
    expect(countFlags()).toBe(count);
  });

  it('applies the clients’ limits and removals, but lets a new client wait', async () => {
    cluster.etcd.users = new MemoryUsers();
    onTestFinished(() => {
      cluster.etcd.users = undefined;
    });
    const app = { commonName: 'app', access: [{ prefix: '/app/', may: 'read' }] };
    await set({ 'certificates.clients': [{ commonName: 'root' }, { commonName: 'app' }, { commonName: 'old' }] });
    await run('replay lab');
    const restore = await saveSnapshot();
    await set({ 'certificates.clients': [{ commonName: 'root' }, app, { commonName: 'new' }] });
    await run(restore);
    const { profile } = JSON.parse(cluster.hosts.pi1.files.get(RECORD_FILE)?.text ?? '');
    expect(cluster.etcd.users.isOn).toBe(true);
    expect(profile.certificates.clients).toMatchObject([{ commonName: 'root' }, app]);
  });

  it.each([
    ...variants(['takes a larger quota if the snapshot needs it', 1000, true]),
    ...variants(['leaves a larger quota that the snapshot does not need', 2 ** 30, false]),
  ])('%s', async (_what, quota, isTaken) => {
    const restore = await saveSnapshot();
    await set({ 'etcd.extraArgs.quota-backend-bytes': quota });
    await run('replay lab');
    await set({ 'etcd.extraArgs.quota-backend-bytes': 2 ** 32, ...FLAG });
    await run(restore);
    expect([readHosts(cluster).includes(`${2 ** 32}`), countFlags()]).toEqual([isTaken, 0]);
  });
});

describe('a new client', () => {
  it.each([
    ['a host is off', () => cluster.switchOff('pi3')],
    ...variants(['a member is stopped', () => cluster.stopMembers('pi3')]),
  ])('is signed and recorded while %s', async (_what, fail) => {
    await fail();
    await run('handoff program lab --client app');
    expect(await cluster.state.clients.read('app')).toBeDefined();
    expect(cluster.hosts.pi1.files.get(RECORD_FILE)?.text).toContain('"client":"app"');
    expect(cluster.etcd.isRunning('pi3')).toBe(false);
  });

  it('is installed on a host while a member is down, but not if only that host cannot reach one', async () => {
    await cluster.switchOff('pi3');
    await run('handoff program lab --client app --host pi1');
    cluster.hosts.pi1.network = [ADDRESSES.pi1];
    await run('handoff program lab --client app --host pi1', 1);
  });

  variant('does not hide another computer’s change if no host could record it', async () => {
    await replayElsewhere(FLAG);
    for (const name of MEMBERS) cluster.hosts[name].refusesLogins = true;
    for (const client of ['one', 'two']) await run(`handoff program lab --client ${client}`);
    for (const name of MEMBERS) cluster.hosts[name].refusesLogins = false;
    expect((await run('snapshot schedule lab', 1)).findings).toEqual(['profile-outdated']);
  });

  variant('gets the endpoints in effect, even if the user has listed it without a replay', async () => {
    await set({
      'etcd.clientPort': PORTS.spare,
      'certificates.clients': [{ commonName: 'root' }, { commonName: 'app' }],
    });
    const { endpoints, testCommand } = JSON.parse((await run('handoff program lab --client app')).output);
    expect(endpoints[0]).toContain(`:${PORTS.client}`);
    expect(testCommand).toContain(endpoints[0]);
  });
});
