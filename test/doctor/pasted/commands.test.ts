/** The commands that the doctor proposes for a pasted text. */
import { expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';

it.each([
  ['crictl logs 1a', '/etc/kubernetes/pki/etcd', 'ca', 'healthcheck-client'],
  ['journalctl -u rke2-server.service', '/var/lib/rancher/rke2/server/tls/etcd', 'server-ca', 'server-client'],
])('commands for a text with "%s" have the files in %s', (sign, folder, ca, client) => {
  const [finding] = explainText(`$ ${sign}\netcdserver: mvcc: database space exceeded`).diagnosis.findings;
  expect(finding?.fix.commands.find((each) => each.includes('etcdctl '))).toContain(
    `--cacert=${folder}/${ca}.crt --cert=${folder}/${client}.crt --key=${folder}/${client}.key`,
  );
});

it('commands for OpenShift have no files of kubeadm', () => {
  const text = '$ oc get pods -n openshift-etcd\n$ crictl logs 1a\netcdserver: mvcc: database space exceeded';
  expect(explainText(text).diagnosis.findings[0]?.fix.commands.at(-1)).toMatch(/ etcdctl alarm disarm$/);
});

it.each([
  ['Error: dial tcp [fd00::12]:2379: i/o timeout', '2379'],
  ['Get "https://etcd2.lan:12380/version": dial tcp 10.0.0.2:12380: connect: no route to host', '12380'],
  ['curl: (28) Failed to connect to 10.0.0.5 port 2379 after 5001 ms: Timeout was reached', '2379'],
  ['nc: connect to 10.0.0.5 port 12379 (tcp) failed: No route to host', '12379'],
  ["HTTPSConnectionPool(host='pi1', port=2379): Max retries exceeded (Caused by ConnectTimeoutError)", '2379'],
])('proposes to try the port that was dialled: %s', (text, port) => {
  expect(JSON.stringify(explainText(text, { now: 0 }).diagnosis.findings)).toMatch(
    new RegExp(`nc -vz -w 3 \\S+ ${port}"`),
  );
});

/** A shell must take text from a paste as one word. */
const HOST = 'a$(touch).lan';

it.each([
  [
    'a member’s address in a list',
    [
      `$ etcdctl member list`,
      `4c1f09d2a7b3e658, started, attic, http://localhost:2380, http://${HOST}:2379, false`,
      `$ etcdctl member add barn --peer-urls=http://10.7.0.12:2380`,
      'Error: context deadline exceeded',
    ],
  ],
  [
    'a server of K3s',
    [
      `level=info msg="Adding member kiln-0a1b2c3d=https://10.7.0.12:2380 to etcd cluster [barn-11aa22bb=https://10.7.0.12:2380 attic-33cc44dd=https://${HOST}:2380]"`,
      'level=error msg="etcdserver: unhealthy cluster"',
    ],
  ],
])('%s is quoted', (_, rows) => {
  const { findings } = explainText(rows.join('\n')).diagnosis;
  const commands = findings.flatMap(({ fix }) => fix.commands).filter((each) => each.includes('touch'));
  expect(commands).not.toEqual([]);
  for (const each of commands) expect(each).toMatch(/'[^']*touch[^']*'/);
});
