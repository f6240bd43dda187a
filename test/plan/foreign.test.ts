import { expect, it } from 'vitest';
import type { EtcdProcess } from '../../src/base/facts.ts';
import { getServiceName } from '../../src/plan/foreign-etcd.ts';

const inService = (service: string | undefined): EtcdProcess => ({
  pid: 900,
  user: 'root',
  argv: ['/usr/bin/etcd'],
  environment: {},
  dataDir: '/default.etcd',
  ...(service !== undefined && { service }),
});

it.each(['etcd', 'etcd.service', 'kv', 'sshkv'])(
  'getServiceName returns the service of an etcd that runs in %s',
  (service) => {
    expect(getServiceName(inService(service))).toBe(service.replace('.service', ''));
  },
);

// Stopping one of these would lock people out, or end far more than an etcd.
it.each([
  'ssh',
  'ssh.service',
  'sshd',
  'sshd@1-10.0.0.1:22-10.0.0.2:5000',
  'dropbear',
  'cron',
  'crond',
  'atd',
  'serial-getty@ttyS0',
  'getty@tty1',
  'systemd-logind',
  'session-3',
  'user@1000',
  'kubelet',
  'containerd',
  'docker',
  '',
  undefined,
])('getServiceName returns no service for an etcd that runs in %s', (service) => {
  expect(getServiceName(inService(service))).toBeUndefined();
});
