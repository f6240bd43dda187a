/** Operations on fake hosts whose data disk is mounted, missing, or only listed in /etc/fstab. */
import { readdir } from 'node:fs/promises';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import type { Resolved } from '../../../src/plan/controller-state.ts';
import { record } from '../../hosts/discovery/report.ts';
import { ADDRESSES, type Name } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';
import { setFields } from '../pending-edits.ts';
import { Disaster } from '../rescue/disaster.ts';

const cluster = new Disaster();
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const UNIT = '/etc/systemd/system/etcd.service';
const readUnit = (name: Name) => cluster.hosts[name].files.get(UNIT)?.text;

async function run(line: string, code = 0) {
  const result = await cluster.try(`${line} --yes --accept-new-host-keys`);
  expect(result.code, result.output).toBe(code);
  return result;
}

async function saveSnapshot(): Promise<string> {
  await run('snapshot save lab');
  return (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '';
}

function setDisk(name: Name, disk: { isMounted: boolean; isInFstab: boolean }): void {
  cluster.dataDisks.set(name, disk);
  cluster.refresh();
}

async function unplug(...names: Name[]): Promise<void> {
  for (const name of names) {
    cluster.data.delete(name);
    setDisk(name, { isMounted: false, isInFstab: false });
  }
  await cluster.stopMembers(...names);
}

describe('a disk that is only in /etc/fstab', () => {
  it('stops a first setup until it is mounted', async () => {
    await cluster.wipe();
    setDisk('pi2', { isMounted: false, isInFstab: true });
    expect((await run('replay lab', 1)).findings[0]).toBe('disk-missing');
    setDisk('pi2', { isMounted: true, isInFstab: true });
    await run('replay lab');
  });

  it('offers no recovery while the data is still in its old folder', async () => {
    cluster.hosts.pi2.records.push(record('fstab', ['/mnt/ssd']));
    await setFields(cluster, { 'etcd.dataDir': '/mnt/ssd/etcd' });
    const { findings, next } = await run('replay lab', 1);
    expect([findings, next]).toEqual([['disk-missing'], ['replay lab', 'profile edit lab', 'plan lab']]);
  });

  variant(
    'is not mounted over the data by a restore, which compares that data and goes on in a new folder',
    async () => {
      const restore = `snapshot restore lab ${await saveSnapshot()} --over lab`;
      setDisk('pi2', { isMounted: false, isInFstab: true });
      await cluster.stopMembers(...MEMBERS);
      const { findings, output } = await run(restore, 1);
      expect([findings[0], output.includes("'mount ")]).toEqual(['disk-missing', false]);
      await setFields(cluster, { 'hosts.1.dataDir': '/srv/etcd' });
      cluster.disks.set('pi2', { revision: 99 });
      expect((await run(restore)).losses.find(({ id }) => id === 'newer-data')?.hosts).toEqual(['pi2']);
    },
  );

  it('is suspected of hiding the data if it was mounted after the setup', async () => {
    await unplug(...MEMBERS);
    setDisk('pi2', { isMounted: true, isInFstab: true });
    const { findings, output } = await run('replay lab', 1);
    expect([findings, output.match(/127\S+ 'umount \/var\/lib\/etcd'/)?.[0]]).toEqual([
      ['data-lost'],
      `${ADDRESSES.pi2} 'umount /var/lib/etcd'`,
    ]);
  });

  it('only warns of a member that runs on data below the mount point, but does not start a stopped one', async () => {
    setDisk('pi2', { isMounted: false, isInFstab: true });
    for (const line of ['certs renew lab --all', 'restart lab'])
      expect((await run(line)).findings).toContain('data-under-mount-point');
    await cluster.stopMembers('pi2');
    expect((await run('restart lab', 1)).findings[0]).toBe('disk-missing');
  });
});

// Last, because its checkpoint stays.
describe('members whose units wait for their disks', () => {
  let snapshot: string;
  const mountAll = () => {
    for (const name of MEMBERS) setDisk(name, { isMounted: true, isInFstab: false });
  };
  beforeAll(async () => {
    await cluster.reset();
    mountAll();
    await run('replay lab');
    snapshot = await saveSnapshot();
    await cluster.checkpoint();
  });
  beforeEach(mountAll);

  it('take part in an operation only while the disk is mounted', async () => {
    const lines = [
      'replay lab',
      'restart lab',
      'member replace lab pi2',
      `snapshot restore lab ${snapshot} --over lab`,
    ];
    const unit = readUnit('pi2');
    await unplug('pi2');
    for (const line of lines) {
      const { findings, changed } = await run(line, 1);
      expect([line, findings[0], changed]).toEqual([line, 'disk-missing', []]);
      expect(findings).not.toContain('wal-lost');
    }
    expect((await run('certs renew lab --all', 4)).findings).toContain('host-skipped');
    expect([readUnit('pi2'), cluster.etcd.isRunning('pi2')]).toEqual([unit, false]);

    cluster.data.add('pi2');
    setDisk('pi2', { isMounted: true, isInFstab: false });
    for (const line of lines.slice(0, 2)) expect((await run(line)).findings).not.toContain('disk-missing');
  });

  variant.each([
    ['member replace', ['pi2']],
    ['rescue', ['pi2', 'pi3']],
    ...variants(['snapshot restore', MEMBERS]),
  ] as const)('go on in a new folder by the printed %s', async (operation, lost) => {
    await unplug(...lost);
    // While it runs without a leader, each plan first waits for an election.
    if (operation === 'rescue') await cluster.stopMembers('pi1');
    await setFields(
      cluster,
      Object.fromEntries(lost.map((name) => [`hosts.${MEMBERS.indexOf(name)}.dataDir`, '/srv/etcd'])),
    );
    const recovery = (await run('replay lab', 1)).next.find((each) => each.startsWith(operation)) ?? '';
    expect((await run(recovery.replace('FILE', snapshot))).findings).toContain('data-unread');
    expect(readUnit('pi2')).toMatch(/^ReadWritePaths=.*\/srv\/etcd\b/m);
    await run('plan lab');
  });

  it('repeat a blocked renewal, not the last command of its advice', async () => {
    await unplug(...MEMBERS);
    expect(await cluster.show('certs renew lab --all --yes')).not.toMatch(/try again:\s+etcd-wizard snapshot/);
  });

  it('are not reported as empty by a rescue', async () => {
    await unplug(...MEMBERS);
    expect((await run('rescue lab', 1)).output).toContain('mount /var/lib/etcd');
  });

  it.each([
    ['the other members', ['pi2'], [], 'member replace lab pi2'],
    ['this computer', MEMBERS, [], 'snapshot restore lab FILE'],
    ...variants(['this computer, beside a record of 1.6.0,', ['pi2'], MEMBERS, 'member replace lab pi2'] as const),
  ] as const)('are remembered by %s after a reinstall', async (source, reinstalled, withoutDisks, line) => {
    const { resolved } = await cluster.state.read();
    await unplug(...reinstalled);
    for (const name of reinstalled) await cluster.lose(name);
    for (const name of withoutDisks) {
      const file = cluster.hosts[name].files.get(RECORD_FILE);
      if (file) file.text = JSON.stringify({ ...JSON.parse(file.text), disks: undefined });
    }
    if (source === 'the other members') await cluster.state.saveResolved({ ...resolved, disks: {} } as Resolved);
    expect((await run(line.replace('FILE', snapshot), 1)).findings[0]).toBe('disk-missing');
  });

  variant('may retire the disk: data in its place counts once the unit is gone', async () => {
    setDisk('pi2', { isMounted: false, isInFstab: false });
    await cluster.stopMembers('pi2');
    expect((await run('replay lab', 1)).findings[0]).toBe('disk-missing');
    cluster.hosts.pi2.files.delete(UNIT);
    await run('replay lab');
    const { disks } = JSON.parse(cluster.hosts.pi2.files.get(RECORD_FILE)?.text ?? '');
    expect(Object.keys(disks)).toHaveLength(2);
  });

  variant('can be uninstalled without the disk, and set up again without it', async () => {
    await unplug('pi2');
    expect((await run('uninstall lab --confirm lab')).findings).toContain('disk-missing');
    await run('plan lab', 2);
  });
});
