/** Whose certificate `doctor --client --fix` hands out where clients are limited, on a fake cluster. */
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { makeAuthority } from '../../health/cluster.ts';
import { ADDRESSES, FakeCluster, PORTS } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'dns'] });
const CLIENTS = '[{ commonName: root }, { commonName: dns, access: [{ prefix: /skydns/, may: read }] }]';

async function forge(commonName: string): Promise<string> {
  const { certificatePem } = await (await makeAuthority()).issue({ role: 'client', commonName });
  const path = join(cluster.path, 'forged.pem');
  await writeFile(path, certificatePem);
  return path;
}

it.each<[string, () => string | Promise<string>, number, string[]]>([
  [
    'a limited client’s certificate gets that client’s files',
    () => cluster.state.clients.paths('dns').cert,
    0,
    ['etcd-lab-dns'],
  ],
  ['root’s certificate gets nothing', () => cluster.state.clients.paths('root').cert, 65, []],
  ['another CA’s certificate for a known name gets nothing', () => forge('dns'), 65, []],
  ['no certificate gets nothing', () => 'lost.pem', 65, []],
])('a program without a key and with %s', async (_, findCertificate, code, written) => {
  await cluster.configure(`certificates: { clients: ${CLIENTS} }`);
  await cluster.expectRun('profile import lab.yaml --yes', 0, []);
  const tls = `${await findCertificate()} lost-key.pem ${cluster.state.clients.paths('dns').ca}`;
  const corefile = `. {\n  etcd {\n    endpoint https://${ADDRESSES.pi1}:${PORTS.client}\n    tls ${tls}\n  }\n}\n`;
  await writeFile(join(cluster.path, 'Corefile'), corefile);
  await cluster.expectRun('doctor --client Corefile --fix --yes', code, []);
  expect((await readdir(cluster.path)).filter((name) => name.startsWith('etcd-'))).toEqual(written);
});
