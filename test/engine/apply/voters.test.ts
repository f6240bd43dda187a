/** The guard of the voters, in whole runs on fake hosts whose Raft snapshots the test sets. */
import { expect, it } from 'vitest';
import { READ_NEWEST_SNAPSHOT } from '../../../src/engine/apply/voters.ts';
import { encodeMessage } from '../../../src/etcd/protobuf.ts';
import { FakeCluster, START } from '../../support/fake-cluster.ts';
import { variants } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const NAMES = ['pi1', 'pi2', 'pi3'] as const;

function formatSnapshot(voterCount: number): Buffer {
  const ids = cluster.etcd.members.map(({ id }) => id);
  const store = JSON.stringify(ids.map((id) => ({ Path: `/0/members/${id.toString(16)}` })));
  const confState = Buffer.concat(ids.slice(0, voterCount).map((id) => encodeMessage({ 1: id })));
  return encodeMessage({ 2: encodeMessage({ 1: store, 2: encodeMessage({ 1: confState }) }) });
}

/**
 * Gives pi2 a snapshot with this many of the three voters: now, after its restart, and after a forced snapshot.
 * @returns what then happens on pi2
 */
function arrange(version: string, voters: { now: number; restarted?: number; forced?: number }): string[] {
  for (const name of NAMES) cluster.installed.set(name, version);
  for (const member of cluster.etcd.members) member.version = version;
  cluster.refresh();
  const events: string[] = [];
  let count = voters.now;
  const { answer } = cluster.hosts.pi2;
  cluster.hosts.pi2.answer = (request) => {
    if (request.script.includes(READ_NEWEST_SNAPSHOT)) return { stdout: formatSnapshot(count) };
    if (request.script.includes(START)) {
      events.push('start');
      count = voters.restarted ?? count;
    }
    if (request.script.includes('ls "$1"/*.snap') && events.at(-1) !== 'snapshot') {
      events.push('snapshot');
      count = voters.forced ?? count;
    }
    return answer(request);
  };
  return events;
}

it.each([
  ['leaves a sound snapshot alone', '3.6.18', { now: 3 }, ['start']],
  ...variants(['leaves another version alone', '3.7.5', { now: 1 }, ['start']]),
  ['replaces a faulty snapshot first', '3.6.18', { now: 1, forced: 3 }, ['snapshot', 'start']],
  ...variants([
    'replaces the faulty snapshot that it causes',
    '3.6.18',
    { now: 3, restarted: 1, forced: 3 },
    ['start', 'snapshot'],
  ]),
])('a restart %s', async (_, version, voters, expected) => {
  const events = arrange(version, voters);
  await cluster.expectRun('restart lab --yes', 0, 'Restarted 3 members');
  expect(events).toEqual(expected);
});

const RESTORE = 'etcd-wizard snapshot restore lab FILE --over lab';

it('does not restart a member that already runs with the wrong voters', async () => {
  const events = arrange('3.6.18', { now: 1 });
  const { code, stderr } = await cluster.run(['restart', 'lab', '--yes']);
  expect([code === 0, events]).toEqual([false, ['snapshot']]);
  expect(stderr).toContain(RESTORE);
});

it.each([
  [3, ['start']],
  [1, []],
])('starts a stopped member only from a sound snapshot: %i voters', async (now, expected) => {
  await cluster.etcd.halt('pi2');
  const events = arrange('3.6.18', { now });
  const { stderr } = await cluster.run(['replay', 'lab', '--yes']);
  expect([events, stderr.includes(RESTORE)], stderr).toEqual([expected, expected.length === 0]);
});
