/** A data disk that is not mounted: no operation writes below its mount point, and the printed steps lose no acknowledged key. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { etcdBinaries } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import { release } from '../setup/release.ts';
import { fix, runFix } from './hand-built/fix.ts';
import { LAYOUTS as HAND_BUILT } from './hand-built/layouts.ts';
import { buildBroken, type Case, listDoctorArguments, startLab } from './hand-built/repair.ts';
import type { Host } from './host.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { type Outcome, readOutcome } from './outcome.ts';
import { pasteCommand, runWizard } from './paste.ts';
import { MOUNT_POINT, Ssd } from './ssd.ts';

const timeout = 900_000;
const ON_SSD = `${MOUNT_POINT}/etcd`;
const ON_CARD = '/srv/etcd';
const PROFILE = '.config/etcd-wizard/profiles/homelab.yaml';
const DROP_INS = '/etc/systemd/system/etcd.service.d';
const SERVICE_FILES = '/etc/systemd/system/etcd.service /etc/init.d/etcd /etc/kubernetes/manifests/etcd.yaml';

interface Layout {
  runtime: 'systemd' | 'openrc' | 'static-pod';
  members: 1 | 3;
}

/** The members have their data on an SSD. One more host is spare. */
class Homelab {
  lab!: Lab;
  ssds: Ssd[] = [];
  acknowledged: string[] = [];

  constructor(readonly layout: Layout) {}

  async start(): Promise<void> {
    const { runtime, members } = this.layout;
    const init = runtime === 'openrc' ? 'openrc' : 'systemd';
    const isPod = runtime === 'static-pod';
    this.lab = await Lab.start({ hosts: members + 1, etcd: isPod ? '3.5' : '3.6', init });
    const { hosts, controller } = this.lab;
    for (const host of hosts) this.ssds.push(await Ssd.attach(host, join(controller.home, '..')));
    const version = /etcd Version: (\S+)/.exec(await must((await etcdBinaries('3.5')).etcd, ['--version']))?.[1];
    if (isPod) await Promise.all(hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
    const listed = hosts.slice(0, members).map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } }));
    const etcd = { dataDir: ON_SSD, ...(isPod && { version }) };
    await runWizard(this.lab, `profile import ${await controller.profile({ hosts: listed, runtime, etcd })} --yes`);
  }

  async stop(): Promise<void> {
    for (const ssd of this.ssds) await ssd.remove();
    await this.lab?.stop();
  }

  try = (line: string): Promise<Outcome> => readOutcome(this.lab, line);

  /** Runs a printed command on a terminal, without --yes. */
  async follow(command: string | undefined): Promise<void> {
    await pasteCommand(this.lab, command?.replace(/^etcd-wizard /, '$EW '), 400_000);
  }

  async etcdctl(...args: string[]): Promise<string> {
    const endpoints = this.lab.hosts.slice(0, this.layout.members).map(({ address }) => `https://${address}:2379`);
    const tls = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
    const { etcdctl } = await etcdBinaries('3.5');
    return (await this.lab.controller.exec(etcdctl, ['--endpoints', endpoints.join(), ...tls, ...args])).stdout;
  }

  async write(): Promise<void> {
    const key = `written/${this.acknowledged.length}`;
    await waitFor('a write', async () => (await this.etcdctl('put', key, 'x')).includes('OK'), 120_000);
    this.acknowledged.push(key);
  }

  /** Every member serves, and has each acknowledged key. */
  async expectAllKeys(): Promise<void> {
    const serves = async () => (await this.etcdctl('endpoint', 'status')).trim().split('\n').filter(Boolean);
    await waitFor('all members', async () => (await serves()).length === this.layout.members, 120_000);
    await this.write();
    const keys = (await this.etcdctl('get', 'written/', '--prefix', '--keys-only')).split('\n');
    expect(this.acknowledged.filter((key) => !keys.includes(key))).toEqual([]);
  }

  async saveSnapshot(): Promise<string> {
    await runWizard(this.lab, 'snapshot save homelab');
    return (await readdir(this.lab.controller.home)).sort().findLast((name) => name.endsWith('.db')) ?? '';
  }

  /** @param index of the host that gets the folder as its own setting; default: all hosts get it */
  async setDataDir(dataDir: string, index?: number): Promise<void> {
    const path = join(this.lab.controller.home, PROFILE);
    const profile = parse(await readFile(path, 'utf8'));
    Object.assign(index === undefined ? profile.etcd : profile.hosts[index], { dataDir });
    await writeFile(path, stringify(profile));
  }

  /** Plugs the disk in, and runs the printed comparison. @returns its verdict, and the commands printed after it */
  async compareData(): Promise<{ isDiskNewer: boolean; next: string[] }> {
    const [stop, compare, ...next] = (await this.try('replay homelab --yes')).next;
    await this.follow(stop);
    await this.ssds[0]?.plugIn();
    const output = await pasteCommand(this.lab, compare);
    const revisions = [...output.matchAll(/^\| +[0-9a-f]+ \| +(\d+) \|/gm)].map(([, revision]) => Number(revision));
    const [visibleTime = '', diskTime = ''] = output.match(/^\d{4}-\d\d-\d\d .*/gm) ?? [];
    const [visible = 0, onDisk = 0] = revisions;
    expect([revisions.length, diskTime !== ''], output).toEqual([2, true]);
    return { isDiskNewer: onDisk === visible ? diskTime > visibleTime : onDisk > visible, next };
  }

  /** What a host has below the mount point, and the file that makes its member wait for the disk. */
  inspect = (index = 0): Promise<string> =>
    this.lab.host(index).sh(`find ${MOUNT_POINT}; cat ${SERVICE_FILES} 2>/dev/null; pgrep -x etcd; true`);
}

