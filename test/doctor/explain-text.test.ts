import { expect, it } from 'vitest';
import { explainText } from '../../src/doctor/explain-text.ts';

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
