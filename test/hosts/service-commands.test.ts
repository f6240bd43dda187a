import { expect, it } from 'vitest';
import { getInit } from '../../src/runtimes/init.ts';

it.each([
  ['systemd', ['etcd.service', 'systemctl enable etcd.service', 'systemctl disable --now etcd.service']],
  ['openrc', ['/etc/init.d/etcd', 'rc-update add etcd default', 'rc-service etcd stop', 'rc-update -a delete etcd']],
] as const)('a service of %s is named, enabled and disabled', (init, expected) => {
  const { label, enable, disable } = getInit(init);
  expect([label('etcd'), enable('etcd'), ...disable('etcd')]).toEqual(expected);
});

it('a timer is started when it is enabled', () => {
  expect(getInit('systemd').enable('renew.timer')).toBe('systemctl enable --now renew.timer');
});