const listStops = ({ findings }: Outcome): string[] =>
  findings.filter(({ severity }) => severity === 'stop').map(({ id }) => id);

const LAYOUTS: Layout[] = [
  { runtime: 'systemd', members: 1 },
  { runtime: 'systemd', members: 3 },
  { runtime: 'openrc', members: 1 },
  ...(hasKubelet ? [{ runtime: 'static-pod', members: 1 } as const] : []),
];

describe.each(LAYOUTS)('$members on an SSD under $runtime', { timeout }, (layout) => {
  const home = new Homelab(layout);
  const isAlone = layout.members === 1;
  const addSpare = () => {
    const { name, address } = home.lab.host(layout.members);
    return `member add homelab ${name} --address pat@${address} --yes`;
  };
  let snapshot: string;
  beforeAll(() => home.start(), timeout);
  afterAll(() => home.stop());

  it('is not set up on a disk that was never mounted, until the printed commands mount it', async () => {
    const refused = await home.try('replay homelab --yes');
    expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    expect(await home.inspect()).toBe(`${MOUNT_POINT}\n`);
    for (const command of refused.next.filter((each) => each.startsWith('ssh '))) await home.follow(command);
    await home.follow(refused.next.find((each) => each.includes(' replay ')));
    await runWizard(home.lab, 'certs export homelab --client root --out root');
    await home.write();
    snapshot = await home.saveSnapshot();
    await home.write();
  });

  it('adds no member on a disk that was never mounted', async () => {
    const refused = await home.try(addSpare());
    expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    expect(await home.inspect(layout.members)).toBe(`${MOUNT_POINT}\n`);
  });

  it('writes nothing and keeps the guard in any operation while the disk is missing', async () => {
    await home.ssds[0]?.unplug();
    const before = await home.inspect();
    const { folder, name } = await release('3.7');
    const upgrade =
      layout.runtime === 'static-pod' ? [] : [`upgrade homelab --archive ${join(folder, name)}.tar.gz --yes`];
    const planned = ['replay homelab', 'restart homelab', `snapshot restore homelab ${snapshot} --over homelab`];
    if (!isAlone) planned.push('member replace homelab pi1');
    for (const line of planned) {
      const refused = await home.try(`${line} --yes`);
      expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    }
    for (const line of ['rescue homelab --yes', addSpare(), ...upgrade, 'doctor homelab --fix --yes']) {
      const refused = await home.try(line);
      expect(refused.code, refused.output).not.toBe(0);
    }
    // The kubelet itself creates the empty data directory.
    const omitFolder = (text: string) => (layout.runtime === 'static-pod' ? text.replace(`\n${ON_SSD}\n`, '\n') : text);
    expect(omitFolder(await home.inspect())).toBe(omitFolder(before));
    if (!isAlone) await home.write();
  });

  it('has the doctor name the disk first', async () => {
    const { findings, output } = await home.try('doctor homelab');
    expect(findings[0], output).toMatchObject({ id: 'disk-missing', hosts: ['pi1'] });
  });

  it('has every key once the printed commands have brought the disk back', async () => {
    const [mount, replay] = (await home.try('replay homelab --yes')).next;
    await home.ssds[0]?.plugIn();
    await home.follow(mount);
    await home.follow(replay);
    await home.expectAllKeys();
    await runWizard(home.lab, 'restart homelab --yes');
    await runWizard(home.lab, `snapshot restore homelab ${await home.saveSnapshot()} --over homelab --yes`);
    if (!isAlone) await runWizard(home.lab, 'member replace homelab pi1 --yes');
    await home.expectAllKeys();
    expect(await home.inspect()).toContain(`${ON_SSD}/member/wal`);
  });

  it('goes on without a lost disk, and hides no key if the disk returns', async () => {
    snapshot = await home.saveSnapshot();
    const lost = isAlone ? [0] : [0, 1];
    for (const index of lost) await home.ssds[index]?.unplug();
    await home.setDataDir(ON_CARD);
    const refused = await home.try('replay homelab --yes');
    expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    const recovery = refused.next
      .find((each) => each.includes(isAlone ? ' restore ' : ' rescue '))
      ?.replace('FILE', snapshot);
    const plan = await home.try(`${recovery?.replace('etcd-wizard ', '')} --dry-run`);
    expect(
      plan.findings.find(({ id }) => id === 'data-unread'),
      plan.output,
    ).toMatchObject({ isLoss: true });
    await home.follow(recovery);
    await home.write();
    for (const index of lost) {
      await home.ssds[index]?.comeBack();
      await home.expectAllKeys();
    }
    await runWizard(home.lab, 'plan homelab');
  });
});

