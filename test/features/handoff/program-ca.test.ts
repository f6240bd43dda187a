/** The CA files that programs get if an intermediate CA signs for the cluster, on a fake cluster. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { caExtensions, DAY, makeCertificate } from '../../pki/certificates.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const at = (name: string) => join(cluster.path, name);
const run = (line: string, ...parts: string[]) => cluster.expectRun(`${line} --yes --accept-new-host-keys`, 0, parts);
const read = (path: string) => cluster.hosts.pi1.files.get(path)?.text ?? '';
const listRoots = (pem: string) => inspectCertificates(pem).flatMap((each) => (each.selfSigned ? each.commonName : []));
const PATRONI_CA = '/etc/patroni/etcd-lab/ca.pem';
const MEMBERS_CA = '/etc/etcd/ssl/ca.pem';

beforeAll(async () => {
  const root = await makeCertificate({
    name: 'Home Root',
    extensions: caExtensions(),
    notBefore: Date.now() - DAY,
    notAfter: Date.now() + 9000 * DAY,
  });
  await writeFile(at('root.pem'), root.pem);
  await writeFile(at('root-key.pem'), root.key.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  const existing = { certFile: at('root.pem'), keyFile: at('root-key.pem'), intermediate: true };
  await cluster.configure(JSON.stringify({ ca: { source: 'existing', existing } }));
  await run('replay lab');
  await cluster.checkpoint();
});

it('gives the root to Patroni and says so, but not to K3s or the members', async () => {
  await run('handoff patroni lab --hosts pi1 --no-check --json', '"client-trusts-root"');
  expect(await run('handoff k3s lab --hosts pi1 --no-check --json')).not.toContain('client-trusts-root');
  const paths = [PATRONI_CA, '/etc/rancher/k3s/etcd/ca.pem', MEMBERS_CA];
  expect(paths.map((path) => listRoots(read(path)))).toEqual([['Home Root'], [], []]);
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
});

variant('replaces the root in Patroni’s file with the CA', async () => {
  await run('handoff patroni lab --hosts pi1 --no-check');
  await run('certs rotate-ca lab --to self-signed');
  expect(listRoots(read(PATRONI_CA))).toContain('Home Root');
  for (const _phase of [2, 3]) await run('certs rotate-ca lab');
  expect(read(PATRONI_CA)).toBe(read(MEMBERS_CA));
});

it('refuses a CA file on a host that has only the root, which another etcd may use', async () => {
  const path = '/etc/etcd-clients/lab-root/ca.pem';
  const command = 'handoff program lab --client root --host pi1';
  cluster.hosts.pi1.files.set(path, { text: await readFile(at('root.pem'), 'utf8'), mode: '0644' });
  await cluster.expectRun(`${command} --yes`, 1, 'belongs to a different CA');
  cluster.hosts.pi1.files.set(path, { text: read(MEMBERS_CA), mode: '0644' });
  await run(command, '"Home Root"');
  expect(listRoots(read(path))).toEqual(['Home Root']);
});

it('adds the root to an export of 1.4.0 without --force', async () => {
  await mkdir(at('old'));
  await writeFile(at('old/ca.pem'), read(MEMBERS_CA));
  await cluster.expectRun('certs export lab --client root --out old', 0, '"Home Root"');
  expect(listRoots(await readFile(at('old/ca.pem'), 'utf8'))).toEqual(['Home Root']);
});

it('tests the files on a host with curl, and with etcdctl once a client is limited', async () => {
  await run('handoff program lab --client first --host pi1', 'curl --cacert');
  const limited = await run(
    'handoff program lab --client second --prefix /second/ --host pi1',
    'etcdctl endpoint health',
  );
  expect(limited).not.toContain('curl --cacert');
});
