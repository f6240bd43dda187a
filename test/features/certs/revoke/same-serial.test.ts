/** An external CA may number its certificates so that one has its own serial number. The hosts and etcd are fakes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect } from 'vitest';
import { inspectCertificate } from '../../../../src/pki/certificate.ts';
import { parseCrl } from '../../../../src/pki/crl.ts';
import { basicConstraints, extendedKeyUsage, keyUsage, subjectAltName } from '../../../../src/pki/extension-builder.ts';
import { OID } from '../../../../src/pki/oids.ts';
import { caExtensions, DAY, makeCertificate } from '../../../pki/certificates.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';
import { installKubelet } from '../../../support/fake-kubelet.ts';
import { VERSION } from '../../../support/fake-scripts.ts';
import { variant } from '../../../support/variants.ts';

const cluster = new FakeCluster('empty');
const API_SERVER = '/etc/kubernetes/pki/apiserver-etcd-client';
const SERIAL = Buffer.of(0x10, 0);
const dates = { notBefore: Date.now() - DAY, notAfter: Date.now() + 3000 * DAY };
const root = await makeCertificate({ name: 'Root', extensions: caExtensions(), ...dates });
const ca = await makeCertificate({ name: 'Lab', issuer: root, serial: SERIAL, extensions: caExtensions(), ...dates });

const run = (line: string, code: number, ...parts: string[]) =>
  cluster.expectRun(`${line} --accept-new-host-keys --yes --json`, code, parts);
const listRevoked = () => {
  const [, list] = [...cluster.hosts.pi3.files].find(([path]) => path.endsWith('.crl')) ?? [];
  return parseCrl(list?.bytes ?? Buffer.of())?.serials;
};

async function sign(): Promise<void> {
  for (const { spec, publicKey } of Object.values(await cluster.state.requests.read())) {
    const usages = extendedKeyUsage(OID.serverAuth, OID.clientAuth);
    const extensions = [basicConstraints(false), keyUsage('digitalSignature'), usages];
    if (spec.role !== 'client') extensions.push(subjectAltName(spec.dnsNames, spec.ipAddresses));
    const fields = { name: spec.commonName, issuer: ca, spki: Buffer.from(publicKey, 'base64'), extensions, ...dates };
    const { pem } = await makeCertificate({ ...fields, ...(spec.commonName === 'laptop' && { serial: SERIAL }) });
    await cluster.state.requests.add('signed.pem', Buffer.from(pem));
  }
}

beforeAll(async () => {
  const certFile = join(cluster.path, 'ca.pem');
  await writeFile(certFile, ca.pem);
  const sections = {
    topology: 'stacked',
    etcd: { version: VERSION },
    ca: { source: 'existing', existing: { certFile } },
    certificates: { clients: [{ commonName: 'root' }, { commonName: 'laptop' }] },
  };
  await cluster.configure(JSON.stringify(sections));
  for (const { files } of Object.values(cluster.hosts)) installKubelet(files);
  cluster.refresh();
  await run('replay lab', 4);
  await sign();
  await run('replay lab', 0);
  await cluster.checkpoint();
});

variant('does not list a client that has the serial number of its CA, and says so each time', async () => {
  await run('certs revoke lab laptop --remove', 4, '"revocation-spared"');
  await run('certs revoke lab laptop', 4, '"revocation-spared"');
  await run('replay lab', 4, '"revocation-spared"');
  expect(listRevoked()).toEqual([]);
});

variant('lists a certificate that a staying host has only once its successor is signed', async () => {
  for (const path of [`${API_SERVER}.crt`, `${API_SERVER}.key`])
    cluster.hosts.pi2.files.set(path, cluster.hosts.pi1.files.get(path) ?? expect.fail(path));
  cluster.refresh();
  const { serial } = inspectCertificate(cluster.hosts.pi2.files.get(`${API_SERVER}.crt`)?.text ?? '');
  await run('member remove lab pi1', 4, '"revocation-unfinished"');
  await run('replay lab', 4);
  expect(listRevoked()).not.toContain(serial);
  await sign();
  await run('replay lab', 0);
  expect(listRevoked()).toContain(serial);
});
