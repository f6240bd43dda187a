/**
 * A control plane that a real kubeadm has built, adopted and then restored and rescued with the printed commands. kubectl is
 * the judge. kube-proxy and CoreDNS are fakes.
 */
import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hasKubeadm, installKubernetes, KUBEADM_MS, readVersion } from './kubeadm.ts';
import { MANIFEST } from './kubelet.ts';
import { Lab } from './lab.ts';
import { env, switchOff } from './neglect.ts';
import { listSshCommands, pasteCommand } from './paste.ts';

const WAITING_MANIFEST = '/etc/kubernetes/etcd-wizard/etcd.yaml';

let lab: Lab;
const readOwnFiles = (host: Host) =>
  host.sh(`cat ${MANIFEST} /etc/kubernetes/pki/etcd/*.crt; stat -c %U /var/lib/etcd`);

async function run(line: string, expectedCode = 0): Promise<string> {
  const { code, stdout, stderr } = await lab.run(line.split(' '), { env, timeoutMs: 900_000 });
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `${new Date().toISOString()} $ ${line}\n${stdout}${stderr}\n`);
  expect(code, stdout + stderr).toBe(expectedCode);
  return stdout + stderr;
}

const findCommand = (printed: string, start: string): string =>
  printed.match(new RegExp(`(?<=^ +etcd-wizard )${start} .*`, 'gm'))?.at(-1) ?? expect.fail(printed);

/** Asks the host's own API server, until it agrees. */
async function kubectl(host: Host, request: string): Promise<string> {
  const command = `kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://${host.address}:6443 --request-timeout 20s`;
  let answer = '';
  const isDone = async () => {
    const { code, stdout, stderr } = await host.exec(`${command} ${request}`);
    answer = stdout;
    return code === 0 || stderr.includes('already exists');
  };
  await waitFor(request, isDone, KUBEADM_MS, 2000);
  return answer;
}

/** `resourceVersion=0` is answered from the API server's cache. The service account shows that the controllers work, too. */
async function expectKubernetes(host: Host, present: string, absent?: string): Promise<void> {
  const name = `row-${Date.now()}`;
  await kubectl(host, `create namespace ${name}`);
  await kubectl(host, `get serviceaccount default --namespace ${name}`);
  const list = `get --raw '/api/v1/namespaces/default/configmaps?resourceVersion=0'`;
  expect(await kubectl(host, `${list} | grep '"${present}"'`)).not.toContain(`"${absent}"`);
}

describe.skipIf(!hasKubeadm)('an adopted kubeadm control plane', { timeout: 1_200_000 }, () => {
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 2, etcd: DEFAULT_ETCD });
    await Promise.all(lab.hosts.map(installKubernetes));
    const [first, second] = [lab.host(0), lab.host(1)];
    // The programs of a control plane's etcd are only in its image.
    for (const host of lab.hosts) await host.sh('rm /usr/local/bin/etcd*');
    await first.write(
      '/root/kubeadm.yaml',
      `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${(await first.sh('kubeadm version -o short')).trim()}
controlPlaneEndpoint: ${first.address}:6443
etcd: { local: { imageTag: ${await readVersion(DEFAULT_ETCD)}-0 } }
`,
    );
    const options = { timeoutMs: KUBEADM_MS };
    const lenient = '--ignore-preflight-errors=all';
    const printed = await first.sh(`kubeadm init --config /root/kubeadm.yaml --upload-certs ${lenient}`, options);
    const [join] = /kubeadm join .*?--certificate-key \w+/s.exec(printed) ?? expect.fail(printed);
    await second.sh(`${join} ${lenient}`, options);
    await kubectl(first, 'create configmap precious');
    await run(`adopt pat@${first.address} --name homelab`);
    await run('replay homelab --yes');
  }, 1_800_000);
  afterAll(() => lab?.stop());

  it('gets a deleted object back from its backup, and keeps kubeadm’s files', async () => {
    const before = await Promise.all(lab.hosts.map(readOwnFiles));
    await kubectl(lab.host(0), 'delete configmap precious --ignore-not-found');
    await kubectl(lab.host(0), 'create configmap later');
    const refusal = await run(`${findCommand(await run('snapshot list homelab'), 'snapshot restore')} --yes`, 1);
    const printed = await run(`${findCommand(refusal, 'snapshot restore')} --yes`);
    expect(printed).not.toMatch(/etcd\.version|too old/);
    for (const host of lab.hosts) await expectKubernetes(host, 'precious', 'later');
    expect(await Promise.all(lab.hosts.map(readOwnFiles))).toEqual(before);
    await run('plan homelab');
    await run('health homelab');
  });

  it('finishes a restore that was killed while the manifests were parked', async () => {
    const host = lab.host(0);
    const before = await readOwnFiles(host);
    const [file] = /\S+\.db$/m.exec(await run('snapshot save homelab')) ?? [];
    await kubectl(host, 'create configmap latest');
    // A restore takes the pod's programs, not those of some other release on the host.
    for (const name of ['etcd', 'etcdctl', 'etcdutl'])
      await host.write(`/usr/local/bin/${name}`, '#!/bin/sh\necho --data-dir\n', { mode: 0o755 });
    const restore = `snapshot restore homelab ${file} --over homelab --yes`;
    const wizard = lab.controller.start(restore.split(' '), { env });
    await waitFor('the stop', () => host.exists(WAITING_MANIFEST), KUBEADM_MS, 100);
    wizard.child.kill('SIGKILL');
    await wizard.done;
    await run(restore);
    await expectKubernetes(host, 'precious', 'latest');
    expect(await readOwnFiles(host)).toBe(before);
  });

  it('is rescued without the host that ran the init', async () => {
    const survivor = lab.host(1);
    const before = await readOwnFiles(survivor);
    await kubectl(survivor, 'create configmap newest');
    await switchOff(lab.host(0));
    const printed = await run('rescue homelab --without pi1 --yes');
    expect(printed).not.toContain('etcd-wizard member add');
    const restarts = listSshCommands(printed);
    expect(restarts).toHaveLength(1);
    await pasteCommand(lab, restarts[0], KUBEADM_MS);
    await expectKubernetes(survivor, 'newest');
    expect(await readOwnFiles(survivor)).toBe(before);
    await run('plan homelab');
    // The CA's key was read from the lost host. Every control plane host has it.
    await run('certs renew homelab --all --yes');
    await expectKubernetes(survivor, 'newest');
  });
});
