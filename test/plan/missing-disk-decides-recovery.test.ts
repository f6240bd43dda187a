/** What a plan makes of the folders below a missing data disk, and which recovery it offers. The hosts are fakes. */
import { describe, expect, it } from 'vitest';
import { renderDiskSettings } from '../../src/etcd/data-disk.ts';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import type { Resolved } from '../../src/plan/controller-state.ts';
import { checkDataDisks, guardDataDisks, listDiskProblems } from '../../src/plan/disks/guard.ts';
import { resolveDisks } from '../../src/plan/disks/missing.ts';
import { stop, warn } from '../../src/plan/finding.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Action, Plan } from '../../src/plan/types.ts';
import { buildClusterView } from '../../src/plan/view.ts';
import { brief, factsOf, healthyWorld, rootFile, stopMember, type World } from './fixtures.ts';

const DISK = '/var/lib/etcd';
const DATA = `${DISK}/homelab`;
const FOLDERS = {
  data: { exists: true, hasWal: true, empty: false },
  files: { exists: true, hasWal: false, empty: false },
  empty: { exists: true, hasWal: false, empty: true },
};
type Folder = keyof typeof FOLDERS;

function setFolder(world: World, name: string, path: string, folder: Folder): void {
  factsOf(world, name).dataDirs[path] = { path, ...FOLDERS[folder] };
}

function unmount(world: World, name: string, ...inFstab: string[]): void {
  factsOf(world, name).mountPoints = { mounted: ['/'], inFstab };
}

function waitForDisk(world: World, disk: string): void {
  const unit = factsOf(world, 'pi2').files['/etc/systemd/system/etcd.service'] ?? expect.fail();
  unit.content += `[Service]\n${renderDiskSettings([disk]).service}`;
}

function loseDisks(...names: string[]): World {
  const world = healthyWorld();
  for (const name of names) {
    unmount(world, name, DISK);
    setFolder(world, name, DATA, 'empty');
    stopMember(world, name);
  }
  return world;
}

const listProblems = ({ input }: World) =>
  listDiskProblems(buildClusterView(input)).map(({ points, contents }) => `${points} ${contents}`);

describe('a new data folder on a missing disk', () => {
  it.each([
    ['leaves the member its present data', {}, 'data-elsewhere'],
    ['leaves no data in a restore', { newToken: 'new-token' }, 'no-data'],
  ])('%s', (_title, allowed, contents) => {
    const world = healthyWorld();
    world.input.profile.etcd.dataDir = '/mnt/ssd/etcd';
    world.input.allowed = allowed;
    unmount(world, 'pi2', '/mnt/ssd');
    expect(listProblems(world)).toEqual([`/mnt/ssd ${contents}`]);
  });
});

describe('a member whose data and log are below two missing disks', () => {
  it.each<[string, Folder, string | undefined, string]>([
    ['runs on them if both folders have files', 'files', undefined, 'running-data'],
    ['has no data if only the log is there', 'empty', undefined, 'no-data'],
    ['runs on them although its unit waits for one of the disks', 'files', '/mnt/wal', 'running-data'],
  ])('%s', (_title, dataFolder, awaitedDisk, contents) => {
    const world = healthyWorld({ etcd: { walDir: '/mnt/wal/etcd' } });
    unmount(world, 'pi2', DISK, '/mnt/wal');
    setFolder(world, 'pi2', '/mnt/wal/etcd', 'data');
    setFolder(world, 'pi2', DATA, dataFolder);
    if (awaitedDisk) waitForDisk(world, awaitedDisk);
    expect(listProblems(world)).toEqual([`${DISK},/mnt/wal ${contents}`]);
  });
});

