/** A replay on fake hosts whose disks take no more. */
import { expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');

it('exits with 4 until every member has the record', async () => {
  const { pi1, pi2 } = cluster.hosts;
  const { answer } = pi2;
  pi2.answer = (request) => (request.args[0] === RECORD_FILE ? { code: 1 } : answer(request));
  await cluster.configure('etcd: { extraArgs: { log-level: warn } }');
  await cluster.expectRun('replay lab --yes --json', 4, '"undone":["record-unwritten"]');
  await cluster.expectRun('replay lab --yes --json', 4, '"undone":["record-unwritten"]');
  pi2.answer = answer;
  await cluster.expectRun('replay lab --yes', 0, []);
  const record = pi1.files.get(RECORD_FILE);
  expect(pi2.files.get(RECORD_FILE)).toEqual(record);
  cluster.refresh();
  await cluster.expectRun('replay lab --yes', 0, []);
  expect(pi1.files.get(RECORD_FILE)).toBe(record);
});
