/** What is kept of the hosts of a healthy cluster. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeHost } from '../../src/state/describe-host.ts';
import { type HealthyCluster, LastHealthy } from '../../src/state/last-healthy.ts';
import { factsOf, healthyWorld, NOW, rootFile } from '../plan/fixtures.ts';

const MINUTE = 60_000;

describe('the file', () => {
  let folder: string;
  let path: string;
  const cluster: HealthyCluster = { healthyAt: NOW, members: { pi1: 'https://10.0.11.1:2380' }, hosts: {} };
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'healthy-'));
    path = join(folder, 'last-healthy.json');
  });
  afterEach(() => rm(folder, { recursive: true }));

  it.each([
    ['there is none', undefined],
    ['it is truncated', '{"healthyAt":17'],
    ['a host in it is damaged', JSON.stringify({ ...cluster, hosts: { pi1: { files: [] } } })],
  ])('counts as absent if %s, and is written again', async (_title, content) => {
    if (content !== undefined) await writeFile(path, content);
    const file = new LastHealthy(path);
    expect(await file.read()).toBeUndefined();
    await file.touch(NOW);
    expect(await file.read()).toBeUndefined();
    await file.save(cluster);
    expect(await file.read()).toEqual(cluster);
  });

  it('is written at most every ten minutes while the cluster is only watched', async () => {
    await new LastHealthy(path).save(cluster);
    const at = async () => (JSON.parse(await readFile(path, 'utf8')) as HealthyCluster).healthyAt - NOW;
    await new LastHealthy(path).touch(NOW + 9 * MINUTE);
    expect(await at()).toBe(0);
    const pane = new LastHealthy(path);
    await pane.touch(NOW + 11 * MINUTE);
    await pane.touch(NOW + 12 * MINUTE);
    expect(await at()).toBe(11 * MINUTE);
  });
});

describe('the record of a host', () => {
  it('has its files, settings, versions and addresses', () => {
    const facts = factsOf(healthyWorld(), 'pi1');
    const record = describeHost({ ...facts, openssl: '3.0.15-1', kernel: '6.12.1' }, NOW);
    expect(record.files['/etc/etcd/etcd.conf']).toEqual({
      access: '644 root:root',
      sum: expect.stringMatching(/^[0-9a-f]{16}$/),
    });
    expect(record.settings).toMatchObject({ name: 'pi1', 'client-cert-auth': 'true' });
    expect(record).toMatchObject({ versions: { etcd: '3.5.36', openssl: '3.0.15-1', kernel: '6.12.1' } });
    expect(record.addresses).toEqual([facts.addresses[1]?.address]);
    expect(JSON.stringify(record).length).toBeLessThan(3000);
  });

  it('has neither secrets nor checksums by which a short one could be found', () => {
    const facts = factsOf(healthyWorld(), 'pi1');
    const [process] = facts.etcdProcesses;
    if (process === undefined) throw new Error('no process');
    const path = '/etc/etcd-wizard/vault-login';
    facts.files[path] = { ...rootFile(path), sha256: 'ab'.repeat(32), changedAt: NOW };
    process.environment.ETCD_DISCOVERY_PROXY = 'http://proxy:hunter22@10.0.0.1:3128';
    const record = describeHost(facts, NOW);
    expect(record.files[path]).toEqual({ access: expect.any(String), changedAt: NOW });
    expect(record.settings?.['discovery-proxy']).toContain('10.0.0.1');
    expect(JSON.stringify(record)).not.toContain('hunter22');
    const keys = Object.entries(record.files).filter(([name]) => name.endsWith('-key.pem'));
    expect(keys.length).toBeGreaterThan(0);
    expect(keys.filter(([, { sum }]) => sum !== undefined)).toEqual([]);
  });

  it.each([
    ['its arguments', { argv: ['etcd', '--name=pi1', '--log-level=warn'] }, { name: 'pi1', 'log-level': 'warn' }],
    ['its file', { argv: ['etcd', '--config-file=/etc/a.yml'] }, { name: 'pi1', 'config-file': '/etc/a.yml' }],
    ['a file that was not read', { argv: ['etcd', '--config-file=/etc/b.yml'] }, undefined],
    ['another member', { argv: ['etcd', '--name=other', '--initial-cluster-token=pi1'] }, undefined],
    ['a hidden environment', { argv: ['etcd', '--name=pi1'], isEnvironmentHidden: true }, undefined],
  ])('has the settings of the member only where they are known: %s', (_title, process, expected) => {
    const facts = factsOf(healthyWorld(), 'pi1');
    facts.files['/etc/a.yml'] = { ...rootFile('/etc/a.yml'), content: 'name: pi1\n' };
    facts.etcdProcesses = [{ pid: 1, user: 'etcd', environment: {}, ...process }];
    expect(describeHost(facts, NOW).settings).toEqual(expected);
  });

  it('shows what would take a terminal over', () => {
    const facts = factsOf(healthyWorld(), 'pi1');
    facts.os.name = 'Debian\u001b]0;owned\u0007';
    facts.resolves = { 'pi2\u202e': ['10.0.11.2'] };
    const record = describeHost(facts, NOW);
    expect(record.versions.system).toBe('Debian\\x1b]0;owned\\x07');
    expect(record.names).toEqual({ 'pi2\\u{202e}': ['10.0.11.2'] });
  });

  it('leaves out addresses that change by themselves', () => {
    const facts = factsOf(healthyWorld(), 'pi1');
    const add = (address: string, dynamic = true) => ({ interface: 'eth0', address, dynamic });
    facts.addresses = [add('10.0.11.1'), add('fd00::1', false), add('fd00::a1b2'), add('fe80::1', false), add('::1')];
    expect(describeHost(facts, NOW).addresses).toEqual(['10.0.11.1', 'fd00::1']);
  });
});
