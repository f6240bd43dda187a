/**
 * A member starts only as itself, also when no wizard is there: not with an emptied folder, and not after a rescue without it.
 * Silence blocks no start, and the wizard's own operations still start blank members. No acknowledged key is lost.
 */
import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WAL_MISSING } from '../../src/doctor/checks/start-refused.ts';
import { sleep, waitFor } from '../setup/process.ts';
import { startFakeCron } from './fake-cron.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { askMember, env, switchOff, switchOn } from './neglect.ts';
import { expectNothingToDo, expectOutcome } from './outcome.ts';
import { runWizard } from './paste.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const timeout = 600_000;
const DATA = '/var/lib/etcd/homelab';
const OPENRC_LOG = '/var/log/etcd/etcd.log';
/** Long enough for several of the service's attempts, which are two seconds apart. */
const ATTEMPTS_MS = 8000;

describe.each(['systemd', 'openrc'] as const)('the start check under %s', { timeout }, (init) => {
  let lab: Lab;
  const acknowledged: string[] = [];

  const control = (host: Host, verb: string) =>
    host.exec(
      init === 'systemd' ? `systemctl ${verb} ${verb === 'stop' ? '' : '--no-block'} etcd` : `rc-service etcd ${verb}`,
    );
  const readLog = (host: Host) => (init === 'systemd' ? host.journal('etcd') : host.read(OPENRC_LOG));

  /** Writes through each of the hosts. */
  async function write(hosts: readonly Host[] = lab.hosts): Promise<void> {
    for (const host of hosts) {
      const key = `written/${acknowledged.length}`;
      await waitFor(
        `a write on ${host.name}`,
        async () => (await askMember(host, `put ${key} x`)).includes('OK'),
        90_000,
      );
      acknowledged.push(key);
      // A later entry makes the member record that one as committed.
      await askMember(host, 'put marker x');
    }
  }

  async function expectAllKeys(hosts: readonly Host[] = lab.hosts): Promise<void> {
    await write(hosts);
    for (const host of hosts) {
      const keys = (await askMember(host, 'get written/ --prefix --keys-only')).split('\n');
      expect(acknowledged.filter((key) => !keys.includes(key))).toEqual([]);
    }
  }

  /** @returns the command that the service's log names, without the program */
  async function expectRefused(host: Host): Promise<string> {
    const findCommand = async () =>
      /does not start: [^\n]*: etcd-wizard ([^\n]+)\n(?!.*"level":)/s.exec(await readLog(host))?.[1];
    await waitFor(`a refusal on ${host.name}`, async () => (await findCommand()) !== undefined, 60_000, 500);
    expect((await host.exec('pgrep -x etcd')).stdout).toBe('');
    return (await findCommand()) ?? '';
  }

  /** Runs the log's command, and returns what that recommends in turn. */
  async function followLog(host: Host): Promise<string[]> {
    const { stdout, stderr } = await lab.run((await expectRefused(host)).split(' '), { env });
    return [...(stdout + stderr).matchAll(/^ +etcd-wizard (.+)$/gm)].map(([, command = '']) => command);
  }

  /** Kills a command when it begins to start a member, cuts the power of that member's host, and runs it again. */
  async function killAndRepeat(line: string, host: Host): Promise<void> {
    const running = lab.controller.start([...line.split(' '), '--yes', '--json'], { env });
    await running.until(/"kind":"(?:re)?start","state":"started"/, 180_000);
    running.child.kill('SIGKILL');
    await running.done;
    await host.kill();
    await host.boot();
    await runWizard(lab, `${line} --yes`);
  }

  beforeAll(async () => {
    lab = await Lab.start({ etcd: '3.6', init });
    await runWizard(lab, `profile import ${await lab.controller.profile({}, { user: 'pat' })} --yes`);
  }, timeout);
  afterAll(() => lab?.stop());

  it('a setup starts blank members, also when it is killed and repeated', async () => {
    await killAndRepeat('replay homelab', lab.host(0));
    await expectAllKeys();
  });

  it('one emptied member stays down until it is replaced, also by a run that is killed', async () => {
    const host = lab.host(2);
    // Its service restarts it by itself.
    await host.sh(`rm -rf ${DATA}/*; pkill -KILL -x etcd`);
    const [replace = ''] = await followLog(host);
    expect(replace).toMatch(/^member replace homelab pi3/);
    await write(lab.hosts.slice(0, 2));
    const doctor = await expectOutcome(lab, 'doctor homelab', 5);
    expect(doctor.findings.map(({ id }) => id)[0]).toBe('already-bootstrapped');
    await killAndRepeat(replace, host);
    await expectAllKeys();
  });

  it('all members come back from a power cut without a network', async () => {
    await lab.powerCut();
    await lab.boot({ addressAfterMs: 15_000 });
    await expectAllKeys();
  });

  it('two emptied members do not outvote the one with the data, which boots last', async () => {
    const [first, ...emptied] = lab.hosts as [Host, Host, Host];
    await Promise.all(lab.hosts.map((host) => control(host, 'stop')));
    await first.kill();
    await lab.host(1).sh(`rm -rf ${DATA}`);
    await lab.host(2).sh(`rm -rf ${DATA}/member`);
    for (const host of emptied) await control(host, 'start');
    for (const host of emptied) await expectRefused(host);
    await first.boot();
    const [rescue = ''] = await followLog(lab.host(1));
    expect(rescue).toBe('rescue homelab');
    await killAndRepeat(rescue, lab.host(1));
    await expectAllKeys();
  });

  it('three emptied members do not begin a new cluster at a boot, and a restore brings the data back', async () => {
    await runWizard(lab, 'snapshot save homelab');
    const snapshot = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db')) ?? '';
    await Promise.all(lab.hosts.map((host) => control(host, 'stop')));
    for (const host of lab.hosts) await host.sh(`rm -rf ${DATA}/member`);
    await lab.powerCut();
    await lab.boot();
    for (const host of lab.hosts) await expectRefused(host);
    await expectOutcome(lab, 'health homelab --once', 1);
    const [restore = ''] = await followLog(lab.host(0));
    await killAndRepeat(restore.replace('FILE', snapshot), lab.host(0));
    await expectAllKeys();
  });

  it('lost hosts that boot after a rescue stay down, also while the survivor is off, and join as their log says', async () => {
    const [survivor, ...lost] = lab.hosts as [Host, Host, Host];
    await write([survivor]);
    await Promise.all(lost.map(switchOff));
    await runWizard(lab, 'rescue homelab --without pi2 --without pi3 --yes');
    await write([survivor]);
    await Promise.all(lost.map(switchOn));
    const commands = await Promise.all(lost.map(expectRefused));
    await survivor.kill();
    await sleep(ATTEMPTS_MS);
    for (const host of lost) expect((await host.exec('pgrep -x etcd')).stdout).toBe('');
    await survivor.boot();
    await write([survivor]);
    await runWizard(lab, `${commands[0]} --yes`);
    await killAndRepeat(commands[1] ?? '', lab.host(2));
    await expectAllKeys();
  });

  it('members that are restored with etcdutl by hand start, one after another', async () => {
    const tls = '--cacert ca.pem --cert client.pem --key client-key.pem';
    for (const host of lab.hosts)
      await host.sh(`cd /etc/etcd/ssl; etcdctl --endpoints https://${host.address}:2379 ${tls} snapshot save /root/db`);
    const cluster = lab.hosts.map(({ name, address }) => `${name}=https://${address}:2380`).join();
    for (const host of lab.hosts) {
      await control(host, 'stop');
      await host.sh(`mv ${DATA} ${DATA}.old
        etcdutl snapshot restore /root/db --data-dir ${DATA} --name ${host.name} --initial-cluster ${cluster} --initial-advertise-peer-urls https://${host.address}:2380
        chown -R etcd:etcd ${DATA}`);
      await control(host, 'start');
      await waitFor('its etcd', async () => (await host.exec('pgrep -x etcd')).code === 0, 30_000);
    }
    await expectAllKeys();
  });

  it('starts empty after an uninstall', async () => {
    await runWizard(lab, 'uninstall homelab --confirm homelab --yes');
    await runWizard(lab, 'replay homelab --yes');
    acknowledged.length = 0;
    await expectAllKeys();
    await expectNothingToDo({ run: (args) => lab.run(args, { env }) }, 'homelab');
  });

  it.runIf(init === 'openrc')('the log is rotated while etcd runs', async () => {
    const host = lab.host(0);
    const pid = await host.sh('pgrep -x etcd');
    await host.sh('yes line | head -c 30000000 >>/var/log/etcd/etcd.log');
    const readSize = async () => Number(await host.sh('cat /var/log/etcd/* | wc -c'));
    await waitFor('the rotation', async () => (await readSize()) < 22_000_000, 30_000, 500);
    expect(await host.sh('pgrep -x etcd')).toBe(pid);
    await control(host, 'stop');
    await waitFor('the end of its processes', async () => (await host.exec('pgrep -u etcd')).code === 1, 30_000, 500);
  });
});

