/** A client whose laptop was lost, on real hosts: none of them lets its files in any more, whatever becomes of the members. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import { expectAllWell } from './all-well.ts';
import { actionsOf, expectNamed, runUntil } from './interruption.ts';
import { Lab } from './lab.ts';

const ALL = ['pi1', 'pi2', 'pi3'];

describe('a revoked client', () => {
  let lab: Lab;

  async function run(...args: string[]): Promise<string> {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  }
  const exportTo = (client: string, out: string) => run('certs', 'export', 'homelab', '--client', client, '--out', out);

  /** Members that answer a client with the files of this folder. */
  async function listAccepting(folder: string, client = 'laptop'): Promise<string[]> {
    const { etcdctl } = await etcdBinaries('3.5');
    const tls = [`--cacert=${folder}/ca.pem`, `--cert=${folder}/${client}.pem`, `--key=${folder}/${client}-key.pem`];
    const answers = lab.hosts.map(async ({ name, address }) => {
      const args = ['--command-timeout=3s', `--endpoints=https://${address}:2379`, ...tls, 'get', 'x'];
      return (await lab.controller.exec(etcdctl, args)).code === 0 ? [name] : [];
    });
    return (await Promise.all(answers)).flat();
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    const clients = [{ commonName: 'root' }, { commonName: 'laptop' }];
    await run('profile', 'import', await lab.controller.profile({ certificates: { clients } }), '--yes');
    await run('replay', 'homelab', '--yes');
    await exportTo('laptop', 'lost');
    // Copies of a renewed certificate stay valid, and a thief may have the older one.
    await run('certs', 'renew', 'homelab', '--all', '--yes');
    await exportTo('laptop', 'lost-later');
  });
  afterAll(async () => await lab?.stop());

  it('is refused by every member with all certificates that it had, also after an interruption', async () => {
    expect([await listAccepting('lost'), await listAccepting('lost-later')]).toEqual([ALL, ALL]);
    const command = ['certs', 'revoke', 'homelab', 'laptop'];
    const declined = await lab.run([...command, '--dry-run']);
    expect(declined, declined.stderr).toMatchObject({ code: 2 });
    expect(declined.stdout).toContain('reject the revoked certificates of laptop');
    expect((await lab.run(['plan', 'homelab'])).code, 'nothing is revoked yet').toBe(0);
    // The client's new certificate, the first member's files and its restart.
    const cut = await runUntil(lab.controller, [...command, '--yes', '--json'], 6, 'SIGKILL');
    expect(actionsOf(cut).at(-1)).toMatchObject({ kind: 'restart', state: 'done' });
    expect(await listAccepting('lost')).toHaveLength(2);
    const listed = await lab.run(['certs', 'list', 'homelab']);
    expect(listed.code).toBe(2);
    expect(listed.stdout).toContain(`still accepted by ${(await listAccepting('lost')).join(', ')}`);
    await expectNamed(lab, 'homelab', command.join(' '));
    expect(await run(...command, '--yes')).toContain('Now refused: ');
    expect([await listAccepting('lost'), await listAccepting('lost-later')]).toEqual([[], []]);
    await exportTo('laptop', 'found');
    expect(await listAccepting('found')).toEqual(ALL);
    expect(await run('certs', 'list', 'homelab')).toMatch(/laptop .* revoked +\S*\/lost\n/);
    // The members' logs are full of the lost laptop's attempts by now.
    await listAccepting('lost');
    await expectAllWell(lab, 'homelab');
  }, 300_000);

  it('stays out when the one certificate is revoked by which the members are reached', async () => {
    await exportTo('root', 'old-root');
    await lab.controller.exec('sh', ['-c', 'umask 077; echo correct horse >passphrase']);
    await run('profile', 'export', 'homelab', '--with-state', '--passphrase-file', 'passphrase');
    expect(await run('certs', 'revoke', 'homelab', 'root', '--yes')).toMatch(
      /Now refused: .*The export from .* is out of date/s,
    );
    expect([await listAccepting('old-root', 'root'), await listAccepting('lost')]).toEqual([[], []]);
    await run('plan', 'homelab');
  }, 120_000);

  it('is replaced on a computer that has it from an older pack', async () => {
    const other = await lab.newController('older');
    const [pack = '', passphrase = ''] = ['homelab.etcd-wizard', 'passphrase'].map((name) =>
      join(lab.controller.home, name),
    );
    await other.run(['profile', 'import', pack, '--passphrase-file', passphrase, '--yes']);
    const exported = await other.run(['certs', 'export', 'homelab', '--client', 'root', '--out', 'root']);
    expect(exported.stderr).toContain('may have been revoked since');
    expect(await other.run(['plan', 'homelab'])).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('it is revoked'),
    });
    const replay = await other.run(['replay', 'homelab', '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    expect(await listAccepting('old-root', 'root')).toEqual([]);
  }, 120_000);

  it('keeps nobody else out once a replay has put back a list that was deleted everywhere', async () => {
    await Promise.all(lab.hosts.map((host) => host.sh('rm /etc/etcd/revoked.crl')));
    expect(await listAccepting('found')).toEqual([]);
    const { stdout } = await lab.run(['doctor', 'homelab', '--verbose']);
    expect(stdout).toContain('The revocation list cannot be read');
    await run('replay', 'homelab', '--yes');
    expect([await listAccepting('lost'), await listAccepting('found')]).toEqual([[], ALL]);
  }, 120_000);

  it('stays out after a power cut, and of a member that is replaced', async () => {
    await lab.powerCut();
    await lab.boot();
    const isWell = async () => (await lab.run(['health', 'homelab', '--once'])).code === 0;
    await waitFor('all members', isWell, 90_000, 1000);
    await lab.host(2).sh('systemctl stop etcd; rm -rf /etc/etcd /var/lib/etcd/*');
    await run('member', 'replace', 'homelab', 'pi3', '--yes');
    expect([await listAccepting('lost'), await listAccepting('found')]).toEqual([[], ALL]);
  }, 300_000);

  it('stays out of a restored cluster, also if a client has added an entry that no CRL can hold', async () => {
    const { etcdctl } = await etcdBinaries('3.5');
    const tls = ['--cacert=found/ca.pem', '--cert=found/laptop.pem', '--key=found/laptop-key.pem'];
    const accessKey = (verb: string, argument: string) =>
      lab.controller.exec(etcdctl, [
        `--endpoints=https://${lab.host(0).address}:2379`,
        ...tls,
        verb,
        'etcd-wizard/revoked',
        argument,
      ]);
    const [entry] = JSON.parse((await accessKey('get', '--print-value-only')).stdout);
    expect((await accessKey('put', JSON.stringify([{ ...entry, serial: '0000AB', at: entry.at * 1000 }]))).code).toBe(
      0,
    );
    await run('snapshot', 'save', 'homelab', '--to', 'saved');
    const [file = ''] = await readdir(join(lab.controller.home, 'saved'));
    await run('snapshot', 'restore', 'homelab', `saved/${file}`, '--over', 'homelab', '--yes');
    expect([await listAccepting('lost'), await listAccepting('found')]).toEqual([[], ALL]);
  }, 300_000);

  it('stays out when another computer goes on without records', async () => {
    const other = await lab.newController('other');
    const recovered = await other.run(['profile', 'recover', 'pi@10.77.0.11', '--accept-new-host-keys']);
    expect(recovered, recovered.stdout + recovered.stderr).toMatchObject({ code: 0 });
    const replay = await other.run(['replay', 'homelab', '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    expect([await listAccepting('lost'), await listAccepting('found')]).toEqual([[], ALL]);
  }, 300_000);
});
