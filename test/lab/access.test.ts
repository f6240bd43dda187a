/** Ways onto hosts: users and their rights, host keys, bastions, and networks that let little through. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run as runCommand, waitFor } from '../setup/process.ts';
import { CLI } from './cli.ts';
import { changeHostKey, forbidForwarding } from './faults.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

/** Everything that a replay could write on a host. */
const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/lib/etcd', '/var/backups', '/run/etcd-wizard.lock', '/tmp'];
const PASSWORD = USERS.pat.password;
const WRONG = 'wr0ng-Pa55word';

const readFileTrees = (lab: Lab) => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));

/** Where a password could have been left: output, the state folder, the log, and each host's log and process list. */
async function expectNoTraceOf(lab: Lab, secret: string, ...outputs: string[]): Promise<void> {
  for (const output of outputs) expect(output).not.toContain(secret);
  const kept = await runCommand('grep', ['-rlF', '--', secret, lab.controller.home]);
  expect(kept.stdout.split('\n').filter((path) => path !== '' && !path.endsWith('/password'))).toEqual([]);
  for (const host of lab.hosts) {
    expect(await host.journal()).not.toContain(secret);
    const files = await host.exec('grep -rlF -- "$1" /var/log /etc /run/log /tmp /var/tmp /home /root 2>/dev/null', {
      args: [secret],
    });
    expect(files.stdout).toBe('');
  }
}

describe('replay with different SSH users and sudo rights', () => {
  let lab: Lab;
  let password: string;
  const pat = () => lab.controller.profile({}, { user: 'pat', file: 'pat.yaml' });
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    password = join(lab.controller.home, 'password');
  });
  afterAll(async () => await lab?.stop());

  it('refuses a user without sudo rights, prints the sudoers line to add and changes nothing', async () => {
    const before = await readFileTrees(lab);
    const profile = await lab.controller.profile({}, { user: 'guest' });
    // sudo wants the password before it tells who may use it.
    const replay = await lab.run(['replay', profile, '--yes'], {
      env: { ETCD_WIZARD_SUDO_PASSWORD: USERS.guest.password },
    });
    expect(replay.code, replay.stderr).toBe(1);
    expect(replay.stderr).toContain('guest is not allowed to use sudo on the host');
    expect(replay.stderr, 'it was reached').not.toContain('could not be reached');
    expect(replay.stderr).toContain("echo 'guest ALL=(ALL) ALL' >>/etc/sudoers.d/etcd-wizard");
    expect(await readFileTrees(lab)).toEqual(before);
  });

  it('tries a wrong sudo password once per host, changes nothing and stores the password nowhere', async () => {
    await writeFile(password, `${WRONG}\n`, { mode: 0o600 });
    const before = await readFileTrees(lab);
    const log = join(lab.controller.home, 'log');
    const replay = await lab.run([
      'replay',
      await pat(),
      '--yes',
      '--verbose',
      '--log-file',
      log,
      '--sudo-password-file',
      password,
    ]);
    expect(replay.code, replay.stderr).toBe(1);
    expect(replay.stderr).toContain('The sudo password is incorrect');
    expect(await readFileTrees(lab)).toEqual(before);
    for (const host of lab.hosts) {
      const failures = (await host.journal()).match(/pam_unix\(sudo:auth\): authentication failure/g) ?? [];
      expect(failures.length, 'wrong guesses lock accounts').toBe(1);
    }
    await expectNoTraceOf(lab, WRONG, replay.stdout, replay.stderr);
  });

  it('names --sudo-password-file when it cannot prompt for a password', async () => {
    const replay = await lab.run(['replay', await pat(), '--yes']);
    expect(replay.code, replay.stderr).toBe(64);
    expect(replay.stderr).toContain('--sudo-password-file');
  });

  it('prompts again after a wrong password and offers the right one for the other hosts in plain-text mode', async () => {
    const screen = await Screen.open(lab.controller, ['plan', await pat(), '--plain']);
    let text = '';
    try {
      await screen.until(/sudo password for pat on (pi\d):/);
      await screen.type(WRONG);
      await screen.until(/not accepted/);
      // The question itself comes after these words.
      await waitFor(
        'the question again',
        async () => ((await screen.text()).match(/sudo password for pat on pi\d:/g) ?? []).length >= 2,
      );
      await screen.type(PASSWORD);
      for (const nth of [1, 2]) {
        await waitFor(
          `offer ${nth}`,
          async () => ((await screen.text()).match(/Enter: same as pi\d/g) ?? []).length >= nth,
        );
        await screen.type('');
      }
      await screen.until(/start the member/);
      expect(await screen.exitCode()).toBe(2);
      text = await screen.text();
    } finally {
      await screen.close();
    }
    await expectNoTraceOf(lab, PASSWORD, text);
    await expectNoTraceOf(lab, WRONG, text);
  });

  it('takes the sudo password from a file or the environment and leaks it to no output, log, journal or ps', async () => {
    await writeFile(password, `${PASSWORD}\n`, { mode: 0o600 });
    const profile = await pat();
    const log = join(lab.controller.home, 'log');
    const running = lab.controller.start([
      'replay',
      profile,
      '--yes',
      '--verbose',
      '--log-file',
      log,
      '--sudo-password-file',
      password,
    ]);
    let processes = '';
    let ended = false;
    void running.done.finally(() => {
      ended = true;
    });
    while (!ended) for (const host of lab.hosts) processes += (await host.exec('ps axeww')).stdout;
    const replay = await running.done;
    expect(replay.code, replay.stderr).toBe(0);
    expect(processes).toContain('etcd');
    await expectNoTraceOf(lab, PASSWORD, replay.stdout, replay.stderr, processes);
    expect((await stat(log)).mode & 0o777).toBe(0o600);
    const events = (await readFile(log, 'utf8'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { event: { type: string } });
    expect(events.at(-1)?.event.type).toBe('finished');

    const again = await lab.run(['replay', profile], { env: { ETCD_WIZARD_SUDO_PASSWORD: PASSWORD } });
    expect(again.code, again.stderr).toBe(0);
    expect(again.stdout).toContain('nothing to do');
    await expectNoTraceOf(lab, PASSWORD, again.stdout, again.stderr);
  });

  it('finds nothing to do as root and as a user with passwordless sudo', async () => {
    for (const user of ['root', 'pi']) {
      const replay = await lab.run(['replay', await lab.controller.profile({}, { user })]);
      expect(replay.code, replay.stderr).toBe(0);
      expect(replay.stdout).toContain('nothing to do');
    }
  });

  it('ignores a sudo password that the host does not require', async () => {
    const profile = await lab.controller.profile({ certificates: { extraSans: ['etcd.example'] } });
    const replay = await lab.run(['replay', profile, '--yes', '--sudo-password-file', password]);
    expect(replay.code, replay.stderr).toBe(0);
    await expectNoTraceOf(lab, PASSWORD, replay.stdout, replay.stderr);
  });
});