describe.each(LAYOUTS.slice(0, 2))('$members with the data under the mount point', { timeout }, (layout) => {
  const home = new Homelab(layout);
  beforeAll(async () => {
    await home.start();
    // The same state as after a restore by 1.6.0 without the disk.
    await home.lab.host(0).sh('rm /etc/fstab');
    for (const ssd of home.ssds.slice(1)) await ssd.mount();
    await runWizard(home.lab, 'replay homelab --yes');
    await runWizard(home.lab, 'certs export homelab --client root --out root');
    await home.ssds[0]?.addToFstab();
    await home.write();
  }, timeout);
  afterAll(() => home.stop());

  it.each(['certs renew homelab --all', 'restart homelab', 'replay homelab'])(
    'runs %s, with a warning',
    async (line) => {
      const { code, findings, output } = await home.try(`${line} --yes`);
      expect(code, output).toBe(0);
      expect(findings.find(({ id }) => id === 'data-under-mount-point')).toMatchObject({ hosts: ['pi1'] });
    },
  );

  it('is not told by a restore to mount the disk over the data', async () => {
    const refused = await home.try(`snapshot restore homelab ${await home.saveSnapshot()} --over homelab --yes`);
    expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    expect(refused.next.filter((each) => each.startsWith('ssh '))).toEqual([]);
  });

  it.runIf(layout.members === 1)('finds the data again after the disk has hidden it', async () => {
    await home.ssds[0]?.comeBack();
    await waitFor('etcd is down', async () => !(await home.etcdctl('get', 'x', '-w', 'json')).includes('header'));
    const [unmount] = (await home.try('replay homelab --yes')).next;
    await home.follow(unmount);
    await home.expectAllKeys();
  });

  it('moves the data by the printed steps, so that mounting hides no key', async () => {
    const doctor = await home.try('doctor homelab');
    expect([doctor.code, doctor.output.includes(MOUNT_POINT)], doctor.output).toEqual([0, true]);
    await home.setDataDir(ON_CARD, layout.members === 1 ? undefined : 0);
    const { findings } = await home.try('plan homelab');
    const steps = findings.find(({ id }) => id === 'data-dir-changed')?.remedy ?? [];
    expect(steps).not.toEqual([]);
    for (const command of steps.filter((each) => /^(?:ssh|etcd-wizard) /.test(each))) await home.follow(command);
    await home.write();
    await home.ssds[0]?.comeBack();
    await home.expectAllKeys();
    expect((await home.try('plan homelab')).findings.map(({ id }) => id)).not.toContain('data-under-mount-point');
  });

  it.runIf(layout.members === 3)('remembers the disk of a reinstalled host, which has no fstab line', async () => {
    await home.lab.host(1).reflash();
    const refused = await home.try('member replace homelab pi2 --yes');
    expect(listStops(refused), refused.output).toEqual(['disk-missing']);
    await home.ssds[1]?.addToFstab();
    await home.ssds[1]?.plugIn();
    await home.follow(refused.next[0]);
    const occupied = await home.try('member replace homelab pi2 --yes');
    await home.follow(occupied.next.find((each) => each.includes('--take-over')));
    await home.expectAllKeys();
  });
});

