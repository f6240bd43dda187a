/** `handoff etcdctl --install`: the script for login shells on members, and the files of a user there. */
import { beforeEach, expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';
import type { MemoryFile } from '../../support/memory-host.ts';

const cluster = new MemoryCluster();
const { pi1, pi2 } = cluster.hosts;
const COMMAND = 'handoff etcdctl ./lab.yaml --accept-new-host-keys --install';
const SCRIPT = '/etc/profile.d/etcdctl.sh';

/** The host's own client certificate, as a replay leaves it. */
beforeEach(() => {
  for (const host of [pi1, pi2]) {
    host.files.clear();
    for (const name of ['ca.pem', 'client.pem', 'client-key.pem'])
      host.files.set(`/etc/etcd/ssl/${name}`, { text: `${name}\n` });
    host.answer = ({ script }) => (script.startsWith('id -gn') ? { stdout: 'users\n' } : {});
  }
});

it('writes the script on all members, keeps another’s, and reports what etcdctl says', async () => {
  const shown = [await cluster.show(COMMAND, { isTyped: true, input: 'n\n' }), await cluster.show(`${COMMAND} --yes`)];
  shown.push(cluster.showFile('pi1', SCRIPT));
  pi1.files.set(SCRIPT, { text: 'export ETCDCTL_API=2\n' });
  pi2.files.set(SCRIPT, { text: '# Written by etcd-wizard\n' });
  pi1.answer = () => ({ code: 4 });
  pi2.answer = () => ({ code: 1, stdout: 'Error: context deadline exceeded\nunhealthy cluster\n' });
  shown.push(await cluster.show(`${COMMAND} --yes`), await cluster.show(`${COMMAND} --yes --json`));
  await expect(shown.join('\n')).toMatchFileSnapshot('etcdctl.txt');
});

it('gives a user a copy of the host’s own certificate, or another client’s', async () => {
  const shown = [
    await cluster.show(`${COMMAND} --yes --user pi`),
    await cluster.show(`${COMMAND} --yes --user pi`),
    await cluster.show(`${COMMAND} --yes --user pi --client root --json`),
    await cluster.show(`${COMMAND} --yes --user pi --client root`),
  ];
  pi2.answer = () => ({ code: 1 });
  for (const options of [
    '--user root',
    "--user 'p i'",
    '--user pat',
    '--client root',
    '--user pi --client root --bundle none',
  ])
    shown.push(await cluster.show(`${COMMAND} --yes ${options}`));
  pi2.answer = pi1.answer;
  pi1.files.delete('/etc/etcd/ssl/client-key.pem');
  shown.push(await cluster.show(`${COMMAND} --yes --user pi`));
  await expect(shown.join('\n')).toMatchFileSnapshot('etcdctl-user.txt');
});

it.each<Partial<MemoryFile>>([{ mode: '600' }, { owner: 'pi' }, { group: 'users' }, { kind: 'directory' }])(
  'writes the script again where it has %j',
  async (change) => {
    await cluster.show(`${COMMAND} --yes`);
    Object.assign(pi2.files.get(SCRIPT) ?? {}, change);
    expect(await cluster.show(`${COMMAND} --yes --json`)).toContain('{"changed":["pi2"],"problems":[]}');
  },
);

it('records which user on which host has a copy of which certificate', async () => {
  const listCopies = async () =>
    (await cluster.state.clientLog.read()).flatMap(({ client, copies }) => copies.map(({ to }) => `${client}: ${to}`));
  const own = await cluster.authority?.issue({ role: 'client', commonName: 'pi2' });
  await cluster.state.saveIssued({ 'pi2/client': { certificatePem: own?.certificatePem ?? '', keySha256: '' } });
  await cluster.show(`${COMMAND} --yes`);
  expect(await listCopies()).toEqual([]);
  await cluster.show(`${COMMAND} --yes --user pi`);
  await cluster.show(`${COMMAND} --yes --user pat --client root`);
  expect((await listCopies()).sort()).toEqual(['pi2: pi on pi2', 'root: pat on pi1', 'root: pat on pi2']);
  const { caPem, certPem, keyPem = '' } = (await cluster.state.clients.read('root')) ?? {};
  const sent = [...pi1.files.values()].filter(({ owner }) => owner === 'pat').map(({ text }) => text);
  expect(sent).toEqual([caPem, certPem, expect.stringContaining(keyPem)]);
});

it('tries etcdctl as that user, and shows the last eight lines of a failure', async () => {
  const users: unknown[] = [];
  pi1.answer = ({ script, args }) => {
    if (script.startsWith('id -gn')) return { stdout: 'users\n' };
    users.push(...args);
    return { code: 1, stdout: [...'abcdefghi\n'].join('\n') };
  };
  expect(await cluster.show(`${COMMAND} --yes --user pi --json`)).toContain('"problems":["pi1: b c d e f g h i"]');
  expect(users).toEqual(['pi']);
});