describe('SSH host key verification', () => {
  let lab: Lab;
  let profile: string;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 2, knownHosts: false });
    profile = await lab.controller.profile();
  });
  afterAll(async () => await lab?.stop());
  const ownKnownHosts = () => join(lab.controller.home, '.local/state/etcd-wizard/known_hosts');

  it('refuses unknown host keys with --yes and names the flag and every fingerprint', async () => {
    for (const json of [[], ['--json']]) {
      const replay = await lab.run(['replay', profile, '--yes', ...json]);
      expect(replay.code, replay.stderr).toBe(64);
      const output = json.length > 0 ? replay.stdout : replay.stderr;
      expect(output).toContain('--accept-new-host-keys');
      expect(output.match(/SHA256:[A-Za-z0-9+/]{43}/g), output).toHaveLength(2);
    }
    await expect(stat(ownKnownHosts())).rejects.toThrow();
  });

  it('records new host keys in its own known_hosts file with --accept-new-host-keys', async () => {
    const plan = await lab.run(['plan', profile, '--accept-new-host-keys']);
    expect(plan.code, plan.stderr).toBe(2);
    expect((await stat(ownKnownHosts())).mode & 0o777).toBe(0o600);
    expect((await readFile(ownKnownHosts(), 'utf8')).trim().split('\n')).toHaveLength(2);
    await expect(stat(join(lab.controller.home, '.ssh/known_hosts'))).rejects.toThrow();
    expect((await lab.run(['plan', profile])).code).toBe(2);
  });

  it('stops at a changed host key before logging in and names the known_hosts line', async () => {
    const host = lab.host(1);
    const before = await host.tree(...WATCHED);
    const host0 = lab.host(0);
    await changeHostKey(host0);
    const logged = (await host0.journal('ssh')).length;
    const replay = await lab.run(['replay', profile, '--yes', '--accept-new-host-keys'], {
      env: { ETCD_WIZARD_SUDO_PASSWORD: PASSWORD },
    });
    expect(replay.code, replay.stderr).toBe(1);
    expect(replay.stderr).toContain('has changed');
    expect(replay.stderr).toMatch(/known_hosts:\d/);
    expect(replay.stderr).toContain('ssh-keygen -R');
    expect((await host0.journal('ssh')).slice(logged), 'nobody has logged in').not.toContain('Accepted');
    expect(await host.tree(...WATCHED)).toEqual(before);
  });
});

