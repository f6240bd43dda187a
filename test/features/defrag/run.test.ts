/** `defrag` on a cluster in memory: plan, work, and what fills the database. */
import { beforeEach, expect, it, vi } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { etcd } = cluster;
const GIB = 2 ** 30;

beforeEach(() => {
  etcd.leader = 1n;
  for (const member of etcd.members) Object.assign(member, { size: 2 ** 20, used: 2 ** 20, isDown: false });
});

it('plans nothing for a small database, and brings a swollen one back, the leader last', async () => {
  const shown = [
    await cluster.show('defrag ./lab.yaml --dry-run'),
    await cluster.show('defrag ./lab.yaml --dry-run --json'),
    await cluster.show('defrag ./lab.yaml --yes'),
  ];
  for (const member of etcd.members) Object.assign(member, { size: GIB, used: GIB / 8 });
  etcd.revision = 20_000;
  shown.push(await cluster.show('defrag ./lab.yaml --dry-run'), await cluster.show('defrag ./lab.yaml --yes'));
  etcd.isFull = true;
  shown.push(await cluster.show('defrag ./lab.yaml --yes'));
  await expect(shown.join('\n')).toMatchFileSnapshot('run.txt');
});

it('shows what fills the database, by the beginnings of its keys', async () => {
  const shown = [await cluster.show('defrag ./lab.yaml --usage')];
  for (let index = 0; index < 22; index += 1) etcd.keys.set(`/registry/kind${index}/a`, 'x'.repeat(3000 - 100 * index));
  etcd.keys.set('/registry/kind0/b', 'x'.repeat(3000)).set('single', '');
  for (const member of etcd.members) Object.assign(member, { size: 3 * 2 ** 20, used: 2 ** 20 });
  shown.push(await cluster.show('defrag ./lab.yaml --usage'), await cluster.show('defrag ./lab.yaml --usage --json'));
  for (const member of etcd.members) member.isDown = true;
  shown.push(await cluster.show('defrag ./lab.yaml --usage'));
  await expect(shown.join('\n')).toMatchFileSnapshot('usage.txt');
});

it('says what to do if it is interrupted, or if the keys alone fill the database', async () => {
  for (const member of etcd.members) Object.assign(member, { size: GIB, used: GIB / 8 });
  etcd.revision = 40_000;
  const controller = new AbortController();
  const { changes } = cluster.hosts.pi2;
  const push = vi.spyOn(changes, 'push').mockImplementation((change) => {
    if (change === 'etcd: defragment') controller.abort();
    return Array.prototype.push.call(changes, change);
  });
  const shown = [await cluster.show('defrag ./lab.yaml --yes', { signal: controller.signal })];
  push.mockRestore();
  const readHealth = () => cluster.show('health ./lab.yaml --once');
  expect(await readHealth()).toContain('Defragmentation has not finished. To continue: etcd-wizard defrag ./lab.yaml');
  shown.push(await cluster.show('defrag ./lab.yaml --yes'));
  expect(await readHealth()).not.toContain('has not finished');
  Object.assign(etcd, { isFull: true, isCrammed: true });
  shown.push(await cluster.show('defrag ./lab.yaml --yes'));
  Object.assign(etcd, { isFull: false, isCrammed: false });
  await expect(shown.join('\n')).toMatchFileSnapshot('obstacles.txt');
});

it('names the command that continues it when a member goes down in the middle', async () => {
  etcd.isFull = true;
  const { changes } = cluster.hosts.pi1;
  const push = vi.spyOn(changes, 'push').mockImplementation((change) => {
    if (change.startsWith('etcd: compact')) Object.assign(etcd.members[1] ?? {}, { isDown: true });
    return Array.prototype.push.call(changes, change);
  });
  const shown = await cluster.show('defrag ./lab.yaml --yes').finally(() => push.mockRestore());
  expect(shown).toMatch(/did not come together.*Then run this again:\s+etcd-wizard defrag \.\/lab\.yaml/s);
});

it('finds all members from one endpoint, and repeats the flags in the commands that it names', async () => {
  await cluster.show('certs export ./lab.yaml --client root --out root');
  for (const member of etcd.members) Object.assign(member, { size: GIB, used: GIB / 8 });
  Object.assign(etcd, { isFull: true, isCrammed: true });
  const flags = '--endpoints URL --cacert root/ca.pem --cert root/root.pem --key root/root-key.pem';
  const shown = await cluster.show(`defrag ${flags.replace('URL', etcd.members[0]?.clientUrl ?? '')} --yes`);
  expect(shown).toContain('\npi2: etcd: defragment\n');
  expect(shown).toContain(`  etcd-wizard defrag ${flags.replace('URL', 'https://127.0.0.1:ETCD-pi1')} --usage\n`);
});
