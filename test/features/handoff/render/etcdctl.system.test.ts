/** etcdctl's settings, taken by real shells and a real etcdctl that asks a real cluster. */
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderEtcdctlEnvironment, renderProfileScript } from '../../../../src/features/handoff/render/etcdctl.ts';
import { TestCluster } from '../../../health/cluster.ts';
import { findEtcd } from '../../../setup/etcd.ts';
import { run, waitFor } from '../../../setup/process.ts';

const binaries = await findEtcd('3.4');
const newer = await findEtcd('3.5');
const shells = [
  ['sh', ['sh']],
  ['bash', ['bash']],
  ['busybox', ['busybox', 'sh']],
] as const;

describe.skipIf(binaries === undefined)('etcdctl with the printed settings', () => {
  let cluster: TestCluster;
  let folder: string;
  /** A name that a shell would take apart. */
  let files: { ca: string; cert: string; key: string };
  let endpoints: string[];

  beforeAll(async () => {
    cluster = await TestCluster.create(binaries?.etcd ?? '');
    cluster.start('m1', 'm2', 'm3');
    folder = await mkdtemp(join(tmpdir(), "etcd-wizard it's $HOME "));
    files = { ca: join(folder, 'ca.pem'), cert: join(folder, 'client.pem'), key: join(folder, 'client-key.pem') };
    for (const path of Object.values(files)) await copyFile(join(cluster.folder, path.slice(folder.length + 1)), path);
    endpoints = cluster.members.map(({ clientUrl }) => clientUrl);
    await waitFor('the cluster serves', async () => (await sh('etcdctl endpoint health')).code === 0);
  }, 60_000);
  afterAll(async () => {
    await cluster?.remove();
    await rm(folder, { recursive: true, force: true });
  });

  const path = (etcdctl = binaries?.etcdctl ?? '') => `${dirname(etcdctl)}:${process.env.PATH}`;
  const sh = (line: string, [shell, ...args]: readonly string[] = ['sh'], etcdctl?: string) =>
    run(shell ?? 'sh', [...args, '-c', `${renderEtcdctlEnvironment({ endpoints }, files)}\n${line}`], {
      env: { PATH: path(etcdctl) },
    });

  it.each(shells)('prints its status as a table, and reads and writes plain values, in %s', async (_, shell) => {
    const status = await sh('etcdctl endpoint status', shell);
    expect(status.stdout, status.stderr).toMatch(/^\+-+\+/);
    for (const url of endpoints) expect(status.stdout).toContain(url);
    expect((await sh('etcdctl put "a key" "endpoint health"', shell)).stdout).toBe('OK\n');
    expect((await sh('etcdctl get "a key" --print-value-only', shell)).stdout).toBe('endpoint health\n');
    const json = await sh('etcdctl member list -w json', shell);
    expect(JSON.parse(json.stdout).members).toHaveLength(3);
  });

  it.skipIf(newer === undefined)('works in version 3.5, too', async () => {
    const status = await sh('etcdctl member list', ['sh'], newer?.etcdctl);
    expect(status.stdout, status.stderr).toMatch(/^\+-+\+/);
    expect((await sh('etcdctl get "a key"', ['sh'], newer?.etcdctl)).code).toBe(0);
  });

  describe('the script for /etc/profile.d', () => {
    const user = userInfo().username;
    /** As on a host, but below the test's own folder. */
    const scriptWith = (own: typeof files) =>
      renderProfileScript('homelab', { endpoints, version: '3.4.23' }, own).replace('"/etc/', `"$ROOT/etc/`);
    const login = async (own: typeof files, line: string, [shell, ...args]: readonly string[]) => {
      const script = join(folder, 'etcdctl.sh');
      await writeFile(script, scriptWith(own));
      return run(shell ?? 'sh', [...args, '-c', `set -u; . "$1" && ${line}`, 'sh', script], {
        env: { PATH: path(), ROOT: folder },
      });
    };

    it.each(shells)('uses the user’s own certificate, else the host’s, else sets nothing (%s)', async (_, shell) => {
      const before = await login(files, 'echo "$ETCDCTL_KEY" && etcdctl endpoint health', shell);
      expect(before.stdout, before.stderr).toContain(`${files.key}\n`);
      expect(before.code).toBe(0);
      const bundle = join(folder, 'etc/etcd-wizard/homelab', user);
      await mkdir(bundle, { recursive: true });
      for (const [from, to] of [
        [files.ca, 'ca.pem'],
        [files.cert, 'client.pem'],
        [files.key, 'client-key.pem'],
      ] as const)
        await copyFile(from, join(bundle, to));
      const own = await login(files, 'echo "$ETCDCTL_KEY" && etcdctl endpoint health', shell);
      expect(own.stdout, own.stderr).toContain(`${bundle}/client-key.pem\n`);
      expect(own.code).toBe(0);
      await rm(bundle, { recursive: true });
      const nobody = await login({ ...files, key: '/nonexistent/key.pem' }, 'set', shell);
      expect(nobody.stdout).not.toMatch(/^(ETCDCTL_|etcd_wizard)/m);
    });
  });
});
