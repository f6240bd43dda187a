/** The manual's guides on one cluster, with the commands taken from their pages. sudo asks for a password, and K3s is a fake. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { findNodeClient } from '../setup/client-libraries.ts';
import { DEFAULT_ETCD, etcdBinaries, findEtcd } from '../setup/etcd.ts';
import { findKubernetes } from '../setup/kubernetes.ts';
import { waitFor } from '../setup/process.ts';
import { DROP_INS, fakeK3sInstaller } from './fake-k3s.ts';
import { pasteCommands } from './home-network.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { answerUntil, openTerminal, PASSPHRASE, readCommands, runCommand } from './reader.ts';
import type { Screen } from './screen.ts';

const kubernetes = await findKubernetes();
const nodeClient = await findNodeClient();
const FILES = '--cacert /etc/etcd/ssl/ca.pem --cert /etc/etcd/ssl/client.pem --key /etc/etcd/ssl/client-key.pem';

describe.skipIf(kubernetes === undefined || (await findEtcd(DEFAULT_ETCD)) === undefined)('the guides', () => {
  let lab: Lab;
  let screen: Screen;
  let mirror: Record<string, string>;
  const members = () => lab.hosts.slice(0, 3);
  const read = (page: string, heading: string) => readCommands(lab, page, heading);
  const run = (command: string | undefined, code = 0) => runCommand(screen, command, code);
  const follow = async (page: string, heading: string, file = '') => {
    for (const command of read(page, heading)) await run(command.replace('FILE', file));
  };
  const press = async (key: string, when: RegExp) => {
    await answerUntil(screen, when);
    await screen.press(key);
  };
  const etcdctl = (args: string, host = lab.host(0)) =>
    host.sh(`etcdctl --endpoints https://${host.address}:2379 ${FILES} ${args}`);
  const expectGreeting = async (host = lab.host(0)) => expect(await etcdctl('get greeting', host)).toContain('hello');
  const moveToComputer = async (name: string, path: string) => {
    const computer = await lab.newController(name, { knownHosts: false });
    await cp(join(lab.controller.home, path), join(computer.home, path), { recursive: true });
    await screen.close();
    screen = await openTerminal(computer, mirror);
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4, etcd: 'raspberry-pi', knownHosts: false });
    mirror = await serveReleases(lab, DEFAULT_ETCD);
  });
  beforeEach(async () => {
    screen = await openTerminal(lab.controller, mirror);
  });
  afterEach(() => screen?.close());
  afterAll(() => lab?.stop());

  it('set up a first cluster', async () => {
    await screen.paste(...read('first-cluster', 'Set up your first cluster'));
    await press('Enter', /❯ New cluster/);
    await screen.shows(/Which hosts will run etcd/);
    for (const [index, { address }] of members().entries()) {
      await screen.type(`pat@${address}`);
      await screen.shows(new RegExp(`pi${index + 1} +pat@${address}`));
    }
    await press('Enter', /(▲.*){3}/s);
    await press('Enter', /on its own or inside Kubernetes/);
    await press('Enter', /Which CA signs the certificates/);
    await press('e', /e {2}open a shell/);
    await screen.shows(/Type "exit" to leave/);
    await follow('first-cluster', 'Use it');
    await screen.type('exit');
    await screen.shows(/homelab +● healthy/);
    await expectGreeting();
  });

  it('connect K3s', async () => {
    for (const host of members()) await fakeK3sInstaller(host, kubernetes ?? '');
    const printed = await run(read('k3s', 'Connect and install')[0]);
    const [install = ''] = /ssh -t .*/.exec(printed) ?? [];
    // The wizard keeps host keys in its own file, so OpenSSH has yet to see this one.
    await lab.controller.openssh(['-o', 'StrictHostKeyChecking=accept-new', `pat@${lab.host(0).address}`, 'true']);
    expect(await pasteCommands(lab, install)).toBe(1);
    const hasStarted = async () => (await etcdctl('get /registry/namespaces/default --keys-only')) !== '';
    await waitFor('the API server has started', hasStarted, 120_000, 1000);
    await lab.host(0).sh('systemctl stop k3s');
    for (const host of members()) await host.sh('rm /usr/local/bin/curl');

    const [list, check] = read('k3s', 'Check it');
    await screen.type('etcd-wizard shell homelab');
    await screen.shows(/Type "exit" to leave/);
    expect(await run(list)).toContain('/registry/namespaces/default');
    await run(check);
  });

  it.each([
    ['fix-tls', 'Fix a TLS error'],
    // The wizard built this cluster, so the doctor hands this repair over to its profile.
    ['repair', 'Repair a cluster that you built yourself'],
  ])('fix a member’s certificate with the command of %s', async (page, heading) => {
    await run('etcd-wizard certs export homelab --client root --out . --force');
    await lab.host(2).sh(`cd /etc/etcd/ssl
openssl req -x509 -key server-key.pem -subj /CN=other -addext subjectAltName=IP:${lab.host(2).address} -out server.pem
systemctl restart etcd`);
    expect(await run(read(page, heading)[0])).toMatch(/✗ .*self-signed/);
    await expectGreeting(lab.host(2));
  });

  it('fix a client', async () => {
    const host = lab.host(0);
    const script = '/usr/local/bin/report.sh';
    await host.write(script, `#!/bin/sh\netcdctl --endpoints https://${host.address}:2379 get greeting\n`, {
      mode: 0o755,
    });
    await screen.type('etcd-wizard doctor homelab --watch; echo "status $?"');
    await answerUntil(screen, /Run your client now/);
    await host.exec(script);
    await answerUntil(screen, /^status 5$/m);

    await run(`etcd-wizard doctor --client ${script} --ssh pat@${host.address} --fix`);
    expect(await host.sh(`su - pat -c ${script}`)).toContain('hello');
  });

  it.skipIf(nodeClient === undefined)('connect your own program', async () => {
    await screen.type(`PATH=${dirname((await etcdBinaries(DEFAULT_ETCD)).etcdctl)}:$PATH`);
    await follow('own-program', 'Get its files');
    const [enter, put, get] = read('own-program', 'With etcdctl or curl');
    await run(enter);
    await run(put);
    expect(await run(`${get} && echo`)).toContain(btoa('blue'));
    const page = await readFile(join(import.meta.dirname, '../../docs/own-program.md'), 'utf8');
    const [, code = ''] = /```js\n([^`]+)```/.exec(page) ?? [];
    const program = code.replace(/10\.0\.11\.(\d)/g, (_, number) => lab.host(number - 1).address);
    await writeFile(join(lab.controller.home, 'etcd-my-app/app.cjs'), program);
    expect(await run(`NODE_PATH=${nodeClient}/node_modules ${process.execPath} app.cjs`)).toMatch(/^blue$/m);

    const printed = await run(`${read('own-program', 'Get its files')[0]} --host ${lab.host(1).name}`);
    expect(printed).toContain('curl --cacert /etc/etcd-clients/homelab-my-app/ca.pem');
    const files = '--cacert ca.pem --cert client.pem --key client-key.pem';
    const command = `cd /etc/etcd-clients/homelab-my-app && etcdctl --endpoints https://${lab.host(1).address}:2379 ${files} get color`;
    expect(await lab.host(1).sh(`su - pat -c '${command}'`)).toContain('blue');
  });

  it('set up etcdctl on a member, from its pasted error', async () => {
    const ask = () => lab.host(0).exec(`su - pat -c 'etcdctl --command-timeout 2s get greeting'`);
    const { stderr } = await ask();
    await screen.type('etcd-wizard');
    await screen.shows(/Troubleshoot/);
    await screen.send(`\u001b[200~${stderr}\u001b[201~`);
    await answerUntil(screen, /❯ etcdctl/);
    await screen.press('Enter');
    await press('Down', /Where does etcdctl run/);
    await press('Enter', /❯ pi1/);
    await press('f', /etcdctl is not set up on pi1/);
    await answerUntil(screen, /every new login as pat\b/);
    expect((await ask()).stdout).toContain('hello');
  });

  it('undo drift', async () => {
    await lab.host(1).sh('echo ETCD_LOG_LEVEL=debug >>/etc/etcd/etcd.conf');
    const [plan, replay] = read('replay', 'Undo drift');
    expect(await run(plan, 2)).toContain('ETCD_LOG_LEVEL');
    await run(replay);
    expect(await lab.host(1).read('/etc/etcd/etcd.conf')).not.toContain('debug');
  });

  it('replay from a script', async () => {
    await lab.host(1).sh('systemctl stop etcd');
    await writeFile(join(lab.controller.home, '.sudo-password'), `${USERS.pat.password}\n`, { mode: 0o600 });
    const [plan, replay] = read('replay', 'From a script').map((line) => `setsid -w ${line} </dev/null >log 2>&1`);
    await run(plan, 2);
    await run(replay);
    await run(plan);
    await expectGreeting(lab.host(1));
  });

  it('replay from another computer', async () => {
    const [pack, ...commands] = read('replay', 'From another computer');
    await run(pack);
    await moveToComputer('laptop', 'homelab.etcd-wizard');
    for (const command of commands) await run(command);
  });

  it('replay from Git and CI', async () => {
    const commands = read('replay', 'From Git and CI');
    const start = commands.findIndex((line) => line.includes('profile import'));
    await run('git config --global user.name test; git config --global user.email test@home.test');
    for (const command of commands.slice(0, start)) await run(command);
    await run('cd');
    const profile = join(lab.controller.home, 'etcd/homelab.yaml');
    const original = await readFile(profile, 'utf8');
    // Each job starts with an empty home and the pack from before the first change.
    for (const level of ['warn', 'error']) {
      await writeFile(profile, original.replace(/^etcd:/m, `etcd:\n  extraArgs: { log-level: ${level} }`));
      await moveToComputer(`ci-${level}`, 'etcd');
      await run(`cd etcd; umask 077; PACK=${lab.controller.home}/homelab.etcd-wizard PASSPHRASE=~/p SUDO=~/s`);
      await run(`echo '${PASSPHRASE}' >~/p; echo '${USERS.pat.password}' >~/s`);
      const [unpack, plan, replay] = commands.slice(start).map((line) => `setsid -w ${line} </dev/null`);
      await run(unpack);
      await run(plan, 2);
      await run(replay);
      await run(plan);
      expect(await lab.host(1).read('/etc/etcd/etcd.conf')).toContain(`ETCD_LOG_LEVEL="${level}"`);
    }
  }, 300_000);

  it('catch up with another computer', async () => {
    await run('etcd-wizard plan homelab', 1);
    await follow('replay', 'Catch up');
    await run('etcd-wizard plan homelab');
  });

  it('back up, and restore keys and all data', async () => {
    await follow('back-up-and-recover', 'Daily backups');
    await follow('back-up-and-recover', 'Keep a recovery kit');
    const [list] = read('back-up-and-recover', 'Restore deleted keys');
    const [file] = /homelab-pi\S+\.db/.exec(await run(list)) ?? [];
    for (const heading of ['Restore deleted keys', 'Restore all data']) {
      await etcdctl('del greeting');
      await follow('back-up-and-recover', heading, file);
      await expectGreeting();
    }
  });

  it('start over from the kit', async () => {
    const readToken = () => lab.host(0).sh(`grep -h ^token: ${DROP_INS}/*`);
    const token = await readToken();
    await Promise.all(members().map((host) => host.reflash()));
    await moveToComputer('replacement', 'kit');
    await follow('back-up-and-recover', 'Start over from the kit');
    await expectGreeting();
    expect(await readToken()).toBe(token);
  });

  it('replay on new hosts', async () => {
    const [save, create = ''] = read('replay', 'On new hosts');
    await run(save);
    await screen.type(create);
    await press('Enter', /❯ Show the plan/);
    await answerUntil(screen, /staging is healthy/);
    expect(await etcdctl('get greeting', lab.host(3))).toBe('');
  });
});
