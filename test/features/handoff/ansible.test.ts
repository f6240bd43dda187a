/** `handoff ansible` of a cluster that stands. The texts of its files are in test/features/handoff/render/ansible/. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

const ANSIBLE = 'handoff ansible lab --out ansible';
const at = (name: string) => join(cluster.path, 'ansible', name);

it('writes a folder with the settings and CAs of the cluster, and replaces a changed file only with --force', async () => {
  await cluster.expectRun(ANSIBLE, 0, [
    '~/ansible/roles/etcd/files/peer-ca.pem',
    'ansible-playbook playbook.yml --check',
  ]);
  expect(await readFile(at('group_vars/etcd_members.yml'), 'utf8')).toContain(
    join(cluster.state.folder, 'peer-ca-key.pem'),
  );
  await writeFile(at('playbook.yml'), 'mine');
  await cluster.expectRun(ANSIBLE, 65, '~/ansible/playbook.yml already exists with different content.');
  await cluster.expectRun(`${ANSIBLE} --force --json`, 0, '{"cluster":"lab","files":["~/ansible/README.md"');
});

it('refuses a cluster that is not as its profile says', async () => {
  cluster.hosts.pi1.files.delete('/etc/etcd/etcd.conf');
  await cluster.expectRun(ANSIBLE, 1, 'lab does not match its profile yet, so there is nothing to hand off.');
});
