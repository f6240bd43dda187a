/** The main job from Node's Windows build under Wine, which is not Windows: see windows.ts. */
import { cp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CLI } from './cli.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { canWineRunNode, WindowsComputer } from './windows.ts';

describe.runIf(await canWineRunNode())('Node’s Windows build under Wine', () => {
  let lab: Lab;
  let computer: WindowsComputer;
  const run = async (...args: string[]) => {
    const result = await computer.run(...args);
    expect(result, `${args.join(' ')}\n${result.stdout}\n${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    computer = await WindowsComputer.start(lab);
    const ssh = (name: string) => join(computer.home, '.ssh', name);
    await rename(ssh('id_ed25519'), ssh('my key'));
    await computer.write('.ssh/config', 'Host pi? 10.77.0.*', '  User pi', '  IdentityFile "~/.ssh/my key"');
    await computer.write(
      'homelab.yaml',
      'schemaVersion: 1',
      'name: homelab',
      'hosts:',
      ...lab.hosts.map(({ name, address }) => `  - { name: ${name}, address: ${address}, ssh: { host: ${name} } }`),
    );
  });
  afterAll(async () => await lab?.stop());

  it('builds a cluster from a profile and an SSH configuration with Windows’ line ends', async () => {
    expect(await run('profile', 'import', 'C:\\My Users\\root\\homelab.yaml', '--yes')).toContain(
      'Saved C:\\My Users\\',
    );
    expect(await run('replay', 'homelab', '--yes')).toContain('homelab is healthy: 3 of 3 up');
    expect(await run('replay', '~\\homelab.yaml')).toContain('nothing to do');
  });

  it('shows its health, and finds no fault', async () => {
    expect(await run('health', 'homelab', '--once')).toContain('3 of 3 up');
    // Debian's etcd has known faults, which is the only warning.
    expect(await run('doctor', 'homelab')).toMatch(/The cluster responds, but has 1 warning\.\s+- etcd 3\./);
  });

  it('renews and exports certificates, and saves a snapshot', async () => {
    expect(await run('certs', 'renew', 'homelab', '--all', '--yes')).toContain('homelab is healthy');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', '.\\my files');
    expect(computer.has('my files/root-key.pem')).toBe(true);
    expect(await run('snapshot', 'save', 'homelab', '--to', '~\\snapshots')).toContain(
      'C:\\My Users\\root\\snapshots\\',
    );
  });

  it('takes a member out and in again', async () => {
    await run('member', 'remove', 'homelab', 'pi3', '--yes');
    await run('member', 'add', 'homelab', 'pi3', '--address', lab.host(2).address, '--yes');
    expect(await run('health', 'homelab', '--once')).toContain('3 of 3 up');
  });

  it('reads passwords from files, which have no modes there', async () => {
    await computer.write('password', USERS.pat.password);
    await computer.write('.ssh/config', 'Host pi? 10.77.0.*', '  User pat', '  IdentityFile none');
    const files = ['--ssh-password-file', 'password', '--sudo-password-file', 'C:\\My Users\\root\\password'];
    expect(await run('replay', 'homelab', ...files)).toContain('nothing to do');
  });

  it('starts from a checkout, and compiles the program in advance as the build does', async () => {
    const scripts = fileURLToPath(new URL('../../scripts', import.meta.url));
    expect(await computer.node(join(scripts, 'start.mjs'), '--version')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^\d/),
    });
    const [folder = ''] = (await readdir(dirname(CLI))).filter((name) => /^[0-9a-f]{8}$/.test(name));
    await cp(join(dirname(CLI), folder), join(computer.home, 'build'), { recursive: true });
    for (const name of await readdir(join(computer.home, 'build')))
      if (/-x64$/.test(name)) await rm(join(computer.home, 'build', name));
    expect(await computer.node(join(scripts, 'warm-up.mjs'), 'C:\\My Users\\root\\build')).toMatchObject({
      code: 0,
    });
    expect(await readdir(join(computer.home, 'build'))).toContainEqual(expect.stringMatching(/^app\..*-x64$/));
  });

  it('prints settings for PowerShell, and names WSL where a Unix shell is needed', async () => {
    expect(await run('handoff', 'etcdctl', 'homelab')).toMatch(/^\$env:ETCDCTL_KEY = 'C:\\My Users\\root\\/m);
    expect(await computer.run('try', '--once')).toMatchObject({ code: 1, stderr: expect.stringContaining('wsl') });
  });
});
