/** `restart --reboot` on real hosts, while a client writes. Every reboot happens inside a container of the lab. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { type Result, waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { errorOf } from './interruption.ts';
import { Lab } from './lab.ts';
import { moveIn } from './own-computer.ts';

const REBOOT = ['restart', 'homelab', '--reboot', '--yes', '--json'];
const TEST_MS = 400_000;

/** A fake firmware: it boots a host again after its shutdown, and records the order. */
class Firmware {
  readonly reboots: string[] = [];
  readonly staysOff = new Set<string>();
  /** The most hosts that were off at once. */
  maxOff = 0;
  readonly #off = new Set<string>();
  #isStopped = false;

  async watch(host: Host): Promise<void> {
    for (;;) {
      await host.waitForShutdown();
      if (this.#isStopped) return;
      this.reboots.push(host.name);
      this.maxOff = Math.max(this.maxOff, this.#off.add(host.name).size);
      await host.kill();
      await waitFor(`${host.name} is switched on`, async () => !this.staysOff.has(host.name), TEST_MS);
      await host.boot();
      this.#off.delete(host.name);
    }
  }

  isOn = ({ name }: Host): boolean => !this.#off.has(name);

  stop(): void {
    this.#isStopped = true;
  }
}

async function getEtcdctl(lab: Lab): Promise<[string, ...string[]]> {
  const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join();
  const tls = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
  return [(await etcdBinaries('3.5')).etcdctl, '--endpoints', endpoints, ...tls];
}

/** Writes numbered keys through all members during the work. Afterward, each member must have all acknowledged ones. */
async function expectNoLostWrite(lab: Lab, work: () => Promise<void>): Promise<void> {
  const [program, ...args] = await getEtcdctl(lab);
  const prefix = `written/${Date.now()}/`;
  const script = `n=0; while [ ! -e stop ]; do n=$((n+1)); "$0" "$@" put "${prefix}$n" x >/dev/null 2>&1 && echo "${prefix}$n"; sleep 0.3; done; rm stop`;
  const writer = lab.controller.exec('sh', ['-c', script, program, ...args], { timeoutMs: TEST_MS });
  await work().finally(() => lab.controller.exec('touch', ['stop']));
  const acknowledged = (await writer).stdout.split('\n').filter(Boolean);
  expect(acknowledged.length).toBeGreaterThan(3);
  for (const { address } of lab.hosts) {
    const read = [...args.with(1, `https://${address}:2379`), 'get', prefix, '--prefix', '--keys-only'];
    const keys = (await lab.controller.exec(program, read)).stdout.split('\n');
    expect(acknowledged.filter((key) => !keys.includes(key))).toEqual([]);
  }
}

const expectCode = (result: Result, code: number) =>
  expect(result.code, result.stdout.slice(-3000) + result.stderr).toBe(code);

describe.each(['systemd', 'openrc'] as const)('a rolling reboot under %s', (init) => {
  let lab: Lab;
  const firmware = new Firmware();
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expectCode(result, 0);
    return result.stdout;
  };
  const findHost = (name: string | undefined) => lab.host(lab.hosts.findIndex((host) => host.name === name));
  const readPlan = async (): Promise<{ actions: { host: string }[]; findings: { id: string; hosts: string[] }[] }> =>
    JSON.parse((await lab.run([...REBOOT, '--dry-run'])).stdout);
  const readLeader = async (): Promise<string> => JSON.parse(await run('health', 'homelab', '--once', '--json')).leader;
  const waitUntilServing = () =>
    waitFor(
      'all members serve',
      async () => (await lab.run(['health', 'homelab', '--once'])).stdout.includes('3 of 3 up'),
      120_000,
    );

  beforeAll(async () => {
    lab = await Lab.start({ init });
    await run('profile', 'import', await lab.controller.profile(), '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
    for (const host of lab.hosts) void firmware.watch(host);
  }, TEST_MS);
  beforeEach(() => {
    firmware.reboots.length = 0;
  });
  afterAll(async () => {
    firmware.stop();
    await lab?.stop();
  });

  it('reboots each host in turn, the leader last, and takes the lock again after each boot', {
    timeout: TEST_MS,
  }, async () => {
    await lab.host(1).sh('touch /run/reboot-required');
    expect((await readPlan()).findings).toMatchObject([{ id: 'reboot-required', hosts: ['pi2'] }]);
    const leader = await readLeader();
    await expectNoLostWrite(lab, async () => {
      const reboot = lab.controller.start(REBOOT);
      await waitFor('the second reboot', async () => firmware.reboots.length > 1, TEST_MS);
      expect(await findHost(firmware.reboots[0]).exists('/run/etcd-wizard.lock')).toBe(true);
      expectCode(await reboot.done, 0);
    });
    expect(firmware.reboots.toSorted()).toEqual(['pi1', 'pi2', 'pi3']);
    expect([firmware.reboots.at(-1), firmware.maxOff]).toEqual([leader, 1]);
    expect((await readPlan()).findings).toEqual([]);
    for (const host of lab.hosts) expect(await host.exists('/run/etcd-wizard.lock')).toBe(false);
  });

  it('stops at a host that stays off, and resumes without the finished ones', { timeout: TEST_MS }, async () => {
    const [first, second = '', third] = (await readPlan()).actions.map(({ host }) => host);
    firmware.staysOff.add(second);
    await expectNoLostWrite(lab, async () => {
      const stopped = await lab.run([...REBOOT, '--timeout', '60']);
      expectCode(stopped, 4);
      expect(stopped.stdout).toContain('etcd-wizard restart homelab --reboot');
      expect((await lab.run(REBOOT)).code).not.toBe(0);
      expect(firmware.reboots).toEqual([first, second]);
      firmware.staysOff.clear();
      await waitUntilServing();
      await run(...REBOOT);
    });
    expect(firmware.reboots).toEqual([first, second, third]);
  });

  it('resumes after the wizard was killed during a reboot', { timeout: TEST_MS }, async () => {
    await expectNoLostWrite(lab, async () => {
      const reboot = lab.controller.start(REBOOT);
      await waitFor('the second reboot', async () => firmware.reboots.length > 1, TEST_MS);
      reboot.child.kill('SIGKILL');
      await reboot.done;
      await waitFor('all hosts are on', async () => lab.hosts.every(firmware.isOn), TEST_MS);
      await waitUntilServing();
      await run(...REBOOT);
    });
    expect(firmware.reboots.toSorted()).toEqual(['pi1', 'pi2', 'pi3']);
  });

  it('reboots only the named host, whose sudo needs a password', { timeout: TEST_MS }, async () => {
    const leader = findHost(await readLeader());
    await leader.sh('echo pi:raspberry | chpasswd; echo "pi ALL=(ALL) PASSWD: ALL" >/etc/sudoers.d/zz-password');
    await expectNoLostWrite(lab, async () => {
      const result = await lab.run([...REBOOT, leader.name], { env: { ETCD_WIZARD_SUDO_PASSWORD: 'raspberry' } });
      expectCode(result, 0);
    });
    await leader.sh('rm /etc/sudoers.d/zz-password');
    expect(firmware.reboots).toEqual([leader.name]);
    expect(await readLeader()).not.toBe(leader.name);
  });

  it('begins with a member that is down, and refuses to reboot only another one', { timeout: TEST_MS }, async () => {
    await lab.host(2).sh(init === 'systemd' ? 'systemctl stop etcd' : 'rc-service etcd stop');
    const refused = await lab.run([...REBOOT, 'pi1']);
    expect([refused.code === 0, refused.stdout.includes('"member-down"'), firmware.reboots]).toEqual([false, true, []]);
    await expectNoLostWrite(lab, async () => void (await run(...REBOOT)));
    expect([firmware.reboots[0], firmware.reboots.length, firmware.maxOff]).toEqual(['pi3', 3, 1]);
  });

  it.runIf(init === 'systemd')(
    'reboots the wizard’s own host last, and finishes after its boot',
    { timeout: TEST_MS },
    async () => {
      const [{ host: name } = { host: '' }] = (await readPlan()).actions;
      const ownComputer = await moveIn(findHost(name), lab.controller.home);
      const line = `etcd-wizard ${REBOOT.join(' ')}`;
      await expectNoLostWrite(lab, async () => {
        const ended = await ownComputer.exec(line);
        expect(ended.stdout, ended.stderr).toContain('"reboot-this-computer"');
        await waitFor(
          'its own boot',
          async () => firmware.reboots.length === 3 && lab.hosts.every(firmware.isOn),
          120_000,
        );
        await waitUntilServing();
        expectCode(await ownComputer.exec(line), 0);
      });
      expect([firmware.reboots.length, firmware.reboots.at(-1)]).toEqual([3, name]);
    },
  );
});

describe('a reboot during an update', () => {
  let lab: Lab;
  const firmware = new Firmware();

  /** The lock is logind's own, but its holder is a fake of APT. It ends with `systemctl stop lock-MODE`. */
  async function holdLock(host: Host, mode: 'block' | 'delay'): Promise<void> {
    const inhibit = `systemd-inhibit --what=shutdown --mode=${mode} --who='APT "é" ${mode}' --why=updating`;
    await host.sh(`systemd-run --unit=lock-${mode} ${inhibit} sleep infinity`);
    await waitFor('the lock', async () => (await host.sh('systemd-inhibit --list')).includes(mode), 60_000);
  }

  beforeAll(async () => {
    lab = await Lab.start({ release: ['bookworm', 'trixie', 'bookworm'], etcd: '3.5' });
    expectCode(await lab.run(['profile', 'import', await lab.controller.profile(), '--yes']), 0);
    expectCode(await lab.run(['replay', 'homelab', '--yes']), 0);
    for (const host of lab.hosts) void firmware.watch(host);
  }, TEST_MS);
  beforeEach(() => {
    firmware.reboots.length = 0;
  });
  afterAll(async () => {
    firmware.stop();
    await lab?.stop();
  });

  it.each([
    [252, 0],
    [257, 1],
  ])(
    'waits for a blocking lock of systemd %i, but not for a delaying one',
    { timeout: TEST_MS },
    async (version, index) => {
      const host = lab.host(index);
      expect(await host.sh('systemctl --version')).toContain(`systemd ${version}`);
      await holdLock(host, 'delay');
      await holdLock(host, 'block');
      const refused = await lab.run([...REBOOT, host.name, '--timeout', '2']);
      expectCode(refused, 1);
      expect(errorOf(refused)).toMatchObject({ code: 'locked', why: expect.stringContaining('APT "é" block') });
      expect(refused.stdout).not.toContain('delay');

      const reboot = lab.controller.start([...REBOOT, host.name]);
      let output = '';
      reboot.child.stdout?.on('data', (chunk) => {
        output += chunk;
      });
      await waitFor('the wait', async () => output.includes('APT'), 120_000);
      expect(firmware.reboots).toEqual([]);
      await host.sh('systemctl stop lock-block');
      expectCode(await reboot.done, 0);
      expect(firmware.reboots).toEqual([host.name]);
    },
  );

  it('reboots a host without D-Bus and logind', { timeout: TEST_MS }, async () => {
    await lab.host(2).sh('systemctl mask --runtime --now systemd-logind.service dbus.socket dbus.service');
    expectCode(await lab.run([...REBOOT, 'pi3']), 0);
    expect(firmware.reboots).toEqual(['pi3']);
  });
});
