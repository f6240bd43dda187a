/**
 * Healthy clusters that look unusual, on real hosts: hosts reached by unusual routes, and members that differ. `plan`, `health` and
 * `doctor` judge each of them alike: nothing to do, all well, no finding.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { DEFAULT_ETCD, etcdBinaries } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import { release } from '../setup/release.ts';
import { findServer } from '../setup/servers.ts';
import { Desk } from '../state/requests/desk.ts';
import { expectAllWell, expectQuietDoctor } from './all-well.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { MEMBER_NET } from './network.ts';

const nft = await findServer('nft');

describe('plan, health and doctor agree that a cluster is well', () => {
  let lab: Lab;
  /** SSH at the hosts' addresses in the management network. */
  let profile: string;
  /** SSH at the members' own addresses, to which this computer has no route of its own. */
  let inside: string;
  const members = () => lab.hosts.slice(0, 3);
  /** Between the two networks: jump host, later router. */
  const gate = () => lab.host(3);

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3', 'gate'], management: 'only' });
    const hostsBy = (route: 'address' | 'sshAddress') =>
      members().map((host) => ({ name: host.name, address: host.address, ssh: { user: 'pi', host: host[route] } }));
    profile = await lab.controller.profile({ hosts: hostsBy('sshAddress') });
    inside = await lab.controller.profile({ hosts: hostsBy('address') }, { file: 'inside.yaml' });
    await replay();
  });
  afterAll(async () => await lab?.stop());

  async function replay(): Promise<string> {
    const result = await lab.run(['replay', profile, '--yes']);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  }

  it('whose members are in a private network beside the SSH addresses', async () => {
    await expectAllWell(lab, profile);
  });

  it('whose hosts are behind a jump host', async () => {
    const config = join(lab.controller.home, '.ssh/config');
    await writeFile(config, `Host ${MEMBER_NET}.*\n  ProxyJump pi@${gate().sshAddress}\n`, { mode: 0o600 });
    await expectAllWell(lab, inside);
    await writeFile(config, '');
  });

  it.skipIf(nft === undefined)('whose clients come through address translation', async () => {
    const { program, env } = nft ?? expect.fail();
    const input =
      'table ip lab { chain way { type nat hook postrouting priority 100; oifname "eth0" masquerade; }\n}\n';
    await must('ip', ['netns', 'exec', gate().ns, program('usr/sbin/nft'), '-f', '-'], { input, env });
    await must('ip', ['netns', 'exec', gate().ns, 'sh', '-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward']);
    await must('ip', ['-n', lab.ns, 'route', 'add', `${MEMBER_NET}.0/24`, 'via', gate().sshAddress]);
    await expectAllWell(lab, inside);
    expect(await lab.host(0).journal('ssh')).toContain(`from ${gate().address}`);
  });

  const etcdctl = (args: string): Promise<string> =>
    lab
      .host(0)
      .sh(
        `cd /etc/etcd/ssl && ETCDCTL_API=3 etcdctl --endpoints=https://${lab.host(0).address}:2379 --cacert=ca.pem --cert=client.pem --key=client-key.pem ${args}`,
      );

  it('whose member was restarted twice, and starts slowly', async () => {
    // SIGSTOP fakes the slow start. Meanwhile, the other members log that their idle streams are lost.
    const restart = `systemctl stop etcd; systemctl start --no-block etcd
      until pid=$(systemctl show -p MainPID --value etcd); [ "$pid" != 0 ]; do sleep 0.02; done
      kill -STOP $pid; sleep 8; kill -CONT $pid`;
    const checkHealth = () => lab.run(['health', profile, '--once']);
    for (let round = 0; round < 2; round++) {
      await lab.host(1).sh(restart);
      await expect.poll(checkHealth, { timeout: 60_000 }).toMatchObject({ code: 0 });
    }
    const doctor = await lab.run(['doctor', profile, '--verbose']);
    expect(doctor.code, doctor.stdout + doctor.stderr).toBe(0);
  });

  it('with a learner', async () => {
    const third = lab.host(2);
    const findId = async () => /^(\w+), \w+, pi3,/m.exec(await etcdctl('member list'))?.[1];
    await third.sh('systemctl stop etcd');
    await etcdctl(`member remove ${await findId()}`);
    // Refused until the others have been connected for five seconds (etcdserver.HealthInterval).
    await waitFor('the learner is added', () =>
      etcdctl(`member add pi3 --learner --peer-urls=https://${third.address}:2380`).then(
        () => true,
        () => false,
      ),
    );
    await third.sh('rm -r /var/lib/etcd/*/member');
    // Only the voting members count.
    expect(await replay()).toContain('homelab is healthy: 2 of 2 up');
    const { members: found } = await expectAllWell(lab, profile);
    expect(found.map(({ role }) => role).sort()).toEqual(['follower', 'leader', 'learner']);
    await etcdctl(`member promote ${await findId()}`);
  });

  it('with two versions of etcd during an upgrade', async () => {
    const { etcd } = await etcdBinaries('3.5');
    const third = lab.host(2);
    await third.write('/usr/bin/etcd.new', await readFile(etcd), { mode: 0o755 });
    await third.sh('mv /usr/bin/etcd.new /usr/bin/etcd; systemctl restart etcd');
    // Some settings are only for one of the versions.
    await replay();
    const { remarks } = await expectAllWell(lab, profile);
    expect(remarks.join()).toContain('finish the upgrade');
  });
});

describe('the doctor is quiet after a setup, also when it runs again', () => {
  const allowedNames = { client: 'clients.homelab', peer: 'members.homelab' };

  it.each([
    [DEFAULT_ETCD, 'dns', 'allowed names'],
    ['3.5', 'ip', 'allowed names'],
    ['3.4', 'dns', 'allowed names'],
    [DEFAULT_ETCD, 'ip', 'self-signed'],
    [DEFAULT_ETCD, 'dns', 'intermediate'],
    [DEFAULT_ETCD, 'ip', 'dedicated'],
  ] as const)('etcd %s, by %s, CA: %s', async (etcd, addressing, use) => {
    const lab = await Lab.start({ hosts: 3, etcd: 'none', release: 'trixie' });
    onTestFinished(() => lab.stop());
    const { cert, key } = new Desk(lab.controller.home).ca('Home');
    const existing = { certFile: cert, keyFile: key };
    const cas = {
      'self-signed': {},
      'allowed names': { source: 'existing', existing, allowedNames },
      intermediate: { source: 'existing', existing: { ...existing, intermediate: true } },
      dedicated: { source: 'existing', existing, dedicated: true },
    } as const;
    const { version } = await release(etcd);
    const profile = await lab.controller.profile(
      { ca: cas[use], etcd: { install: 'archive', version } },
      { dns: addressing === 'dns' },
    );
    const replay = await lab.run(['replay', profile, '--yes'], { env: await serveReleases(lab, etcd) });
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    await expectQuietDoctor(lab, profile);
    const watch = await lab.run(['--json', 'doctor', profile, '--watch', '--timeout', '5']);
    expect(watch.code, watch.stdout).toBe(0);
    // Newer releases do not log hang-ups.
    expect(JSON.parse(watch.stdout).gaps).toHaveLength(etcd === DEFAULT_ETCD ? 1 : 0);
    // By now, lines that etcd keeps repeating no longer pass as part of its start.
    await expectQuietDoctor(lab, profile, 1);
  });
});
