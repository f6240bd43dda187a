import { expect, it } from 'vitest';
import { adviseOnFirewall, adviseOnRules } from '../../src/plan/firewall.ts';
import { factsOf, healthyWorld } from './fixtures.ts';

it.each([
  ['ufw', 'ufw prepend allow from 10.42.0.0/16 to any'],
  ['firewalld', 'firewall-cmd --permanent --zone=trusted --add-source=10.42.0.0/16'],
] as const)('%s trusts a network of containers entirely', (firewall, command) => {
  const facts = { ...factsOf(healthyWorld(), 'pi1'), firewall };
  const advice = adviseOnRules({ address: '10.0.11.1', ssh: {} }, facts, [], ['10.42.0.0/16']);
  expect(advice?.command).toContain(command);
});

it.each([
  ['http://0.0.0.0:2381', true],
  ['http://127.0.0.1:2381', false],
])('lets Prometheus reach the metrics at %s: %s', (metricsUrl, isOpened) => {
  const world = healthyWorld({
    etcd: { metricsUrl },
    consumers: [{ kind: 'prometheus', hosts: [{ address: '10.0.40.1' }] }],
  });
  const advice = adviseOnFirewall(world.input.profile, { ...factsOf(world, 'pi1'), firewall: 'ufw' });
  expect(/from 10\.0\.40\.1 [^;&]*2381/.test(advice?.command ?? '')).toBe(isOpened);
});
