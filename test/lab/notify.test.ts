/** Hosts that write to their owner, by a fake of ntfy that keeps to its documentation. Nothing runs on the owner's computer meanwhile. */
import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Running, start } from '../setup/process.ts';
import { damageDisk, ownDisk } from './disks.ts';
import type { Host } from './host.ts';
import { extraRepository } from './image.ts';
import { Lab } from './lab.ts';

const TOKEN = 'tk_AgQdq7mVBoFD37zQVN29RhuMzNIz2';

describe('notify', () => {
  let lab: Lab;
  let server: Running;
  let seen = 0;
  let removeDisk: () => Promise<void>;
  const file = () => join(lab.controller.home, '../messages');
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };
  /** What has come since the last call, by sender. */
  const readNew = async () => {
    const lines = (await readFile(file(), 'utf8')).trim().split('\n').slice(seen);
    seen += lines.length;
    return lines
      .map((line) => JSON.parse(line) as Record<'from' | 'title' | 'message', string>)
      .sort((a, b) => a.from.localeCompare(b.from));
  };
  /** What the timers start every two minutes. systemd refuses the sixth start in ten seconds, unless it forgets those before. */
  const watch = async (times: number, hosts: readonly Host[]) => {
    const start = 'systemctl reset-failed etcd-wizard-notify; systemctl start etcd-wizard-notify';
    for (let count = 0; count < times; count += 1) await Promise.all(hosts.map((host) => host.sh(start)));
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4 });
    await symlink(await extraRepository('bookworm', 'curl'), join(lab.www, 'curl'));
    for (const host of lab.hosts)
      await host.sh('sed s/debian/curl/ /etc/apt/sources.list >/root/list; cat /root/list >>/etc/apt/sources.list');
    removeDisk = await ownDisk(lab.host(2), '/var/lib/etcd', join(lab.controller.home, '..'));
    const script = fileURLToPath(new URL('fake-ntfy.mjs', import.meta.url));
    const [command, args] = lab.controller.command(process.execPath, [script, lab.address, '8080', file()]);
    server = start('setpriv', ['--pdeathsig', 'KILL', command, ...args], { timeoutMs: 0, env: { TOKEN } });
    await server.until(/^ready/m);
    const hosts = lab.hosts.slice(0, 3).map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    const path = await lab.controller.profile({ name: 'homelab', hosts }, { file: 'homelab.yaml' });
    await run('profile', 'import', path, '--yes');
    await run('replay', 'homelab', '--yes');
    await lab.controller.exec('sh', ['-c', 'umask 077; echo wrong >wrong; printf %s "$1" >token', 'sh', TOKEN]);
  });
  afterAll(async () => {
    server?.child.kill('SIGKILL');
    await removeDisk?.().catch(() => undefined);
    await lab?.stop();
  });

  it('proves the way from each host, and says why the service refuses', async () => {
    const to = ['notify', 'homelab', '--to', `ntfy:http://${lab.address}:8080/homelab`, '--yes'];
    const refused = await lab.run([...to, '--secret-file', 'wrong']);
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain('The requested URL returned error: 403');
    await run(...to, '--secret-file', 'token');
    const messages = await readNew();
    expect(messages.map(({ title }) => title).sort()).toEqual(
      [1, 2, 3].map((number) => `homelab: pi${number} can send you alerts.`),
    );
    expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
    for (const host of lab.hosts.slice(0, 3)) {
      expect(await host.sh('stat -c "%a %U" /etc/etcd-wizard/notify/secret')).toBe('600 root\n');
      expect(await host.sh('systemctl is-active etcd-wizard-notify.timer')).toBe('active\n');
      // From here on the test decides when they look.
      await host.sh('systemctl stop etcd-wizard-notify.timer');
    }
    const profile = await run('profile', 'show', 'homelab');
    expect(profile).toContain('ntfy:http');
    expect(profile).not.toContain(TOKEN);
  }, 240_000);

  it('writes once when a member is down, and once when it is back', async () => {
    const [first, second, third] = lab.hosts as [Host, Host, Host];
    await watch(3, [first, second, third]);
    expect(await readNew()).toMatchObject([
      { title: expect.stringMatching(/^homelab: etcd 3\.4\.\d+ can lose or corrupt data\. https:/) },
    ]);
    await second.sh('systemctl stop etcd');
    await watch(4, [first, second, third]);
    const messages = await readNew();
    expect(messages).toMatchObject([
      { from: first.address, title: 'homelab: pi2 is not responding.' },
      { from: second.address, title: 'homelab: pi2 is not responding. The etcd service is stopped.' },
    ]);
    const [begin] = messages;
    expect(begin?.message).toContain('What to do: etcd-wizard doctor homelab');
    expect(begin?.message).toContain('The cluster is up. Members responding: pi1, pi3');
    await second.sh('systemctl start etcd');
    await watch(4, [first, second, third]);
    expect(await readNew()).toMatchObject([{ title: 'homelab: Resolved: pi2 is not responding.' }]);
  }, 120_000);

  it('fills no mailbox while a member comes and goes', async () => {
    const hosts = lab.hosts.slice(0, 3);
    for (let count = 0; count < 3; count += 1) {
      await lab.host(1).sh('systemctl stop etcd');
      await watch(3, hosts);
      await lab.host(1).sh('systemctl start etcd');
      await watch(3, hosts);
    }
    expect((await readNew()).map(({ title }) => title)).toEqual([
      'homelab: pi2 is not responding.',
      'homelab: pi2 is not responding. The etcd service is stopped.',
    ]);
    await watch(6, hosts);
    expect(await readNew()).toMatchObject([{ title: 'homelab: Resolved: pi2 is not responding.' }]);
  }, 180_000);

  it('has another host write if the first one is dead, and keeps messages for a service that is silent', async () => {
    const [first, second, third] = lab.hosts as [Host, Host, Host];
    server.child.kill('SIGSTOP');
    await first.kill();
    await watch(4, [second, third]);
    expect(await second.read('/etc/etcd-wizard/notify/last')).toMatch(/^failed \d+ .*curl: \(28\)/);
    expect(await second.sh('pgrep -c curl || true')).toBe('0\n');
    server.child.kill('SIGCONT');
    await watch(1, [second, third]);
    expect(await readNew()).toMatchObject([{ from: second.address, title: 'homelab: pi1 is not responding.' }]);
    await first.boot();
    await first.settled();
    await first.sh('systemctl stop etcd-wizard-notify.timer');
    await watch(4, [first, second, third]);
    expect(await readNew()).toMatchObject([{ title: 'homelab: Resolved: pi1 is not responding.' }]);
  }, 300_000);

  it('reports a member that is cut off from its peers, and a full database', async () => {
    const [first, , third] = lab.hosts as [Host, Host, Host];
    const ask = (path: string, ...words: string[]) =>
      first.sh('cd /etc/etcd/ssl; curl -sf --cacert ca.pem --cert client.pem --key client-key.pem "$@"', {
        args: [`https://${path}`, ...words],
      });
    const setAlarm = (action: string) =>
      ask(
        `${first.address}:2379/v3/maintenance/alarm`,
        '-d',
        JSON.stringify({ action, alarm: 'NOSPACE', memberID: 1 }),
      );
    const filter = (verb: string) =>
      third.sh(`for port in sport dport; do ip rule ${verb} ipproto 6 $port 2380 blackhole; done`);
    const expectLeader = (count: number) =>
      expect
        .poll(() => ask(`${third.address}:2379/metrics`), { timeout: 60_000 })
        .toContain(`\netcd_server_has_leader ${count}`);
    await filter('add');
    await expectLeader(0);
    await expect.poll(() => setAlarm('ACTIVATE'), { timeout: 60_000 }).toContain('NOSPACE');
    await watch(3, [first]);
    const [{ title = '', message = '' } = {}] = await readNew();
    expect(title).toContain('pi3 has lost contact with the other members');
    expect(message).toContain('The database of homelab is full');
    expect(message).toContain('The cluster is not accepting writes. Members responding: pi1, pi2');
    await setAlarm('DEACTIVATE');
    await filter('del');
    await expectLeader(1);
    await watch(3, [first]);
    expect(await readNew()).toMatchObject([{ title: expect.stringContaining('Resolved: pi3 has lost contact') }]);
  }, 180_000);

  it('reports a disk that is full, or becomes read-only', async () => {
    const hosts = lab.hosts.slice(0, 3);
    const third = lab.host(2);
    await third.sh('fallocate -l 3600M /var/lib/etcd/filling');
    await watch(3, hosts);
    expect(await readNew()).toMatchObject([
      {
        from: third.address,
        title: expect.stringMatching(/^homelab: The disk on pi3 is nearly full\. \/var\/lib\/etcd\S*: 9\d%$/),
      },
    ]);
    const readDiskFailure = async () =>
      JSON.parse((await lab.run(['health', 'homelab', '--once', '--json'])).stdout).members[2].diskFailure;
    expect(await readDiskFailure()).toMatch(/9\d%/);
    await third.sh('rm /var/lib/etcd/filling; systemctl stop etcd');
    const mountAgain = await damageDisk(third, '/var/lib/etcd');
    await watch(3, hosts);
    const messages = await readNew();
    expect(messages.map(({ from }) => from).sort()).toEqual([hosts[0]?.address, third.address]);
    expect(messages.map(({ message, title }) => title + message).join('\n')).toContain('The disk on pi3 is read-only');
    expect((await lab.run(['doctor', 'homelab', '--verbose'])).stdout).toContain('is read-only');
    expect(await readDiskFailure()).toContain('read-only');
    await mountAgain();
    await third.sh('systemctl start etcd');
    await watch(7, hosts);
    await readNew();
  }, 120_000);

  it('comes to a new member, leaves a former one, and ends', async () => {
    const fourth = lab.host(3);
    await run('member', 'replace', 'homelab', 'pi2', '--name', 'pi4', '--address', `pi@${fourth.address}`, '--yes');
    expect(await readNew()).toMatchObject([{ title: 'homelab: pi4 can send you alerts.' }]);
    expect(await fourth.read('/etc/etcd-wizard/notify/secret')).toBe(TOKEN);
    expect(await lab.host(0).read('/etc/etcd-wizard/notify/settings')).toContain('pi4=https://');
    expect(await lab.host(1).exists('/etc/etcd-wizard/notify')).toBe(false);
    await run('notify', 'homelab', '--off', '--yes');
    for (const host of [lab.host(0), fourth]) {
      expect(await host.exists('/etc/etcd-wizard/notify')).toBe(false);
      expect(await host.exists('/etc/systemd/system/etcd-wizard-notify.timer')).toBe(false);
    }
  }, 240_000);
});
