import { expect, it } from 'vitest';
import { orderPeerTlsSteps } from '../../src/etcd/peer-tls.ts';

const member = (name: string, listed: string, listening = listed) => ({
  name,
  listed: [`${listed}://${name}:2380`],
  listening: [`${listening}://${name}:2380`],
});

it.each([
  [[member('a', 'https')], ''],
  [[member('a', 'http'), member('b', 'https')], 'b dial, a dial, a listen'],
  [[member('a', 'http'), member('b', 'https', 'http')], 'b dial, a dial, a listen, b listen'],
])('members that are listed with https dial first, and only those with http change: %#', (members, expected) => {
  const steps = orderPeerTlsSteps(members).map(({ name, does }) => `${name} ${does}`);
  expect(steps.join(', ')).toBe(expected);
});
