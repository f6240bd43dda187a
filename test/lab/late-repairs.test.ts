/** The doctor comes five minutes after the fault, when its first lines have left the end of the log. LAB_LATE_SECONDS changes the wait. */
import { describe, expect, it, type TestContext } from 'vitest';
import { sleep, waitFor } from '../setup/process.ts';
import { CLIENT_FILES, HandBuiltCluster } from './hand-built/cluster.ts';
import { LAYOUTS, type Layout } from './hand-built/layouts.ts';
import { fixClient, hasNamespaces } from './hand-built/programs.ts';
import { buildBroken, startLab } from './hand-built/repair.ts';
import { editManifest, hasKubelet, installKubeadm, makeNode } from './kubelet.ts';
import type { Lab } from './lab.ts';

const LATE_MS = Number(process.env.LAB_LATE_SECONDS ?? 300) * 1000;
const PKI = '/etc/kubernetes/pki';

async function start({ onTestFinished }: TestContext, layout: Layout, hosts: number): Promise<Lab> {
  const lab = await startLab(layout, hosts);
  onTestFinished(() => lab.stop());
  return lab;
}

async function fixLate(lab: Lab, ...more: string[]) {
  await sleep(LATE_MS);
  const logins = lab.hosts.flatMap(({ address }) => ['--ssh', `pi@${address}`]);
  const { code, stdout, stderr } = await lab.run(['doctor', ...logins, ...more, '--fix', '--yes'], {
    timeoutMs: 400_000,
  });
  return { code, output: stdout + stderr };
}

async function expectServed(cluster: HandBuiltCluster, { code, output }: { code: number | null; output: string }) {
  expect(code, output).toBe(0);
  for (const host of cluster.hosts)
    expect((await cluster.etcdctl(host, 'get kept')).stdout, output).toBe('kept\nbefore\n');
}

describe.concurrent('five minutes after the fault, doctor --fix', { timeout: 900_000 }, () => {
  it('moves members to https whose member list still has http', async (context) => {
    const lab = await start(context, LAYOUTS.flags, 3);
    const cluster = await buildBroken(lab, LAYOUTS.flags, { faults: [['https without member update', 'peer']] });
    await expectServed(cluster, await fixLate(lab));
  });

  it('leaves a healthy cluster alone whose client has a stray CA, and shows files that work', async (context) => {
    const lab = await start(context, LAYOUTS.flags, 1);
    const cluster = new HandBuiltCluster(lab, LAYOUTS.flags, { caKey: 'lost' });
    await cluster.build();
    const signer = await cluster.issue({ name: 'etcd-ca' });
    const { certificate, key } = await cluster.issue({ name: 'root', signer, usages: 'clientAuth' });
    await cluster.writeOwn({ 'ca.pem': signer.certificate, 'client.pem': certificate, 'client-key.pem': key });
    const before = await lab.host(0).tree('/etc/etcd');
    const { code, output } = await fixLate(lab, ...CLIENT_FILES);
    expect(code, output).toBe(5);
    expect(output).toContain('belong to another CA');
    expect(await lab.host(0).tree('/etc/etcd')).toBe(before);
    const [command] = /sudo \S*etcdctl .*/.exec(output) ?? expect.fail(output);
    expect(await lab.controller.ssh(lab.host(0), 'pi', command)).toMatchObject({ code: 0 });
  });

  it.skipIf(!hasKubelet)('opens the folder of a static pod that does not run as root', async (context) => {
    const lab = await start(context, LAYOUTS.kubeadm, 1);
    const cluster = new HandBuiltCluster(lab, LAYOUTS.kubeadm, { caKey: 'hosts' });
    await cluster.build();
    await lab.host(0).sh(`chown -R 1200:1300 /var/lib/etcd ${PKI}/etcd && chmod -R 600 ${PKI}/etcd
      ${editManifest(`'s/^  securityContext:/&\\n    runAsUser: 1200\\n    runAsGroup: 1300/'`)}
      while pkill -x etcd; do sleep 1; done; chown -R 1200:1300 /var/lib/etcd; sleep 20`);
    await expectServed(cluster, await fixLate(lab));
  });

  it.skipIf(!hasKubelet)('moves an empty auto-tls key aside', async (context) => {
    const lab = await start(context, LAYOUTS.kubeadm, 1);
    const host = lab.host(0);
    const cluster = new HandBuiltCluster(lab, LAYOUTS.kubeadm, { caKey: 'hosts' });
    const settings = cluster.settings(host);
    for (const flag of Object.keys(settings)) if (flag.startsWith('peer-')) delete settings[flag];
    settings['peer-auto-tls'] = 'true';
    await cluster.build();
    await host.sh(': >/var/lib/etcd/fixtures/peer/key.pem; pkill -x etcd; sleep 10');
    const result = await fixLate(lab);
    await expectServed(cluster, result);
    expect(result.output).toContain('/var/lib/etcd/fixtures/peer/key.pem');
  });

  it.skipIf(!hasKubelet)('reissues the expired certificate of an API server in a static pod', async (context) => {
    const lab = await start(context, LAYOUTS.kubeadm, 1);
    const host = lab.host(0);
    await installKubeadm(host, 'registry.k8s.io/etcd:unused');
    await makeNode(host);
    const cluster = new HandBuiltCluster(lab, LAYOUTS.kubeadm, { caKey: 'hosts' });
    await cluster.build();
    await host.sh(`systemctl daemon-reload && cd ${PKI}
      for part in ca apiserver apiserver-kubelet-client front-proxy-ca front-proxy-client sa; do kubeadm init phase certs $part; done`);
    const expired = await cluster.issue({ name: 'api', signer: cluster.signer, usages: 'clientAuth', isExpired: true });
    await host.write(`${PKI}/apiserver-etcd-client.crt`, expired.certificate);
    await host.write(`${PKI}/apiserver-etcd-client.key`, expired.key, { mode: 0o600 });
    await host.sh('kubeadm init phase control-plane apiserver --kubernetes-version "$(kubeadm version -o short)"');
    await sleep(LATE_MS);
    expect(await hasNamespaces(cluster)).toBe(false);

    const { code, output } = await fixClient(lab, { file: '/etc/kubernetes/manifests/kube-apiserver.yaml' }, { host });
    expect(code, output).toBe(0);
    // The kubelet waits for up to five minutes before it starts a crashed pod again.
    await waitFor('the API server has stored a namespace', () => hasNamespaces(cluster), 330_000, 1000);
  });
});
