/** Commands that stand beside a mere possibility have to be harmless. */

import { expect, it } from 'vitest';
import { listLooks, looksOnly } from '../../src/doctor/read-only.ts';
import type { Finding } from '../../src/doctor/types.ts';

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
])('%s only looks', (command) => expect(looksOnly(command)).toBe(true));

it.each([
  'sudo systemctl restart etcd',
  'sudo journalctl --vacuum-size=200M',
  'cat leaf.pem intermediate.pem > server.pem',
  'ls /var/lib/etcd && sudo mv /var/lib/etcd /var/lib/etcd.old',
  'ls $(sudo rm -r /tmp/x)',
  'journalctl -u etcd | sudo tee /etc/motd',
  'openssl x509 -in a.pem -out b.pem',
  'etcdctl member remove 8e9e05c52164694d',
  'export ETCDCTL_API=3',
  'sudo mount /dev/sdb1 /var/lib/etcd',
  'sudo date -s 12:00',
  'sudo dmesg -C',
  'openssl x509 -in CERTIFICATE-FILE -noout -text',
])('%s does more, or cannot run as it stands', (command) => expect(looksOnly(command)).toBe(false));

it('listLooks has two commands for each of three findings, each once', () => {
  const findings = [['rm a', 'ls a', 'ls b', 'ls c'], ['ls a', 'ls c'], ['ls $(ls d) '], ['ls e']].map(
    (commands) => ({ fix: { commands } }) as Finding,
  );
  expect(listLooks(findings)).toEqual([['ls a', 'ls b'], ['ls c'], ['ls $(ls d) ']]);
});
