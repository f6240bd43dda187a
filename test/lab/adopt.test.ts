/** Clusters that a person built by guides 002 and 003: read into a profile and changed, while a client writes all the time. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { buildByHand, buildGuide003, type ManualCluster, TOKEN } from './by-hand.ts';
import { runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { switchOff } from './neglect.ts';
import { expectNothingToDo } from './outcome.ts';
import { runWizard } from './paste.ts';
import { expectComesBack } from './reboot.ts';
import { startClient } from './while-writing.ts';

const CTL = 'ETCDCTL_API=3 /opt/etcd/etcdctl';

describe.each([{ tls: false }, { tls: true }])('cluster built by guide 002 (TLS: $tls)', ({ tls }) => {
  let lab: Lab;
  let scratch: string;
  let cluster: ManualCluster;
  const scheme = tls ? 'https' : 'http';
  const pki = '/etc/kubernetes/pki/etcd';
  const flags = tls ? `--cacert ${pki}/ca.pem --cert ${pki}/client.pem --key ${pki}/client-key.pem` : '';
  const endpoints = () => lab.hosts.map(({ address }) => `${scheme}://${address}:2379`).join(',');
  /** As the client that the cluster had before. */
  const ctl = (command: string) => lab.host(0).sh(`${CTL} --endpoints ${endpoints()} ${flags} ${command}`);
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };
  const listIds = async () =>
    (await ctl('member list'))
      .trim()
      .split('\n')
      .map((line) => line.split(', ').filter((_, index) => index === 0 || index === 2))
      .sort();

  beforeAll(async () => {
    scratch = await mkdtemp(join(tmpdir(), 'adopt-'));
    lab = await Lab.start({ hosts: ['master1', 'master2', 'master3'], etcd: 'none' });
    cluster = await buildByHand(lab, scratch, { tls });
    await waitFor(
      'all members',
      async () => (await ctl('endpoint health 2>&1; true')).match(/is healthy/g)?.length === 3,
      30_000,
      200,
    );
    await ctl('put kept from-before');
  });
  afterAll(async () => {
    await cluster?.remove();
    await lab?.stop();
    if (scratch !== undefined) await rm(scratch, { recursive: true, force: true });
  });

  it('is read into a profile without a change on its hosts, from one member’s login', async () => {
    const trees = () => Promise.all(lab.hosts.map((host) => host.tree('/etc', '/opt', '/var/backups')));
    const before = await trees();
    const output = await run('adopt', `pi@${lab.host(0).address}`, '--name', 'byhand');
    expect(output).toContain('byhand: 3 members inspected, nothing changed.');
    expect(await trees()).toEqual(before);
    const profile = JSON.parse(await run('profile', 'show', 'byhand', '--json'));
    expect(profile.hosts.map(({ name, address }: { name: string; address: string }) => ({ name, address }))).toEqual(
      lab.hosts.map(({ name, address }) => ({ name, address })),
    );
    expect(profile.etcd).toMatchObject({ program: '/opt/etcd/etcd', dataDir: '/data/etcd', token: TOKEN });
  });

  it('is taken over by a replay that is cut off and run again, and no confirmed write is lost', async () => {
    const plan = await lab.run(['plan', 'byhand']);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
    const early = await lab.run(['member', 'update', 'byhand', '--dry-run']);
    expect(early.code, early.stdout).toBe(1);
    expect(early.stderr).toMatch(/still use their original setup[\s\S]*etcd-wizard replay byhand/);
    const ids = await listIds();
    const stopClient = await startClient(lab.host(0), `${CTL} --endpoints ${endpoints()} ${flags}`);
    const endpoint = `${tls ? 'https' : 'http'}://${lab.host(0).address}:2379`;
    await lab.host(0).write('/etc/profile.d/etcd.sh', `export ETCDCTL_ENDPOINTS=${endpoint}\n`);
    const killed = await runUntil(lab.controller, ['replay', 'byhand', '--yes', '--json'], tls ? 7 : 18, 'SIGKILL');
    expect(killed.sent, killed.stdout).toBe(true);
    const summary = await run('replay', 'byhand', '--yes');
    expect(summary.includes('master1: /etc/profile.d/etcd.sh'), summary).toBe(!tls);
    expect(await listIds()).toEqual(ids);
    await stopClient();
    expect(await ctl('get kept')).toContain('from-before');
    await expectNothingToDo(lab, 'byhand');
    expect(await run('health', 'byhand', '--once')).toContain('3 of 3 up');
  });

  it.skipIf(tls)('no longer serves clients without TLS when the profile says so', async () => {
    const path = (await lab.run(['profile', 'path', 'byhand'])).stdout.trim();
    await writeFile(path, (await readFile(path, 'utf8')).replace(/^ *plainHttp: true\n/m, ''));
    await run('replay', 'byhand', '--yes');
    expect(await lab.host(0).exec(`${CTL} --command-timeout 2s --endpoints ${endpoints()} get kept`)).toMatchObject({
      code: 1,
    });
    await expectNothingToDo(lab, 'byhand');
  });
});

