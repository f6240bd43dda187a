/** After a repair, a client can use every member, and the installer still can. */
import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sleep, waitFor } from '../setup/process.ts';
import { HandBuiltCluster } from './hand-built/cluster.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import { buildBroken, type Case, expectRepaired, repair, runDoctor, startLab } from './hand-built/repair.ts';
import { readVersion } from './kubeadm.ts';
import { hasKubelet, MANIFEST } from './kubelet.ts';
import type { Lab } from './lab.ts';

const KINDS = ['server', 'peer'] as const;
const LOGINS_ONLY: Case = { faults: [], hasNoClient: true };

/** @returns what the doctor printed */
async function expectDoctor(lab: Lab, expectedCode: number, ...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await runDoctor(lab, LOGINS_ONLY, ...flags);
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `$ doctor ${flags.join(' ')}\n${stdout}${stderr}\n`);
  expect(code, stdout + stderr).toBe(expectedCode);
  return stdout;
}

async function expectEveryMember(cluster: HandBuiltCluster): Promise<void> {
  for (const host of cluster.hosts) {
    const read = async () => (await cluster.etcdctl(host, 'get kept')).stdout === 'kept\nbefore\n';
    await waitFor(`a read from ${host.name}`, read, 90_000);
  }
  const health = await cluster.etcdctl(cluster.lab.host(0), 'endpoint health --cluster');
  expect(health.code, health.stderr).toBe(0);
}

describe('members under systemd', { timeout: 400_000 }, () => {
  const layout = LAYOUTS.flags;
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout);
  });
  afterAll(async () => await lab?.stop());

  async function makeOwnCa(cluster: HandBuiltCluster) {
    const signer = await cluster.issue({ name: 'etcd-ca' });
    await lab.host(2).write(cluster.key('ca'), signer.key, { mode: 0o600 });
    return signer;
  }

  /** pi3 is replaced by a member whose installer has made a new CA. */
  async function buildWithReplacement(caKey: 'lost' | 'host'): Promise<HandBuiltCluster> {
    const cluster = await buildBroken(lab, layout, { faults: [], caKey });
    const [first, host] = [lab.host(0), lab.host(2)];
    const members = (await cluster.etcdctl(first, 'member list')).stdout.split('\n');
    const [id] = members.find((each) => each.includes(host.address))?.split(',') ?? [];
    await layout.stop(host);
    await host.sh('rm -r /var/lib/etcd/member');
    for (const request of [`member remove ${id}`, `member add pi3 --peer-urls=https://${host.address}:2380`])
      await waitFor(request, async () => (await cluster.etcdctl(first, request)).code === 0, 30_000);
    const signer = await makeOwnCa(cluster);
    await host.write(cluster.certificate('ca'), signer.certificate);
    for (const kind of KINDS) await cluster.reissue(host, kind, { signer });
    cluster.settings(host)['initial-cluster-state'] = 'existing';
    await cluster.restart([host]);
    await sleep(6_000);
    return cluster;
  }

  it('accept a replacement with its own CA after one run, if the CA’s key is lost', async () => {
    const cluster = await buildWithReplacement('lost');
    const printed = await expectDoctor(lab, 0, '--fix', '--yes', '--new-ca', 'new-ca');
    expect(printed.slice(0, printed.indexOf('[1/'))).toContain('new CA file');
    const [, name, path = ''] = /needs the new CA file:\s+(\w+):(\S+)/.exec(printed) ?? expect.fail(printed);
    const holder = lab.hosts.find((host) => host.name === name) ?? expect.fail(printed);
    await cluster.writeOwn({ 'ca.pem': await holder.read(path) });
    await expectEveryMember(cluster);
    await expectDoctor(lab, 0);
  });

  it('accept a replacement with its own CA after one run, if the CA’s key is at hand', async () => {
    const cluster = await buildWithReplacement('host');
    await expectDoctor(lab, 0, '--fix', '--yes');
    await expectEveryMember(cluster);
  });

  it('are not healthy while only one of them trusts its server certificate', async () => {
    const cluster = await buildBroken(lab, layout, { faults: [] });
    const host = lab.host(2);
    const signer = await makeOwnCa(cluster);
    await host.write(cluster.certificate('ca'), signer.certificate + cluster.root.certificate);
    await cluster.reissue(host, 'server', { signer });
    await cluster.restart([host]);
    await waitFor('all members', async () => (await cluster.countHealthy()) === 3, 30_000);
    const { findings } = JSON.parse((await runDoctor(lab, LOGINS_ONLY, '--json')).stdout);
    expect(findings).toMatchObject([{ id: 'ca-same-name-other-key', hosts: ['pi3'] }]);
    await expectRepaired(cluster, async () => void (await expectDoctor(lab, 0, '--fix', '--yes')));
  });

  it('get a copied pair replaced in place by the printed steps, also if both ports share it', async () => {
    const given: Case = { faults: [['copied pair', 'peer', 1]], isShared: true };
    const cluster = await buildBroken(lab, layout, given);
    const list = () => lab.host(1).sh('stat -c "%n %U %a" /etc/etcd/ssl/*; systemctl cat etcd');
    const before = await list();
    expect(await repair(cluster, given)).toBe(1);
    expect(await list()).toBe(before);
  });

  it('get their previous key and certificate back from an undo', async () => {
    const cluster = await buildBroken(lab, layout, { faults: [['copied pair', 'server', 1]] });
    const list = () => lab.host(1).sh('stat -c "%n %U %a" /etc/etcd/ssl/*; cat /etc/etcd/ssl/*');
    const before = await list();
    await expectRepaired(cluster, async () => void (await expectDoctor(lab, 0, '--fix', '--yes')));
    expect(await lab.host(1).read(cluster.key('server'))).not.toBe(await lab.host(2).read(cluster.key('server')));
    const undone = await lab.run(['doctor', '--undo', '--yes']);
    expect(undone.code, undone.stdout).toBe(0);
    expect(await list()).toBe(before);
  });
});

