/** `certs renew --timer` on computers with each scheduler, which only write down what they are told. */
import { chmod, mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { setUpChosenTimer } from '../../../src/features/certs/timer.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { pretendPlatform } from '../../setup/platform.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { pi2 } = cluster.hosts;
const at = (name: string) => join(cluster.path, name);
const TIMER = 'certs renew ./lab.yaml --accept-new-host-keys --timer';

const program = async (name: string, script: string) => {
  await writeFile(at(`bin/${name}`), `#!/bin/sh\n${script}\n`);
  await chmod(at(`bin/${name}`), 0o755);
};

/** @returns also what the scheduler was told */
async function show(options: string, env: Record<string, string> = {}): Promise<string> {
  await writeFile(at('log'), '');
  const shown = await cluster.show(`${TIMER} ${options}`.trim(), {
    env: { PATH: `${at('bin')}:${process.env.PATH}`, USER: 'nobody-here', ...env },
  });
  return `${shown}--- to the scheduler\n${cluster.nameWords(await readFile(at('log'), 'utf8'))}`
    .replaceAll(/^( *(?:ExecStart=|17 \S+ \* \* \* ).*?)\S+ \S+ (?=certs renew)/gm, '$1PROGRAM ')
    .replaceAll(/<Command>.*\n( *<Arguments>)\S+ /g, '<Command>PROGRAM</Command>\n$1')
    .replaceAll(/gui\/\d+/g, 'gui/UID')
    .replaceAll(/(<array>\n)(?:.*\n)*?(?=.*<string>certs<)/g, '$1');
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

it('shows what is set up, does it, and takes it away again', async () => {
  const shown = [
    await show('', { VAULT_ADDR: 'https://vault.example', HTTPS_PROXY: 'http://proxy.example' }),
    await show('--yes --textfile dates.prom --remove'),
  ];
  pi2.refusesLogins = true;
  shown.push(await show('--yes'));
  pi2.refusesLogins = false;
  shown.push(await show('--yes'), await show('--yes --json'));
  shown.push(await show('--remove'), await show('--remove --json'));
  await program('systemctl', 'exit 1');
  shown.push(await show('--yes', { XDG_STATE_HOME: at('.local/state') }), await show('--remove'));
  await expect(shown.join('\n')).toMatchFileSnapshot('timer.txt');
});

it('uses the Task Scheduler on Windows', async () => {
  await program('schtasks', `echo "schtasks $*" >>${at('log')}`);
  pretendPlatform('win32');
  const shown = [await show(''), await show('--yes'), await show('--remove')];
  await program('schtasks', 'echo "ERROR: Access is denied." >&2; exit 1');
  shown.push(await show('--yes'), await show('--remove'));
  await expect(shown.join('\n')).toMatchFileSnapshot('timer-windows.txt');
});

it('uses launchd on macOS', async () => {
  pretendPlatform('darwin');
  const shown = [await show('--yes'), await show('--remove'), await show('--remove')];
  await expect(shown.join('\n')).toMatchFileSnapshot('timer-macos.txt');
});

it('changes nothing if the scheduler or the CA cannot be used, and keeps other lines of the crontab', async () => {
  await program('systemctl', `case $* in *enable*) echo "Unit is masked." >&2; exit 1;; esac`);
  const shown = [await show('--yes --json')];
  await program('systemctl', 'exit 1');
  for (const script of ['echo "You are not allowed." >&2; exit 1', "printf '# caf\\351\\n'"]) {
    await program('crontab', `[ "$1" != -l ] || { ${script}; exit; }; cat >>${at('log')}`);
    shown.push(await show('--yes --json'));
  }
  await writeFile(at('table'), '@daily backup\n');
  await program('crontab', `if [ "$1" = -l ]; then cat ${at('table')}; else tee ${at('table')} >>${at('log')}; fi`);
  await writeFile(at('sudo'), 'Quitte-7-Kiesel\n', { mode: 0o600 });
  shown.push(await show('--yes --json --sudo-password-file sudo --textfile dates.prom'));
  shown.push(await show('--remove --json'), await show('--remove --json'));
  await cluster.configure('ca: { source: existing, existing: { certFile: ca.crt, keyFile: ca.key } }');
  shown.push(await show('--yes'));
  await expect(shown.join('\n')).toMatchFileSnapshot('timer-refused.txt');
});

it('refuses paths in the profile that only a run in this folder finds', async () => {
  await writeFile(at('ca.crt'), cluster.authority?.caPem ?? '');
  await writeFile(at('ca.key'), cluster.authority?.caKeyPem ?? '', { mode: 0o600 });
  const shown = [];
  for (const folder of ['.', cluster.path]) {
    const files = `{ certFile: ${folder}/ca.crt, keyFile: ${folder}/ca.key }`;
    await cluster.configure(`ca: { source: existing, dedicated: true, existing: ${files} }`);
    shown.push(await show('--yes --json'));
  }
  await expect(shown.join('\n')).toMatchFileSnapshot('timer-relative.txt');
});

it('takes the folder of units from the user’s systemd', async () => {
  await program('systemctl', `echo XDG_CONFIG_HOME=${at('elsewhere')}`);
  await show('--yes');
  expect((await readdir(at('elsewhere/systemd/user'))).sort()).toEqual([
    'etcd-wizard-renew-lab.service',
    'etcd-wizard-renew-lab.timer',
  ]);
});

it('names the command for another scheduler on a computer without systemd and cron', async () => {
  await rm(at('bin/crontab'));
  await program('systemctl', 'exit 1');
  await symlink('/bin/sh', at('bin/sh'));
  const shown = [await show('--yes', { PATH: at('bin') }), await show('--remove', { PATH: at('bin') })];
  await expect(shown.join('\n')).toMatchFileSnapshot('timer-unsupported.txt');
});

it('reports a timer that was chosen in the wizard in lines of the summary, also if it fails', async () => {
  await cluster.run(['certs', 'list', './lab.yaml', '--accept-new-host-keys']);
  vi.stubEnv('PATH', `${at('bin')}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const environment = { HOME: cluster.path, PATH: process.env.PATH };
  const io = {
    ...{ environment, paths: controllerPaths(environment), program: ['etcd-wizard'], flags: {}, secrets: {} },
    signal: new AbortController().signal,
  } as unknown as CommandIo;
  const choose = async () => (await setUpChosenTimer(io, at('lab.yaml'))).map((line) => cluster.nameWords(line));
  expect(await choose()).toEqual([
    'This computer renews the certificates from now on. To end that:',
    '  etcd-wizard certs renew ~/lab.yaml --timer --remove',
  ]);
  expect(await readFile(at('log'), 'utf8')).toContain('systemctl --user enable --now');
  await rm(at('lab.yaml'));
  expect(await choose()).toEqual([
    'This computer cannot renew the certificates by itself yet: There is no file ~/lab.yaml.',
    '  See what is saved, or make one:',
    '  etcd-wizard profile list',
    '  etcd-wizard new',
    'To set it up then:',
    '  etcd-wizard certs renew ~/lab.yaml --timer',
  ]);
});
