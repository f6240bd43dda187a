/** A running cluster that a home knows: its profile, its CA and its clients are where the command keeps them. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClusterState } from '../../src/state/cluster.ts';
import { TestCluster } from '../health/cluster.ts';
import { leafSpec } from '../pki/certificates.ts';
import { waitFor } from '../setup/process.ts';
import type { Home } from './home.ts';

/** Writes `lab.yaml` into the home and waits until all members serve. @param clients common names */
export async function runningCluster(home: Home, etcd: string, clients: readonly string[]): Promise<TestCluster> {
  const cluster = await TestCluster.create(etcd);
  const hosts = cluster.members.map(
    ({ name, clientPort, peerPort }) =>
      `  - { name: ${name}, zone: z-${name}, address: 127.0.0.1, clientPort: ${clientPort}, peerPort: ${peerPort} }`,
  );
  const named = `certificates: { clients: [${clients.map((commonName) => `{ commonName: ${commonName} }`).join(', ')}] }`;
  await writeFile(
    join(home.path, 'lab.yaml'),
    `schemaVersion: 1\nname: lab\nhosts:\n${hosts.join('\n')}\n${named}\nsnapshots: false\n`,
  );
  const state = new ClusterState(join(home.path, '.local/state/etcd-wizard'), 'lab');
  await state.saveCa('client', { certificatePem: cluster.authority.caPem });
  for (const commonName of clients) {
    const leaf = await cluster.authority.issue({ role: 'client', commonName });
    await state.clients.save({ ...leaf, spec: leafSpec({ ...leaf.spec, id: `client/${commonName}` }) });
  }
  cluster.start(...cluster.members.map(({ name }) => name));
  await waitFor('the cluster serves', async () => (await home.run(['health', './lab.yaml', '--once'])).code === 0);
  return cluster;
}