describe.skipIf(!hasKubelet)('kubeadm’s members with the first host’s certificates', { timeout: 900_000 }, () => {
  const layout = LAYOUTS.kubeadm;
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout);
  }, 900_000);
  afterAll(async () => await lab?.stop());

  it('still work after kubeadm has renewed their certificates and rewritten their manifests', async () => {
    const cluster = new HandBuiltCluster(lab, layout, { caKey: 'hosts' });
    const paths = KINDS.flatMap((kind) => [cluster.certificate(kind), cluster.key(kind)]);
    const issue = KINDS.map((kind) => `kubeadm init phase certs etcd-${kind}`).join(' && ');
    await cluster.build(() => Promise.all(lab.hosts.map((host) => host.sh(`rm ${paths.join(' ')} && ${issue}`))));
    const copies = lab.hosts.slice(1);
    for (const host of copies)
      for (const path of paths) await host.sh(`cat >${path}`, { input: await lab.host(0).read(path) });
    await cluster.restart(copies);
    await sleep(6_000);

    const list = () => Promise.all(copies.map((host) => host.sh(`ls ${layout.folder}; cat ${MANIFEST}`)));
    const before = await list();
    expect(await expectDoctor(lab, 0, '--fix', '--yes')).not.toContain('kubeadm-config');
    expect(await list()).toEqual(before);
    await expectEveryMember(cluster);

    const etcd = { local: { imageTag: `${await readVersion(layout.version)}-0` } };
    const config = { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'ClusterConfiguration', etcd };
    for (const host of copies) {
      const [certificate, process] = [await host.read(cluster.certificate('peer')), await host.sh('pidof etcd')];
      await host.write('/root/kubeadm.yaml', JSON.stringify(config));
      for (const kind of KINDS) await host.sh(`kubeadm certs renew etcd-${kind} --config /root/kubeadm.yaml`);
      await host.sh('kubeadm init phase etcd local --config /root/kubeadm.yaml');
      expect(await host.read(cluster.certificate('peer'))).not.toBe(certificate);
      const isReplaced = async () => !['', process].includes((await host.exec('pidof etcd')).stdout);
      await waitFor('the new pod', isReplaced, 120_000);
    }
    await expectEveryMember(cluster);
  });
});