describe('the missing disk of a folder that the profile has given up', () => {
  const NEW_DATA = '/srv/etcd';
  const NEEDED = [`${DISK} no-data`];

  function moveAway(folder: Folder, point: string): World {
    const world = healthyWorld();
    world.input.profile.etcd.dataDir = NEW_DATA;
    const facts = factsOf(world, 'pi2');
    facts.mounts.push({ ...(facts.mounts[0] ?? expect.fail()), path: NEW_DATA, point });
    facts.mountPoints = { mounted: ['/', point], inFstab: [DISK] };
    setFolder(world, 'pi2', NEW_DATA, folder);
    // The host is asked only about the profile's folders.
    delete facts.dataDirs[DATA];
    return world;
  }

  it.each<[string, Folder, string, string[]]>([
    ['is needed if the new folder is empty', 'empty', '/srv', NEEDED],
    ['is needed if the new folder has data on the system’s disk', 'data', '/', NEEDED],
    ['is not needed if the new folder has data on a disk of its own', 'data', '/srv', []],
  ])('%s', (_title, folder, point, problems) => {
    const world = moveAway(folder, point);
    waitForDisk(world, DISK);
    expect(listProblems(world)).toEqual(problems);
  });

  it('is not to be mounted over a log in that folder', () => {
    const world = moveAway('empty', '/srv');
    waitForDisk(world, DISK);
    factsOf(world, 'pi2').formerWals = [DATA];
    expect(listProblems(world)).toEqual([]);
  });

  it('is not needed if the unit never waited for it', () => {
    expect(listProblems(moveAway('empty', '/srv'))).toEqual([]);
  });

  it('is not needed by a restore', () => {
    const world = moveAway('empty', '/srv');
    waitForDisk(world, DISK);
    world.input.allowed = { newToken: 'new-token' };
    expect(listProblems(world)).toEqual([]);
  });
});

