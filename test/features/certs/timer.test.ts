/** `certs renew --timer` on computers with each scheduler, which only write down what they are told. */

import { chmod, mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { setUpChosenTimer } from '../../../src/features/certs/timer.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { pretendPlatform } from '../../setup/platform.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const { pi2 } = cluster.hosts;
const at = (name: string) => join(cluster.path, name);
const TIMER = 'certs renew ./lab.yaml --accept-new-host-keys --timer';

const program = async (name: string, script: string) => {
  await writeFile(at(`bin/${name}`), `#!/bin/sh\n${script}\n`);
  await chmod(at(`bin/${name}`), 0o755);
};

/** @returns what the scheduler was told */
async function timer(options: string, code: number, parts: string | string[], env = {}): Promise<string> {
  await writeFile(at('log'), '');
  await cluster.expectRun(`${TIMER} ${options}`, code, parts, {
    env: { PATH: `${at('bin')}:${process.env.PATH}`, USER: 'nobody-here', ...env },
  });
  return cluster.nameWords(await readFile(at('log'), 'utf8'));
}

beforeEach(async () => {
  await mkdir(at('bin'));
  const { caPem: certificatePem = '', caKeyPem: keyPem = '' } = cluster.authority ?? {};
  for (const anchor of ['client', 'peer'] as const) await cluster.state.saveCa(anchor, { certificatePem, keyPem });
});
beforeEach(async () => {
  await program('systemctl', `echo "systemctl $*" >>${at('log')}`);
  await program('crontab', `[ "$1" != -l ] || { echo "no crontab for me" >&2; exit 1; }; cat >>${at('log')}`);
  await program('launchctl', `echo "launchctl $*" >>${at('log')}`);
});

it('shows the units with the variables that a renewal needs, and asks before it sets them up', async () => {
  const parts = [
    'Environment=VAULT_ADDR=https://vault.example',
    'certs renew ~/lab.yaml --due',
    'Confirmation needed: Set up this timer?',
  ];
  expect(await timer('', 64, parts, { VAULT_ADDR: 'https://vault.example' })).toBe(
    'systemctl --user show-environment\n',
  );
});

it('sets a timer of systemd up once all hosts let it in, and takes it away again', async () => {
  pi2.refusesLogins = true;
  expect(await timer('--yes', 1, '✗ pi2 (10.0.11.2:SSH) denied the login')).not.toContain('enable');
  pi2.refusesLogins = false;
  expect(await timer('--yes', 0, 'loginctl enable-linger')).toContain(
    '--user enable --now etcd-wizard-renew-lab.timer',
  );
  expect(await timer('--remove', 0, 'This computer no longer renews certificates for lab.')).toContain(
    '--user disable --now',
  );
  await timer('--remove', 0, 'There is no timer for lab.');
  await timer('--remove --json', 0, '{"timer":"absent"}');
});

it('takes cron without a systemd of the user, and keeps other lines of the crontab', async () => {
  await program('systemctl', 'exit 1');
  const state = { XDG_STATE_HOME: at('.local/state') };
  expect(await timer('--yes', 0, 'In your crontab:', state)).toContain(
    '17 */6 * * * env XDG_STATE_HOME=~/.local/state ',
  );
  await writeFile(at('table'), '@daily backup\n');
  await program('crontab', `if [ "$1" = -l ]; then cat ${at('table')}; else tee ${at('table')} >>${at('log')}; fi`);
  await writeFile(at('sudo'), 'Quitte-7-Kiesel\n', { mode: 0o600 });
  expect(
    await timer(
      '--yes --json --sudo-password-file sudo --textfile dates.prom',
      0,
      '{"timer":"installed","scheduler":"cron"}',
    ),
  ).toMatch(/^@daily backup\n17 .* --due --sudo-password-file ~\/sudo --textfile ~\/dates.prom # etcd-wizard/);
  expect(await timer('--remove --json', 0, '{"timer":"removed"}')).toBe('@daily backup\n');
});

it('uses the Task Scheduler on Windows', async () => {
  await program('schtasks', `echo "schtasks $*" >>${at('log')}`);
  pretendPlatform('win32');
  expect(await timer('--yes', 0, 'Windows Task Scheduler task')).toContain(
    '/Create /F /TN etcd-wizard-renew-lab /XML ',
  );
  expect(await timer('--remove', 0, 'no longer renews certificates for lab')).toContain(
    '/Delete /F /TN etcd-wizard-renew-lab',
  );
  await program('schtasks', 'echo "ERROR: Access is denied." >&2; exit 1');
  await timer('--yes', 1, 'Windows rejected the task. ERROR: Access is denied.');
  await timer('--remove', 0, 'There is no timer for lab.');
});

it('uses launchd on macOS', async () => {
  pretendPlatform('darwin');
  const plist = '~/Library/LaunchAgents/etcd-wizard-renew-lab.plist';
  expect(await timer('--yes', 0, [plist, '<string>--due</string>'])).toMatch(/launchctl bootstrap gui\/\d+ ~\/Library/);
  expect(await timer('--remove', 0, 'no longer renews certificates for lab')).toContain('launchctl bootout');
  await timer('--remove', 0, 'There is no timer for lab.');
});

it('refuses a folder that launchd’s jobs cannot read', async () => {
  pretendPlatform('darwin');
  const env = { XDG_CONFIG_HOME: at('Documents/config') };
  expect(await timer('--yes', 1, 'keeps background jobs out of ~/Documents', env)).not.toContain('bootstrap');
});

it('changes nothing if the scheduler or the CA cannot be used', async () => {
  await program('systemctl', `case $* in *enable*) echo "Unit is masked." >&2; exit 1;; esac`);
  await timer('--yes', 1, 'Command failed: systemctl --user enable --now etcd-wizard-renew-lab.timer Unit is masked.');
  await program('systemctl', 'exit 1');
  for (const [script, why] of [
    ['echo "You are not allowed." >&2; exit 1', 'You are not allowed.'],
    ["printf '# caf\\351\\n'", 'It is not valid UTF-8.'],
  ]) {
    await program('crontab', `[ "$1" != -l ] || { ${script}; exit; }; cat >>${at('log')}`);
    expect(await timer('--yes', 1, `Your crontab could not be read, so it was not changed. ${why}`)).toBe('');
  }
  await cluster.configure('ca: { source: existing, existing: { certFile: ca.crt, keyFile: ca.key } }');
  expect(await timer('--yes', 1, 'ca.crt is missing.')).toBe('');
});

it('refuses paths in the profile that only a run in this folder finds', async () => {
  await writeFile(at('ca.crt'), cluster.authority?.caPem ?? '');
  await writeFile(at('ca.key'), cluster.authority?.caKeyPem ?? '', { mode: 0o600 });
  const configure = (folder: string) =>
    cluster.configure(
      `ca: { source: existing, dedicated: true, existing: { certFile: ${folder}/ca.crt, keyFile: ${folder}/ca.key } }`,
    );
  await configure('.');
  await timer('--yes', 65, 'The timer would not find ./ca.crt and ./ca.key.');
  await configure(cluster.path);
  await timer('--yes --json', 0, '{"timer":"installed","scheduler":"systemd"}');
});

it('takes the folder of units from the user’s systemd', async () => {
  await program('systemctl', `echo XDG_CONFIG_HOME=${at('elsewhere')}`);
  await timer('--yes', 0, '~/elsewhere/systemd/user/');
  expect((await readdir(at('elsewhere/systemd/user'))).sort()).toEqual([
    'etcd-wizard-renew-lab.service',
    'etcd-wizard-renew-lab.timer',
  ]);
});

it('names the command for another scheduler on a computer without systemd and cron', async () => {
  await rm(at('bin/crontab'));
  await program('systemctl', 'exit 1');
  await symlink('/bin/sh', at('bin/sh'));
  await timer(
    '--yes',
    1,
    ['This computer has neither systemd user services nor cron.', 'etcd-wizard certs renew ./lab.yaml --due'],
    { PATH: at('bin') },
  );
  await timer('--remove', 0, 'There is no timer for lab.', { PATH: at('bin') });
});

it('reports a timer that was chosen in the wizard in lines of the summary, also if it fails', async () => {
  await cluster.run(['certs', 'list', './lab.yaml', '--accept-new-host-keys']);
  vi.stubEnv('PATH', `${at('bin')}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const io = fakeIo(cluster.path, { PATH: process.env.PATH ?? '' });
  const choose = async () => (await setUpChosenTimer(io, at('lab.yaml'))).lines.map((line) => cluster.nameWords(line));
  expect(await choose()).toEqual([
    'This computer now renews the certificates automatically. To turn this off:',
    '  etcd-wizard certs renew ~/lab.yaml --timer --remove',
  ]);
  expect(await readFile(at('log'), 'utf8')).toContain('systemctl --user enable --now');
  await rm(at('lab.yaml'));
  expect(await choose()).toEqual([
    'This computer cannot renew the certificates automatically yet: ~/lab.yaml does not exist.',
    '  List saved profiles, or create one:',
    '  etcd-wizard profile list',
    '  etcd-wizard new',
    'To set it up later:',
    '  etcd-wizard certs renew ~/lab.yaml --timer',
  ]);
});
