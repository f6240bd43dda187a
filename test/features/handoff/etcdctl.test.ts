/** `handoff etcdctl --install`: the script for login shells on members, and the files of a user there. */

import { beforeEach, expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import type { MemoryFile } from '../../support/memory-host.ts';

const cluster = new FakeCluster('serving');
const { pi1, pi2 } = cluster.hosts;
const COMMAND = 'handoff etcdctl ./lab.yaml --accept-new-host-keys --install';
const SCRIPT = '/etc/profile.d/etcdctl.sh';

/** The host's own client certificate, as a replay leaves it. */
beforeEach(() => {
  for (const host of [pi1, pi2]) {
    for (const name of ['ca.pem', 'client.pem', 'client-key.pem'])
      host.files.set(`/etc/etcd/ssl/${name}`, { text: `${name}\n` });
    host.answer = ({ script }) => (script.startsWith('id -gn') ? { stdout: 'users\n' } : {});
  }
});

it('writes the script on all members under the lock, after confirmation', async () => {
  await cluster.expectRun(COMMAND, 0, 'Write these files? [y/N] Nothing was changed.', typing('n'));
  expect(cluster.lastChanges).toBe('');
  await cluster.expectRun(`${COMMAND} --yes`, 0, 'pi1: checked, "etcdctl endpoint health" works as root.');
  expect(cluster.lastChanges).toBe(`pi1 pi2:\n  lock: take\n  ${SCRIPT} 0644 root:root\n  lock: release\n`);
  expect(pi1.files.get(SCRIPT)?.text).toContain(`export ETCDCTL_ENDPOINTS=${cluster.etcd.members[0]?.clientUrl},`);
});

it('keeps a copy of another’s script, and reports what etcdctl says', async () => {
  pi1.files.set(SCRIPT, { text: 'export ETCDCTL_API=2\n' });
  pi2.files.set(SCRIPT, { text: '# Written by etcd-wizard\n' });
  pi1.answer = () => ({ code: 4 });
  pi2.answer = () => ({ code: 1, stdout: 'Error: context deadline exceeded\n' });
  await cluster.expectRun(`${COMMAND} --yes`, 1, [
    'replaces a file not written by etcd-wizard; backup in /var/backups/etcd-wizard/lab/TIME',
    'pi1: not checked, etcdctl is not installed',
    'pi2: "etcdctl endpoint health" fails as root: Error: context deadline exceeded',
  ]);
  await cluster.expectRun(
    `${COMMAND} --yes --json`,
    1,
    '{"changed":[],"problems":["pi2: Error: context deadline exceeded"]}',
  );
});

it('gives a user a private copy of the host’s own certificate, or another client’s', async () => {
  await cluster.expectRun(`${COMMAND} --yes --user pi`, 0, [
    'a copy of the host’s own client certificate, readable only by pi',
    '/etc/etcd-wizard/lab/pi/ 0750 root:users',
    '/etc/etcd-wizard/lab/pi/client-key.pem 0600 pi:users',
  ]);
  await cluster.expectRun(`${COMMAND} --yes --user pi`, 0, 'pi1, pi2: nothing to do');
  await cluster.expectRun(`${COMMAND} --yes --user pi --client root`, 0, 'the client root, readable only by pi');
});

it.each([
  ['--user root', 64, 'root reads the host’s own certificates and needs no bundle.'],
  ["--user 'p i'", 64, 'It is not a valid username.'],
  ['--client root', 64, '--client with --install requires --user.'],
  ['--user pi --client root --bundle none', 1, 'Client root cannot be copied.'],
])('refuses %s', async (options, code, message) => {
  await cluster.expectRun(`${COMMAND} --yes ${options}`, code, message);
});

it('writes nothing if one member lacks the user or its own certificate', async () => {
  pi2.answer = () => ({ code: 1 });
  await cluster.expectRun(`${COMMAND} --yes --user pat`, 65, 'User pat does not exist on pi2.');
  pi2.answer = pi1.answer;
  pi1.files.delete('/etc/etcd/ssl/client-key.pem');
  await cluster.expectRun(`${COMMAND} --yes --user pi`, 1, 'pi1: The host’s own client certificate is missing.');
  expect([pi1.files.has(SCRIPT), pi2.files.has(SCRIPT)]).toEqual([false, false]);
});

it.each<Partial<MemoryFile>>([{ mode: '600' }, { owner: 'pi' }])(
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
