/** From daily backups to restored data, with only the keys and commands that the screen offers. sudo asks for a password. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { listPrinted } from './outside-events.ts';
import { Screen } from './screen.ts';
import { askEtcd } from './while-writing.ts';

describe('daily backups', () => {
  let lab: Lab;
  let screen: Screen;
  const run = async (...args: string[]) => {
    const result = await lab.run(args, { env: { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password } });
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const readKey = () => askEtcd(lab, 'get', 'greeting', '--print-value-only');
  const press = async (key: string, when: RegExp) => {
    await screen.shows(when, 120_000);
    await screen.press(key);
  };
  const typePassword = async () => {
    await screen.shows(/sudo password for pat/);
    await screen.type(USERS.pat.password);
  };
  /** In a new process, which does not know the password. */
  const openBackups = async () => {
    await screen?.close();
    screen = await Screen.shell(lab.controller);
    await screen.type('$EW');
    await press('Enter', /❯ homelab +[●▲✗]/);
    await press('b', /b backups/);
  };

  beforeAll(async () => {
    lab = await Lab.start();
    const hosts = lab.hosts.map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } }));
    await run('profile', 'import', await lab.controller.profile({ name: 'homelab', hosts }), '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
    await askEtcd(lab, 'put', 'greeting', 'hello');
  });
  afterAll(async () => {
    await screen?.close();
    await lab?.stop();
  });

  it('are turned on in the app, which then restores a deleted key from them', async () => {
    await openBackups();
    await press('Enter', /❯ Back up daily/);
    await typePassword();
    await press('y', /y apply/);
    await screen.shows(/Daily backups are on/, 120_000);
    expect(await askEtcd(lab, 'del', 'greeting')).toBe('1\n');

    await openBackups();
    await press('Down', /❯ Back up now/);
    await press('Down', /❯ Restore {2}/);
    await press('Enter', /❯ Restore selected keys/);
    await typePassword();
    await press('Enter', /❯( .* UTC .* pi\d\n){3}/);
    await press('Enter', /❯ \[ ] everything deleted here +1 key/);
    await press('y', /y apply/);
    await screen.shows(/✓ .*1 key/);
    expect(await readKey()).toBe('hello\n');
  });

  it('restore a deleted key with the commands that the list leads to', async () => {
    await askEtcd(lab, 'del', 'greeting');
    const [show = []] = listPrinted(await run('snapshot', 'list', 'homelab'));
    const [restore = []] = listPrinted(await run(...show));
    await run(...restore.map((word) => (word === "''" ? '' : word)), '--yes');
    expect(await readKey()).toBe('hello\n');
  });

  it('are listed without the sudo password, but only the latest of each host', async () => {
    await lab.host(0).sh('/etc/etcd-wizard/snapshots/save.sh now');
    const list = ['snapshot', 'list', 'homelab', '--json'];
    expect(JSON.parse(await run(...list)).backups).toHaveLength(4);
    const { code, stdout } = await lab.run(list);
    expect([code, JSON.parse(stdout).backups.length]).toEqual([0, 3]);
  });

  it('restore a cluster that has lost its quorum', async () => {
    await askEtcd(lab, 'del', 'greeting');
    for (const host of lab.hosts.slice(1)) await host.sh('systemctl stop etcd; rm -r /var/lib/etcd/homelab/member');
    await openBackups();
    await press('Down', /❯ Back up now/);
    await press('Enter', /❯ Restore {2}/);
    await typePassword();
    await press('Enter', /❯ .* UTC .* pi1\n/);
    await press('y', /y apply/);
    await screen.shows(/homelab is healthy/, 120_000);
    expect(await readKey()).toBe('hello\n');
  });
});