describe('a member whose wait for the disk is switched off by a drop-in', { timeout }, () => {
  const home = new Homelab({ runtime: 'systemd', members: 1 });
  beforeAll(async () => {
    await home.start();
    await home.ssds[0]?.mount();
    await runWizard(home.lab, 'replay homelab --yes');
    await runWizard(home.lab, 'certs export homelab --client root --out root');
    await home.write();
    // The user has saved the data of a failing disk, and starts etcd with that copy.
    await home.lab.host(0).sh(`systemctl stop etcd && cp -a ${ON_SSD} /root/saved`);
    await home.ssds[0]?.unplug();
    await home.lab.host(0).sh(`cp -a /root/saved ${ON_SSD} && mkdir -p ${DROP_INS}
      printf '[Service]\\nExecStartPre=\\nExecStartPre=/bin/true\\n' >${DROP_INS}/override.conf
      systemctl daemon-reload && systemctl restart etcd`);
    await home.write();
  }, timeout);
  afterAll(() => home.stop());

  it('is not told to mount the disk over its data', async () => {
    const doctor = await home.try('doctor homelab');
    expect([doctor.code, doctor.output.includes(MOUNT_POINT)], doctor.output).toEqual([0, true]);
    const plan = await home.try('plan homelab');
    expect(listStops(plan), plan.output).toEqual([]);
    expect(plan.findings.map(({ id }) => id)).toContain('data-under-mount-point');
  });

  it('keeps that data after a boot that has brought the wait back', async () => {
    await home.lab.host(0).sh(`systemctl stop etcd && rm ${DROP_INS}/override.conf`);
    await home.ssds[0]?.unplug();
    expect((await home.compareData()).isDiskNewer).toBe(false);

    await home.setDataDir(ON_CARD);
    const { findings, output } = await home.try('plan homelab');
    const steps = findings.find(({ id }) => id === 'data-dir-changed')?.remedy ?? [];
    const move = steps.findIndex((each) => each.includes(' cp -a '));
    expect(move, output).not.toBe(-1);
    for (const command of steps.slice(move, move + 2)) await home.follow(command);
    await home.write();
    await home.ssds[0]?.comeBack();
    await home.expectAllKeys();
  });
});

describe('a member under OpenRC with an old copy of its data below the mount point', { timeout }, () => {
  const home = new Homelab({ runtime: 'openrc', members: 1 });
  beforeAll(async () => {
    await home.start();
    await home.ssds[0]?.mount();
    await runWizard(home.lab, 'replay homelab --yes');
    await runWizard(home.lab, 'certs export homelab --client root --out root');
    await home.lab.host(0).sh(`cp -a ${ON_SSD} /root/saved`);
    await home.write();
    await home.ssds[0]?.unplug();
    await home.lab.host(0).sh(`cp -a /root/saved ${ON_SSD} && sync`);
  }, timeout);
  afterAll(() => home.stop());

  it('does not start without a disk that has nofail in fstab, and has every key once it is back', async () => {
    await home.ssds[0]?.unplug();
    const hasGivenUp = async () => /stopped/.test(await home.lab.host(0).sh('rc-service etcd status 2>&1; true'));
    await waitFor('the end of the wait at boot', hasGivenUp, 60_000);
    await expect(home.lab.host(0).sh('rc-service etcd start')).rejects.toThrow(`${MOUNT_POINT} is not mounted`);

    const { isDiskNewer, next } = await home.compareData();
    expect(isDiskNewer).toBe(true);
    for (const command of next.slice(0, 2)) await home.follow(command);
    await home.expectAllKeys();
    await home.lab.host(0).sh(`test -d ${MOUNT_POINT}.old-*/etcd/member/wal`);
  });
});

