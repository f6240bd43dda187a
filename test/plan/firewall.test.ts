import { expect, it } from 'vitest';
import { adviseOnRules } from '../../src/plan/firewall.ts';
import { factsOf, healthyWorld } from './fixtures.ts';

it.each([
  ['ufw', 'ufw prepend allow from 10.42.0.0/16 to any'],
  ['firewalld', 'firewall-cmd --permanent --zone=trusted --add-source=10.42.0.0/16'],
] as const)('%s trusts a network of containers entirely', (firewall, command) => {
  const facts = { ...factsOf(healthyWorld(), 'pi1'), firewall };
  const advice = adviseOnRules({ address: '10.0.11.1', ssh: {} }, facts, [], ['10.42.0.0/16']);
  expect(advice?.command).toContain(command);
});
