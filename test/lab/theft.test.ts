/** After each kind of theft and `--stolen`, the thief uses all that the stolen thing holds, and can read no later write. */
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import type { Controller } from './controller.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { askMember, switchOff, switchOn } from './neglect.ts';
import { expectOutcome, readOutcome } from './outcome.ts';
import { Screen } from './screen.ts';
import { runOn } from './worst-day.ts';

const STOLEN = ['certs', 'rotate-ca', 'homelab', '--stolen'];
const LATER = 'written-after-the-theft';
const TIMER = ['certs', 'renew', 'homelab', '--due'];

let lab: Lab;
let screen: Screen | undefined;
beforeEach(async () => {
  lab = await Lab.start({ etcd: '3.6' });
  await runOn(lab.controller, 'profile', 'import', await lab.controller.profile());
  await runOn(lab.controller, 'replay', 'homelab');
});
afterEach(async () => {
  await screen?.close();
  await lab.stop();
});

/** @returns a computer that has imported the recovery kit, and has an SSH key of its own */
async function openKit(name: string): Promise<Controller> {
  const computer = await lab.newController(name);
  const [passphrase, kit] = [join(computer.home, 'passphrase'), join(computer.home, 'kit')];
  await writeFile(passphrase, 'correct horse battery staple\n', { mode: 0o600 });
  const secret = ['--passphrase-file', passphrase];
  await runOn(lab.controller, 'snapshot', 'save', 'homelab', '--with-state', '--to', kit, ...secret);
  const pack = (await readdir(kit)).find((file) => !file.endsWith('.db')) ?? '';
  await runOn(computer, 'profile', 'import', join(kit, pack), ...secret);
  const key = join(computer.home, '.ssh/id_ed25519');
  await rm(key);
  await must('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', name, '-f', key]);
  return computer;
}

/** @param answers parts of the choices' lines */
async function answerQuestions(computer: Controller, ...answers: string[]): Promise<Screen> {
  const terminal = await Screen.open(computer, [...STOLEN, '--plain']);
  screen = terminal;
  for (const answer of answers) {
    const choice = new RegExp(`^\\W*(\\d+)\\W+${answer}[^>]*^> ?$`, 'm');
    await terminal.shows(choice);
    await terminal.type(choice.exec(await terminal.visible())?.[1] ?? '');
  }
  return terminal;
}

/** Answers the questions in a terminal, and accepts each plan. */
async function reportTheft(computer: Controller, ...answers: string[]): Promise<string> {
  const terminal = await answerQuestions(computer, ...answers);
  let accepted = 0;
  const acceptPlans = async () => {
    if ((await terminal.text()).split('[y/N]').length > accepted + 1) {
      await terminal.type('y');
      accepted++;
    }
    return terminal.hasEnded();
  };
  await waitFor('the command ends', acceptPlans, 240_000, 200).catch(async () => expect.fail(await terminal.text()));
  expect([0, 4], await terminal.text()).toContain(await terminal.exitCode());
  return terminal.text();
}

/** @returns whether any of the thief's attempts has shown the later write */
async function canRead(thief: Controller): Promise<boolean> {
  const said: string[] = [];
  const { etcdctl } = await etcdBinaries('3.6');
  const attempt = async (...args: string[]) => void said.push((await thief.run([...args, '--yes'])).stdout);
  const readWithExport = async (profile: string) => {
    await attempt('certs', 'export', profile, '--client', 'root', '--out', profile, '--force');
    const tls = [`--cert=${profile}/root.pem`, `--key=${profile}/root-key.pem`, '--insecure-skip-tls-verify'];
    for (const { address } of lab.hosts) {
      const get = ['--endpoints', `https://${address}:2379`, '--command-timeout=2s', 'get', 'later'];
      said.push((await thief.exec(etcdctl, [...tls, ...get])).stdout);
    }
  };
  await readWithExport('homelab');
  if (said.join().includes(LATER)) return true;
  await attempt(...TIMER);
  await attempt('certs', 'rotate-ca', 'homelab', '--lost');
  await readWithExport('homelab');
  for (const user of ['pi', 'root']) {
    await attempt('profile', 'recover', `${user}@${lab.host(0).address}`, '--name', `as-${user}`);
    await readWithExport(`as-${user}`);
    said.push((await thief.ssh(lab.host(0), user, `sudo grep -rhao ${LATER} /var/lib/etcd`)).stdout);
  }
  await attempt('snapshot', 'save', 'homelab', '--to', 'loot');
  said.push((await thief.exec('grep', ['-rhao', LATER, 'loot'])).stdout);
  return said.join().includes(LATER);
}

