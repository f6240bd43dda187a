/** Snapshots from a newer etcd than the hosts have, on a fake cluster. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster, START } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const NAMES = ['pi1', 'pi2', 'pi3'] as const;
const RESTORE = 'snapshot restore lab saved.db --over lab --accept-new-host-keys --yes --json';

function install(version: string): void {
  for (const name of NAMES) cluster.installed.set(name, version);
  cluster.refresh();
}
const save = (version: string) => writeFile(join(cluster.path, 'saved.db'), cluster.etcd.formatSnapshot(version));

it.each<[string, () => unknown, string]>([
  ['over a running cluster', () => undefined, ''],
  ['on empty hosts', cluster.wipe, ''],
  ['from another cluster', () => undefined, '--other-cluster'],
])('a snapshot that is too new is refused %s, with nothing changed', async (_, prepare, flags) => {
  await prepare();
  install('3.6.17');
  await save('3.7.0');
  await cluster.expectRun(`${RESTORE} ${flags}`, 1, '"snapshot-too-new"');
  expect(cluster.lastChanges).toBe('');
});

it.each([
  ['3.7.0', '3.7.0', false],
  ['3.6.0', '3.5.33', false],
  ['3.7.0', '3.5.33', true],
])('a snapshot of %s is accepted on etcd %s', async (stored, version, warns) => {
  install(version);
  await save(stored);
  const shown = await cluster.expectRun(`${RESTORE} --dry-run`, 2, []);
  expect(shown.includes('"snapshot-blocks-upgrade"')).toBe(warns);
});

it('an unfinished restore is refused until the hosts have an etcd that can open its data', async () => {
  await save('3.7.0');
  for (const name of NAMES) cluster.failures.set(name, START);
  await cluster.expectRun(RESTORE, 4, []);
  cluster.failures.clear();
  install('3.6.17');
  await cluster.expectRun(RESTORE, 1, '"snapshot-too-new"');
  install('3.7.4');
  await cluster.expectRun(RESTORE, 0, []);
});
