/** A running cluster with a self-signed CA changes to an existing one, to Vault and back. A client uses it all the time. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeVault } from '../ca/vault/under-test.ts';
import { must } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { expectNothingToDo } from './outcome.ts';
import { LabVault, VAULT_NAME } from './vault.ts';
import { whileUsing } from './while-writing.ts';

const DOOR = { port: 8201, tls: true };
const CREDENTIALS = 'homelab-vault-credentials.env';

describeVault('the CA of a running cluster', () => {
  let lab: Lab;
  let vault: LabVault;
  let profile: string;
  /** The new `ca` section of the profile, and what the commands need for it. */
  let sources: [name: string, ca: Record<string, unknown>, args: string[], env: Record<string, string>][];

  const each = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
  const pids = () => each('systemctl show -p MainPID --value etcd');
  const readCertificates = () => each('cat /etc/etcd/ssl/server.pem /etc/etcd/ssl/peer.pem /etc/etcd/ssl/client.pem');
  const readCa = () => readFile(join(lab.controller.home, '.local/state/etcd-wizard/homelab/ca.pem'), 'utf8');

  /** Gives the client that is at work its files as they are now. */
  async function exportClient(folder: string): Promise<void> {
    const result = await lab.run(['certs', 'export', profile, '--client', 'root', '--out', folder, '--force']);
    expect(result, result.stderr).toMatchObject({ code: 0 });
    await lab.controller.exec('ln', ['-sfn', folder, 'client']);
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, names: { [VAULT_NAME]: `${MEMBER_NET}.1` } });
    vault = await LabVault.start(lab);
    await vault.open(DOOR);
    const env = { VAULT_ADDR: vault.address(DOOR), VAULT_CACERT: vault.caFile };
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'home-key.pem'];
    const ca = ['-days', '3650', '-subj', '/CN=Home CA', '-addext', 'keyUsage=critical,keyCertSign,cRLSign'];
    await must('openssl', ['req', '-x509', ...key, ...ca, '-out', 'home.pem'], { cwd: lab.controller.home });
    const roles = { server: 'etcd-{host}', peer: 'etcd-{host}', client: 'etcd-{host}' };
    const login = { auth: 'approle', roleId: 'homelab-{host}', mount: 'pki-etcd', roles };
    sources = [
      [
        'existing',
        { source: 'existing', dedicated: true, existing: { certFile: 'home.pem', keyFile: 'home-key.pem' } },
        [],
        {},
      ],
      [
        'vault',
        { source: 'vault', vault: { address: env.VAULT_ADDR, caFile: vault.caFile, ...login } },
        ['--vault-credentials', CREDENTIALS],
        env,
      ],
      ['self-signed', { source: 'self-signed' }, [], {}],
    ];
    profile = await lab.controller.profile({ ca: sources[1]?.[1] });
    const prepare = await lab.run(['vault', 'prepare', profile, '--yes'], {
      env: { ...env, VAULT_TOKEN: vault.rootToken },
    });
    expect(prepare, prepare.stderr).toMatchObject({ code: 0 });
    profile = await lab.controller.profile();
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
  });
  afterAll(async () => {
    await vault?.stop();
    await lab?.stop();
  });

  it('is replaced by each kind of source, and no client with a valid certificate is refused', async () => {
    await exportClient('root');
    const errors = await whileUsing(lab, async () => {
      for (const [source, ca, args, env] of sources) {
        profile = await lab.controller.profile({ ca });
        const rotate = async () => {
          const result = await lab.run(['certs', 'rotate-ca', profile, '--yes', ...args], { env });
          expect(result, `to ${source}: ${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
          return result.stdout;
        };
        const [former, before, running] = [await readCa(), await readCertificates(), await pids()];
        expect(await rotate()).toMatch(/phase 1 of 3 is complete[\s\S]*new CA is accepted by every member/);
        expect(await readCertificates(), 'only trusted CAs change in phase 1').toEqual(before);
        const restarted = await pids();
        expect(restarted.filter((pid, index) => pid === running[index])).toEqual([]);
        await exportClient('root-with-both-cas');
        expect(await rotate()).toMatch(/phase 2 of 3 is complete[\s\S]*old CA is accepted by every member/);
        expect(await pids(), 'new certificates need no restart').toEqual(restarted);
        expect((await readCertificates()).filter((text, index) => text === before[index])).toEqual([]);
        await exportClient('root');
        expect(await rotate()).toMatch(/The CA has been rotated[\s\S]*old CA is refused by every member/);
        expect(await readCa()).not.toContain(former.trim());
      }
    });
    // A member that restarts may break off a request; nobody is refused for a certificate.
    expect(errors.filter((error) => /x509|tls|certificate|authentication/i.test(error))).toEqual([]);
    expect(errors.length, errors.join('\n')).toBeLessThan(13 * sources.length);
    await expectNothingToDo(lab, profile);
  }, 900_000);

  it('is replaced at once where files can be written, and on the last host by the same command later', async () => {
    await each('rm -rf /root/before; cp -a /etc/etcd /root/before');
    // As the kernel does it to a disk that fails, in the middle of the run.
    await lab.host(1).sh(`setsid -f sh -c 'until [ -e /run/etcd-wizard.lock ]; do sleep 0.02; done
      mount --bind /etc /etc && mount -o remount,ro,bind /etc' >/dev/null 2>&1 </dev/null`);
    const args = ['certs', 'rotate-ca', profile, '--stolen', '--yes'];
    const broken = await lab.run(args);
    expect(broken, broken.stdout).toMatchObject({ code: 4 });
    expect(broken.stderr).toMatch(/pi2: The file system has become read-only/);
    expect(broken.stderr).toContain(`etcd-wizard certs rotate-ca ${profile} --stolen`);
    const health = await lab.run(['health', profile, '--once', '--json']);
    expect(JSON.parse(health.stdout)).toMatchObject({ state: 'degraded', up: 2 });
    const refused = await lab.run(args);
    expect(refused, refused.stdout).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('Cannot write to /etc/etcd on pi2');
    await lab.host(1).sh('mount -o remount,rw,bind /etc');
    // Any process that has a file of /etc open at this moment makes it busy.
    await expect.poll(() => lab.host(1).exec('umount /etc'), { timeout: 30_000 }).toMatchObject({ code: 0 });
    const finished = await lab.run([...args, '--json']);
    const stdout = expect.stringContaining('"undone":["thief-has-access"]');
    expect(finished, finished.stdout + finished.stderr).toMatchObject({ code: 4, stdout });
  }, 240_000);

  it.each([
    ['a member whose files come from a backup', 0, '', ['replay']],
    ['a host that was away, as a new member', 2, 'rm -rf /var/lib/etcd/*', ['member', 'replace']],
  ])(
    'is given to %s',
    async (_, index, loss, command) => {
      const host = lab.host(index);
      await host.sh(`systemctl stop etcd; rm -rf /etc/etcd; cp -a /root/before /etc/etcd; ${loss}
      systemctl start --no-block etcd`);
      const names = command.length > 1 ? [host.name] : [];
      const back = await lab.run([...command, profile, ...names, '--yes']);
      expect(back, back.stdout + back.stderr).toMatchObject({ code: 0 });
      expect(back.stdout).toContain('it is a previous CA of this cluster');
    },
    120_000,
  );
});
