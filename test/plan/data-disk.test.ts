/** Members whose data is on a disk of its own: none starts in the empty folder that is left without it. */
import { describe, expect, it } from 'vitest';
import { readDisks, renderDiskSettings, withoutDiskSettings } from '../../src/etcd/data-disk.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { brief, factsOf, filesOn, healthyWorld, mountData, newWorld, stopMember, type World } from './fixtures.ts';

const UNIT = '/etc/systemd/system/etcd.service';

const loseData = (world: World, name: string) => {
  stopMember(world, name);
  const { dataDirs } = factsOf(world, name);
  for (const path of Object.keys(dataDirs)) dataDirs[path] = { path, exists: true, hasWal: false, empty: true };
};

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
    expect(withoutDiskSettings(unit)).toBe(unitOf(newWorld()));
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
    expect(actions[0]?.why).toBe(`${UNIT} does not wait for the data disk yet.`);
  });
});

describe('a member whose disk is not mounted', () => {
  it('is not taken for one that lost its data', () => {
    const world = newWorld();
    mountData(world, '/mnt/ssd');
    const built = healthyWorld();
    // What the hosts have after a replay with the disk.
    for (const { files } of built.input.facts) {
      const unit = files[UNIT];
      if (unit) unit.content = unitOf(world).replace(/.*/, () => unit.content?.split('\n')[0] ?? '');
    }
    loseData(built, 'pi2');
    mountData(built, '/mnt/ssd');
    for (const mount of factsOf(built, 'pi2').mounts) mount.point = '/';
    const { findings } = planCluster(built.input);
    expect(brief(findings.filter(({ severity }) => severity === 'stop'))).toBe('stop disk-missing pi2');
    expect(findings[0]?.remedy).toContain('sudo mount /mnt/ssd');
  });
});
