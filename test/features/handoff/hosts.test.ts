/** `handoff dns --install-hosts`: the block in /etc/hosts of the members. */
import { beforeEach, expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { pi1, pi2 } = cluster.hosts;
const COMMAND = 'handoff dns ./lab.yaml --accept-new-host-keys --install-hosts';
const setHosts = (text: string) => {
  for (const host of [pi1, pi2]) host.files.set('/etc/hosts', { text });
};

const resolveNames = () => {
  for (const host of [pi1, pi2])
    for (const name of ['etcd1.home', 'etcd2.home', 'two.home']) host.names.set(name, '127.0.0.1');
};

beforeEach(() => cluster.configure('', { pi1: 'dnsNames: [etcd1.home]', pi2: 'dnsNames: [etcd2.home, two.home]' }));

it('is written beside other lines, takes its names out of those that conflict, and is undone by --remove', async () => {
  setHosts('127.0.0.1 localhost\n10.0.11.9 Etcd1.home # old\n');
  pi2.files.set('/etc/hosts', { text: '::1 localhost\n', mode: '600' });
  for (const host of [pi1, pi2]) host.names.set('etcd1.home', '127.0.0.1').set('two.home', '10.0.11.9');
  const shown = [await cluster.show(COMMAND, { isTyped: true, input: 'n\n' }), await cluster.show(`${COMMAND} --yes`)];
  resolveNames();
  shown.push(await cluster.show(`${COMMAND} --yes`), await cluster.show(`${COMMAND} --yes --json`));
  shown.push(cluster.showFile('pi1', '/etc/hosts'));
  shown.push(await cluster.show(`${COMMAND} --remove --yes`), await cluster.show(`${COMMAND} --remove --yes --json`));
  shown.push(cluster.showFile('pi1', '/etc/hosts'));
  await expect(shown.join('\n')).toMatchFileSnapshot('hosts.txt');
});

it('is refused for a file that another program makes, and for marks that do not match', async () => {
  const shown: string[] = [];
  setHosts('');
  resolveNames();
  for (const file of [
    { text: '# BEGIN etcd-wizard lab\n127.0.0.1 localhost\n' },
    { text: '', target: '/run/hosts' },
    { text: '', kind: 'directory' as const },
  ]) {
    pi2.files.set('/etc/hosts', file);
    shown.push(await cluster.show(`${COMMAND} --yes`));
  }
  pi1.files.delete('/etc/hosts');
  pi2.files.delete('/etc/hosts');
  shown.push(await cluster.show(`${COMMAND} --yes`));
  await cluster.configure();
  shown.push(await cluster.show(COMMAND), await cluster.show(`${COMMAND} --json`));
  await expect(shown.join('\n')).toMatchFileSnapshot('hosts-refused.txt');
});
