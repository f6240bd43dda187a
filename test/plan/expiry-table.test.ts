/** What `certs list` makes of facts, records and bundles. */
import { describe, expect, it } from 'vitest';
import { buildExpiryTable } from '../../src/plan/expiry-table.ts';
import { DAY, factsOf, healthyWorld, inspect, type World } from './fixtures.ts';

const LIFE = 1825;
function tableOf({ input }: World, days = 0) {
  const { profile, facts, state, now } = input;
  return buildExpiryTable({ profile, facts, state, now: now + days * DAY, inspect: (pem) => [inspect(pem)] });
}
const leavesOf = (world: World, days = 0) =>
  tableOf(world, days).filter(({ certificate }) => !certificate.endsWith('CA'));

describe('the expiry table', () => {
  it('lists every certificate of the hosts and of the controller, and the CAs', () => {
    const rows = tableOf(healthyWorld());
    expect(rows.map(({ host, certificate }) => `${host} ${certificate}`)).toEqual([
      ...['pi1', 'pi2', 'pi3'].flatMap((host) => ['server', 'peer', 'client'].map((each) => `${host} ${each}`)),
      'controller client root',
      'controller CA',
      'controller peer CA',
    ]);
    expect(rows[0]).toMatchObject({ state: 'fine', daysLeft: LIFE, issuer: 'homelab client' });
    expect(rows[0]?.names).toContain('10.0.11.1');
  });

  it.each([
    ['fine', 1],
    ['fine', LIFE * 0.66],
    ['due', LIFE * 0.67],
    ['expired', LIFE + 1],
  ] as const)('shows certificates as %s on day %d', (state, days) => {
    expect(new Set(leavesOf(healthyWorld(), days).map((row) => row.state))).toEqual(new Set([state]));
  });

  it('shows the recorded certificates of a host that cannot be reached', () => {
    const world = healthyWorld();
    world.input.facts = world.input.facts.filter(({ host }) => host !== 'pi2');
    const rows = leavesOf(world);
    expect(rows.filter(({ recorded }) => recorded).map(({ host, state }) => `${host} ${state}`)).toEqual(
      Array(3).fill('pi2 fine'),
    );
  });

  it.each([
    ['missing', (world: World) => delete factsOf(world, 'pi1').files['/etc/etcd/ssl/peer.pem']],
    [
      'unreadable',
      (world: World) => {
        const file = factsOf(world, 'pi1').files['/etc/etcd/ssl/peer.pem'];
        if (file) Object.assign(file, { content: undefined, unreadable: true });
      },
    ],
    [
      'unreadable',
      (world: World) => {
        const file = factsOf(world, 'pi1').files['/etc/etcd/ssl/peer.pem'];
        if (file) file.content = 'rubbish';
      },
    ],
  ])('shows a certificate as %s, not as expired', (state, change) => {
    const world = healthyWorld();
    change(world);
    expect(tableOf(world).find(({ host, certificate }) => host === 'pi1' && certificate === 'peer')?.state).toBe(state);
  });
});
