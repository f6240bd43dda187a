/** A running cluster whose profile, files or certificates are no longer as they were: what is mended, how, and what stays. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import type { Result } from '../setup/process.ts';
import type { ProfileOverrides } from './controller.ts';
import { ageClient, ageHost } from './expire.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo, stopsOf } from './outcome.ts';
import { countWrites } from './while-writing.ts';

const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/backups'];

describe('replay of a running cluster', () => {
  let lab: Lab;
  let profile: string;
  let etcdctl: string;
  /** The controller's state folder of the cluster. */
  let state: string;

  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
  const pids = () => Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p MainPID --value etcd')));
  const hosts = (extra: Record<string, object> = {}) =>
    lab.hosts.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' }, ...extra[name] }));
  const writeProfile = (overrides: ProfileOverrides) => lab.controller.profile({ addressing: 'ip', ...overrides });
  const client = (...args: string[]): [string, string[]] => {
    const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const tls = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
    return [etcdctl, ['--endpoints', endpoints, ...tls, ...args]];
  };

  const whileWriting = (work: () => Promise<Result>) =>
    countWrites(lab, client('--command-timeout=12s', 'put', 'somebody', 'writes'), work);

  const replay = (...args: string[]) => lab.run(['replay', profile, ...args]);
  async function expectUnchanged(): Promise<void> {
    const before = await readFileTrees();
    await expectNothingToDo(lab, profile);
    expect(await readFileTrees()).toEqual(before);
  }

  beforeAll(async () => {
    etcdctl = (await etcdBinaries('3.5')).etcdctl;
    lab = await Lab.start({ hosts: 3 });
    state = join(lab.controller.home, '.local/state/etcd-wizard/homelab');
    profile = await writeProfile({ hosts: hosts() });
    expect(await replay('--yes')).toMatchObject({ code: 0 });
    expect(await lab.run(['certs', 'export', profile, '--client', 'root', '--out', 'root'])).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('restarts all members one after another, and changes no file', async () => {
    const [trees, running] = [await readFileTrees(), await pids()];
    const { result, failed } = await whileWriting(() => lab.run(['restart', profile, '--yes']));
    expect(result, result.stderr).toMatchObject({ code: 0 });
    expect((await pids()).filter((pid) => running.includes(pid))).toEqual([]);
    expect(await readFileTrees()).toEqual(trees);
    expect(failed).toEqual([]);
  });

  it('reissues only the certificates of the host that gets another DNS name, without a restart', async () => {
    profile = await writeProfile({ hosts: hosts({ pi2: { dnsNames: ['etcd.az2.home'] } }) });
    const [trees, running] = [await readFileTrees(), await pids()];
    const { result, writes, failed } = await whileWriting(() => replay('--yes'));
    expect(result, result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toMatch(
      /\n {2}pi2 {2}write certificates and keys in \/etc\/etcd\/ssl \(add etcd\.az2\.home\) {2}\(8 files\)/,
    );
    expect((await readFileTrees()).map((tree, index) => tree === trees[index])).toEqual([true, false, true]);
    expect(await pids()).toEqual(running);
    expect(failed).toEqual([]);
    expect(writes).toBeGreaterThan(3);
    const names = await lab.host(1).sh('openssl x509 -in /etc/etcd/ssl/server.pem -noout -ext subjectAltName');
    expect(names).toContain('DNS:etcd.az2.home');
    await expectUnchanged();
  });

  it('reissues every server certificate for an additional common name, without a restart', async () => {
    profile = await writeProfile({ hosts: hosts(), certificates: { extraSans: ['etcd.example', '10.77.0.100'] } });
    const running = await pids();
    const { result, failed } = await whileWriting(() => replay('--yes'));
    expect(result, result.stderr).toMatchObject({ code: 0 });
    expect(await pids()).toEqual(running);
    expect(failed).toEqual([]);
    await expectUnchanged();
  });

  it('restarts one member at a time for changed flags, the leader last, without losing a write', async () => {
    const [command, args] = client('endpoint', 'status', '--write-out=fields');
    const status = (await lab.controller.exec(command, args)).stdout;
    const leaderOf = (text: string) =>
      text.split('\n\n').find((block) => /"MemberID" : (\d+)[\s\S]*"Leader" : \1\b/.test(block));
    const leader = lab.hosts.find(({ address }) => leaderOf(status)?.includes(`//${address}:`))?.name;
    const extraArgs = { 'heartbeat-interval': 150, 'election-timeout': 1500 };
    profile = await writeProfile({ certificates: { extraSans: ['etcd.example', '10.77.0.100'] }, etcd: { extraArgs } });
    const { result, failed } = await whileWriting(() => replay('--yes', '--json'));
    expect(result, result.stdout).toMatchObject({ code: 0 });
    const restarts = [...result.stdout.matchAll(/"id":"restart:(pi\d)".*"state":"(started|done)"/g)].map((match) => [
      match[1],
      match[2],
    ]);
    expect(restarts.map(([, what]) => what)).toEqual(['started', 'done', 'started', 'done', 'started', 'done']);
    expect(leader).toBeDefined();
    expect(restarts.at(-1)?.[0]).toBe(leader);
    expect(failed).toEqual([]);
    await expectUnchanged();
  });

  it('refuses an unknown flag and a restart that would lose the quorum', async () => {
    const [trees, running] = [await readFileTrees(), await pids()];
    const misspelled = await lab.controller.profile(
      { addressing: 'ip', etcd: { extraArgs: { 'hartbeat-interval': 150 } } },
      { file: 'misspelt.yaml' },
    );
    const unknown = await lab.run(['replay', misspelled, '--yes']);
    expect(unknown).toMatchObject({ code: 1 });
    expect(unknown.stderr).toMatch(/No etcd version has --hartbeat-interval/);
    expect(await readFileTrees()).toEqual(trees);

    // One member has to be restarted, another hangs.
    await lab.host(0).sh("sed -i '/HEARTBEAT/d' /etc/etcd/etcd.conf; systemctl restart etcd");
    await lab.host(1).sh('systemctl kill -s STOP etcd');
    const [command, args] = client('--command-timeout=20s', 'get', 'somebody');
    expect(await lab.controller.exec(command, args), 'the other two agree on a leader').toMatchObject({ code: 0 });
    const before = await readFileTrees();
    const quorum = await replay('--yes', '--json');
    await lab.host(1).sh('systemctl kill -s CONT etcd');
    expect(quorum, quorum.stdout).toMatchObject({ code: 1 });
    expect(stopsOf(quorum)).toMatchObject([{ id: 'restart-loses-quorum', hosts: ['pi1', 'pi2'] }]);
    expect(await readFileTrees()).toEqual(before);
    expect((await pids()).slice(1)).toEqual(running.slice(1));
    expect(await replay('--yes')).toMatchObject({ code: 0 });
    await expectUnchanged();
  });

  it('stops after the first member when etcd rejects a value, and the next replay recovers it', async () => {
    const running = await pids();
    const path = await lab.controller.profile(
      { addressing: 'ip', etcd: { extraArgs: { 'auto-compaction-retention': '9999999h' } } },
      { file: 'soon.yaml' },
    );
    const bad = await lab.run(['replay', path, '--yes']);
    expect(bad, bad.stdout).toMatchObject({ code: 4 });
    expect(bad.stderr).toMatch(/has an invalid value.*pi\d: .*error parsing CompactionRetention/);
    expect(bad.stderr).not.toContain('"level":"info"');
    expect((await pids()).filter((pid, index) => pid === running[index])).toHaveLength(2);
    expect(await replay('--yes')).toMatchObject({ code: 0 });
    await expectUnchanged();
  });

  it('restores changed modes, owners, configuration and unit and keeps a backup of what it replaces', async () => {
    const [first, second, third] = [lab.host(0), lab.host(1), lab.host(2)];
    await first.sh(
      `cd /etc/etcd/ssl; chmod 644 server-key.pem; chown root:root peer-key.pem; chmod 777 .; chmod 755 /var/lib/etcd/homelab`,
    );
    await second.sh('echo ETCD_SNAPSHOT_COUNT=5 >>/etc/etcd/etcd.conf; chmod 600 /etc/etcd/etcd.conf');
    await third.sh(`cd /etc/systemd/system; sed -i 's/^Restart=.*/Restart=no/' etcd.service; chown pi etcd.service`);
    const plan = await lab.run(['plan', profile, '--diff']);
    expect(plan).toMatchObject({ code: 2 });
    for (const expected of [
      /pi1 {2}fix permissions and ownership/,
      /\/etc\/etcd\/ssl\/server-key\.pem: mode 0400 etcd:etcd\n {2}has mode 0644 instead of 0400/,
      /\/etc\/etcd\/ssl\/peer-key\.pem: mode 0400 etcd:etcd\n {2}is owned by root:root instead of etcd:etcd/,
      /directory \/etc\/etcd\/ssl: 0750 root:etcd\ndirectory \/var\/lib\/etcd\/homelab: 0700 etcd:etcd/,
      /\n-ETCD_SNAPSHOT_COUNT=5\n/,
      /\n-Restart=no\n\+Restart=always\n/,
    ])
      expect(plan.stdout).toMatch(expected);

    const running = await pids();
    const restored = await replay('--yes');
    expect(restored, restored.stderr).toMatchObject({ code: 0 });
    expect(
      (await pids()).map((pid, index) => pid === running[index]),
      'only the unit needs a restart',
    ).toEqual([true, true, false]);
    expect(
      await first.sh(`stat -L -c '%a %U:%G' /etc/etcd/ssl /etc/etcd/ssl/*-key.pem /var/lib/etcd/homelab | sort -u`),
    ).toBe('400 etcd:etcd\n700 etcd:etcd\n750 root:etcd\n');
    expect(await second.sh(`stat -c '%a %U:%G' /etc/etcd/etcd.conf`)).toBe('644 root:root\n');
    expect(await third.sh(`stat -c '%a %U:%G' /etc/systemd/system/etcd.service`)).toBe('644 root:root\n');

    const statBackup = (host: typeof first, path: string) =>
      host.sh(`cd /var/backups/etcd-wizard/homelab; last=$(ls | tail -1); stat -c '%a %U:%G' . "$last" "$last$1"`, {
        args: [path],
      });
    expect(await statBackup(second, '/etc/etcd/etcd.conf')).toBe('700 root:root\n700 root:root\n600 root:root\n');
    expect(await statBackup(third, '/etc/systemd/system/etcd.service')).toBe(
      '700 root:root\n700 root:root\n644 pi:root\n',
    );
    for (const host of lab.hosts)
      expect(await host.sh('ls -A /etc/etcd; ls -A /etc/systemd/system | grep etcd')).toBe(
        'etcd.conf\nrevoked.crl\nssl\netcd.service\n',
      );
    await expectUnchanged();
  });

  it('reports certificates in the last third of their life and renews them in the last tenth', async () => {
    await ageHost(lab.host(0), state, { days: 30, past: 22 });
    const due = await replay();
    expect(due, due.stderr).toMatchObject({ code: 0 });
    expect(due.stdout).toMatch(
      /pi1’s certificates are due for renewal: the first expires in 7 days[\s\S]*nothing to do/,
    );

    await ageHost(lab.host(0), state, { days: 30, past: 28 });
    const [trees, running] = [await readFileTrees(), await pids()];
    const renewed = await replay('--yes');
    expect(renewed, renewed.stderr).toMatchObject({ code: 0 });
    const health = await lab.run(['health', profile, '--once', '--json']);
    expect(JSON.parse(health.stdout).daysLeft).toBeGreaterThan(1800);
    expect((await readFileTrees()).map((tree, index) => tree === trees[index])).toEqual([false, true, true]);
    expect(await pids()).toEqual(running);
    await expectUnchanged();
  });

  it('recovers a cluster whose certificates have all expired after a power cut', async () => {
    for (const host of lab.hosts) await ageHost(host, state, { days: 30, past: 31 });
    await ageClient('root', state, { days: 30, past: 31 });
    await lab.powerCut();
    await lab.boot();
    const replayed = await replay('--yes');
    expect(replayed, replayed.stdout + replayed.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
    const bundle = await lab.run(['certs', 'export', profile, '--client', 'root', '--out', 'root-2']);
    expect(bundle).toMatchObject({ code: 0 });
    await expectUnchanged();
  });
});
