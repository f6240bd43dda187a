/** kubeadm's certificate layout under systemd: its places and owners, and pairs that are replaced while the member is stopped. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectAllWell } from './all-well.ts';
import { Lab } from './lab.ts';
import { expectHealthy } from './outcome.ts';
import { expectRevocable } from './revocable.ts';

const WATCHED = ['/etc/etcd', '/etc/kubernetes', '/etc/systemd/system', '/var/backups'];
const PKI = '/etc/kubernetes/pki';

describe('kubeadm’s certificate layout under systemd', () => {
  let lab: Lab;
  let profile: string;
  const replay = (...args: string[]) => lab.run(['replay', profile, ...args]);
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    profile = await lab.controller.profile({
      runtime: 'systemd',
      certificates: { directory: PKI, keyAlgorithm: 'rsa-2048', validityDays: 365 },
    });
  });
  afterAll(async () => await lab?.stop());

  it('builds a healthy cluster with a note about the layout', async () => {
    const result = await replay('--yes');
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
    expect(result.stdout).toContain('kubeadm’s layout');
  });

  it('has the owners and modes of the CIS benchmark and ca.key on no host', async () => {
    for (const host of lab.hosts) {
      const files = await host.sh(`cd ${PKI} && find . -type f -printf "%P %m %u:%g\\n" | sort`);
      expect(files.trim().split('\n')).toEqual([
        'apiserver-etcd-client.crt 600 root:root',
        'apiserver-etcd-client.key 600 root:root',
        'etcd/ca.crt 600 root:root',
        'etcd/healthcheck-client.crt 600 root:root',
        'etcd/healthcheck-client.key 600 root:root',
        'etcd/peer.crt 600 root:root',
        'etcd/peer.key 600 root:root',
        'etcd/server.crt 600 root:root',
        'etcd/server.key 600 root:root',
      ]);
      expect(await host.sh("stat -c '%a %U:%G' /var/lib/etcd")).toBe('700 etcd:etcd\n');
      expect((await host.sh('ps -o user= -C etcd')).trim()).toBe('etcd');
    }
  });

  it('has nothing to do afterwards and writes nothing', async () => {
    const before = await readFileTrees();
    await expectAllWell(lab, profile);
    expect(await readFileTrees()).toEqual(before);
  });

  it('replaces a missing server key while its member is stopped and changes no other host', async () => {
    const before = await readFileTrees();
    const running = await Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p MainPID --value etcd')));
    await lab.host(1).sh(`rm ${PKI}/etcd/server.key`);
    const result = await replay('--yes');
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toContain('its certificates are replaced while it is stopped');
    const after = await Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p MainPID --value etcd')));
    expect(after.map((pid, index) => pid === running[index])).toEqual([true, false, true]);
    expect((await readFileTrees()).map((tree, index) => tree === before[index])).toEqual([true, false, true]);
    const journal = await lab.host(1).journal('etcd');
    expect(journal.match(/Stopping .*etcd/g)).toHaveLength(1);
    const peer = `${PKI}/etcd/peer.crt`;
    expect(before[1]).toContain(peer);
    const line = (tree = '') => tree.split('\n').find((each) => each.startsWith(peer));
    expect(line((await readFileTrees())[1])).toBe(line(before[1]));
  });

  it('renews a client certificate without stopping a member', async () => {
    const running = await Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p MainPID --value etcd')));
    await lab.host(0).sh(`rm ${PKI}/apiserver-etcd-client.crt`);
    expect(await replay('--yes')).toMatchObject({ code: 0 });
    expect(await lab.host(0).exists(join(PKI, 'apiserver-etcd-client.crt'))).toBe(true);
    expect(await Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p MainPID --value etcd')))).toEqual(
      running,
    );
  });

  it('refuses a revoked client at both ports, where one CA counts', async () => {
    await expectRevocable(lab, profile, [2379, 2380]);
  }, 120_000);
});
