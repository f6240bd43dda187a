import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { factsOf, healthyWorld, type World } from './fixtures.ts';

const SSD = '/mnt/ssd/etcd';
const ONE = { hosts: [{ name: 'pi1', address: '10.0.11.1' }] };

function advise({ input }: World): string | undefined {
  input.profile.etcd.dataDir = SSD;
  return planCluster(input)
    .findings.find(({ id }) => id === 'data-dir-changed')
    ?.remedy.join('\n');
}

it('has the only member stopped, copied, reconfigured and replayed, in that order', () => {
  const advice = advise(healthyWorld(ONE));
  expect(advice).toMatch(/systemctl stop etcd.service && .* cp -a .*sync && .*sed -i .*\netcd-wizard replay homelab/);
  expect(advice).not.toContain('member replace');
});

it('has several members replaced', () => {
  expect(advise(healthyWorld())).toContain('member replace homelab pi1');
});

it('does not stop etcd for a move that the replay would refuse', () => {
  const world = healthyWorld(ONE);
  const { mounts } = factsOf(world, 'pi1');
  mounts.push(...mounts.slice(0, 1).map((mount) => ({ ...mount, path: SSD, fsType: 'tmpfs' })));
  expect(advise(world)).not.toContain('systemctl stop');
});

it('prints no copy over existing files', () => {
  const world = healthyWorld(ONE);
  const { dataDirs } = factsOf(world, 'pi1');
  Object.assign(dataDirs, { [SSD]: dataDirs[world.input.profile.etcd.dataDir] });
  expect(advise(world)).toContain('must be empty');
  expect(advise(world)).not.toContain('cp -a');
});

it('copies into an empty folder, and edits the variable that names the old one', () => {
  const world = healthyWorld(ONE);
  factsOf(world, 'pi1').dataDirs[SSD] = { path: SSD, exists: true, hasWal: false, empty: true };
  expect(advise(world)).toMatch(/cp -a .*sed -i \/DATA_DIR\//);
});

it('prints no command with an unusual path from the host', () => {
  const world = healthyWorld(ONE);
  const file = factsOf(world, 'pi1').files['/etc/etcd/etcd.conf'];
  if (file) file.content = file.content?.replace('/var/lib/etcd/homelab', '/var/lib/a,b');
  expect(advise(world)).not.toContain('cp -a');
});
