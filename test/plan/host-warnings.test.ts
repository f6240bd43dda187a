/** Which plans warn about a host's lasting setup. The warnings of new clusters are in preflight-new.test.ts. */
import { expect, it } from 'vitest';
import { brief, factsOf, healthyWorld } from './fixtures.ts';
import { DATA, findingsOf, mounted } from './preflight-cases.ts';

function createWorld() {
  const world = healthyWorld();
  const [first, second] = [factsOf(world, 'pi1'), factsOf(world, 'pi2')];
  second.machineId = first.machineId;
  for (const address of first.addresses) address.dynamic = true;
  mounted('/', { fsType: 'overlay' })(world);
  return world;
}

it.each([
  ['nothing', undefined, ''],
  ['a file of another host', 'pi3', ''],
  ['a file of that host', 'pi1', 'warn volatile-root pi1'],
])('a plan that changes %s has only the warnings that concern it', (_title, host, expected) => {
  const world = createWorld();
  if (host) Object.assign(factsOf(world, host).files['/etc/etcd/etcd.conf'] ?? {}, { mode: 0o600 });
  expect(brief(findingsOf(world))).toBe(expected);
});

it('a stop stays', () => {
  const world = createWorld();
  mounted(DATA, { fsType: 'tmpfs' })(world);
  expect(brief(findingsOf(world))).toBe('stop volatile-data pi1');
});