describe('backups on a disk that is not mounted', { timeout }, () => {
  const home = new Homelab({ runtime: 'systemd', members: 1 });
  const runTimer = () =>
    home.lab
      .host(0)
      .sh(`systemctl start etcd-wizard-snapshot; cat /etc/etcd-wizard/snapshots/last; find ${MOUNT_POINT}`);
  beforeAll(async () => {
    await home.start();
    await home.setDataDir(ON_CARD);
    await runWizard(home.lab, 'replay homelab --yes');
  }, timeout);
  afterAll(() => home.stop());

  it('are scheduled once the printed command has mounted it', async () => {
    const schedule = `snapshot schedule homelab --directory ${MOUNT_POINT}/backups --yes`;
    const refused = await home.try(schedule);
    expect(listStops(refused), refused.output).toEqual(['folder-disk-missing']);
    await home.follow(refused.next[0]);
    await runWizard(home.lab, schedule);
  });

  it('pause without it, block no renewal, and resume on a blank disk', async () => {
    await home.lab.host(0).sh(`rm -r ${MOUNT_POINT}/backups && umount ${MOUNT_POINT}`);
    const paused = await runTimer();
    expect([paused.split(' ')[0], paused.endsWith(`\n${MOUNT_POINT}\n`)], paused).toEqual(['failed', true]);
    expect((await home.try('health homelab')).output).toContain(`not mounted at ${MOUNT_POINT}`);
    const renewal = await home.try('certs renew homelab --all --yes');
    expect(renewal.code, renewal.output).toBe(0);
    await home.ssds[0]?.mount();
    expect(await runTimer()).toMatch(/^ok .*\n\/mnt\/ssd\/backups\/homelab\/.*\.db\n$/s);
  });
});

describe('without the disk of /var/backups', { timeout }, () => {
  const expectDisk = (host: Host) =>
    host.sh(`rm -rf /var/backups; mkdir /var/backups; echo 'tmpfs /var/backups tmpfs noauto 0 0' >>/etc/fstab`);
  const listWritten = (host: Host) => host.sh('ls -A /var/backups');

  it('a client’s files are neither replaced nor moved aside', async () => {
    const lab = await Lab.start({ hosts: 1 });
    onTestFinished(() => lab.stop());
    const host = lab.host(0);
    await runWizard(lab, `profile import ${await lab.controller.profile()} --yes`);
    await runWizard(lab, 'replay homelab --yes');
    await runWizard(lab, 'handoff etcdctl homelab --install --yes');
    await host.sh('echo "# edited" >>/etc/profile.d/etcdctl.sh');
    await expectDisk(host);
    const lines = ['handoff etcdctl homelab --install --yes', 'handoff etcdctl homelab --disconnect pi1 --yes'];
    for (const line of lines) {
      const { code, output } = await readOutcome(lab, line);
      expect([code !== 0, await listWritten(host)], output).toEqual([true, '']);
      expect(output).toContain('not mounted at /var/backups');
    }
    await host.sh('mount /var/backups');
    for (const line of lines) await runWizard(lab, line);
    expect(await listWritten(host)).toContain('etcd-wizard');
  });

  it('a repair without a profile waits for it', async () => {
    const lab = await startLab(HAND_BUILT.variables);
    onTestFinished(() => lab.stop());
    const given: Case = { faults: [['no SANs', 'peer']] };
    const cluster = await buildBroken(lab, HAND_BUILT.variables, given);
    for (const host of lab.hosts) await expectDisk(host);
    const refused = await runFix(lab, listDoctorArguments(lab, given, 'pat'));
    expect(refused.stdout + refused.stderr).toContain('/var/backups');
    expect(await Promise.all(lab.hosts.map(listWritten))).toEqual(['', '', '']);
    for (const host of lab.hosts) await host.sh('mount /var/backups');
    await fix(cluster, given);
  });
});
