/** Layouts in which a kubelet runs etcd. Each has two members, so a stopped one also costs the quorum. */
import { describe } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import type { Host } from './host.ts';
import { hasKubelet, installKubeadm, installKubelet, makeNode } from './kubelet.ts';
import type { Lab } from './lab.ts';
import { expireFiles, readPair, removeFile, stopService, succeeds } from './layouts/faults.ts';
import { expectOthers } from './layouts/grow.ts';
import { setUpRancher } from './layouts/rancher.ts';
import { describeLayouts, type Site } from './layouts/table.ts';

const PKI = '/etc/kubernetes/pki';
const SLOW = { timeoutMs: 480_000 };
/** With its default limits, etcd beside two control planes is too slow on a busy machine, and the doctor rightly reports that. */
const GENEROUS_LIMITS = [
  { name: 'heartbeat-interval', value: '1000' },
  { name: 'election-timeout', value: '5000' },
  { name: 'warning-apply-duration', value: '1m' },
];

/** @returns the tag of etcd's image */
async function installKubernetes(host: Host): Promise<string> {
  const isNew = !(await host.exists('/opt/etcd'));
  if (isNew) await host.sh('cp /usr/local/bin/etcd* /opt/');
  const tag = `${/etcd Version: (\S+)/.exec(await host.sh('/opt/etcd --version'))?.[1]}-0`;
  if (!isNew) return tag;
  await installKubelet(host, 'registry.k8s.io/etcd:3.5.16-0');
  await installKubeadm(host, `registry.k8s.io/etcd:${tag}`);
  await host.write('/root/image', `registry.k8s.io/etcd:${tag}`);
  return tag;
}

async function setUpRke2(lab: Lab, dataDir?: string): Promise<Site> {
  for (const host of lab.hosts) {
    await installKubernetes(host);
    await makeNode(host);
    await host.sh('systemctl disable --now kubelet');
  }
  return setUpRancher(lab, 'rke2', dataDir);
}

async function setUpKubeadm(lab: Lab): Promise<Site> {
  const [first, second] = [lab.host(0), lab.host(1)];
  await installKubernetes(second);
  const imageTag = await installKubernetes(first);
  const configuration = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    kubernetesVersion: (await first.sh('kubeadm version -o short')).trim(),
    controlPlaneEndpoint: `${first.address}:6443`,
    etcd: { local: { imageTag, extraArgs: GENEROUS_LIMITS } },
  };
  await first.write('/root/kubeadm.json', JSON.stringify(configuration));
  const lenient = '--ignore-preflight-errors=all';
  const printed = await first.sh(
    `kubeadm init --config /root/kubeadm.json --upload-certs --skip-phases=addon ${lenient}`,
    SLOW,
  );
  await second.sh(`${/kubeadm join .*?--certificate-key \w+/s.exec(printed)?.[0]} ${lenient}`, SLOW);

  const pair = (name: string) => ({ certificate: `${PKI}/${name}.crt`, key: `${PKI}/${name}.key` });
  const ca = await readPair(first, pair('etcd/ca'));
  const names = ['etcd/server', 'etcd/peer', 'etcd/healthcheck-client', 'apiserver-etcd-client'];
  const stop = 'systemctl stop kubelet; pkill -9 -x etcd; true';
  const hasLooped = `! pgrep -x etcd && grep -qs 'peer.key: no such file' /var/log/pods/*/etcd/*.log`;
  const pod = { stop, restart: `${stop}; systemctl start kubelet`, hasLooped };
  const check = (diagnosis: Diagnosis) => expectOthers(diagnosis, lab.hosts);
  const { certificate, key } = pair('etcd/healthcheck-client');
  return {
    hosts: [first, second],
    serves: () =>
      succeeds(first, `/opt/etcdctl --cacert ${PKI}/etcd/ca.crt --cert ${certificate} --key ${key} endpoint health`),
    faults: {
      stopped: { ...stopService(first, pod), check },
      'crash-looping': { ...removeFile(first, pod, `${PKI}/etcd/peer.key`), check },
      expired: {
        ...expireFiles(
          first,
          names.map((name) => ({ ...pair(name), ca })),
        ),
        check,
      },
    },
  };
}

const OPTIONS = { hosts: 2, etcd: DEFAULT_ETCD } as const;

describe.skipIf(!hasKubelet)('with a kubelet alone', () =>
  describeLayouts(OPTIONS, [
    { name: 'the RKE2 stand-in', setUp: (lab) => setUpRke2(lab) },
    { name: 'the RKE2 stand-in with data-dir', setUp: (lab) => setUpRke2(lab, '/srv/rke2') },
  ]),
);

describe.skipIf(!hasKubelet)('with a control plane', () =>
  describeLayouts(OPTIONS, [{ name: 'kubeadm', setUp: setUpKubeadm }]),
);