it('restores and rescues an adopted cluster whose programs are only in /opt/etcd', async () => {
  const scratch = await mkdtemp(join(tmpdir(), 'adopt-'));
  const lab = await Lab.start({ hosts: ['master1', 'master2', 'master3'], etcd: 'none' });
  const cluster = await buildByHand(lab, scratch, { tls: false });
  onTestFinished(async () => {
    await cluster.remove();
    await lab.stop();
    await rm(scratch, { recursive: true, force: true });
  });
  const ctl = (command: string) => lab.host(0).sh(`${CTL} --endpoints http://${lab.host(0).address}:2379 ${command}`);
  await waitFor('a write', () => ctl('put kept from-before').then(Boolean, () => false), 60_000, 500);
  await runWizard(lab, `adopt pi@${lab.host(0).address} --name byhand`);
  await runWizard(lab, 'replay byhand --yes');
  await ctl('del kept');
  const [restore] = /snapshot restore byhand \S+/.exec(await runWizard(lab, 'snapshot list byhand')) ?? [];
  await runWizard(lab, `${restore} --over byhand --yes`);
  expect(await ctl('get kept')).toContain('from-before');
  for (const host of lab.hosts.slice(1)) await switchOff(host);
  await runWizard(lab, 'rescue byhand --without master2 --without master3 --yes');
  expect(await ctl('get kept')).toContain('from-before');
}, 900_000);

describe('cluster built by guide 003, one of whose members has failed', () => {
  let lab: Lab;
  let etcdctl: string;
  let stopClient: () => Promise<void>;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['master01', 'master02', 'master03', 'master04'], etcd: '3.5' });
    etcdctl = await buildGuide003(lab.hosts.slice(0, 3));
  });
  afterAll(async () => await lab?.stop());

  it('is adopted, and another host takes the place of the failed one', async () => {
    await lab.host(0).kill();
    stopClient = await startClient(lab.host(1), etcdctl);
    const adopted = await run('adopt', `pi@${lab.host(1).address}`, '--name', 'masters');
    expect(adopted).toMatch(/master01 does not serve[\s\S]*etcd-wizard member replace masters master01/);
    const successor = ['--name', 'master04', '--address', lab.host(3).address];
    const replaced = await run('member', 'replace', 'masters', 'master01', ...successor, '--yes');
    expect(replaced).toContain('masters is healthy: 3 of 3 up, tolerates 1 failure');
  }, 300_000);

  it('gets a new member where the data was deleted, and then the configuration of its profile', async () => {
    // Guide 003: "remove the contents", then a new member.
    await lab.host(2).sh('systemctl stop etcd; rm -rf /var/lib/etcd/*');
    await run('member', 'replace', 'masters', 'master03', '--yes');
    await run('replay', 'masters', '--yes');
    await stopClient();
    await expectNothingToDo(lab, 'masters');
    await expectComesBack(lab, 'masters', lab.hosts.slice(1));
  }, 300_000);
});

it('adopts members whose log lies apart from the data, and which have a CA for peers', async () => {
  const lab = await Lab.start({ hosts: 2, etcd: '3.5' });
  onTestFinished(() => lab.stop());
  const etcdctl = await buildGuide003(lab.hosts, { apart: true });
  await lab.host(0).sh(`${etcdctl} put kept from-before`);
  for (const args of [
    ['adopt', `pi@${lab.host(0).address}`, '--name', 'apart'],
    ['replay', 'apart', '--yes'],
    ['member', 'replace', 'apart', 'pi2', '--yes'],
  ]) {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
  }
  expect(await lab.host(0).sh(`${etcdctl} get kept`)).toContain('from-before');
  for (const host of lab.hosts) {
    expect(await host.sh('ls /var/lib/etcd-log')).toContain('.wal');
    expect(await host.sh('cmp /etc/etcd/ssl/ca.pem /etc/etcd/ssl/peer-ca.pem || true')).toContain('differ');
  }
  await expectNothingToDo(lab, 'apart');
}, 300_000);