const released = await findRelease(VERSION_1_7);

it.runIf(released)('a replay gives members of 1.7.0 the start check without restarting them', { timeout }, async () => {
  const lab = await Lab.start({ etcd: '3.6', init: ['systemd', 'openrc', 'systemd'] });
  try {
    const profile = await lab.controller.profile({ snapshots: undefined }, { user: 'pat' });
    await startFakeCron(lab.host(1));
    const built = await lab.run(['replay', profile, '--yes'], { env, cli: released });
    expect(built.code, built.stdout + built.stderr).toBe(0);
    const listProcesses = () => Promise.all(lab.hosts.map((host) => host.sh('pgrep -x etcd')));
    const processes = await listProcesses();
    await runWizard(lab, `replay ${profile} --yes`);
    await expectNothingToDo({ run: (args) => lab.run(args, { env }) }, profile);
    expect(await listProcesses()).toEqual(processes);

    await lab.host(0).sh(`rm -r ${DATA}/member; pkill -KILL -x etcd`);
    await lab.host(1).sh(`rc-service etcd stop; rm -r ${DATA}/member; rc-service etcd start`);
    await waitFor(
      'a refusal under systemd',
      async () => WAL_MISSING.test(await lab.host(0).journal('etcd')),
      30_000,
      500,
    );
    await waitFor(
      'a refusal under OpenRC',
      async () => WAL_MISSING.test(await lab.host(1).read(OPENRC_LOG)),
      30_000,
      500,
    );
  } finally {
    await lab.stop();
  }
});
