/** Hosts that lie, hang, disagree about time or names, or print what would take a terminal over; and odd but valid names. */
import { generateKeyPairSync } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must, type Result } from '../setup/process.ts';
import { clock, HOSTILE, hang, shout } from './faults.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';
import { findFiles, findHostFiles, watchProcesses } from './vault-secrets.ts';

const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/lib/etcd', '/var/backups', '/run/etcd-wizard.lock', '/tmp'];

/** Written down apart from the program's own table: C0 but line feed and tab, DEL, C1, zero-width, bidi. */
const RAW = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/u;

function expectClean(what: string, text: string): void {
  const at = text.search(RAW);
  expect(at < 0 ? '' : `${what}: ${JSON.stringify(text.slice(Math.max(0, at - 60), at + 60))}`).toBe('');
}

/** Every string inside, too: what JSON escapes on the way out comes back raw when it is read. */
function expectCleanJson(what: string, text: string): void {
  for (const line of text.split('\n').filter((each) => each !== ''))
    JSON.parse(line, (key, value: unknown) => {
      expectClean(what, key);
      if (typeof value === 'string') expectClean(what, value);
      return value;
    });
}

const files = async (folder: string): Promise<string[]> =>
  (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

describe('output for hosts that print escape sequences', () => {
  let lab: Lab;
  let profile: string;
  let log: string;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    profile = await lab.controller.profile();
    log = join(lab.controller.home, 'log');
    await Promise.all(lab.hosts.map(addEscapeSequences));
  });
  afterAll(async () => await lab?.stop());

  /** Banner, login script, os-release, hostname, etcd's version and etcd's log. */
  async function addEscapeSequences(host: Host): Promise<void> {
    await shout(host);
    await host.sh('cp --remove-destination /usr/lib/os-release /etc/os-release');
    await host.write(
      '/etc/os-release',
      `${(await host.read('/etc/os-release')).replace(/^(PRETTY_)?NAME=.*\n/gm, '')}PRETTY_NAME="${HOSTILE}"\nNAME="${HOSTILE}"\n`,
    );
    await host.sh('mount -o remount,rw /proc/sys; cat >/proc/sys/kernel/hostname', { input: 'pi\x1b[31m\u202e' });
    await host.sh('mv /usr/bin/etcd /usr/bin/etcd.real');
    await host.write(
      '/usr/bin/etcd',
      `#!/bin/sh\nprintf '%s\\n' '${HOSTILE}' >&2\n[ -e /broken ] && [ "$1" != --version ] && { echo '${HOSTILE} fatal: broken' >&2; exit 1; }\nexec /usr/bin/etcd.real "$@"\n`,
      { mode: 0o755 },
    );
  }

  async function expectCleanOutput(args: string[], code: number): Promise<Result> {
    const json = args.includes('--json');
    const result = await lab.run(args);
    expect(result.code, `${args.join(' ')}\n${result.stdout}${result.stderr}`).toBe(code);
    expectClean(`${args.join(' ')}: stdout`, result.stdout);
    expectClean(`${args.join(' ')}: stderr`, result.stderr);
    if (json) expectCleanJson(`${args.join(' ')}: stdout`, result.stdout);
    return result;
  }

  it('is clean for plan as text, diff and JSON', async () => {
    await expectCleanOutput(['plan', profile], 2);
    await expectCleanOutput(['plan', profile, '--diff', '--verbose'], 2);
    await expectCleanOutput(['plan', profile, '--json', '--log-file', log], 2);
  });

  it('is clean for a member that does not start, with its log', async () => {
    await lab.host(1).sh('touch /broken');
    const failed = await expectCleanOutput(['replay', profile, '--yes', '--verbose', '--log-file', log], 4);
    expect(failed.stderr).toContain('\\x1b[31mred');
    expect(failed.stderr).toContain('fatal: broken');
    await expectCleanOutput(['replay', profile, '--yes', '--json', '--log-file', log], 4);
    await lab.host(1).sh('rm /broken');
  });

  it('is clean for replay, health and JSON after the recovery', async () => {
    await expectCleanOutput(['replay', profile, '--yes', '--verbose', '--log-file', log], 0);
    await expectCleanOutput(['replay', profile, '--json'], 0);
    await expectCleanOutput(['health', profile, '--once'], 0);
    await expectCleanOutput(['health', profile, '--once', '--json'], 0);
  });

  it('has no secret that lies in a file or a log of a host, or that this run was given', async () => {
    const host = lab.host(1);
    const secret = (name: string) => `Ex4mple/PLANTED+${name}`;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    const encoded = Buffer.from(key).toString('base64');
    await host.write('/pasted', `${key}tls.key: ${encoded}\nETCDCTL_USER=root:${secret('in-the-log')} etcdctl get x\n`);
    await host.sh('sed -i "2i [ -e /broken ] \\&\\& cat /pasted >\\&2" /usr/bin/etcd; touch /broken');
    await host.sh('cat >>/etc/etcd/etcd.conf; systemctl restart etcd || true', {
      input: `ETCDCTL_USER=root:${secret('in-the-file')}\nETCD_DISCOVERY_PROXY=http://me:${secret('in-a-url')}@proxy.lan:3128\n`,
    });
    const env = {
      ETCD_WIZARD_SUDO_PASSWORD: secret('for-sudo'),
      ETCD_WIZARD_SSH_PASSWORD: secret('for-ssh'),
      ETCD_WIZARD_CA_PASSPHRASE: secret('for-the-CA'),
      ETCDCTL_PASSWORD: secret('for-etcdctl'),
    };
    const texts = ['PLANTED', ...key.split('\n').slice(1, -2), ...(encoded.slice(120).match(/.{40}/g) ?? [])];
    const processes = watchProcesses(lab, Object.values(env));
    const outputs: string[] = [];
    for (const args of [
      ['doctor', profile, '--bundle', 'bundle.tgz', '--verbose'],
      ['doctor', profile, '--json'],
      ['plan', profile, '--diff'],
      ['plan', profile, '--json'],
      ['replay', profile, '--yes', '--verbose', '--log-file', log],
      ['replay', profile, '--yes', '--json', '--log-file', log],
      ['health', profile, '--once'],
    ]) {
      const { stdout, stderr } = await lab.run(args, { env });
      outputs.push(`${args.join(' ')}\n${stdout}${stderr}`);
    }
    expect(await processes()).toBe('');
    const bundle = gunzipSync(await readFile(join(lab.controller.home, 'bundle.tgz'))).toString();
    // They have met the secrets.
    expect(bundle).toContain('[private key left out]');
    expect(bundle).toContain('ETCDCTL_USER=root:[left out]');
    expect(outputs.join()).toContain('[private key left out]');
    for (const output of [...outputs, bundle])
      expect(texts.filter((text) => output.includes(text)).join(), output.slice(0, 200)).toBe('');
    expect(await findFiles(texts, lab.controller.home)).toBe('');
    for (const each of lab.hosts)
      expect(await findHostFiles(each, Object.values(env), '/etc', '/home', '/root', '/run', '/tmp', '/var')).toBe('');
    await host.sh('rm /broken');
    expect((await lab.run(['replay', profile, '--yes'])).code).toBe(0);
  });

  it('is clean in the log file and in the state folder', async () => {
    expectClean('log', await readFile(log, 'utf8'));
    expectCleanJson('log', await readFile(log, 'utf8'));
    for (const file of await files(join(lab.controller.home, '.local/state')))
      expectClean(file, await readFile(file, 'utf8'));
  });
});

