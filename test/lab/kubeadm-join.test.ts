/** New and replaced hosts join a real kubeadm control plane, with only the commands that the wizard prints. */
import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hasKubeadm, installKubernetes, KUBEADM_MS, pasteJoin } from './kubeadm.ts';
import { Lab } from './lab.ts';
import { buildCluster, listSshCommands, pasteCommand, runWizard } from './paste.ts';

let lab: Lab;
const written: string[] = [];

async function run(line: string, code = 0): Promise<string> {
  const printed = await runWizard(lab, line, code);
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `$ ${line}\n${printed}\n`);
  return printed;
}

/** With the CA and the administrator's certificate of the first init. */
function ask({ address }: Host, path: string, ...args: string[]) {
  const files = ['--cacert', 'ca.pem', '--cert', 'admin.pem'];
  return lab.controller.exec('curl', ['-sf', '-m', '20', ...files, `https://${address}:6443/api/v1/${path}`, ...args]);
}

async function expectSameCluster(host: Host): Promise<void> {
  const write = async () => {
    const name = `row-${Date.now()}`;
    const { code } = await ask(host, 'namespaces/default/configmaps', '--json', JSON.stringify({ metadata: { name } }));
    if (code === 0) written.push(name);
    return code === 0;
  };
  await waitFor('a write is acknowledged', write, 180_000, 1000);
  const { stdout } = await ask(host, 'namespaces/default/configmaps');
  expect(written.filter((name) => !stdout.includes(name))).toEqual([]);
  expect((await ask(host, `nodes/${host.name}`)).code).toBe(0);
}

/** It exits with 4, because the control plane misses its new certificate. */
async function replace(host: Host): Promise<string> {
  await host.reflash();
  await installKubernetes(host);
  return run(`member replace homelab ${host.name} --yes`, 4);
}

async function join(host: Host, printed: string): Promise<void> {
  for (const update of listSshCommands(printed).filter((each) => each.includes('etcd-homelab.sh')))
    await pasteCommand(lab, update, KUBEADM_MS);
  await pasteJoin(lab, host, printed);
  await expectSameCluster(host);
}

async function createKubernetes(first: Host, hosts: string): Promise<void> {
  const [init] = listSshCommands(await run(`handoff kubeadm homelab --hosts ${hosts} --yes`));
  await pasteCommand(lab, init, KUBEADM_MS);
  const admin = await first.sh("sed -n 's/.*client-.*-data: //p' /etc/kubernetes/admin.conf | base64 -d");
  await lab.controller.exec('tee', ['admin.pem'], { input: admin });
  await lab.controller.exec('tee', ['ca.pem'], { input: await first.read('/etc/kubernetes/pki/ca.crt') });
  await expectSameCluster(first);
}

describe.skipIf(!hasKubeadm)('kubeadm with an external etcd', { timeout: 1_200_000 }, () => {
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4, etcd: DEFAULT_ETCD });
    await buildCluster(lab);
    await installKubernetes(lab.host(3));
    await createKubernetes(lab.host(3), `${lab.host(3).address},pi2,pi3`);
  }, 1_200_000);
  afterAll(() => lab?.stop());

  it('lets a host join that was replaced while the control plane could not be inspected', async () => {
    const plane = lab.host(3);
    await plane.sh('systemctl stop ssh');
    const printed = await replace(lab.host(1)).finally(() => plane.sh('systemctl start ssh'));
    await join(
      lab.host(1),
      printed.replace(/key=.*/, (line) => `ssh -t pat@${plane.address} '${line}'`),
    );
    for (const update of listSshCommands(await run('replay homelab --yes')))
      await pasteCommand(lab, update, KUBEADM_MS);
    await run('plan homelab');
  });

  it('lets an added member’s host join', async () => {
    const host = lab.host(2);
    const updates = listSshCommands(await run('member remove homelab pi3 --yes', 4));
    for (const update of updates) await pasteCommand(lab, update, KUBEADM_MS);
    expect(await lab.host(3).sh('pgrep -ax kube-apiserver')).not.toContain(host.address);
    await host.reflash();
    await installKubernetes(host);
    await join(host, await run(`member add homelab pi3 --address ${host.address} --yes`));
  });
});