const countLogins = async (host: Host): Promise<number> => (await host.journal('ssh')).split('Accepted ').length - 1;

async function writeLater(): Promise<void> {
  expect(await askMember(lab.host(0), `put later ${LATER}`)).toContain('OK');
}

/** With its member's data, and with each of its certificates at every member. */
async function canHostRead(stolen: Host): Promise<boolean> {
  const attempts = lab.hosts.flatMap(({ address }) =>
    ['client', 'server', 'peer'].map(
      (pair) =>
        `etcdctl --endpoints https://${address}:2379 --cert ${pair}.pem --key ${pair}-key.pem --insecure-skip-tls-verify --command-timeout 1s get later --consistency s`,
    ),
  );
  const { stdout } = await stolen.exec(`cd /etc/etcd/ssl; ${attempts.join('; ')}; grep -rhao ${LATER} /var/lib/etcd`);
  return stdout.includes(LATER);
}

it('a computer, stolen during a rotation, loses its SSH key and both CAs', { timeout: 600_000 }, async () => {
  const thief = lab.controller;
  await runOn(thief, 'certs', 'rotate-ca', 'homelab');
  await runOn(thief, 'certs', 'rotate-ca', 'homelab');
  const owner = await openKit('new-laptop');
  const key = await readFile(join(owner.home, '.ssh/id_ed25519.pub'), 'utf8');
  for (const host of lab.hosts) await host.sh('printf %s "$1" >>/home/pi/.ssh/authorized_keys', { args: [key] });
  await writeLater();
  expect(await canRead(thief)).toBe(true);

  await reportTheft(owner, 'A computer', 'lab client');
  await writeLater();
  expect(await canRead(thief)).toBe(false);
  expect(await owner.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
});

it('the only SSH key stays on the hosts, and the result says how to replace it', { timeout: 600_000 }, async () => {
  for (const host of lab.hosts)
    await host.sh('echo PasswordAuthentication no >>/etc/ssh/sshd_config; systemctl reload ssh');
  expect(await reportTheft(lab.controller, 'A computer', 'lab client')).toContain('ssh-copy-id');
  for (const host of lab.hosts) expect(await lab.controller.ssh(host, 'pi', 'true')).toMatchObject({ code: 0 });
});

it('the SSH key works until a password has proved another login, and is not installed again', {
  timeout: 600_000,
}, async () => {
  const canUseKey = async (host: Host) => (await lab.controller.ssh(host, 'pi', 'true')).code === 0;
  const terminal = await answerQuestions(lab.controller, 'A computer', 'lab client');
  await terminal.shows(/Password for pi on pi1/);
  await terminal.type(USERS.pi.password);
  await terminal.shows(/Password for pi on pi2/);
  // A user who closes the terminal here must not be locked out.
  expect(await Promise.all(lab.hosts.map(canUseKey))).toEqual([false, true, true]);
  await terminal.press('C-c');
  expect(await terminal.exitCode(), await terminal.text()).toBe(130);
  await terminal.close();

  screen = await Screen.open(lab.controller, ['replay', 'homelab', '--plain']);
  await screen.shows(/Password for pi on pi1/);
  await screen.type(USERS.pi.password);
  await screen.shows(/Use an SSH key/);
  await screen.type('y');
  expect(await screen.exitCode(), await screen.text()).toBe(0);
  expect(await canUseKey(lab.host(0))).toBe(false);
});

it('the last key goes from both files, another file is named, and the printed commands add a key', {
  timeout: 600_000,
}, async () => {
  const { password } = USERS.pi;
  const [first, second] = [lab.host(0), lab.host(1)];
  await first.sh(`cd /home/pi/.ssh; mv authorized_keys authorized_keys2; sed -i 's/ /\\t/' authorized_keys2`);
  await second.sh('echo AuthorizedKeysFile .ssh/authorized_keys /etc/keys/%u >>/etc/ssh/sshd_config');
  const shell = await Screen.shell(lab.controller, { columns: 100, env: { ETCD_WIZARD_SSH_PASSWORD: password } });
  screen = shell;
  await shell.type(`$EW ${STOLEN.join(' ')} --plain; echo "status $?"`);
  for (const [question, answer] of [
    [/What was stolen/, '1'],
    [/None of these/, '1'],
    [/Apply this plan/, 'n'],
  ] as const) {
    await shell.until(question, 90_000);
    await shell.type(answer);
  }
  await shell.until(/status 0/);
  const text = await shell.text();
  expect(text).toMatch(/listed\s+on\s+pi2:[^.]*\/etc\/keys\/%u/);
  for (const host of lab.hosts) expect((await lab.controller.ssh(host, 'pi', 'true')).code).not.toBe(0);

  // OpenSSH ignores HOME, and this program answers its prompts.
  const askpass = join(lab.controller.home, 'askpass');
  await writeFile(askpass, `#!/bin/sh\ncase $1 in *assword*) echo ${password} ;; *) echo ;; esac\n`, { mode: 0o700 });
  const alias = 'alias ssh-copy-id="ssh-copy-id -F none -o UserKnownHostsFile=.ssh/known_hosts"';
  const commands = text.match(/^ +ssh-(?:keygen|copy-id) (?:.*\\\n)*.*/gm) ?? [];
  expect(commands, text).toHaveLength(4);
  const env = { SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force' };
  const added = await lab.controller.exec('sh', ['-ec', [alias, ...commands].join('\n')], { env });
  expect(added.code, added.stderr).toBe(0);
  expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
});

it('a recovery kit opens nothing afterward', { timeout: 600_000 }, async () => {
  const thief = await openKit('thief');
  await writeLater();
  expect(await canRead(thief)).toBe(true);

  await reportTheft(lab.controller, 'A recovery kit');
  await writeLater();
  expect(await canRead(thief)).toBe(false);
});

it('a host is removed, and reads nothing when it is back in the network', { timeout: 600_000 }, async () => {
  const stolen = lab.host(2);
  await switchOff(stolen);
  await reportTheft(lab.controller, 'A host', 'pi3');
  expect(await askMember(lab.host(0), 'member list')).not.toContain('pi3');

  await switchOn(stolen);
  const logins = await countLogins(stolen);
  await lab.run(TIMER);
  const doctor = await readOutcome(lab, `doctor --ssh pi@${stolen.address}`);
  expect(doctor.error?.code, doctor.output).toBe('host-withheld');
  const { findings } = await expectOutcome(lab, `member add homelab pi3 --address ${stolen.address} --yes`, 1);
  const remedy = expect.arrayContaining([expect.stringContaining('/withheld/pi3-')]);
  expect(findings).toMatchObject([{ id: 'unreachable', severity: 'stop', hosts: ['pi3'], remedy }]);
  expect(await countLogins(stolen)).toBe(logins);
  await writeLater();
  await sleep(5_000);
  expect(await canHostRead(stolen)).toBe(false);
});

it('without a terminal a host stays a member, and no unattended run lets it in', { timeout: 600_000 }, async () => {
  const stolen = lab.host(2);
  await switchOff(stolen);
  const { stdout } = await lab.run([...STOLEN, '--yes']);
  expect(stdout).toContain('etcd-wizard member remove homelab');
  expect(await askMember(lab.host(0), 'member list')).toContain('pi3');

  await switchOn(stolen);
  const logins = await countLogins(stolen);
  await writeLater();
  for (const args of [TIMER, ['replay', 'homelab', '--yes'], ['doctor', 'homelab', '--fix', '--yes']])
    expect((await lab.run(args)).code, args.join(' ')).not.toBe(0);
  await sleep(5_000);
  expect(await canHostRead(stolen)).toBe(false);

  for (const line of [
    'doctor homelab',
    'certs list homelab',
    'rescue homelab --yes',
    'snapshot save homelab',
    'snapshot list homelab',
    'profile pull homelab --yes',
    `doctor --ssh pi@${stolen.address}`,
    `doctor --client /etc/hostname --ssh pi@${stolen.dnsName}`,
  ]) {
    const { stdout, stderr } = await lab.run(line.split(' '));
    expect(stdout + stderr, line).toContain('gets no login');
  }
  expect(await lab.run(['health', 'homelab'])).toMatchObject({ code: 3 });
  screen = await Screen.open(lab.controller, ['health', 'homelab', '--watch']);
  await screen.shows(/pi3/);
  await screen.press('Down', 'Down', 'l');
  await screen.shows(/gets no login/);
  await screen.close();
  expect(await countLogins(stolen)).toBe(logins);

  // It was only unplugged, and its owner says so.
  screen = await Screen.open(lab.controller, ['doctor', 'homelab', '--fix', '--plain']);
  await screen.until(/Let pi3 back in\?/);
  await screen.type('y');
  await screen.until(/Apply this plan\?/, 90_000);
  await screen.type('y');
  expect(await screen.exitCode(), await screen.text()).toBe(0);
  expect(await canHostRead(stolen)).toBe(true);
  expect(await countLogins(stolen)).toBeGreaterThan(logins);
});
