/** A command that a report labels as read-only has to be harmless. */

import { expect, it } from 'vitest';
import { groupByEffect, isReadOnlyCommand } from '../../../src/doctor/report/read-only.ts';

it.each([
  'journalctl -u etcd -n 50 --no-pager',
  'sudo crictl logs --tail 50 $(sudo crictl ps -a --name etcd -q | head -n 1)',
  'sudo ss -ltnp | grep -E ":(2379|2380)"',
  'openssl s_client -connect 10.0.11.1:2379 </dev/null 2>/dev/null | openssl x509 -noout -dates',
  'ETCDCTL_API=3 etcdctl endpoint health',
  'systemctl cat etcd',
  'mount | grep /var/lib',
  'dmesg -T | tail -50',
  'date -u',
  'openssl x509 -in CERTIFICATE-FILE -noout -text',
  'sudo crictl exec $(sudo crictl ps --name etcd -q) etcdctl member list',
  'ssh db2 systemctl cat etcd',
  `env ETCDCTL_ENDPOINTS=https://pi1:2379 ETCDCTL_KEY='/my files/key.pem' etcdctl member list`,
])('%s only looks', (command) => expect(isReadOnlyCommand(command)).toBe(true));

it.each([
  'sudo systemctl restart etcd',
  'sudo journalctl --vacuum-size=200M',
  'cat leaf.pem intermediate.pem > server.pem',
  'ls /var/lib/etcd && sudo mv /var/lib/etcd /var/lib/etcd.old',
  'ls $(sudo rm -r /tmp/x)',
  'journalctl -u etcd | sudo tee /etc/motd',
  'openssl x509 -in a.pem -out b.pem',
  'etcdctl member remove 8e9e05c52164694d',
  'env ETCDCTL_ENDPOINTS=https://pi1:2379 etcdctl member remove 2a',
  'export ETCDCTL_API=3',
  'sudo mount /dev/sdb1 /var/lib/etcd',
  'sudo date -s 12:00',
  'sudo dmesg -C',
  `ssh -t pi@pi1 'sudo mv /var/lib/etcd /var/lib/etcd.old'`,
  'kubectl exec POD -- etcdctl member remove 2a',
  'curl -sS -X PUT http://pi1:2379/v2/keys/a',
  'sudo ip route del blackhole 10.0.11.1',
  'eval "$(etcd-wizard handoff etcdctl homelab)"',
])('%s does more', (command) => expect(isReadOnlyCommand(command)).toBe(false));

it('groups commands by their effect, in their order, with each comment above its command', () => {
  const [stop, start, health] = ['sudo systemctl stop etcd', 'sudo systemctl start etcd', 'etcdctl endpoint health'];
  expect(groupByEffect(['# on pi1', stop, start, '# wait', health, stop])).toEqual([
    { isReadOnly: false, commands: ['# on pi1', stop, start] },
    { isReadOnly: true, commands: ['# wait', health] },
    { isReadOnly: false, commands: [stop] },
  ]);
});
