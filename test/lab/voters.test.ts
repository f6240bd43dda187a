/** A cluster with data and a history keeps its voters through an upgrade and three restarts. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { findNewestPatch } from '../../src/etcd/release-table.ts';
import { findEtcd } from '../setup/etcd.ts';
import { Cluster, type History } from './voters.ts';

const binaries = await Promise.all((['3.5-latest', '3.6', '3.7'] as const).map(findEtcd));

type Route = 'upgrade' | 'replay';

const ROWS: [history: History, from: string, to: string[], route: Route][] = [
  ['grown from one', '3.4', ['3.5', '3.6'], 'upgrade'],
  ['grown from one', '3.5', ['3.6'], 'replay'],
  ['grown from one', '3.6', ['3.7'], 'upgrade'],
  ['with a replaced member', '3.4', ['3.5', '3.6'], 'upgrade'],
  ['with a replaced member', '3.5', ['3.6'], 'upgrade'],
  ['with a replaced member', '3.6', ['3.7'], 'replay'],
  ['with a removed member', '3.4', ['3.5', '3.6'], 'upgrade'],
  ['with a removed member', '3.5', ['3.6'], 'upgrade'],
  ['with a removed member', '3.6', ['3.7'], 'upgrade'],
  ['restored', '3.4', ['3.5', '3.6'], 'upgrade'],
  ['restored', '3.5', ['3.6'], 'upgrade'],
  ['restored', '3.6', ['3.7'], 'replay'],
];

/** Either route saves the data first. */
async function changeVersion(cluster: Cluster, minor: string, route: Route): Promise<void> {
  const version = findNewestPatch(minor);
  if (route === 'replay') {
    const path = join(cluster.lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
    const profile = await readFile(path, 'utf8');
    await writeFile(path, profile.replaceAll(/\b3\.\d\.\d+\b|(?<=v)3\.\d\.\d+/g, `${version}`));
  }
  await cluster.save(route === 'replay' ? 'replay homelab' : `upgrade homelab --to ${version}`);
  await cluster.waitForVersion(minor);
}

// In CI, a release that could not be built must fail a test.
describe.skipIf(binaries.includes(undefined) && !process.env.CI)('the voters', { timeout: 900_000 }, () => {
  it.each(ROWS)('stay in a cluster %s that is upgraded from %s', async (history, from, to, route) => {
    const cluster = await Cluster.build(from, history);
    for (const minor of to) await changeVersion(cluster, minor, route);
    // The wizard has no chance to step in between these two.
    await cluster.cutPower();
    await cluster.cutPower();
    await cluster.run('restart homelab');
    await cluster.expectThreeVoters();
  });

  it('stay on a member that is stopped when the upgrade begins', async () => {
    const cluster = await Cluster.build('3.5', 'grown from one');
    await cluster.lab.host(0).sh('systemctl stop etcd');
    await changeVersion(cluster, '3.6', 'upgrade');
    await cluster.cutPower();
    await cluster.cutPower();
    await cluster.expectThreeVoters();
  });
});
