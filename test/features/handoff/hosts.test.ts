/** `handoff dns --install-hosts`: the block in /etc/hosts of the members. */

import { beforeEach, expect, it } from 'vitest';
import { ADDRESSES, FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import type { MemoryFile } from '../../support/memory-host.ts';

const cluster = new FakeCluster('serving');
const { pi1, pi2 } = cluster.hosts;
const COMMAND = 'handoff dns ./lab.yaml --accept-new-host-keys --install-hosts';
const setHosts = (text: string) => {
  for (const host of [pi1, pi2]) host.files.set('/etc/hosts', { text });
};

const resolveNames = () => {
  for (const { names } of [pi1, pi2])
    names.set('etcd1.home', ADDRESSES.pi1).set('etcd2.home', ADDRESSES.pi2).set('two.home', ADDRESSES.pi2);
};

beforeEach(() => cluster.configure('', { pi1: 'dnsNames: [etcd1.home]', pi2: 'dnsNames: [etcd2.home, two.home]' }));

it('is written beside other lines, takes its names out of those that conflict, and is undone by --remove', async () => {
  const before = '127.0.0.1 localhost\n10.0.11.9 Etcd1.home # old\n';
  const read = () => cluster.nameWords(pi1.files.get('/etc/hosts')?.text ?? '');
  setHosts(before);
  await cluster.expectRun(
    COMMAND,
    0,
    ['+ # BEGIN etcd-wizard lab', 'Write the block? [y/N] Nothing was changed.'],
    typing('n'),
  );
  expect(read()).toBe(before);
  pi1.names.set('two.home', '10.0.11.9');
  await cluster.expectRun(`${COMMAND} --yes`, 1, [
    'backup in /var/backups/etcd-wizard/lab/TIME',
    'pi1: etcd2.home resolves to no address instead of 10.0.11.2.',
    'pi1: two.home resolves to 10.0.11.9 instead of 10.0.11.2.',
  ]);
  expect(read()).toBe(`127.0.0.1 localhost
# etcd-wizard lab replaced: 10.0.11.9 Etcd1.home # old
# BEGIN etcd-wizard lab
10.0.11.1 etcd1.home
10.0.11.2 etcd2.home two.home
# END etcd-wizard lab
`);
  resolveNames();
  await cluster.expectRun(`${COMMAND} --yes`, 0, 'Verified: every name resolves to the right member on all members.');
  await cluster.expectRun(`${COMMAND} --remove --yes --json`, 0, '{"changed":["pi1","pi2"],"problems":[]}');
  expect(read()).toBe(before);
});

it.each<[MemoryFile, number, string]>([
  [
    { text: '# BEGIN etcd-wizard lab\n127.0.0.1 localhost\n' },
    65,
    'The etcd-wizard markers in /etc/hosts do not match.',
  ],
  [{ text: '', target: '/run/hosts' }, 1, 'It is a symlink to /run/hosts, so another program generates it.'],
  [{ text: '', kind: 'directory' }, 1, 'It could not be read as a regular file.'],
])('is written nowhere if one host has %j', async (file, code, message) => {
  setHosts('');
  pi2.files.set('/etc/hosts', file);
  await cluster.expectRun(`${COMMAND} --yes`, code, message);
  expect(pi1.files.get('/etc/hosts')?.text).toBe('');
});

it('creates a file that is missing, and needs none without DNS names', async () => {
  resolveNames();
  await cluster.expectRun(`${COMMAND} --yes`, 0, '/etc/hosts 0644 root:root');
  await cluster.configure();
  await cluster.expectRun(COMMAND, 0, 'Nothing to do: the hosts of lab have no DNS names');
  await cluster.expectRun(`${COMMAND} --json`, 0, '{"changed":[],"problems":[]}');
});
