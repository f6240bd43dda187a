import { describe, expect, it } from 'vitest';
import { planCluster } from '../../../src/plan/plan.ts';
import { OLD_ADDRESSES_FILE } from '../../../src/plan/questions.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { carryOut, factsOf, healthyWorld, observe, rootFile, stopsOf, type World } from '../../plan/fixtures.ts';
import { planMemberUpdate } from '../plans.ts';

const steps = ({ actions }: Plan) => actions.map(({ round = 1, kind, host }) => `${round} ${kind} ${host}`);

/** A new router: every host has another address, so no member finds another one. */
function moveHosts(change: (address: string) => string): World {
  const world = healthyWorld({
    hosts: [1, 2, 3].map((n) => ({ name: `pi${n}`, address: `10.0.11.${n}` })),
  });
  const { profile } = world.input;
  const hosts = profile.hosts.map((host) => ({ ...host, address: change(host.address) }));
  for (const { name, address } of hosts)
    factsOf(world, name).addresses = [{ interface: 'eth0', address, dynamic: false }];
  delete world.input.observed;
  return { ...world, input: { ...world.input, profile: { ...profile, hosts } } };
}
const toNewNetwork = (address: string) => address.replace('10.0.11.', '10.0.12.');

describe('members whose hosts all got other addresses', () => {
  it('are started with their old addresses, and then moved one after another', () => {
    const planned = planMemberUpdate(moveHosts(toNewNetwork));
    expect(stopsOf(planned)).toBe('');
    const host = (name: string) =>
      ['member-update', 'old-address', 'files', 'restart'].map((kind) => `2 ${kind} ${name}`);
    expect(steps(planned)).toEqual([
      ...['pi1', 'pi2', 'pi3'].flatMap((name) => [`1 old-address ${name}`, `1 restart ${name}`]),
      ...['pi1', 'pi2', 'pi3'].flatMap(host),
      ...['pi1', 'pi2', 'pi3'].map((name) => `3 old-address ${name}`),
    ]);
    expect(planned.actions[0]).toMatchObject({
      own: '10.0.11.1',
      source: '10.0.11.1',
      peers: [
        { before: '10.0.11.2', now: '10.0.12.2' },
        { before: '10.0.11.3', now: '10.0.12.3' },
      ],
    });
  });

  it('are not touched by a replay', () => {
    expect(stopsOf(planCluster(moveHosts(toNewNetwork).input))).toContain('peer-address-changed');
  });

  it('continue after an interruption, and lose their old addresses in the end', () => {
    const world = moveHosts(toNewNetwork);
    const { actions } = planMemberUpdate(world);
    const ofFirst = actions.filter(({ host, round = 1 }) => round === 1 || (round === 2 && host === 'pi1'));
    carryOut(world, planMemberUpdate(world), ofFirst);
    for (const { files } of world.input.facts) files[OLD_ADDRESSES_FILE] = rootFile(OLD_ADDRESSES_FILE, '');
    observe(world);
    for (const member of world.input.observed?.members ?? [])
      if (member.name !== 'pi1') member.peerUrls = member.peerUrls.map((url) => url.replace('.12.', '.11.'));
    const second = planMemberUpdate(world);
    expect(steps(second).filter((step) => step.startsWith('2'))).toEqual(
      ['pi2', 'pi3'].flatMap((name) =>
        ['member-update', 'old-address', 'files', 'restart'].map((kind) => `2 ${kind} ${name}`),
      ),
    );
    carryOut(world, second, second.actions);
    expect(steps(planMemberUpdate(world))).toEqual(['pi1', 'pi2', 'pi3'].map((name) => `3 old-address ${name}`));
  });
});