describe('replay over restricted networks', () => {
  it('builds a cluster without a route to the members, then replays through a bastion from ~/.ssh/config', async () => {
    const lab = await Lab.start({ hosts: 3, management: 'only' });
    try {
      const profile = await lab.controller.profile();
      const replay = await lab.run(['replay', profile, '--yes']);
      expect(replay.code, replay.stderr).toBe(0);
      expect(`${replay.stdout}${replay.stderr}`).toContain('no direct route');
      const health = await lab.run(['health', profile, '--once']);
      expect(health.code, health.stdout).toBe(0);
      expect(health.stdout).toMatch(/SSH/);

      // Through a bastion, by ~/.ssh/config alone: user, port, key and jump.
      const { home } = lab.controller;
      await lab.host(1).sh('printf "Port 22\\nPort 2222\\n" >/etc/ssh/sshd_config.d/port.conf; systemctl restart ssh');
      await runCommand('mv', [join(home, '.ssh/id_ed25519'), join(home, '.ssh/lab')]);
      const config = [
        `Host etcd-*\n  User pi\n  IdentityFile ~/.ssh/lab`,
        ...lab.hosts.map(
          (host, index) =>
            `Host etcd-${host.name}\n  HostName ${host.sshAddress}\n  HostKeyAlias ${host.name}\n  Port ${index === 1 ? 2222 : 22}${index === 0 ? '' : `\n  ProxyJump etcd-${lab.host(0).name}`}`,
        ),
      ];
      await writeFile(join(home, '.ssh/config'), `${config.join('\n')}\n`, { mode: 0o600 });
      const hosts = lab.hosts.map((host) => ({
        name: host.name,
        address: host.address,
        ssh: { host: `etcd-${host.name}` },
      }));
      const before = (await lab.host(2).journal('ssh')).length;
      const viaBastion = await lab.run(['replay', await lab.controller.profile({ hosts }, { file: 'jump.yaml' })]);
      expect(viaBastion.code, viaBastion.stderr).toBe(0);
      expect(viaBastion.stdout).toContain('nothing to do');
      expect((await lab.host(2).journal('ssh')).slice(before)).toContain(`from ${lab.host(0).sshAddress}`);
    } finally {
      await lab.stop();
    }
  });

  it('builds a cluster where SSH forwarding is forbidden and names the checks that it skipped', async () => {
    const lab = await Lab.start({ hosts: 3 });
    try {
      await Promise.all(lab.hosts.map(forbidForwarding));
      const profile = await lab.controller.profile();
      // A reader that leaves after the first event ends the run as Ctrl-C would: no lock stays, and the next run goes on.
      const interrupted = await lab.controller.exec('bash', [
        '-c',
        '"$@" | head -1',
        '-',
        process.execPath,
        CLI,
        'replay',
        profile,
        '--yes',
        '--json',
      ]);
      expect(JSON.parse(interrupted.stdout)).toMatchObject({ type: 'host' });
      for (const host of lab.hosts) expect(await host.exists('/run/etcd-wizard.lock')).toBe(false);
      const replay = await lab.run(['replay', profile, '--yes']);
      expect(replay.code, replay.stderr).toBe(0);
      expect(`${replay.stdout}${replay.stderr}`).toContain('Not checked: from pi1, pi2, pi3 to the other members');
      const again = await lab.run(['replay', profile]);
      expect(again.code, again.stderr).toBe(0);
      expect(again.stdout).toContain('nothing to do');
    } finally {
      await lab.stop();
    }
  });
});
