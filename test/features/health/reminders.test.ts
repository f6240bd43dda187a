/** Where an outdated recovery kit and changed host keys are reported. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const OUTDATED = 'is out of date';

async function exportPack(): Promise<void> {
  await writeFile(join(cluster.path, 'passphrase'), 'correct horse battery\n', { mode: 0o600 });
  await cluster.expectRun('profile export lab pack --with-state --passphrase-file passphrase', 0, []);
}

it('leaves the reminder after an ordinary change to a cluster that serves', async () => {
  await exportPack();
  expect(await cluster.expectRun('certs renew lab --all --yes', 0, 'renewed')).not.toContain(OUTDATED);
  await cluster.expectRun('health lab', 0, OUTDATED);
  expect(await cluster.show('doctor lab --json')).not.toContain(OUTDATED);
  await cluster.etcd.stop();
  expect(await cluster.expectRun('health lab', 1, 'no quorum')).not.toContain(OUTDATED);
});

variant('reminds the user once a CA rotation has ended', async () => {
  await exportPack();
  expect(await cluster.expectRun('certs rotate-ca lab --yes', 0, 'phase 1 of 3')).not.toContain(OUTDATED);
  await cluster.expectRun('certs rotate-ca lab --all-phases --yes', 0, OUTDATED);
});

it('reports the changed host keys of all hosts in one warning, with the next step', async () => {
  const path = join(cluster.path, '.local/state/etcd-wizard/known_hosts');
  const otherKey = ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 }).public.trim();
  await writeFile(path, (await readFile(path, 'utf8')).replaceAll(/ecdsa-\S+ \S+/g, otherKey));
  await cluster.etcd.stop();
  const { remarks } = JSON.parse((await cluster.run(['health', 'lab', '--json'])).stdout);
  expect(remarks).toEqual([expect.stringMatching(/^The host keys for pi1, pi2,? and pi3 .* etcd-wizard doctor lab$/)]);
});
