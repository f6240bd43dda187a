/** What real members make of the list of revoked certificates. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { writeCrl } from '../../src/pki/crl-writer.ts';
import { toPem } from '../../src/pki/pem.ts';
import { credentialsOf, TestCluster } from '../health/cluster.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';

const versions: EtcdVersion[] = ['3.4', '3.5', '3.6'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, await findEtcd(version)] as const)),
);
const LIST = 'revoked.crl';
const serialOf = (pem = '') => inspectCertificate(pem).serial;

describe.each(versions)('a revocation list and etcd %s', (version) => {
  const binary = binaries.get(version)?.etcd;
  let cluster: TestCluster | undefined;
  afterEach(() => cluster?.remove());

  it.skipIf(binary === undefined)('refuse the listed certificates, and all clients once the list is gone', async () => {
    cluster = await TestCluster.create(binary ?? '', 1, [`--client-crl-file=${LIST}`, `--peer-crl-file=${LIST}`]);
    const { authority, credentials, folder, members } = cluster;
    const lost = credentialsOf(authority.caPem, await authority.issue({ role: 'client', commonName: 'laptop' }));
    const isLetIn = async (by: typeof lost) => {
      const client = new EndpointClient(members[0]?.clientUrl ?? '', by);
      return client
        .members()
        .then(() => true)
        .catch(() => false)
        .finally(() => client.close());
    };
    const path = join(folder, LIST);
    // The empty list is dated 1970: no release asks how old it is.
    await writeFile(path, writeCrl('test', []));
    cluster.start('m1');
    const wait = { signal: new AbortController().signal, timeoutMs: 20_000, emit: () => undefined };
    await waitForQuorum({ members, credentials }, wait);
    expect(await isLetIn(lost)).toBe(true);
    const revoked = [{ serial: serialOf(lost.certPem), at: Date.now() }];
    await writeFile(path, writeCrl('test', revoked));
    expect([await isLetIn(lost), await isLetIn(credentials)]).toEqual([false, true]);
    await writeFile(path, toPem('X509 CRL', await readFile(path)));
    expect([await isLetIn(lost), await isLetIn(credentials)], 'as PEM, until 3.5').toEqual([false, version !== '3.6']);
    await rm(path);
    expect(await isLetIn(credentials)).toBe(false);
  });
});
