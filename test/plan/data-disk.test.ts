/** Members whose data is on a disk of its own: none starts in the empty folder that is left without it. */
import { describe, expect, it } from 'vitest';
import { listMissingDisks, readDisks, renderDiskSettings } from '../../src/etcd/data-disk.ts';
import { planStart } from '../../src/plan/host-actions.ts';
import type { OperationPlan } from '../../src/plan/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { withoutStartCheck } from '../../src/runtimes/systemd/unit.ts';
import { brief, factsOf, filesOn, healthyWorld, mountData, newWorld, stopMember, type World } from './fixtures.ts';

const UNIT = '/etc/systemd/system/etcd.service';

const unitOf = (world: World) => {
  const content = filesOn(world, 'pi1')?.files.find(({ path }) => path === UNIT)?.content;
  return content?.kind === 'text' ? content.text : '';
};

describe('the unit of a member with its data on a disk of its own', () => {
  it.each([
    ['/var/lib/etcd/homelab', 'var-lib-etcd-homelab.mount'],
    ['/mnt/usb-disk', 'mnt-usb\\x2ddisk.mount'],
    ['/.data/a+b', '\\x2edata-a\\x2bb.mount'],
  ])('wants %s and checks it before each start', (point, mount) => {
    const unit = unitOf(mountData(newWorld(), point));
    expect(unit).toContain(`\nWants=${mount}\nAfter=${mount}\n`);
    expect(unit).toContain(`\nExecStartPre=+/bin/sh -c 'grep -qF " ${point} " /proc/1/mounts || `);
    expect(readDisks(unit)).toEqual([point]);
    expect(withoutStartCheck(unit)).toBe(withoutStartCheck(unitOf(newWorld())));
  });

  it.each(['/', "/mnt/it's", '/mnt/$(id)'])('does not for %s', (point) => {
    expect(unitOf(mountData(newWorld(), point))).toBe(unitOf(newWorld()));
  });

  it('has each disk where data and log are apart', () => {
    expect(readDisks(renderDiskSettings(['/mnt/data', '/mnt/log']).service)).toEqual(['/mnt/data', '/mnt/log']);
  });

  it('changes under a running member without a restart', () => {
    const world = mountData(healthyWorld(), '/mnt/ssd');
    const { actions } = planCluster(world.input);
    expect(actions.map(({ id }) => id).sort()).toEqual(['files:pi1', 'files:pi2', 'files:pi3']);
    expect(actions[0]?.why).toBe(`${UNIT} lacks a check for the next start.`);
  });
});

describe('a disk is missing', () => {
  it.each([
    ['if /etc/fstab expects it', '/mnt/ssd/etcd', ['/'], ['/', '/mnt/ssd'], ['/mnt/ssd']],
    ['if the folder is the mount point', '/mnt/ssd', ['/'], ['/mnt/ssd'], ['/mnt/ssd']],
    ['although a disk above it is mounted', '/mnt/ssd/etcd', ['/', '/mnt'], ['/mnt/ssd'], ['/mnt/ssd']],
    ['not once it is mounted', '/mnt/ssd/etcd', ['/', '/mnt/ssd'], ['/mnt/ssd'], []],
    ['not for a folder with a similar name', '/mnt/ssd2/etcd', ['/'], ['/mnt/ssd'], []],
    ['not if the folder’s own disk is mounted below it', '/mnt/data/etcd', ['/', '/mnt/data'], ['/mnt'], []],
    ['not in a chroot, which lists no root file system', '/var/lib/etcd', ['/dev'], ['/'], []],
  ])('%s', (_what, folder, mounted, inFstab, missing) => {
    expect(listMissingDisks({ mountPoints: { mounted, inFstab } }, [folder], [])).toEqual(missing);
  });

  it.each([
    ['the folder is a link to it', {}, '/var/lib/etcd/homelab'],
    ['it has only the write-ahead log', { etcd: { walDir: '/srv/wal' } }, '/srv/wal'],
  ])('for a plan if %s', (_what, fields, path) => {
    const world = newWorld(fields);
    const facts = factsOf(world, 'pi2');
    const mount = { fsType: 'ext4', availableBytes: 9e9, sizeBytes: 9e10, source: '/dev/mmcblk0p2' };
    facts.mounts.unshift({ ...mount, path, realPath: '/mnt/ssd/etcd' });
    facts.mountPoints = { mounted: ['/'], inFstab: ['/mnt/ssd'] };
    const { findings, actions } = planCluster(world.input);
    expect([brief(findings.slice(0, 1)), actions]).toEqual(['stop disk-missing pi2', []]);
  });
});

