/**
 * Every operation on a stacked cluster with a real kubeadm. The user runs the printed commands, and kubectl is the judge.
 * The rows share one cluster, which has a second control plane only where a row needs it. kube-proxy and CoreDNS are fakes.
 */
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hasKubeadm, installKubernetes, KUBEADM_MS, pasteJoin, readVersion } from './kubeadm.ts';
import { Lab } from './lab.ts';
import { env, switchOff } from './neglect.ts';
import { listSshCommands, pasteCommand } from './paste.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 30s';
const SETTINGS = `${KUBECTL} get configmaps --all-namespaces --output yaml`;

let lab: Lab;
const namespaces: string[] = [];

async function record(text: string): Promise<void> {
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `${new Date().toISOString()} ${text}\n`);
}

async function run(line: string, { codes = [0], computer = lab.controller } = {}): Promise<string> {
  const { code, stdout, stderr } = await computer.run([...line.split(' '), '--yes'], { env, timeoutMs: 900_000 });
  await record(`$ ${line}\n${stdout}${stderr}`);
  expect(codes, stdout + stderr).toContain(code);
  return stdout + stderr;
}

/** @returns the last `handoff kubeadm` on the screen that has the flag */
function findHandoff(printed: string, flag = ''): string {
  const commands = printed.match(/(?<=^ +etcd-wizard )handoff kubeadm [^#\n]*/gm);
  return commands?.findLast((each) => each.includes(flag))?.trim() ?? expect.fail(printed);
}

/** Pastes the commands for the hosts, in their order. */
async function follow(printed: string, joining?: Host): Promise<void> {
  for (const command of listSshCommands(printed)) {
    if (joining && command.includes('token create')) await pasteJoin(lab, joining, printed);
    else await record(await pasteCommand(lab, command, KUBEADM_MS));
  }
}

const waitForKubectl = (host: Host, request: string) =>
  waitFor(request, async () => (await host.exec(`${KUBECTL} ${request}`)).code === 0, KUBEADM_MS, 3000);

/** The service account shows that the controllers work, too. */
async function expectKubectl(host = lab.host(0)): Promise<void> {
  const name = `row-${Date.now()}`;
  await waitForKubectl(host, `create namespace ${name} || ${KUBECTL} get namespace ${name}`);
  namespaces.push(name);
  await waitForKubectl(host, `get serviceaccount default --namespace ${name}`);
  await host.sh(`${KUBECTL} get node/${host.name} ${namespaces.map((each) => `namespace/${each}`).join(' ')}`);
  await record(`kubectl works: ${expect.getState().currentTestName}`);
}

async function expectEndpoints(host: Host, members: readonly Host[]): Promise<void> {
  const urls = members.map(({ address }) => `https://${address}:2379`);
  for (const command of [SETTINGS, 'pgrep -ax kube-apiserver'])
    expect((await host.sh(command)).match(/https:[\d./]+:2379/g)).toEqual(urls);
}

async function reinstall(host: Host): Promise<void> {
  await host.reflash();
  await installKubernetes(host);
}

/** @returns a test of whether any member serves the client's present certificate */
async function copyClient(client: string): Promise<() => Promise<boolean>> {
  await run(`certs export homelab --client ${client} --out ${client}`);
  const { etcdctl } = await etcdBinaries(DEFAULT_ETCD);
  const tls = [`--cert=${client}/${client}.pem`, `--key=${client}/${client}-key.pem`, '--insecure-skip-tls-verify'];
  const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
  const isServed = async () =>
    (await lab.controller.exec(etcdctl, [...tls, '--endpoints', endpoints, 'get', 'key'])).code === 0;
  expect(await isServed()).toBe(true);
  return isServed;
}

describe.skipIf(!hasKubeadm)('a stacked cluster', { timeout: 1_500_000 }, () => {
  beforeAll(async () => {
    lab = await Lab.start({ etcd: DEFAULT_ETCD });
    await Promise.all(lab.hosts.map(installKubernetes));
  }, 900_000);
  afterAll(() => lab?.stop());

  it('is set up, and leads to kubeadm', async () => {
    const certificates = { clients: [{ commonName: 'root' }, { commonName: 'laptop' }] };
    const fields = { topology: 'stacked', etcd: { version: await readVersion(DEFAULT_ETCD) }, certificates };
    await run(`profile import ${await lab.controller.profile(fields, { user: 'pat' })}`);
    const notes = await run(findHandoff(await run('replay homelab')));
    expect(findHandoff(notes, '--hosts')).toBe('handoff kubeadm homelab --hosts pi1,pi2,pi3');
  });

  it('connects kubeadm with a pod network', async () => {
    const offer = await run('handoff kubeadm homelab --hosts pi1');
    await follow(await run(findHandoff(offer, '--pod-network-cidr')));
    await expectKubectl();
    await waitForKubectl(lab.host(0), 'get node pi1 --output yaml | grep "podCIDR: 10.244."');
    expect(await run('handoff kubeadm homelab')).not.toContain('kubeadm init --config');
  });

  it('gets no blame from the doctor for the init', async () => {
    // Hosts that share a few cores may really be slow.
    const report = await run('doctor homelab --json', { codes: [0, 5] });
    const { findings } = JSON.parse(report.slice(0, report.lastIndexOf('}') + 1)) as { findings: { id: string }[] };
    expect(findings.filter(({ id }) => id !== 'slow-disk')).toEqual([]);
  });

  it('has nothing to replay, and keeps the pod network', async () => {
    await run('plan homelab');
    expect(listSshCommands(await run('replay homelab'))).toEqual([]);
    expect(await lab.host(0).read('/etc/kubernetes/etcd-homelab.yaml')).toContain('podSubnet');
    await expectKubectl();
  });

  it('renews its certificates', async () => {
    const read = () => lab.host(0).read('/etc/kubernetes/pki/apiserver-etcd-client.crt');
    const before = await read();
    await follow(await run('certs renew homelab --all'));
    expect(await read()).not.toBe(before);
    await expectKubectl();
  });

  it('revokes a client', async () => {
    const isServed = await copyClient('laptop');
    await follow(await run('certs revoke homelab laptop'));
    expect(await isServed()).toBe(false);
    await expectKubectl();
  });

  it('is managed from a second computer', async () => {
    const computer = await lab.newController('second');
    const [pack, passphrase] = [join(computer.home, 'pack'), join(computer.home, 'passphrase')];
    await writeFile(passphrase, 'correct horse battery staple\n', { mode: 0o600 });
    await run(`profile export homelab ${pack} --with-state --passphrase-file ${passphrase}`);
    await run(`profile import ${pack} --passphrase-file ${passphrase}`, { computer });
    await run('plan homelab', { computer });
    expect(listSshCommands(await run('replay homelab', { computer }))).toEqual([]);
    await expectKubectl();
  });

  it('restores a snapshot', async () => {
    const host = lab.host(0);
    const [file] = /\S+\.db$/m.exec(await run('snapshot save homelab')) ?? [];
    await host.sh(`${KUBECTL} create namespace later`);
    const printed = await run(`snapshot restore homelab ${file} --over homelab`);
    expect(listSshCommands(printed)).toHaveLength(1);
    await follow(printed);
    expect(await host.sh(`${KUBECTL} get namespaces`)).not.toContain('later');
    await expectKubectl();
  });

  it('locks out a thief', async () => {
    const isServed = await copyClient('root');
    await follow(await run('certs rotate-ca homelab --stolen', { codes: [4] }));
    expect(await isServed()).toBe(false);
    await expectKubectl();
  });

  it('removes a member', async () => {
    await follow(await run('member remove homelab pi3', { codes: [4] }));
    await follow(await run('replay homelab'));
    await expectKubectl();
    await expectEndpoints(lab.host(0), lab.hosts.slice(0, 2));
  });

  it('adds a member, which joins the control plane', async () => {
    const host = lab.host(2);
    const printed = await run(`member add homelab pi3 --address ${host.address}`);
    await follow(printed);
    // A third control plane would only add load.
    await follow(await run(findHandoff(printed).replace('pi2,', '')), host);
    await expectKubectl(host);
    await expectEndpoints(host, lab.hosts);
  });

  it('replaces the host that has the shared address', async () => {
    await reinstall(lab.host(0));
    await follow(await run('member replace homelab pi1'), lab.host(0));
    await expectKubectl();
    await expectKubectl(lab.host(2));
  });

  it('is rescued without the host that has the shared address', async () => {
    const host = lab.host(2);
    await host.sh('install -D /etc/kubernetes/admin.conf /root/.kube/config');
    for (const lost of lab.hosts.slice(0, 2)) await switchOff(lost);
    const rescued = await run('rescue homelab --without pi1 --without pi2', { codes: [0, 4] });
    await follow(rescued);
    const moved = await run(findHandoff(rescued, '--control-plane-endpoint'));
    await follow(moved);
    await expectKubectl(host);
    await expectEndpoints(host, [host]);
    expect(await host.sh(SETTINGS)).not.toContain(lab.host(0).address);

    // The lab has no worker, so this host also runs a worker's command.
    const others = moved.match(/^ +(?:sudo sed|kubectl) .*/gm) ?? [];
    await host.sh(['export HOME=/root', ...others, 'kubectl get nodes'].join(' && '));
    expect(listSshCommands(await run('replay homelab'))).toEqual([]);
  });
});
