/** A stacked member that starts while a real API server hangs without it. kubectl is the judge. */
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hasKubeadm, installKubernetes, KUBEADM_MS, readVersion } from './kubeadm.ts';
import { Lab } from './lab.ts';
import { env, switchOff, switchOn } from './neglect.ts';
import { buildCluster, listSshCommands, pasteCommand } from './paste.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 10s';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const SETTINGS = { 'heartbeat-interval': 200, 'election-timeout': 2000 };
const OFFLINE = /restarting the kubelet without it/;
const IS_ONLINE = `systemctl -q is-active kubelet && ! grep -qa HTTPS_PROXY /proc/$(pidof kubelet)/environ &&
  ! systemctl cat kubelet | grep -q offline`;

let lab: Lab;
let host: Host;
const written: string[] = [];

async function run(line: string, expectedCode = 0): Promise<string> {
  const { code, stdout, stderr } = await lab.run([...line.split(' '), '--yes'], { env, timeoutMs: 600_000 });
  const printed = stdout + stderr;
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `$ ${line} (load ${loadavg()[0]})\n${printed}\n`);
  expect(code, printed).toBe(expectedCode);
  return printed;
}

async function editProfile(extraArgs: object): Promise<void> {
  const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parse(await readFile(path, 'utf8'));
  await writeFile(path, stringify({ ...profile, etcd: { ...profile.etcd, extraArgs } }));
}

async function follow(printed: string): Promise<void> {
  for (const command of listSshCommands(printed)) await pasteCommand(lab, command, KUBEADM_MS);
}

const waitUntil = (script: string) =>
  waitFor(script, async () => (await host.exec(script)).code === 0, KUBEADM_MS, 2000);

/** Only a kubelet that is connected gives etcd's mirror pod the hash of the pod that runs. */
async function expectKubernetes(): Promise<void> {
  await waitUntil(IS_ONLINE);
  const name = `row-${written.length}`;
  await waitUntil(`${KUBECTL} create configmap ${name} || ${KUBECTL} get configmap ${name}`);
  written.push(name);
  await host.sh(`${KUBECTL} get configmaps ${written.join(' ')}`);
  const readHash = `${KUBECTL} get pod etcd-pi1 -n kube-system -o 'jsonpath={.metadata.annotations.kubernetes\\.io/config\\.hash}'`;
  await waitUntil(`hash=$(${readHash}) && grep -qF "$hash" /proc/$(pidof etcd)/mountinfo`);
}

/** A kubelet that has not seen its node skips the mirror pods. @returns what the wizard printed */
async function expectStartWithoutApi(line: string): Promise<string> {
  const since = Math.floor(Date.now() / 1000);
  const printed = await run(line);
  expect(printed).toMatch(OFFLINE);
  await host.sh(IS_ONLINE);
  const log = await host.sh(`journalctl -u kubelet -o cat --since @${since}`);
  expect(log).toContain('No need to create a mirror pod');
  return printed;
}

const addMember = async ({ name, address }: Host) =>
  follow(await run(`member add homelab ${name} --address ${address}`));

describe.skipIf(!hasKubeadm)('a stacked member whose API server runs', { timeout: 900_000 }, () => {
  beforeAll(async () => {
    lab = await Lab.start({ etcd: DEFAULT_ETCD });
    host = lab.host(0);
    await Promise.all(lab.hosts.map(installKubernetes));
    await buildCluster(lab, {
      topology: 'stacked',
      hosts: [{ name: host.name, address: host.address, ssh: { user: 'pat' } }],
      etcd: { version: await readVersion(DEFAULT_ETCD) },
      certificates: { clients: ['root', 'laptop'].map((commonName) => ({ commonName })) },
    });
    const [init] = listSshCommands(await run('handoff kubeadm homelab --hosts pi1'));
    await pasteCommand(lab, init, KUBEADM_MS);
    await expectKubernetes();
  }, 1_500_000);
  afterAll(() => lab?.stop());

  it('restarts without waiting for the API server, which keeps running', async () => {
    const apiServer = await host.sh('pidof kube-apiserver');
    // Only a changed manifest is sure to block the kubelet: for the same one, it may still have the mirror pod.
    await editProfile({ 'heartbeat-interval': 150, 'election-timeout': 1500 });
    await expectStartWithoutApi('replay homelab');
    await expectKubernetes();
    await run('certs revoke homelab laptop');
    await expectKubernetes();
    expect(await host.sh('pidof kube-apiserver')).toBe(apiServer);
  });

  it('comes back with a connected kubelet although the wizard is killed', async () => {
    await editProfile(SETTINGS);
    const wizard = lab.controller.start(['replay', 'homelab', '--yes'], { env });
    await wizard.until(OFFLINE, 240_000);
    wizard.child.kill('SIGKILL');
    await wizard.done;
    await expectKubernetes();
    await run('replay homelab');
  });

  it('comes back by itself after Ctrl-C while etcd stops', async () => {
    const wizard = lab.controller.start(['restart', 'homelab', '--yes'], { env });
    await waitFor('the stop', async () => (await host.exec(`test -e ${MANIFEST}`)).code !== 0, KUBEADM_MS, 100);
    wizard.child.kill('SIGINT');
    await wizard.done;
    await waitFor('the manifest', async () => (await host.exec(`test -e ${MANIFEST}`)).code === 0, 30_000);
    await expectKubernetes();
  });

  it('goes back from a setting that etcd refuses, and quotes no other pod', async () => {
    await editProfile({ ...SETTINGS, 'auto-compaction-retention': '9999999h' });
    const printed = await run('replay homelab', 4);
    await editProfile(SETTINGS);
    expect(printed).toMatch(/invalid\s+duration/);
    expect(printed).not.toContain('kube-proxy');
    await host.sh(`${IS_ONLINE} && pidof etcd`);
    await expectKubernetes();
  });

  it('is restored', async () => {
    const [file] = /\S+\.db$/m.exec(await run('snapshot save homelab')) ?? [];
    await follow(await expectStartWithoutApi(`snapshot restore homelab ${file} --over homelab`));
    await expectKubernetes();
  });

  it('leaves the kubelet alone in a rolling restart', async () => {
    for (const other of lab.hosts.slice(1)) await addMember(other);
    await expectKubernetes();
    const readKubelets = () => Promise.all(lab.hosts.map((each) => each.sh('pidof kubelet')));
    const kubelets = await readKubelets();
    await run('restart homelab');
    expect(await readKubelets()).toEqual(kubelets);
  });

  it('is rescued', async () => {
    for (const lost of lab.hosts.slice(1)) await switchOff(lost);
    await follow(await expectStartWithoutApi('rescue homelab --without pi2 --without pi3'));
    await expectKubernetes();
  });

  it('is rescued after a power cut, since which its kubelet has seen no API server', async () => {
    const other = lab.host(1);
    await switchOn(other);
    await other.reflash();
    await installKubernetes(other);
    await addMember(other);
    await expectKubernetes();
    await switchOff(other);
    await host.kill();
    await host.boot();
    await waitUntil('pidof etcd');
    await follow(await run('rescue homelab --without pi2'));
    await expectKubernetes();
  });
});
