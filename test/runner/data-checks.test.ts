/** The data directories that `health` checks, on fake hosts. */
import { expect, it } from 'vitest';
import { FakeCluster } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });

it('are those of each host, if it has its own', async () => {
  await cluster.configure('', { pi1: 'dataDir: /srv/etcd' });
  await cluster.expectRun('replay lab --accept-new-host-keys --yes', 0, []);
  const checkedFolders: unknown[] = [];
  const { answer } = cluster.hosts.pi1;
  cluster.hosts.pi1.answer = (request) => {
    if (request.script.includes('has_no_subfolder')) checkedFolders.push(request.args[0]);
    return answer(request);
  };
  await cluster.run(['health', 'lab', '--once']);
  expect(checkedFolders).toEqual(['/srv/etcd']);
});