describe('the advice for a missing disk', () => {
  const getRemedy = ({ input }: World, name: string) =>
    checkDataDisks(buildClusterView(input)).find(({ hosts }) => hosts.includes(name))?.remedy ?? expect.fail();

  it.each([
    [['pi1'], 'member replace homelab pi1'],
    [['pi1', 'pi2'], 'rescue homelab'],
    [['pi1', 'pi2', 'pi3'], 'snapshot restore homelab FILE'],
  ])('recovers the data of %j with %s', (names, command) => {
    expect(getRemedy(loseDisks(...names), 'pi1').at(-1)).toBe(`etcd-wizard ${command}`);
  });

  it.each<[string, (world: World) => unknown]>([
    ['runs below the mount point', () => undefined],
    ['is stopped with data below the mount point', (world) => stopMember(world, 'pi2')],
    ['has yet to move there', ({ input }) => Object.assign(input.profile.hosts[1] ?? {}, { dataDir: `${DISK}/other` })],
  ])('needs no rescue if the second member without its disk %s', (_title, change) => {
    const world = loseDisks('pi1');
    unmount(world, 'pi2', DISK);
    change(world);
    expect(getRemedy(world, 'pi1').at(-1)).toBe('etcd-wizard member replace homelab pi1');
  });

  const listHostCommands = (world: World) =>
    getRemedy(world, 'pi2').flatMap((line) => /^ssh \S+ \S+ '(.*)'$/.exec(line)?.[1]?.replaceAll('sudo ', '') ?? []);

  it('mounts it over an empty folder', () => {
    expect(listHostCommands(loseDisks('pi2'))).toEqual([`mount ${DISK}`]);
  });

  it('stops a restore over a member that runs below the mount point, and has no command that mounts', () => {
    const world = healthyWorld();
    unmount(world, 'pi2', DISK);
    world.input.allowed = { newToken: 'new-token' };
    expect(brief(checkDataDisks(buildClusterView(world.input)))).toBe('stop disk-missing pi2');
    expect(listHostCommands(world)).toEqual([]);
  });

  it('leaves an automount disk to systemd', () => {
    const world = loseDisks('pi2');
    factsOf(world, 'pi2').mountPoints = { mounted: ['/'], inFstab: [DISK], idle: [DISK] };
    expect(listHostCommands(world)).toEqual([`systemctl start ${DISK}`]);
  });

  it('starts its mount unit, if it has one', () => {
    const world = loseDisks('pi2');
    factsOf(world, 'pi2').mountPoints = { mounted: ['/'], inFstab: [], units: { [DISK]: 'var-lib-etcd.mount' } };
    expect(listHostCommands(world)).toEqual(['systemctl start var-lib-etcd.mount']);
    expect(getRemedy(world, 'pi2').join()).not.toContain('/etc/fstab');
  });

  it.each([
    ['does not wait for the disk', false],
    ['waits for the disk', true],
  ])('compares the revisions, and moves a log aside before it mounts, if the unit %s', (_title, waits) => {
    const world = loseDisks('pi2');
    setFolder(world, 'pi2', DATA, 'data');
    if (waits) waitForDisk(world, DISK);
    expect(listHostCommands(world)).toEqual([
      ...(waits ? [expect.stringContaining('systemctl stop')] : []),
      expect.stringMatching(/^unshare -m .* snapshot status .* show && mount .* && show"$/),
      expect.stringMatching(new RegExp(`^mv ${DISK} .* && mount ${DISK}$`)),
    ]);
  });
});

describe('the disks that a run records', () => {
  it.each([
    ['keep the entry of a host whose disk is missing', 'empty', [DISK]],
    ['lose the entry once the data has moved off that disk', 'data', undefined],
  ] as const)('%s', (_title, folder, disks) => {
    const world = healthyWorld();
    const { address } = world.input.profile.hosts[1] ?? expect.fail();
    for (const facts of world.input.facts) delete facts.files[RECORD_FILE];
    world.input.state.resolved = { ...planCluster(world.input).resolved, disks: { [address]: [DISK] } } as Resolved;
    unmount(world, 'pi2');
    setFolder(world, 'pi2', DATA, folder);
    expect(resolveDisks(buildClusterView(world.input)).disks?.[address]).toEqual(disks);
  });
});

describe('a plan for a cluster with a missing disk', () => {
  const TEXT = { what: 'A test.', why: '' };
  const actOn = (host: string) => [{ id: `ensure-user:${host}`, kind: 'ensure-user', host } as Action];
  const guard = (fields: Partial<Plan>) =>
    guardDataDisks(buildClusterView(loseDisks('pi2').input), { ...planCluster(healthyWorld().input), ...fields });

  it.each<[string, Partial<Plan>, string, number]>([
    ['stops if it changes any host', { actions: actOn('pi1') }, 'stop', 0],
    ['warns if it changes only this computer', { actions: actOn('controller') }, 'warn', 1],
    ['warns if it uninstalls the cluster', { actions: actOn('pi2'), isUninstall: true }, 'warn', 1],
  ])('%s', (_title, fields, severity, count) => {
    const { findings, actions } = guard(fields);
    expect([brief(findings), actions.length]).toEqual([`${severity} disk-missing pi2`, count]);
  });

  it('names the disk instead of the other findings about that host', () => {
    const findings = [
      stop('wal-lost', ['pi2'], TEXT),
      stop('data-lost', ['pi1', 'pi2'], TEXT),
      warn('clock-skew', ['pi3'], TEXT),
    ];
    expect(brief(guard({ findings }).findings)).toBe('stop disk-missing pi2; warn clock-skew pi3');
  });

  it('promises no further steps and no certificates once it is stopped', () => {
    const plan = guard({ actions: actOn('pi2'), isPreliminary: true, waiting: { missing: ['pi2/server'], total: 1 } });
    expect([plan.isPreliminary, plan.waiting]).toEqual([undefined, undefined]);
  });
});

describe('a plan that writes to another folder on a missing disk', () => {
  const keep = () => undefined;
  const renew = ({ input }: World) => Object.assign(input.allowed, { renews: 'all' });
  const mount = (world: World) => factsOf(world, 'pi2').mountPoints?.mounted.push('/var/backups');

  const CERTIFICATE = '/etc/etcd/ssl/server.pem';
  const write = (change: string, path = '/etc/etcd/etcd.conf') => ({
    kind: 'files',
    files: [{ path, change }],
    versioned: { folder: '/etc/etcd/ssl' },
  });
  const link = (world: World) => {
    factsOf(world, 'pi2').files[CERTIFICATE] = rootFile(CERTIFICATE, '', { target: '.current/server.pem' });
  };
  const unlink = (world: World) => {
    factsOf(world, 'pi2').files[CERTIFICATE] = rootFile(CERTIFICATE, '');
  };
  const restore = ({ input }: World) => Object.assign(input.allowed, { newToken: 'restored' });

  it.each<[string, string, object, (world: World) => unknown, boolean]>([
    ['stops before it saves replaced files there', '/var/backups', write('replace'), keep, true],
    ['goes on once the disk is mounted', '/var/backups', write('replace'), mount, false],
    ['goes on if it replaces no file', '/var/backups', write('create'), keep, false],
    [
      'goes on if the previous certificate stays as a version',
      '/var/backups',
      write('replace', CERTIFICATE),
      link,
      false,
    ],
    ['stops if that certificate is a plain file', '/var/backups', write('replace', CERTIFICATE), unlink, true],
    ['stops if it is a restore', '/var/backups', write('replace'), restore, true],
    ['stops while a member is down', '/var/backups', write('replace'), (world) => stopMember(world, 'pi3'), true],
    ['stops before it writes settings there', '/etc/etcd', write('create'), renew, true],
    ['stops before it installs etcd there', '/usr/local', { kind: 'send-archive' }, keep, true],
  ])('%s', (_title, point, action, change, isStopped) => {
    const world = healthyWorld();
    const plan = { ...planCluster(world.input), actions: [{ id: 'test', host: 'pi2', ...action } as Action] };
    unmount(world, 'pi2', point);
    change(world);
    const { findings, actions } = guardDataDisks(buildClusterView(world.input), plan);
    expect([brief(findings), actions.length]).toEqual(isStopped ? ['stop folder-disk-missing pi2', 0] : ['', 1]);
  });
});

describe('a plan that moves data aside while the disk at /var/backups is missing', () => {
  const ASIDE = '/var/backups/etcd-wizard/homelab/stamp/data';
  const leave = (world: World) => {
    const { input } = world;
    const [host] = input.profile.hosts.splice(1, 1);
    input.leavingHost = { host: host ?? expect.fail(), facts: factsOf(world, 'pi2') };
    input.facts = input.facts.filter((each) => each.host !== 'pi2');
  };
  const mount = (world: World) => factsOf(world, 'pi2').mountPoints?.mounted.push('/var/backups');
  const degrade = (world: World) => stopMember(world, 'pi3');

  it.each<[string, string, ((world: World) => unknown)[], boolean]>([
    ['stops', ASIDE, [], true],
    ['stops for a member that leaves', ASIDE, [leave], true],
    ['goes on for that member once the disk is mounted', ASIDE, [mount, leave], false],
    ['stops while another member is down', ASIDE, [degrade], true],
    ['goes on if the data stays beside its folder', `${DATA}.before`, [], false],
  ])('%s', (_title, to, changes, isStopped) => {
    const world = healthyWorld();
    const move = { id: 'test', kind: 'move-aside', host: 'pi2', from: DATA, to } as Action;
    const plan = { ...planCluster(world.input), actions: [move] };
    unmount(world, 'pi2', '/var/backups');
    for (const change of changes) change(world);
    const { findings, actions } = guardDataDisks(buildClusterView(world.input), plan);
    expect([brief(findings), actions.length]).toEqual(isStopped ? ['stop folder-disk-missing pi2', 0] : ['', 1]);
  });
});
