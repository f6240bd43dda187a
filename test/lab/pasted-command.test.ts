/** A pasted etcdctl line on a kubeadm node gets one corrected line, and no file changes. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findKubernetes } from '../setup/kubernetes.ts';
import { waitFor } from '../setup/process.ts';
import { followAnswer } from './follow-answer.ts';
import { hasKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { failCommand, startKubeadmNode } from './scenario.ts';

const PKI = '/etc/kubernetes/pki';
const [CA, CERTIFICATE, KEY] = ['etcd/ca.crt', 'apiserver-etcd-client.crt', 'apiserver-etcd-client.key'].map(
  (name) => `${PKI}/${name}`,
);

describe.skipIf(!hasKubelet)('root’s etcdctl line on a kubeadm node', { timeout: 600_000 }, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['master1'], etcd: '3.5' });
    const host = lab.host(0);
    await startKubeadmNode(host);
    const program = await readFile(join((await findKubernetes()) ?? '', 'kube-apiserver'));
    await host.write('/usr/local/bin/kube-apiserver', program, { mode: 0o755 });
    const flags = [
      `--advertise-address=${host.address}`,
      `--etcd-servers=https://127.0.0.1:2379 --etcd-cafile=${CA} --etcd-certfile=${CERTIFICATE} --etcd-keyfile=${KEY}`,
      `--tls-cert-file=${PKI}/apiserver.crt --tls-private-key-file=${PKI}/apiserver.key --client-ca-file=${PKI}/ca.crt`,
      '--service-account-issuer=https://kubernetes.default.svc --service-cluster-ip-range=10.96.0.0/12',
      `--service-account-key-file=${PKI}/sa.pub --service-account-signing-key-file=${PKI}/sa.key`,
    ];
    await host.sh(`systemd-run /usr/local/bin/kube-apiserver ${flags.join(' ')}`);
    const isServing = async () => (await host.exec('curl -skm 5 https://127.0.0.1:6443/version')).code === 0;
    await waitFor('the API server', isServing, 180_000, 1_000);
  }, 600_000);
  afterAll(async () => await lab?.stop());

  it.each([
    { port: 6443, isSwapped: true, account: 'pi' },
    { port: 6443, isSwapped: false, account: 'pi' },
    { port: 2379, isSwapped: true, account: 'root' },
  ] as const)('port $port, swapped files: $isSwapped, login: $account', async ({ port, isSwapped, account }) => {
    const host = lab.host(0);
    const files = isSwapped ? `--cert ${CA} --cacert ${CERTIFICATE}` : `--cert ${CERTIFICATE} --cacert ${CA}`;
    const scenario = await failCommand(lab, {
      host,
      account: 'root',
      name: 'etcdctl',
      line: `ETCDCTL_API=3 etcdctl --endpoints https://${host.address}:${port} ${files} --key ${KEY} member list`,
      symptom: /^Error: /m,
      success: /started, master1/,
    });
    const before = await host.tree('/etc/kubernetes');
    const { obstacle, commands, transcript } = await followAnswer(lab.controller, { ...scenario, account });

    expect([obstacle, commands.length], transcript).toEqual([undefined, 1]);
    const result = transcript.slice(transcript.lastIndexOf('✓'));
    expect([/6443 is not etcd/.test(result), /swapped/.test(result)], transcript).toEqual([port === 6443, isSwapped]);
    expect(await host.tree('/etc/kubernetes')).toBe(before);
    expect(await host.exec('test -e /etc/etcd-clients || test -e /root/etcd-clients')).toMatchObject({ code: 1 });
  });
});
