/** `defrag` on a cluster in memory: plan, work, and what fills the database. */

import { expect, it } from 'vitest';
import { expectMenu } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { hurryDeadlines } from '../../support/fast.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('serving');
const { etcd } = cluster;
const GIB = 2 ** 30;

const DEFRAG = 'defrag ./lab.yaml --yes';

function swell(): void {
  for (const member of etcd.members) Object.assign(member, { size: GIB, used: GIB / 8 });
  etcd.revision = 20_000;
}

it('plans nothing for a small database', async () => {
  await cluster.expectRun('defrag ./lab.yaml --dry-run', 0, 'No member of lab has much space to reclaim.');
  await cluster.expectRun('defrag ./lab.yaml --dry-run --json', 0, '"actions":[]');
});

it('shrinks a swollen database, the leader last, but not in a dry run', async () => {
  swell();
  await cluster.expectRun('defrag ./lab.yaml --dry-run', 2, 'Plan for lab');
  expect(cluster.lastChanges).toBe('');
  await expect(await cluster.show(DEFRAG)).toMatchFileSnapshot('run.txt');
});

it('clears the alarm of a full database, unless the keys alone fill it', async () => {
  etcd.isFull = true;
  await cluster.expectRun(DEFRAG, 0, ['clear the NOSPACE alarm', 'etcd is accepting writes again.']);
  Object.assign(etcd, { isFull: true, isCrammed: true });
  await cluster.expectRun(DEFRAG, 1, [
    'The database of pi1 is still full: the current keys alone fill it.',
    'quota-backend-bytes',
  ]);
});

it('shows what fills the database, by key prefix', async () => {
  const shown = [await cluster.show('defrag ./lab.yaml --usage')];
  for (let index = 0; index < 22; index += 1) etcd.keys.set(`/registry/kind${index}/a`, 'x'.repeat(3000 - 100 * index));
  etcd.keys.set('/registry/kind0/b', 'x'.repeat(3000)).set('single', '');
  for (const member of etcd.members) Object.assign(member, { size: 3 * 2 ** 20, used: 2 ** 20 });
  shown.push(await cluster.show('defrag ./lab.yaml --usage'), await cluster.show('defrag ./lab.yaml --usage --json'));
  for (const member of etcd.members) member.isDown = true;
  shown.push(await cluster.show('defrag ./lab.yaml --usage'));
  await expect(shown.join('\n')).toMatchFileSnapshot('usage.txt');
});

it('can be interrupted, which health mentions until the next run has finished', async () => {
  swell();
  const stop = new AbortController();
  etcd.onChange = (_, call) => call === 'defragment' && stop.abort();
  const next = 'To resume: etcd-wizard defrag ./lab.yaml';
  await cluster.expectRun(DEFRAG, 130, ['Interrupted. Completed steps remain in effect.', next], {
    signal: stop.signal,
  });
  const readHealth = () => cluster.show('health ./lab.yaml --once');
  expect(await readHealth()).toContain('Defragmentation has not finished. To continue: etcd-wizard defrag ./lab.yaml');
  await cluster.expectRun(DEFRAG, 0, 'pi1: 1.0 GiB before, 128 MiB now. pi2: 128 MiB, unchanged.');
  expect(await readHealth()).not.toContain('has not finished');
});

variant('names the command that continues it when a member goes down in the middle', async () => {
  etcd.isFull = true;
  hurryDeadlines(200);
  etcd.onChange = () => Object.assign(etcd.members[1] ?? {}, { isDown: true });
  expect(await cluster.show(DEFRAG)).toMatch(
    /Not all members were ready.*Then run this again:\s+etcd-wizard defrag \.\/lab\.yaml/s,
  );
});

it('finds all members from one endpoint, and repeats the flags in the commands that it names', async () => {
  await cluster.show('certs export ./lab.yaml --client root --out root');
  for (const member of etcd.members) Object.assign(member, { size: GIB, used: GIB / 8 });
  Object.assign(etcd, { isFull: true, isCrammed: true });
  const flags = '--endpoints URL --cacert root/ca.pem --cert root/root.pem --key root/root-key.pem';
  const shown = await cluster.show(`defrag ${flags.replace('URL', etcd.members[0]?.clientUrl ?? '')} --yes`);
  expect(shown).toContain('\npi2: defragment\n');
  expect(shown).toContain(`  etcd-wizard defrag ${flags.replace('URL', 'https://10.0.11.1:2379')} --usage\n`);
});

it('is offered by the plain menu', async () => {
  await cluster.show('profile import ./lab.yaml --yes');
  await expectMenu(cluster, ['reclaim space'], 'No member of lab has much space to reclaim.');
});