describe('a member with data below the mount point of its missing disk', () => {
  const restartOther: OperationPlan = {
    replace: (cluster) => ({
      findings: [],
      actions: cluster.hosts.slice(0, 1).flatMap((view) => planStart(cluster, view, { restart: ['a test'] })),
    }),
  };
  const doNothing: OperationPlan = { replace: () => ({ findings: [], actions: [] }) };
  const changeData = (change: object) => (world: World) =>
    Object.assign(factsOf(world, 'pi2').dataDirs[world.input.profile.etcd.dataDir] ?? {}, change);
  const isStopped = (world: World) => stopMember(world, 'pi2');
  const waitsForDisk = (world: World) => {
    const unit = factsOf(world, 'pi2').files[UNIT] ?? expect.fail();
    unit.content += `[Service]\n${renderDiskSettings(['/var/lib/etcd']).service}`;
  };

  it.each<[string, (world: World) => unknown, OperationPlan, string, number]>([
    ['gets a warning while it runs on that data', () => undefined, restartOther, 'warn data-under-mount-point pi2', 1],
    [
      'stops the plan if it runs on other files',
      changeData({ notUsedBy: [900] }),
      restartOther,
      'stop disk-missing pi2',
      0,
    ],
    ['stops the plan if there is no log', changeData({ hasWal: false }), restartOther, 'stop disk-missing pi2', 0],
    ['stops the plan if its unit waits for the disk', waitsForDisk, restartOther, 'stop disk-missing pi2', 0],
    ['stops the plan if it is stopped', isStopped, restartOther, 'stop disk-missing pi2', 0],
    ['does not stop a plan that changes no host', isStopped, doNothing, 'warn disk-missing pi2', 0],
  ])('%s', (_title, change, operation, finding, count) => {
    const world = healthyWorld();
    factsOf(world, 'pi2').mountPoints = { mounted: ['/'], inFstab: ['/var/lib/etcd'] };
    change(world);
    const { findings, actions } = planCluster(world.input, operation);
    expect([brief(findings), actions.length]).toEqual([finding, count]);
  });
});

describe('a stopped member with files below the mount point, whose unit has the wait for the disk', () => {
  const DROP_IN = `${UNIT}.d/override.conf`;
  const POINT = '/var/lib/etcd';
  const replacedBy = (command: string) => `[Service]\nExecStartPre=\nExecStartPre=${command}\n`;

  it.each<[string, { prefix?: string; dropIn?: string }, boolean]>([
    ['as it was written', {}, true],
    ['commented out', { prefix: '# ExecStartPre=+' }, false],
    ['allowed to fail', { prefix: 'ExecStartPre=-+' }, false],
    ['discarded by a drop-in', { dropIn: '[Service]\nExecStartPre=\n' }, false],
    ['replaced by another command', { dropIn: replacedBy('/bin/true') }, false],
    ['followed by another command', { dropIn: '[Service]\nExecStartPre=-/bin/true\n' }, true],
    ['kept, because systemd ignores a drop-in without a section', { dropIn: 'ExecStartPre=\n' }, true],
    ['replaced by a loop', { dropIn: replacedBy(`/bin/sh -c 'until mountpoint -q ${POINT}; do sleep 2; done'`) }, true],
    ['replaced by a single check', { dropIn: replacedBy(`/usr/bin/mountpoint "${POINT}/"`) }, true],
  ])(
    'is told to stop its service before the disk returns only if a wait is in force: %s',
    (_title, { prefix, dropIn }, isInForce) => {
      const world = healthyWorld();
      const facts = factsOf(world, 'pi2');
      stopMember(world, 'pi2');
      facts.mountPoints = { mounted: ['/'], inFstab: [POINT] };
      const unit = facts.files[UNIT] ?? expect.fail();
      const wait = renderDiskSettings([POINT]).service.replace('ExecStartPre=+', prefix ?? '$&');
      unit.content = unit.content?.replace('[Service]\n', (heading) => heading + wait);
      facts.files[DROP_IN] = { ...unit, path: DROP_IN, content: dropIn ?? '' };
      for (const service of Object.values(facts.services)) service.fragment = `${UNIT} ${DROP_IN}`;

      const finding = planCluster(world.input).findings.find(({ id }) => id === 'disk-missing') ?? expect.fail();
      expect(finding.remedy?.some((line) => line.includes('systemctl stop'))).toBe(isInForce);
    },
  );
});
