/** The start check strands no healthy member, stops a returning host that was not revoked, and covers static pods. */
import { readdir } from 'node:fs/promises';
import { afterEach, expect, it } from 'vitest';
import { LEFT_OUT, REVOKED } from '../../src/doctor/checks/start-refused.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import { must, sleep, waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hasKubelet, installKubelet, MANIFEST } from './kubelet.ts';
import { Lab } from './lab.ts';
import { askMember, env, switchOff, switchOn } from './neglect.ts';
import { expectOutcome } from './outcome.ts';
import { runWizard } from './paste.ts';

const timeout = 900_000;
const DATA = '/var/lib/etcd/homelab';
const SSL = '/etc/etcd/ssl';
let lab: Lab;
afterEach(() => lab?.stop());

async function setUp(etcd: '3.4' | '3.6'): Promise<[Host, Host, Host]> {
  lab = await Lab.start({ etcd });
  await runWizard(lab, `profile import ${await lab.controller.profile()} --yes`);
  await runWizard(lab, 'replay homelab --yes');
  return lab.hosts as [Host, Host, Host];
}

const expectWrite = (host: Host) =>
  waitFor(`a write on ${host.name}`, async () => (await askMember(host, 'put a b')).includes('OK'), 90_000, 500);
const expectLogged = (host: Host, refusal: RegExp) =>
  waitFor(`a refusal on ${host.name}`, async () => refusal.test(await host.journal('etcd')), 90_000, 500);
const control = (hosts: Host[], verb: string) => Promise.all(hosts.map((host) => host.sh(`systemctl ${verb} etcd`)));

it('members come back while another cluster with their CA answers at a member’s address', { timeout }, async () => {
  const [first, second, neighbor] = await setUp('3.6');
  await neighbor.sh(`systemctl stop etcd; rm -r ${DATA}/member; sudo -u etcd mkdir -p ${DATA}/member/wal.tmp
    printf '%s\\n' ETCD_INITIAL_CLUSTER=pi3=https://${neighbor.address}:2380 ETCD_INITIAL_CLUSTER_TOKEN=other >>/etc/etcd/etcd.conf
    systemctl start etcd`);
  await expectWrite(neighbor);
  await control([first, second], 'stop');
  await control([first, second], 'start --no-block');
  await expectWrite(first);
});

it('a wrong refusal is cleared by the doctor’s command, without a quorum', { timeout }, async () => {
  const [first, second, broken] = await setUp('3.4');
  // A member that cannot read its revocation list refuses every certificate as revoked.
  await broken.sh('chmod 0 "$(sed -n \'s/^ETCD_CLIENT_CRL_FILE="*\\([^"]*\\).*/\\1/p\' /etc/etcd/etcd.conf)"');
  await control([first, second], 'stop');
  await control([first, second], 'start --no-block');
  for (const host of [first, second]) await expectLogged(host, REVOKED);
  await switchOff(broken);

  const { stdout } = await lab.run(['doctor', 'homelab', '--verbose'], { env });
  const command = /sudo rm -f \S+refused/.exec(stdout)?.[0] ?? expect.fail(stdout);
  for (const host of [first, second]) await host.sh(command);
  await expectWrite(first);
});

it('a host that returns after a rescue stays down, although its certificate was not revoked', { timeout }, async () => {
  const [survivor, ...lost] = await setUp('3.6');
  // As after a renewal by the hosts themselves, the rescue does not know this certificate as theirs.
  for (const name of ['client.pem', 'client-key.pem'])
    for (const host of lost)
      await host.sh(`cat >${SSL}/${name}; sync`, { input: await survivor.read(`${SSL}/${name}`) });
  await Promise.all(lost.map(switchOff));
  await runWizard(lab, 'rescue homelab --without pi2 --without pi3 --yes');
  await Promise.all(lost.map(switchOn));
  for (const host of lost) await expectLogged(host, LEFT_OUT);

  const [returned] = lost;
  await runWizard(lab, `member add homelab pi2=${returned.address} --yes`);
  await control([returned], 'restart');
  await expectWrite(returned);
});

it.runIf(hasKubelet)(
  'an emptied static pod does not start, and a restore brings the data back',
  { timeout },
  async () => {
    lab = await Lab.start({ hosts: 1, etcd: '3.5' });
    const host = lab.host(0);
    const version = /etcd Version: (\S+)/.exec(await must((await etcdBinaries('3.5')).etcd, ['--version']))?.[1];
    await installKubelet(host, `registry.k8s.io/etcd:${version}-0`);
    const profile = await lab.controller.profile({ runtime: 'static-pod', etcd: { version, dataDir: DATA } });
    await runWizard(lab, `profile import ${profile} --yes`);
    await runWizard(lab, 'replay homelab --yes');
    await runWizard(lab, 'snapshot save homelab');
    const snapshot = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db'));
    const readPid = async () => (await host.exec('pgrep -x etcd')).stdout;
    const isHealthy = async () => (await lab.run(['health', 'homelab', '--once'], { env })).code === 0;
    const expectRestart = async () => {
      await host.sh('pkill -KILL -x etcd');
      await waitFor('a restart', isHealthy, 120_000, 2000);
    };

    // etcd has replaced the folder that the kubelet mounted for its first start.
    await expectRestart();

    // A usual cure for a stuck kubelet. rm goes into what is mounted there.
    await host.sh('systemctl stop kubelet; rm -rf /var/lib/kubelet/pods; systemctl start kubelet');
    expect(await host.sh(`find ${DATA} -name '*.wal'`)).not.toBe('');
    await sleep(10_000);
    await waitFor('the pod', isHealthy, 120_000, 2000);
    await expectRestart();

    const expectDown = async (pauseMs: number) => {
      await sleep(pauseMs);
      expect([await readPid(), await host.sh(`find ${DATA} -name '*.wal'`)]).toEqual(['', '']);
    };
    await host.sh(`rm -r ${DATA}/member; pkill -KILL -x etcd`);
    // Longer than the kubelet's pause before a third restart.
    await expectDown(60_000);
    await host.sh(`mv ${MANIFEST} /root/; sleep 5; mv /root/etcd.yaml ${MANIFEST}`);
    await expectDown(20_000);

    await expectOutcome(lab, 'doctor homelab', 5);
    await runWizard(lab, `snapshot restore homelab ${snapshot} --yes`);
    await expectOutcome(lab, 'health homelab --once', 0);
  },
);
