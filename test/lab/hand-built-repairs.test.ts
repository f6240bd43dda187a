/** Repairs that go beyond one member's file: the CA's key, clients, addresses, and steps that fail or run at the wrong time. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { sleep, waitFor } from '../setup/process.ts';
import { HandBuiltCluster } from './hand-built/cluster.ts';
import { FAULTS } from './hand-built/faults.ts';
import { fix, runFix } from './hand-built/fix.ts';
import { ALPINE, LAYOUTS } from './hand-built/layouts.ts';
import {
  buildBroken,
  type Case,
  expectRepaired,
  listDoctorArguments,
  readSteps,
  runDoctor,
  runStep,
  startLab,
} from './hand-built/repair.ts';
import { hasKubelet } from './kubelet.ts';
import type { Lab } from './lab.ts';

const KINDS = ['server', 'peer'] as const;
const NONE: Case = { faults: [] };

async function diagnose(lab: Lab, given = NONE): Promise<Diagnosis> {
  return JSON.parse((await runDoctor(lab, given, '--json')).stdout);
}

describe('members with an environment file', { timeout: 400_000 }, () => {
  const layout = { ...LAYOUTS.variables, version: '3.6' as const };
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout);
  });
  afterAll(async () => await lab?.stop());

  it('get a missing address, although all certificates list the same names', async () => {
    const cluster = await buildBroken(lab, layout, { ...NONE, isShared: true });
    const sans = ['IP:127.0.0.1', ...lab.hosts.slice(1).map(({ address }) => `IP:${address}`)];
    for (const host of lab.hosts) await cluster.reissue(host, 'server', { sans });
    await cluster.restart(lab.hosts);
    // Until the members' prober reports, after 5 s, their logs show only the rejected source address.
    await sleep(6_000);
    const { findings } = await diagnose(lab);
    expect(findings[0]).toMatchObject({ id: expect.stringMatching(/-san-missing$/), hosts: ['pi1'] });
    await fix(cluster, NONE);
  });

  it('move to a regenerated CA on request, and still accept its clients', async () => {
    const cluster = await buildBroken(lab, layout, { ...NONE, caKey: 'lost', isShared: true });
    await lab.controller.exec('cp', ['tls/client.pem', 'tls/old.pem']);
    await lab.controller.exec('cp', ['tls/client-key.pem', 'tls/old-key.pem']);
    const signer = await cluster.issue({ name: 'etcd-ca' });
    const client = await cluster.issue({ name: 'root', signer, usages: 'clientAuth' });
    await cluster.writeOwn({
      'ca.pem': signer.certificate,
      'ca.key': signer.key,
      'client.pem': client.certificate,
      'client-key.pem': client.key,
    });
    await expectRepaired(cluster, async () => {
      const { code, stdout } = await runFix(lab, [...listDoctorArguments(lab, NONE), '--ca-key', 'tls/ca.key']);
      expect(code, stdout).toBe(0);
    });
    const old = await cluster.etcdctl(lab.host(0), '--cert tls/old.pem --key tls/old-key.pem get kept');
    expect(old.stdout).toBe('kept\nbefore\n');
    await cluster.restart(lab.hosts);
    await waitFor('the restarted members', async () => (await cluster.countHealthy()) === 3, 30_000);
  });

  it('get their expired CA renewed with an encrypted key in a subfolder, and so does the client', async () => {
    const given: Case = { faults: [['expired CA', 'peer']], caKey: 'subfolder', hasPassphrase: true };
    const cluster = await buildBroken(lab, layout, given);
    const expired = await lab.host(0).read(cluster.certificate('ca'));
    await lab.host(0).write(cluster.certificate('ca/ca'), expired);
    await cluster.writeOwn({ 'ca.pem': expired });
    expect(await fix(cluster, given)).not.toContain('--ca-key');
  });

  it.each(['key of root', 'other key'] as const)(
    'are started if a repair of "%s" ended before that, and systemd has given up',
    async (fault) => {
      const cluster = await buildBroken(lab, layout, NONE);
      const host = lab.host(1);
      const dropIn = '/etc/systemd/system/etcd.service.d/once.conf';
      await host.write(dropIn, '[Service]\nRestart=no\n');
      await host.sh('systemctl daemon-reload; cp -a /etc/etcd/ssl /root/right');
      await FAULTS[fault].inject({ cluster, host, kind: 'peer', prefix: 'peer-' });
      await host.sh('! systemctl restart etcd');
      await host.sh(`cp -r --preserve=mode,ownership /root/right/. /etc/etcd/ssl; rm -r /root/right`);
      await host.sh(`rm ${dropIn}; systemctl daemon-reload`);
      expect(await fix(cluster, NONE)).toContain('"outcome":"repaired"');
    },
  );

  it('accept a member from a new CA although their leader has not loaded it yet', async () => {
    const cluster = await buildBroken(lab, layout, NONE);
    const [first, second, leader] = [lab.host(0), lab.host(1), lab.host(2)];
    const signer = await cluster.issue({ name: 'new-ca' });
    for (const host of lab.hosts)
      await host.write(cluster.certificate('ca'), cluster.root.certificate + signer.certificate);
    await cluster.restart([first]);
    await waitFor('the first member', async () => (await cluster.countHealthy()) === 3, 30_000);
    const members = (await cluster.etcdctl(first, 'member list')).stdout.split('\n');
    const [id] = members.find((each) => each.includes(leader.address))?.split(',') ?? [];
    for (const host of lab.hosts) await cluster.etcdctl(host, `move-leader ${id}`);
    await cluster.reissue(second, 'peer', { signer });
    await cluster.restart([second]);
    await waitFor('the refusal', async () => (await leader.journal('etcd')).includes('unknown authority'), 30_000);
    expect(await fix(cluster, NONE)).toContain('Restart etcd on pi3.');
  });

  it('stay up if the steps for https are pasted a second time', async () => {
    const given: Case = { faults: [['https without member update', 'peer']] };
    const cluster = await buildBroken(lab, layout, given);
    const steps = readSteps((await runDoctor(lab, given, '--verbose')).stdout);
    await expectRepaired(cluster, async () => {
      for (const step of steps) expect(await runStep(cluster, step), step).toMatchObject({ code: 0 });
      const repaired = await cluster.listContents();
      for (const step of steps)
        expect(await runStep(cluster, step), step).toMatchObject({ code: step.includes('systemctl') ? 75 : 0 });
      expect(await cluster.listContents()).toEqual(repaired);
    });
  });

  it('are renewed with their clients, whose programs are named', async () => {
    const given: Case = { faults: KINDS.map((kind) => ['expired', kind]), caKey: 'hosts' };
    const cluster = await buildBroken(lab, layout, given);
    const request = { signer: cluster.signer, usages: 'clientAuth', isExpired: true };
    const [own, api] = [
      await cluster.issue({ ...request, name: 'root' }),
      await cluster.issue({ ...request, name: 'api' }),
    ];
    await cluster.writeOwn({ 'client.pem': own.certificate, 'client-key.pem': own.key });
    const host = lab.host(2);
    const [certificate, key] = [cluster.certificate('api'), cluster.key('api')];
    await host.write(certificate, api.certificate);
    await host.write(key, api.key, { mode: 0o600 });
    await host.sh(`cp /usr/bin/tail /root/api-server; systemd-run -q -u api /root/api-server -F ${certificate}`);

    expect(await fix(cluster, given)).toMatch(/pi3, restart api-server/);
    const files = `--cacert ${cluster.certificate('ca')} --cert ${certificate} --key ${key}`;
    expect(await host.sh(`etcdctl --endpoints https://127.0.0.1:2379 ${files} get kept`)).toBe('kept\nbefore\n');
  });

  it('are repaired by the saved script with one login each, with a key on the command line', async () => {
    const given: Case = { faults: [['no SANs', 'peer']], caKey: 'lost' };
    const cluster = await buildBroken(lab, layout, given);
    await lab.host(2).write('/home/pi/signing.pem', cluster.root.key, { mode: 0o600 });
    await runDoctor(lab, given, '--ca-key', 'pi3:signing.pem', '--script', 'repair.sh');
    const countLogins = async () => (await lab.host(0).sh("journalctl | grep -c 'Accepted publickey for pi '")).trim();
    const before = Number(await countLogins());
    await expectRepaired(cluster, async () => {
      expect(await runStep(cluster, 'sh repair.sh </dev/null')).toMatchObject({ code: 0 });
    });
    expect(Number(await countLogins())).toBe(before + 1);
  });

  it('are as before once the repair is undone, owners and modes included', async () => {
    const given: Case = {
      faults: [
        ['key of root', 'server', 1],
        ['mistyped path', 'peer', 1],
        ['no SANs', 'server', 2],
      ],
    };
    await buildBroken(lab, layout, given);
    const list =
      'find /etc/etcd /etc/default/etcd -exec stat -c "%n %U:%G %a" {} + | sort; cat /etc/default/etcd /etc/etcd/ssl/*';
    const listAll = () => Promise.all(lab.hosts.map((host) => host.sh(list)));
    const before = await listAll();
    const { code, stdout } = await runDoctor(lab, given, '--fix', '--yes');
    expect(code, stdout).toBe(0);
    expect(await listAll()).not.toEqual(before);
    expect(await lab.run(['doctor', '--undo', '--yes'])).toMatchObject({ code: 0 });
    expect(await listAll()).toEqual(before);
  });

  it('get their files back if they do not return, and the others are left alone', async () => {
    const given: Case = { faults: [['other CA file', 'server']] };
    const cluster = await buildBroken(lab, layout, given);
    const readSettings = () => Promise.all(lab.hosts.map((host) => host.read('/etc/default/etcd')));
    const before = await readSettings();
    const dropIn = '/etc/systemd/system/etcd.service.d/picky.conf';
    await lab.host(0).write(dropIn, '[Service]\nExecStartPre=/bin/grep -q web-ca /etc/default/etcd\n');
    await lab.host(0).sh('systemctl daemon-reload');
    const { code, stdout } = await runFix(lab, listDoctorArguments(lab, given));
    await lab.host(0).sh(`rm ${dropIn}`);
    expect({ code, stdout }).toMatchObject({ code: 5, stdout: expect.stringContaining('"outcome":"failed"') });
    expect(await readSettings()).toEqual(before);
    await waitFor('all members', async () => (await cluster.countHealthy()) === 3, 20_000);
  });

  it('get their own CA file in place of a shared one, unless the user agrees', async () => {
    const shared = '/etc/kubernetes/ssl/ca.pem';
    const cluster = await buildBroken(lab, layout, NONE);
    const { certificate } = await cluster.issue({ name: 'etcd-ca', key: cluster.root.key, isExpired: true });
    for (const host of lab.hosts) {
      await host.write(shared, certificate);
      await host.sh(`rm ${cluster.certificate('ca')}`);
      Object.assign(cluster.settings(host), { 'trusted-ca-file': shared, 'peer-trusted-ca-file': shared });
    }
    await cluster.restart(lab.hosts);
    expect(await fix(cluster, NONE)).toContain(`On pi1, ${shared}`);
    expect(await lab.host(0).read(shared)).toBe(certificate);
  });
});

describe('members on Alpine', { timeout: 400_000 }, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(ALPINE);
  });
  afterAll(async () => await lab?.stop());

  it('are repaired with OpenRC and BusyBox, and can be put back', async () => {
    const given: Case = {
      faults: [
        ['key of root', 'server', 1],
        ['http for clients', 'server', 2],
      ],
    };
    const cluster = await buildBroken(lab, ALPINE, given);
    const list = 'stat -c "%n %U %a" /etc/etcd/ssl/*; cat /etc/etcd/conf.yml';
    const listAll = () => Promise.all(lab.hosts.map((host) => host.sh(list)));
    const before = await listAll();
    await expectRepaired(cluster, async () => {
      const { code, stdout } = await runDoctor(lab, given, '--fix', '--yes');
      expect(code, stdout).toBe(0);
    });
    expect(await lab.run(['doctor', '--undo', '--yes'])).toMatchObject({ code: 0 });
    expect(await listAll()).toEqual(before);
  });
});

describe.skipIf(!hasKubelet)('a single kubeadm node with a new address', { timeout: 400_000 }, () => {
  const layout = LAYOUTS.kubeadm;
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout, 1);
  });
  afterAll(async () => await lab?.stop());

  it('gets both certificates and its entry in the member list from one list of steps', async () => {
    const cluster = new HandBuiltCluster(lab, layout, { caKey: 'hosts' });
    await cluster.build();
    const host = lab.host(0);
    const [id] = (await cluster.etcdctl(host, 'member list')).stdout.split(',');
    await cluster.etcdctl(host, `member update ${id} --peer-urls=https://10.77.0.51:2380`);
    for (const kind of KINDS) await cluster.reissue(host, kind, { sans: ['IP:10.77.0.51', 'IP:127.0.0.1'] });
    await cluster.restart([host]);
    await waitFor('the member', async () => (await cluster.countHealthy()) === 1, 60_000);

    expect((await fix(cluster, NONE)).match(/"type":"repair"/g)).toHaveLength(1);
    expect((await cluster.etcdctl(host, 'member list')).stdout).toContain(`https://${host.address}:2380`);
    expect(await host.sh(`openssl x509 -in ${cluster.certificate('peer')} -noout -text`)).toContain(host.address);
  });
});
