/** Clients that may use only some keys, in the life of a cluster. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { SAVE_SCRIPT } from '../../src/features/snapshots/schedule/plan.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { expectNothingToDo } from './outcome.ts';
import { askEtcd } from './while-writing.ts';

/** Has the host save its data with its own certificate. */
const SAVE = `${SAVE_SCRIPT} now`;

describe('a cluster with limited clients', () => {
  let lab: Lab;
  let snapshot: string;
  /** Changes the saved profile. */
  const limit = async (access?: object[]) => {
    const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
    const clients = [{ commonName: 'root' }, { commonName: 'k3s', ...(access && { access }) }];
    await writeFile(path, stringify({ ...parse(await readFile(path, 'utf8')), certificates: { clients } }));
  };
  const run = async (...args: string[]): Promise<string> => {
    const result = await lab.run(args);
    expect(result, `${args.join(' ')}: ${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const save = async (): Promise<string> => {
    const events = await run('snapshot', 'save', 'homelab', '--to', 'backups', '--json');
    return events.split('\n').flatMap((line) => (line.includes('"file"') ? JSON.parse(line).file : []))[0];
  };
  /** As the client k3s, from a member's host. */
  const asK3s = (command: string, input?: string) =>
    lab.host(0).exec(
      `ETCDCTL_API=3 etcdctl --cacert=/etc/etcd/ssl/ca.pem --cert=/root/k3s.pem --key=/root/k3s-key.pem \\
--endpoints=https://${MEMBER_NET}.11:2379 ${command}`,
      { input },
    );
  const expectLimits = async () => {
    for (const command of ['get --prefix /bootstrap', 'put /registry/pods/a b', 'endpoint status'])
      expect(await asK3s(command), command).toMatchObject({ code: 0 });
    // As kube-apiserver's compactor writes.
    const txn = await asK3s(
      'txn',
      'version("compact_rev_key") = "0"\n\nput compact_rev_key 1\n\nget compact_rev_key\n\n',
    );
    expect(txn, txn.stderr).toMatchObject({ code: 0 });
    for (const command of ['get /service/a', 'get --prefix ""', 'put other b', 'user list', 'snapshot save /tmp/a.db'])
      expect((await asK3s(command)).stderr, command).toMatch(/permission denied/);
  };
  /** What documentation names for K3s. */
  const K3S = ['/registry/', '/bootstrap', 'compact_rev_key'].map((prefix) => ({ prefix, may: 'write' }));

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3'], etcd: 'present' });
    const path = await lab.controller.profile({
      hosts: lab.hosts.slice(0, 2).map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } })),
      certificates: { clients: [{ commonName: 'root' }, { commonName: 'k3s' }] },
      snapshots: {},
    });
    await run('profile', 'import', path, '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'k3s', '--out', 'k3s');
    for (const name of ['k3s.pem', 'k3s-key.pem'])
      await lab.host(0).write(`/root/${name}`, (await lab.controller.exec('cat', [`k3s/${name}`])).stdout);
    expect(await asK3s('put /service/a b')).toMatchObject({ code: 0 });
    snapshot = await save();
  });
  afterAll(async () => await lab?.stop());

  it('limits them, and everything of its own goes on', async () => {
    await limit(K3S);
    expect(await run('replay', 'homelab', '--yes')).toContain('k3s can');
    await expectLimits();
    await expectNothingToDo(lab, 'homelab', '--yes');
    await run('health', 'homelab', '--once');
    await run('defrag', 'homelab', '--yes');
    await run('doctor', 'homelab');
    await run('certs', 'renew', 'homelab', '--all', '--yes');
    expect(await lab.host(1).exec(SAVE)).toMatchObject({ code: 0 });
    await expectLimits();
  });

  it('reports limits that are switched off in the cluster, and switches them on again', async () => {
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root', '--force');
    await askEtcd(lab, 'auth', 'disable');
    expect(await lab.run(['health', 'homelab', '--once'])).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(/access limits are disabled.*etcd-wizard replay homelab/s),
    });
    await run('replay', 'homelab', '--yes');
    await expectLimits();
  });

  it('gives a new member its user', async () => {
    await run('member', 'add', 'homelab', 'pi3', '--address', `pi@${lab.host(2).address}`, '--yes');
    expect(await lab.host(2).exec(SAVE)).toMatchObject({ code: 0 });
    await expectNothingToDo(lab, 'homelab', '--yes');
    await expectLimits();
  });

  it('limits them again after a snapshot without users', async () => {
    await run('snapshot', 'restore', 'homelab', snapshot, '--over', 'homelab', '--yes');
    await expectLimits();
  });

  it('lets them do everything when the profile limits none, also after a snapshot with limits', async () => {
    const saved = await save();
    await limit();
    await run('replay', 'homelab', '--yes');
    expect((await asK3s('get --print-value-only /service/a')).stdout).toBe('b\n');
    await expectNothingToDo(lab, 'homelab', '--yes');
    // It brings the limits of before.
    await run('snapshot', 'restore', 'homelab', saved, '--over', 'homelab', '--yes');
    expect((await asK3s('get --print-value-only /service/a')).stdout).toBe('b\n');
  });
});