describe('replay of hosts with faults or unusual names', () => {
  let lab: Lab;
  let profile: string;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4 });
    profile = await lab.controller.profile();
  });
  afterAll(async () => await lab?.stop());

  /** A replay that must stop before anything changes, within a minute. */
  async function expectRefusal(path = profile): Promise<Result> {
    const before = await Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
    const replay = await lab.run(['replay', path, '--yes']);
    expect(replay.code, replay.stderr).toBe(1);
    expect(replay.stderr).toContain('Next:');
    expect(await Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)))).toEqual(before);
    return replay;
  }

  it('reports one clear error within a minute for each host that hangs', async () => {
    const [silent, swallowing, closing, stuck] = lab.hosts as [Host, Host, Host, Host];
    const goOn = await hang(silent, 'sshd');
    await must('ip', ['-n', swallowing.ns, 'route', 'add', 'blackhole', '10.77.0.1/32']);
    await closing.write('/etc/hosts.deny', 'sshd: ALL\n');
    await stuck.sh('sed -i "1i sleep 1000" /home/pi/.bashrc');
    try {
      const replay = await expectRefusal();
      expect(replay.elapsedMs).toBeLessThan(60_000);
      for (const [host, words] of [
        [silent, 'accepts the connection but sends nothing'],
        [swallowing, 'is not responding: the host is down'],
        [closing, 'closed the connection'],
        [stuck, 'timed out after 30 s'],
      ] as const) {
        expect(replay.stderr).toMatch(new RegExp(`${host.name} could not be reached\\.\\n.*${words}`));
      }
    } finally {
      await goOn();
      await must('ip', ['-n', swallowing.ns, 'route', 'del', 'blackhole', '10.77.0.1/32']);
      await closing.sh('rm /etc/hosts.deny');
      await stuck.sh('sed -i 1d /home/pi/.bashrc');
    }
  });

  it('refuses a clock that is two hours off and suspects the controller when all hosts differ', async () => {
    await clock(lab.host(2), 7200);
    const one = await expectRefusal();
    expect(one.stderr).toContain('pi3’s clock is');
    expect(one.stderr).toContain('timedatectl set-ntp true');
    await Promise.all(lab.hosts.map((host) => clock(host, 7200)));
    const all = await expectRefusal();
    expect(all.stderr).toMatch(/this computer is probably/);
    await Promise.all(lab.hosts.map((host) => clock(host, 0)));
  });

  it('names the host and the remedy when a name resolves to a wrong, no or a loopback address', async () => {
    const dns = await lab.controller.profile({}, { dns: true, file: 'dns.yaml' });
    const [one, two, three] = lab.hosts as [Host, Host, Host];
    await two.sh(`cp /etc/hosts /etc/hosts.bak; echo "10.77.0.99 ${one.dnsName}" >>/etc/hosts`);
    const wrong = await expectRefusal(dns);
    expect(wrong.stderr).toMatch(new RegExp(`pi2.*${one.dnsName}|${one.dnsName}.*pi2`));
    expect(wrong.stderr).toContain('10.77.0.99');
    await two.sh('mv /etc/hosts.bak /etc/hosts');

    await lab.dns({ [three.dnsName]: null });
    const missing = await expectRefusal(dns);
    expect(missing.stderr).toContain(three.dnsName);
    expect(missing.stderr).toMatch(/does not resolve|Cannot resolve|unknown/);
    await lab.dns({ [three.dnsName]: three.address });

    await one.sh(`sed -i 's/^127.0.1.1.*/& ${one.dnsName}/' /etc/hosts`);
    const loop = await expectRefusal(dns);
    expect(loop.stderr).toContain(`On pi1, its own name ${one.dnsName} resolves to 127.0.1.1`);
    await one.sh(`sed -i 's/ ${one.dnsName}//' /etc/hosts`);
  });

  it('accepts unusual host, client and folder names and a clock that is 10 s off', async () => {
    await clock(lab.host(1), 10);
    const names = ['pi-1.lab', 'Pi_2', 'PI3.lab.example', '4'];
    const hosts = lab.hosts.map((host, index) => ({
      name: names[index],
      address: host.address,
      dnsNames: [index === 1 ? 'pi2.lan' : host.dnsName],
      zone: 'Küche «links» $(reboot)',
      ssh: { user: 'pi' },
    }));
    const odd = await lab.controller.profile(
      {
        name: 'a-0',
        addressing: 'ip',
        hosts,
        etcd: {
          dataDir: '/var/lib/etcd/A+b@c_d.e',
          extraArgs: { 'heartbeat-interval': 200, 'election-timeout': 2000 },
        },
        certificates: {
          directory: '/etc/etcd/A+b@c_d',
          extraSans: ['*.etcd.lab', 'fd00::1'],
          clients: [{ commonName: 'Ann.B_c:d@e' }],
        },
      },
      { file: 'odd & even $(x).yaml' },
    );
    const replay = await lab.run(['replay', odd, '--yes']);
    expect(replay.code, replay.stderr).toBe(0);
    expect(replay.stdout).toContain('4 of 4 up');
    await expectNothingToDo(lab, odd);
    const health = await lab.run(['health', odd, '--once', '--json']);
    expect(health.code).toBe(0);
    const { members } = JSON.parse(health.stdout) as { members: { name: string }[] };
    expect(members.map(({ name }) => name)).toEqual(names);
    const out = join(lab.controller.home, 'Ann’s bundle');
    const exported = await lab.run(['certs', 'export', odd, '--client', 'Ann.B_c:d@e', '--out', out]);
    expect(exported.code, exported.stderr).toBe(0);
    expect((await readdir(out)).sort()).toEqual(['Ann.B_c:d@e-key.pem', 'Ann.B_c:d@e.pem', 'ca.pem']);
  });
});
