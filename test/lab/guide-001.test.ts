/**
 * Guide 001: etcd outside the control plane, run by the kubelet as static pods in kubeadm's layout, with a CA that is
 * there already (the guide's "if you already have a CA").
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { etcdBinaries } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { expectOldKeysDeleted } from './old-keys.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { expectRevocable } from './revocable.ts';

const WATCHED = ['/etc/kubernetes', '/etc/systemd/system', '/etc/etcd', '/var/backups', '/run/etcd-wizard.lock'];
const PKI = '/etc/kubernetes/pki';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const WAITING = '/etc/kubernetes/etcd-wizard/etcd.yaml';

/** What a person has who made the CA by hand, in the place that the guide names. */
const MAKE_CA = `umask 077; mkdir -p ${PKI}/etcd && cd ${PKI}/etcd && openssl req -x509 -newkey rsa:2048 -nodes -days 3650 \
  -subj /CN=etcd-ca -keyout ca.key -out ca.crt -addext keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign && chmod 644 ca.crt`;

describe.skipIf(!hasKubelet)('guide 001 with an existing CA', () => {
  let lab: Lab;
  let profile: string;
  let text: string;
  let etcdctl: string;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
  const each = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
  const pids = () => each('pgrep -x etcd');
  /** Writes down when each host's member goes and comes, in seconds since the epoch. @returns ends it */
  async function watchMembers(): Promise<() => Promise<{ from: number; to: number }[]>> {
    const script = `was=up; while [ -e /run/watching ]; do
      pgrep -x etcd >/dev/null && is=up || is=down
      [ $is = $was ] || date "+$is %s.%N"; was=$is; sleep 0.05; done`;
    await each(`touch /run/watching; nohup sh -c '${script}' >/run/watched 2>/dev/null &`);
    return async () => {
      const watched = await each('rm /run/watching; cat /run/watched');
      expect(watched.map((text) => text.replace(/ .*/g, ''))).toEqual(Array(3).fill('down\nup\n'));
      return watched.map((text) => {
        const [from = 0, to = 0] = (text.match(/\d+\.\d+/g) ?? []).map(Number);
        return { from, to };
      });
    };
  }
  /** A client's pair from the first host, as the guide's last step has it. */
  async function endpointHealth(name: string): Promise<string> {
    for (const file of ['etcd/ca.crt', `${name}.crt`, `${name}.key`])
      await writeFile(join(lab.controller.home, file.replaceAll('/', '-')), await lab.host(0).read(`${PKI}/${file}`));
    const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const pair = name.replaceAll('/', '-');
    const tls = ['--cacert', 'etcd-ca.crt', '--cert', `${pair}.crt`, '--key', `${pair}.key`];
    const { stdout, stderr } = await lab.controller.exec(etcdctl, [
      '--endpoints',
      endpoints,
      ...tls,
      'endpoint',
      'health',
    ]);
    return stdout + stderr;
  }

  beforeAll(async () => {
    const binaries = await etcdBinaries('3.5');
    etcdctl = binaries.etcdctl;
    const version = /etcd Version: (\S+)/.exec(await must(binaries.etcd, ['--version']))?.[1] ?? '';
    lab = await Lab.start({ hosts: ['infra0', 'infra1', 'infra2'], etcd: '3.5' });
    const image = `registry.k8s.io/etcd:${version}-0`;
    // One of them is a Kubernetes’ node already.
    await Promise.all(lab.hosts.map((host, index) => installKubelet(host, image, { node: index === 2 })));
    await lab.host(0).sh(MAKE_CA);
    const example = await readFile(join(import.meta.dirname, '../../profiles/guide-001-existing-ca.yaml'), 'utf8');
    text = example.replaceAll('user: ubuntu', 'user: pi').replace(/version: ".*"/, `version: "${version}"`);
    lab.hosts.forEach(({ address }, index) => {
      text = text.replace(`10.0.0.${6 + index}`, address);
    });
    profile = join(lab.controller.home, 'kubeadm-etcd.yaml');
    await writeFile(profile, text);
  });
  afterAll(async () => await lab?.stop());

  it('plans the static pod manifest and changes no host', async () => {
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile, '--diff']);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
    expect(plan.stdout).toContain('image: registry.k8s.io/etcd:');
    expect(plan.stdout).toContain('+ExecStart=/usr/bin/kubelet --config=');
    expect(plan.stdout).toContain('kubeadm’s layout');
    expect(plan.stdout).not.toContain('will be replaced');
    expect(await readFileTrees()).toEqual(before);
  });

  it('builds a healthy cluster that etcdctl reaches with the installed client certificates', async () => {
    await run('replay', profile, '--yes');
    await expectHealthy(lab, profile);
    expect(await endpointHealth('etcd/peer')).toMatch(/(is healthy[\s\S]*){3}/);
    expect(await endpointHealth('apiserver-etcd-client')).toMatch(/(is healthy[\s\S]*){3}/);
    for (const host of lab.hosts)
      expect(await host.sh('ls /var/backups/etcd-snapshots/kubeadm-etcd')).toMatch(/^\S+\.db\n$/);
  });

  it('installs the guide’s files with CIS benchmark modes and copies ca.key to no other host', async () => {
    for (const [index, host] of lab.hosts.entries()) {
      const files = await host.sh(`cd ${PKI} && find . -type f -printf "%P %m %u:%g\\n" | sort`);
      expect(files.trim().split('\n')).toEqual([
        'apiserver-etcd-client.crt 600 root:root',
        'apiserver-etcd-client.key 600 root:root',
        // The guide's own file on the first host stays as it is.
        `etcd/ca.crt ${index === 0 ? 644 : 600} root:root`,
        ...(index === 0 ? ['etcd/ca.key 600 root:root'] : []),
        'etcd/healthcheck-client.crt 600 root:root',
        'etcd/healthcheck-client.key 600 root:root',
        'etcd/peer.crt 600 root:root',
        'etcd/peer.key 600 root:root',
        'etcd/revoked.crl 600 root:root',
        'etcd/server.crt 600 root:root',
        'etcd/server.key 600 root:root',
      ]);
      expect(await host.sh(`stat -c '%U:%G' ${PKI} ${PKI}/etcd | sort -u`)).toBe('root:root\n');
      expect(await host.sh('cd /etc/kubernetes/manifests && stat -c "%n %a %U:%G" .??* * 2>/dev/null || true')).toBe(
        'etcd.yaml 600 root:root\n',
      );
      expect(await host.sh("stat -c '%a %U:%G' /var/lib/etcd")).toBe('700 etcd:etcd\n');
      const verified = await host.sh(
        `cd ${PKI} && openssl verify -CAfile etcd/ca.crt etcd/server.crt etcd/peer.crt etcd/healthcheck-client.crt apiserver-etcd-client.crt`,
      );
      expect(verified.match(/: OK/g)).toHaveLength(4);
    }
    const key = (await lab.host(0).read(`${PKI}/etcd/ca.key`)).split('\n')[1] ?? '';
    for (const host of lab.hosts.slice(1))
      expect(
        await host.sh('grep -rlF -- "$1" /etc /var /home /root /run /tmp 2>/dev/null || true', { args: [key] }),
      ).toBe('');
    expect((await lab.controller.exec('grep', ['-rlF', '--', key, '.'])).stdout).toBe('');
  });

  it('configures a standalone kubelet and leaves the kubelet of a Kubernetes node unchanged', async () => {
    const dropIn = '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf';
    expect(await Promise.all(lab.hosts.map((host) => host.exists(dropIn)))).toEqual([true, true, false]);
    const commands = lab.hosts.map((host) => host.sh("ps -o args= -C kubelet | sed 's/.*--config=//'"));
    const ours = '/etc/kubernetes/etcd-wizard/kubelet.yaml\n';
    expect(await Promise.all(commands)).toEqual([ours, ours, '/var/lib/kubelet/config.yaml\n']);
  });

  it('mounts only etcd’s certificates in its containers, which answer the kubelet’s probes', async () => {
    expect(await each('ls /proc/$(pgrep -x etcd)/root/etc/kubernetes/pki')).toEqual(Array(3).fill('etcd\n'));
    const { spec } = parse(await lab.host(0).read('/etc/kubernetes/manifests/etcd.yaml'));
    const [{ startupProbe, livenessProbe, readinessProbe }] = spec.containers;
    for (const { httpGet } of [startupProbe, livenessProbe, readinessProbe]) {
      const ask = `exec 3<>/dev/tcp/${httpGet.host}/2381; printf 'GET ${httpGet.path} HTTP/1.0\\r\\n\\r\\n' >&3; head -n1 <&3`;
      expect(await each(`bash -c "${ask}"`)).toEqual(Array(3).fill(expect.stringContaining('200 OK')));
    }
  });

  it('has nothing to do afterwards and writes nothing', async () => {
    const [before, running] = [await readFileTrees(), await pids()];
    await expectNothingToDo(lab, profile);
    expect(await readFileTrees()).toEqual(before);
    expect(await pids()).toEqual(running);
  });

  it('renews certificates one member at a time, each stopped while its files are replaced', async () => {
    const running = await pids();
    const serial = () => lab.host(1).sh(`openssl x509 -in ${PKI}/etcd/server.crt -noout -serial`);
    const old = await serial();
    const stopWatching = await watchMembers();
    await run('certs', 'renew', profile, '--all', '--yes');
    expect(await serial()).not.toBe(old);
    expect((await pids()).map((pid, index) => pid === running[index])).toEqual([false, false, false]);
    const downtimes = (await stopWatching()).sort((a, b) => a.from - b.from);
    downtimes.forEach(({ from, to }, index) => {
      expect(to).toBeGreaterThan(from);
      expect(from).toBeGreaterThan(downtimes[index - 1]?.to ?? 0);
    });
    for (const host of lab.hosts) {
      expect(
        await host.sh('cd /var/backups/etcd-wizard/kubeadm-etcd && find . -name server.key -printf "%m %u\\n"'),
      ).toBe('600 root\n');
      expect(await host.sh('ls -A /etc/kubernetes/manifests')).toBe('etcd.yaml\n');
      expect(await host.exists(WAITING)).toBe(false);
    }
    await expectNothingToDo(lab, profile);
  });

  it('passes a drill, with the CA’s key and the hosts’ snapshots', async () => {
    const report = await run('drill', profile, '--yes');
    for (const { name } of lab.hosts) {
      expect(report).toMatch(new RegExp(`${name} can restore its snapshot from 20`));
      expect(report).toContain(`With ${name} down, client writes paused for`);
    }
    expect(report).toContain('none lost');
  }, 180_000);

  it('applies a changed setting with a new manifest and keeps a backup of the old one', async () => {
    const running = await pids();
    await writeFile(profile, text.replace('dataDir:', 'extraArgs: { quota-backend-bytes: 4294967296 }\n  dataDir:'));
    await run('replay', profile, '--yes');
    expect((await pids()).map((pid, index) => pid === running[index])).toEqual([false, false, false]);
    for (const host of lab.hosts) {
      expect(await host.sh('tr "\\0" "\\n" </proc/$(pgrep -x etcd)/cmdline')).toContain(
        '--quota-backend-bytes=4294967296\n',
      );
      const kept = await host.sh('cat /var/backups/etcd-wizard/kubeadm-etcd/*/etc/kubernetes/manifests/etcd.yaml');
      expect(kept).toContain('kind: Pod');
      expect(kept).not.toContain('quota-backend-bytes');
    }
    await expectNothingToDo(lab, profile);
  });

  it('reports why etcd exits at once, and gives the member its previous settings back', async () => {
    const right = await readFile(profile, 'utf8');
    await writeFile(profile, right.replace('4294967296', '4294967296, auto-compaction-retention: 9999999h'));
    const failed = await lab.run(['replay', profile, '--yes']);
    expect(failed, failed.stdout + failed.stderr).toMatchObject({ code: 4 });
    expect(failed.stderr).toMatch(/has an invalid value.*infra\d: .*error parsing CompactionRetention/);
    for (const host of lab.hosts) expect(await host.read(MANIFEST)).not.toContain('9999999h');
    expect(await run('health', profile, '--once')).toContain('3 of 3 up');
    await writeFile(profile, right);
    expect(await run('replay', profile, '--yes')).toContain('3 of 3 up');
    await expectNothingToDo(lab, profile);
  });

  it('starts a member that an interrupted run left stopped', async () => {
    const host = lab.host(2);
    await host.sh(`mv ${MANIFEST} ${WAITING}`);
    await waitFor('etcd ends', async () => (await host.exec('pgrep -x etcd')).code !== 0);
    const output = await run('replay', profile, '--yes');
    expect(output).toMatch(/infra2 {2}start the member/);
    expect(await host.exists(WAITING)).toBe(false);
    expect(await host.sh(`stat -c '%a %U:%G' ${MANIFEST}`)).toBe('600 root:root\n');
    await expectNothingToDo(lab, profile);
  });

  it(
    'deletes private keys that were replaced long ago',
    () =>
      expectOldKeysDeleted(lab, profile, {
        cluster: 'kubeadm-etcd',
        settings: MANIFEST,
        key: '/etc/kubernetes/pki/etcd/server.key',
      }),
    180_000,
  );

  it('refuses a revoked client', () => expectRevocable(lab, profile, [2379], 'kube-apiserver-etcd-client'), 240_000);

  it('recovers without help after a power cut of all hosts', async () => {
    await lab.powerCut();
    await lab.boot();
    const healthy = async () => (await lab.run(['health', profile, '--once'])).code === 0;
    await waitFor('the cluster is healthy', healthy, 60_000, 500);
    await expectNothingToDo(lab, profile);
  });
});
