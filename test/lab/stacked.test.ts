/**
 * Guide 003, its way with etcd on the control-plane hosts: members are static pods there before kubeadm, which then finds an
 * etcd that it does not run. And hosts on which kubeadm made its own etcd long ago.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { findKubernetes } from '../setup/kubernetes.ts';
import { must, waitFor } from '../setup/process.ts';
import { expectQuietDoctor } from './all-well.ts';
import { editManifest, hasKubelet, installKubelet, MANIFEST, makeNode } from './kubelet.ts';
import { Lab } from './lab.ts';

const WATCHED = ['/etc/kubernetes', '/etc/systemd/system', '/etc/etcd', '/var/backups', '/run/etcd-wizard.lock'];
const PKI = '/etc/kubernetes/pki';
const DROP_IN = '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf';

describe.skipIf(!hasKubelet)('guide 003 with etcd on the control-plane hosts', () => {
  let lab: Lab;
  let profile: string;
  let text: string;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const each = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
  const pids = () => each('pgrep -x etcd');

  beforeAll(async () => {
    const { etcd } = await etcdBinaries('3.5');
    const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
    lab = await Lab.start({ hosts: ['master01', 'master02', 'master03'], etcd: '3.5' });
    await Promise.all(lab.hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
    // The Kubernetes of these hosts is to have a CA that was made before; it is nothing of etcd's.
    await each(
      `mkdir -p ${PKI} && echo 'CA of a Kubernetes' >${PKI}/ca.crt && install -m 600 ${PKI}/ca.crt ${PKI}/ca.key`,
    );
    text = await readFile(join(import.meta.dirname, '../../profiles/guide-003-stacked.yaml'), 'utf8');
    text = text.replace(/version: ".*"/, `version: "${version}"`);
    lab.hosts.forEach(({ address }, index) => {
      text = text.replace(`address: 192.168.100.${200 + index}`, `address: ${address}\n    ssh: { user: pi }`);
    });
    profile = join(lab.controller.home, 'masters.yaml');
    text += 'snapshots: false\n';
    await writeFile(profile, text);
  });
  afterAll(async () => await lab?.stop());

  it('plans without changing a host', async () => {
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile]);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
    expect(plan.stdout).toContain('kubeadm’s layout');
    expect(await readFileTrees()).toEqual(before);
  });

  it('builds a healthy cluster with kubeadm’s etcd certificates and keeps the Kubernetes CA', async () => {
    expect(await run('replay', profile, '--yes')).toContain(
      'masters-stacked is healthy: 3 of 3 up, tolerates 1 failure',
    );
    const pairs = ['apiserver-etcd-client', 'etcd/healthcheck-client', 'etcd/peer', 'etcd/server'];
    for (const files of await each(`cd ${PKI} && find . -type f -printf "%P %m %u:%g\\n" | sort`))
      expect(files.trim().split('\n')).toEqual(
        [
          ...pairs.flatMap((pair) => [`${pair}.crt 600 root:root`, `${pair}.key 600 root:root`]),
          'ca.crt 644 root:root',
          'ca.key 600 root:root',
          'etcd/ca.crt 600 root:root',
          'etcd/revoked.crl 600 root:root',
        ].sort(),
      );
    expect(await each(`cat ${PKI}/ca.crt ${PKI}/ca.key`)).toEqual(Array(3).fill('CA of a Kubernetes\n'.repeat(2)));
  });

  it('leaves the doctor nothing to report', () => expectQuietDoctor(lab, profile, 1));

  it('has nothing to do afterwards and writes nothing', async () => {
    const [before, running] = [await readFileTrees(), await pids()];
    expect(await run('replay', profile)).toContain('nothing to do');
    expect(await readFileTrees()).toEqual(before);
    expect(await pids()).toEqual(running);
  });

  it('keeps etcd running when kubeadm takes over the kubelet, and has nothing to do afterwards', async () => {
    const running = await pids();
    const { stdout } = await lab.run(['handoff', 'kubeadm', profile]);
    expect(stdout).toContain('external:');
    // What kubeadm init and kubeadm join do to the kubelet.
    await Promise.all(lab.hosts.map(makeNode));
    await each(
      `touch /etc/kubernetes/kubelet.conf && systemctl daemon-reload && systemctl restart kubelet && test ! -e ${DROP_IN}`,
    );
    expect(await each("ps -o args= -C kubelet | sed 's/.*--config=//'")).toEqual(
      Array(3).fill('/var/lib/kubelet/config.yaml\n'),
    );
    expect(await pids()).toEqual(running);
    const before = await readFileTrees();
    expect(await run('replay', profile)).toContain('nothing to do');
    expect(await readFileTrees()).toEqual(before);
  });

  it('has nothing to do after kubeadm join copied the first host’s client certificate to all hosts', async () => {
    const files = ['etcd/ca.crt', 'apiserver-etcd-client.crt', 'apiserver-etcd-client.key'];
    const [first, ...others] = lab.hosts;
    const contents = await Promise.all(files.map((file) => first?.read(`${PKI}/${file}`) ?? ''));
    // It writes over what is there and keeps its mode (phases/copycerts), as far as ClusterConfiguration names it.
    for (const host of others)
      await Promise.all(files.map((file, index) => host.sh(`cat >${PKI}/${file}`, { input: contents[index] ?? '' })));
    const before = await readFileTrees();
    expect(await run('replay', profile)).toContain('nothing to do');
    expect(await readFileTrees()).toEqual(before);
  });

  it('recovers a member after kubeadm reset by the steps of the hand-off', async () => {
    const { stderr } = await lab.run(['handoff', 'kubeadm', profile, '--no-check']);
    const [before] = stderr.split('sudo kubeadm reset --skip-phases=remove-etcd-member');
    const command = (text?: string) => /^ *sudo (sh -c .*)$/m.exec(text ?? '')?.[1] ?? '';
    const host = lab.host(1);
    const id = () => host.sh('cd /var/lib/etcd/member && ls -1 wal | head -1 && stat -c %i snap/db');
    const data = await id();
    await host.sh(command(before));
    await host.write('/usr/bin/kubeadm', await readFile(join((await findKubernetes()) ?? '', 'kubeadm')), {
      mode: 0o755,
    });
    await host.sh('kubeadm reset --force --skip-phases=remove-etcd-member');
    expect(await host.exec('pgrep -x etcd')).toMatchObject({ code: 1 });
    const result = await lab.run(['replay', profile, '--yes']);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toContain('masters-stacked is healthy: 3 of 3 up, tolerates 1 failure');
    expect(await id()).toBe(data);
    expect(await run('replay', profile)).toContain('nothing to do');
  });

  it('replaces a member and restarts no other', async () => {
    const [first, , third] = await pids();
    const replaced = await run('member', 'replace', profile, 'master02', '--yes');
    expect(replaced).toContain('masters-stacked is healthy: 3 of 3 up, tolerates 1 failure');
    const after = await pids();
    expect([after[0], after[2]]).toEqual([first, third]);
    expect(await run('replay', profile)).toContain('nothing to do');
  });

  describe('with an etcd that kubeadm created', () => {
    let other: string;

    beforeAll(async () => {
      // Nothing tells it from kubeadm's own any more, and this profile knows nothing of it.
      await each(`rm -r /etc/kubernetes/etcd-wizard && ${editManifest("'/^#/d'")}`);
      other = join(lab.controller.home, 'other.yaml');
      await writeFile(other, text.replace('name: masters-stacked', 'name: another'));
      const healthy = async () => (await lab.run(['health', profile, '--once'])).code === 0;
      await waitFor('the cluster is healthy', healthy, 30_000, 500);
    });

    it.each([[[]], [['--take-over', 'master01', '--take-over', 'master02', '--take-over', 'master03']]])(
      'replay %j changes nothing and reports that etcd once',
      async (args) => {
        const [before, running] = [await readFileTrees(), await pids()];
        const result = await lab.run(['replay', other, '--yes', ...args]);
        expect(result, result.stdout + result.stderr).toMatchObject({ code: 1 });
        const output = result.stdout + result.stderr;
        expect(output.match(/A kubeadm-style etcd is already running/g)).toHaveLength(1);
        expect(output).not.toMatch(/Another etcd|Port 2379 on \S+ is in use|will be replaced|contains etcd data/);
        expect(await readFileTrees()).toEqual(before);
        expect(await pids()).toEqual(running);
      },
    );

    it('prints commands that work on that etcd', async () => {
      const output = (await lab.run(['plan', other])).stderr;
      const files = ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'];
      for (const file of files)
        await writeFile(join(lab.controller.home, file), await lab.host(0).read(`${PKI}/etcd/${file}`), {
          mode: 0o600,
        });
      const health = /etcd-wizard (health --endpoints .*)/.exec(output)?.[1]?.split(' ') ?? [];
      const checked = await lab.run([...health, '--once']);
      expect(checked, checked.stdout + checked.stderr).toMatchObject({ code: 0 });
      const certificates = /etcd-wizard (certs list .*)/.exec(output)?.[1]?.split(' ') ?? [];
      const listed = await lab.run(certificates);
      expect(listed.stdout + listed.stderr).toMatch(/master03.*server/);
    });

    it('is adopted as that of a control plane, and keeps its manifests while certificates are renewed', async () => {
      const key = await readFile(
        join(lab.controller.home, '.local/state/etcd-wizard/masters-stacked/ca-key.pem'),
        'utf8',
      );
      for (const host of lab.hosts) {
        await host.write(`${PKI}/etcd/ca.key`, key, { mode: 0o600 });
        await host.write('/etc/kubernetes/manifests/kube-apiserver.yaml', 'apiVersion: v1\nkind: Pod\n');
      }
      const [before, running] = [await readFileTrees(), await pids()];
      const login = `pi@${lab.host(0).address}`;
      expect(await run('adopt', login, '--name', 'plane')).toContain('3 members inspected, nothing changed');
      expect(await readFileTrees()).toEqual(before);
      const readKubernetes = () => Promise.all(lab.hosts.map((host) => host.tree('/etc/kubernetes')));
      const kubeadmFiles = await readKubernetes();
      // It sets up the backups.
      await run('replay', 'plane', '--yes');
      expect(await readKubernetes()).toEqual(kubeadmFiles);
      expect(await pids()).toEqual(running);
      const manifests = await each(`cat ${MANIFEST}`);
      await run('certs', 'renew', 'plane', '--all', '--yes');
      expect(await each(`cat ${MANIFEST}`)).toEqual(manifests);
      expect(await run('replay', 'plane')).toContain('nothing to do');
      const refused = await lab.run(['member', 'replace', 'plane', 'master02', '--dry-run']);
      expect(refused.stdout + refused.stderr).toContain('kubeadm token create --print-join-command');
    });
  });
});
