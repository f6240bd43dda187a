/** `handoff` as it is typed: what goes to standard output, what is said beside it, and that the files are really dialled with. */
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { TestCluster } from '../../health/cluster.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { run } from '../../setup/process.ts';
import { Home } from '../../support/home.ts';
import { runningCluster } from '../../support/running-cluster.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);
const binaries = await findEtcd('3.5');

describe.skipIf(binaries === undefined)('handoff of a running cluster', () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await runningCluster(home, binaries?.etcd ?? '', ['root', 'k3s']);
  }, 90_000);
  afterAll(async () => await cluster?.remove());

  const handoff = (...args: string[]) => home.run(['handoff', ...args]);

  it('prints shell lines with which etcdctl reaches all members, before any export', async () => {
    const { code, stdout, stderr } = await handoff('etcdctl', './lab.yaml');
    expect(code, stderr).toBe(0);
    expect(stderr).toContain('Checked from this computer: 3 of 3 endpoints respond using these files (client root).');
    const line = `eval "$1"; etcdctl endpoint health`;
    const health = await run('sh', ['-c', line, 'sh', stdout], {
      env: { PATH: `${dirname(binaries?.etcdctl ?? '')}:${process.env.PATH}` },
    });
    expect(health.stdout.match(/\| +true \|/g), `${health.stdout}${health.stderr}`).toHaveLength(3);
  });

  it('prints and verifies the files of an exported bundle for etcdctl', async () => {
    expect((await home.run(['certs', 'export', './lab.yaml', '--client', 'root', '--out', 'a b'])).code).toBe(0);
    const good = await handoff('etcdctl', './lab.yaml', '--bundle', 'a b', '--format', 'flags');
    expect(good.stdout).toContain(`'${at('a b/root-key.pem')}'`);
    expect(good.stderr).toContain('Checked from this computer: 3 of 3');
    const shell = `etcdctl() { ETCDCTL_API=3 command etcdctl "$@"; }; ${good.stdout.trim()} endpoint health 2>&1`;
    const env = { PATH: `${dirname(binaries?.etcdctl ?? '')}:${process.env.PATH}` };
    const health = await run('sh', ['-c', shell], { env });
    expect(health.stdout.match(/is healthy|\| +true \|/g), health.stdout).toHaveLength(3);
    // The key of another client beside it: found out before anything is dialled.
    await mkdir(at('mixed'));
    await copyFile(at('a b/ca.pem'), at('mixed/ca.pem'));
    await copyFile(at('a b/root.pem'), at('mixed/root.pem'));
    expect((await home.run(['certs', 'export', './lab.yaml', '--client', 'k3s', '--out', 'other'])).code).toBe(0);
    await copyFile(at('other/k3s-key.pem'), at('mixed/root-key.pem'));
    const mixed = await handoff('etcdctl', './lab.yaml', '--bundle', 'mixed');
    expect(mixed.code).toBe(65);
    expect(mixed.stderr).toContain('does not match the certificate');
    const empty = await handoff('etcdctl', './lab.yaml', '--bundle', 'nowhere');
    expect(empty).toMatchObject({ code: 0 });
    expect(empty.stderr).toContain('Not checked');
    expect(empty.stderr).toContain('etcd-wizard certs export ./lab.yaml --client root --out nowhere');
  });

  it('prints only kubeadm’s configuration to standard output, and warns about an old etcd version', async () => {
    const { stdout, stderr } = await handoff('kubeadm', './lab.yaml');
    expect(parse(stdout).etcd.external.endpoints).toEqual(cluster.members.map(({ clientUrl }) => clientUrl));
    expect(stderr).toMatch(/etcd 3\.5\.\d+ is too old|This cluster runs 3\.5\.\d+, which is new enough/);
    expect(stderr).toContain('etcd-wizard handoff kubeadm ./lab.yaml --hosts m1,m2,m3');
    expect(parse((await handoff('kubeadm', './lab.yaml', '--format', 'v1beta3')).stdout).apiVersion).toBe(
      'kubeadm.k8s.io/v1beta3',
    );
  });

  it('prints the configuration while a member is down, and names that member', async () => {
    await cluster.stop('m3');
    const { code, stdout, stderr } = await handoff('prometheus', './lab.yaml', '--client', 'root');
    expect(code).toBe(0);
    expect(parse(stdout).scrape_configs[0].static_configs).toHaveLength(3);
    expect(stderr).toContain('Checked from this computer: 2 of 3 endpoints respond using these files');
    expect(stderr).toMatch(/ {2}m3: .*refused/);
    expect((await handoff('prometheus', './lab.yaml', '--no-check')).stderr).not.toContain('hecked');
  });
});

describe('handoff before the cluster exists', () => {
  beforeAll(async () => {
    const host = '{ name: pi1, address: 10.0.11.1, dnsNames: [etcd.az1.home] }';
    const sans = 'certificates: { extraSans: [etcd.home, "*.k8s.home", 10.0.11.100] }';
    await writeFile(at('named.yaml'), `schemaVersion: 1\nname: named\nhosts: [${host}]\n${sans}\n`);
    const pods = 'topology: stacked\netcd: { version: "3.5.24", token: token-1 }';
    await writeFile(at('pods.yaml'), `schemaVersion: 1\nname: pods\nhosts: [${host}]\n${pods}\n`);
    await writeFile(at('plain.yaml'), 'schemaVersion: 1\nname: plain\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n');
  });

  it.each([
    [['k3s', './named.yaml', '--install', '--yes'], 65, 'lists no k3s hosts'],
    [['etcdctl', './named.yaml', '--user', 'pi'], 64, '--install'],
    [['etcdctl', './named.yaml', '--install', '--user', '-rf'], 64, 'valid username'],
    [['etcdctl', './named.yaml', '--install', '--user', 'root'], 64, 'needs no bundle'],
    [['etcdctl', './named.yaml', '--client', 'nobody'], 65, 'has no client "nobody"'],
    [['kubeadm', './named.yaml', '--member', 'pi1'], 1, 'not static pods'],
    [['kubeadm', './pods.yaml', '--member', 'pi9'], 64, 'Its members: pi1'],
    [['kubeadm', './pods.yaml', '--member', 'pi1', '--install'], 64, 'Pass only one of them'],
    [['dns', './named.yaml', '--remove'], 64, '--install-hosts'],
    [['dns', './named.yaml', '--format', 'djbdns'], 64, '--format is "djbdns": expected one of hosts'],
    [['caddy', './named.yaml'], 64, 'caddy'],
  ])('refuses %j with exit code %d', async (args, code, words) => {
    const result = await home.run(['handoff', ...args]);
    expect(result.code).toBe(code);
    expect(result.stderr).toContain(words);
  });
});
