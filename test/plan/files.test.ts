import { expect, it } from 'vitest';
import { factsOf, filesOn, healthyWorld } from './fixtures.ts';

it('a plan names the one file that a member has lost', () => {
  const world = healthyWorld();
  delete factsOf(world, 'pi1').files['/etc/systemd/system/etcd.service'];
  expect(filesOn(world, 'pi1')?.why).toBe('/etc/systemd/system/etcd.service is not there yet.');
});
