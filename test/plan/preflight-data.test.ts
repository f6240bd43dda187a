import { expect, it } from 'vitest';
import { factsOf, healthyWorld, stopMember } from './fixtures.ts';
import { findingsOf } from './preflight-cases.ts';

it('the command that starts the members with data fits their hosts', () => {
  const world = healthyWorld();
  for (const name of ['pi1', 'pi2', 'pi3']) stopMember(world, name);
  Object.assign(world.input.state, { resolved: undefined, bootstrappedAt: undefined });
  Object.assign(factsOf(world, 'pi1'), { dataDirs: {}, privilege: 'doas' });
  expect(findingsOf(world).map(({ id, remedy }) => [id, ...remedy.slice(1)])).toEqual([
    ['wal-unsure', 'sudo systemctl start etcd.service'],
  ]);
});
