/**
 * A cluster whose peers speak http goes to https by `doctor --fix`, cut off in the middle and gone on with, while somebody writes:
 * every write that was confirmed is there afterwards. etcd 3.4; LAB_ETCD=3.5 is the other one.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { actionsOf, runUntil } from './interruption.ts';
import { Lab } from './lab.ts';

const CTL = `export ETCDCTL_API=3 ETCDCTL_CACERT=/etc/etcd/ssl/ca.pem ETCDCTL_CERT=/etc/etcd/ssl/client.pem ETCDCTL_KEY=/etc/etcd/ssl/client-key.pem
ETCDCTL_ENDPOINTS=`;

describe('cluster whose peer URLs use http', () => {
  let lab: Lab;
  let profile: string;
  const endpoints = () => lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
  const ctl = (command: string, at = endpoints()) =>
    lab.host(0).sh(`${CTL}${at}; export ETCDCTL_ENDPOINTS; etcdctl ${command}`);
  /** Name, id and peer URL of each member, in the order of their names. */
  const listMembers = async () =>
    (await ctl('member list'))
      .trim()
      .split('\n')
      .map((line) => line.split(', '))
      .map(([id, , name, peerUrl]) => ({ id, name, peerUrl }))
      .sort((a, b) => (a.name ?? '').localeCompare(b.name ?? ''));
  const clusterId = async () =>
    /"cluster_id":(\d+)/.exec(await ctl('endpoint status -w json', `https://${lab.host(0).address}:2379`))?.[1];
  /** What a peer port answers to plain HTTP. The hosts have no curl. */
  const askPlainly = (address: string) =>
    lab
      .host(0)
      .sh(`bash -c 'exec 3<>/dev/tcp/${address}/2380; printf "GET /version HTTP/1.0\\n\\n" >&3; cat <&3 || true'`);
  const urls = (scheme: string) => lab.hosts.map(({ address }) => `${scheme}://${address}:2380`);

  /** As somebody has it who set the cluster up without TLS between members: neither certificates nor settings for them. */
  async function switchPeersToHttp(): Promise<void> {
    for (const { name, id } of await listMembers()) {
      const host = lab.hosts.find((each) => each.name === name);
      await ctl(`member update ${id} --peer-urls=http://${host?.address}:2380`);
      await host?.sh(
        `sed -i -e '/PEER_URLS/s/https:/http:/g' -e '/_PEER_\\(CERT\\|KEY\\|TRUSTED\\|CLIENT\\)/d' /etc/etcd/etcd.conf
         rm -f /etc/etcd/ssl/peer*; systemctl restart etcd`,
      );
      await waitFor(
        'all members',
        async () => (await ctl('endpoint health 2>&1; true')).match(/is healthy/g)?.length === 3,
        30_000,
        200,
      );
    }
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: process.env.LAB_ETCD === '3.5' ? '3.5' : 'present' });
    profile = await lab.controller.profile();
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    await switchPeersToHttp();
    await ctl('put kept from-before');
  });
  afterAll(async () => await lab?.stop());

  it('is left unchanged by replay, which names doctor --fix, and diagnosed by doctor', async () => {
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout).toMatchObject({ code: 1 });
    expect(replay.stderr).toContain(`etcd-wizard doctor ${profile} --fix`);
    expect(replay.stderr).not.toContain('member replace');
    expect((await listMembers()).map(({ peerUrl }) => peerUrl)).toEqual(urls('http'));
    const health = await lab.run(['health', profile, '--once']);
    expect(health.stdout).toContain('pi1: its peer port does not use TLS: traffic between members is unencrypted');
    const diagnosis = await lab.run(['doctor', profile, '--json']);
    const { findings } = JSON.parse(diagnosis.stdout) as {
      findings: { id: string; certainty: string; hosts: string[] }[];
    };
    expect(findings[0]).toMatchObject({ id: 'peers-without-tls', certainty: 'proved', hosts: ['pi1', 'pi2', 'pi3'] });
  });

  it('is moved to https by doctor --fix, even after it was killed, without losing a write', async () => {
    const before = { members: (await listMembers()).map(({ id, name }) => ({ id, name })), cluster: await clusterId() };
    await lab.host(0).sh(`${CTL}${endpoints()}; export ETCDCTL_ENDPOINTS; touch /run/writing
      nohup sh -c 'n=0; while [ -e /run/writing ]; do n=$((n+1)); etcdctl put written/$n yes >/dev/null 2>&1 && echo written/$n >>/run/confirmed; sleep 0.1; done; touch /run/written' >/dev/null 2>&1 &`);

    // Every member was brought to its files, and the first one’s URL was changed: nobody finds it until it listens with TLS.
    expect(await askPlainly(lab.host(1).address)).toContain('etcdserver');
    const fix = ['doctor', profile, '--fix', '--yes', '--json'];
    const killed = await runUntil(lab.controller, fix, 14, 'SIGKILL');
    expect(actionsOf(killed).at(-1), killed.stdout).toMatchObject({ kind: 'member-update', state: 'done' });
    expect((await listMembers()).filter(({ peerUrl }) => peerUrl?.startsWith('https:'))).toHaveLength(1);
    await ctl('put in-the-middle yes');

    const fixed = await lab.run(['doctor', profile, '--fix', '--yes']);
    expect(fixed, fixed.stdout + fixed.stderr).toMatchObject({ code: 0 });
    expect(fixed.stdout).toMatch(/✓ fixed .*: Members connect to each other without TLS/);
    await lab.host(0).sh('rm /run/writing; while [ ! -e /run/written ]; do sleep 0.1; done');

    const after = await listMembers();
    expect(after.map(({ peerUrl }) => peerUrl)).toEqual(urls('https'));
    expect({ members: after.map(({ id, name }) => ({ id, name })), cluster: await clusterId() }).toEqual(before);
    const confirmed = (await lab.host(0).sh('sort /run/confirmed')).trim().split('\n');
    expect(confirmed.length).toBeGreaterThan(20);
    for (const { address } of lab.hosts) {
      const keys = new Set((await ctl('get "" --from-key --keys-only', `https://${address}:2379`)).split('\n'));
      expect([...confirmed, 'kept', 'in-the-middle'].filter((key) => !keys.has(key))).toEqual([]);
      expect(await askPlainly(address)).not.toContain('etcdserver');
    }
  });

  it('has no finding and nothing to do afterwards', async () => {
    const again = await lab.run(['doctor', profile, '--fix', '--yes', '--json']);
    const result = again.stdout.trim().split('\n').at(-1) ?? '';
    expect(JSON.parse(result), result).toMatchObject({ mended: false, after: { findings: [] } });
    expect(await lab.run(['plan', profile])).toMatchObject({ code: 0 });
    await Promise.all(lab.hosts.map((host) => host.sh('systemctl restart etcd')));
    expect(await ctl('get kept --print-value-only')).toBe('from-before\n');
  });

  it('is degraded if one member listens without TLS again, and health leaves no trace on the other peer ports', async () => {
    await lab.host(0).sh(`sed -i '/LISTEN_PEER_URLS/s/https:/http:/' /etc/etcd/etcd.conf; systemctl restart etcd`);
    const others = `grep -vcE '${lab.hosts.map(({ address }) => `${address}:`).join('|')}'`;
    const countRejections = async () =>
      Number(await lab.host(1).sh(`journalctl -u etcd | grep 'rejected connection' | ${others} || true`));
    const before = await countRejections();
    const health = await lab.run(['health', profile, '--once']);
    expect(health, health.stdout).toMatchObject({ code: 3 });
    expect(health.stdout.match(/\w+(?=: its peer port does not use TLS)/g)).toEqual(['pi1']);
    // One rejection of the test's own shows that they are counted, and that the log has caught up.
    await lab.controller.exec('bash', ['-c', `echo 'GET / HTTP/1.0' >/dev/tcp/${lab.host(1).address}/2380`]);
    await expect.poll(countRejections, { timeout: 10_000 }).toBeGreaterThan(before);
    expect(await countRejections()).toBe(before + 1);
  });
});
