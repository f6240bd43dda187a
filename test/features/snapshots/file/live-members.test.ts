/** Whether a snapshot is this cluster's if this computer has recorded no member IDs. The cluster is a fake. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { assertOwnData } from '../../../../src/features/snapshots/file/own-data.ts';
import { openProfile } from '../../../../src/profile/store.ts';
import { fakeIo } from '../../../commands/app/fake-io.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');

it.each([
  ['accepts a snapshot with one of its members', true, undefined],
  ['refuses one with only the same names', false, 'bad-input'],
])('the running cluster %s', async (_title, isOwn, error) => {
  const { state, etcd } = cluster;
  const records = { ...(await state.read()), memberIds: [] };
  const read = vi.spyOn(state, 'read').mockResolvedValue(records);
  onTestFinished(() => read.mockRestore());
  const { profile } = await openProfile(fakeIo(cluster.path), 'lab');
  const members = etcd.members.map(({ id, name }) => ({ id: isOwn ? id.toString(16) : 'b1', name, peerUrls: [] }));
  const checked = assertOwnData({ members }, { profile, state, path: 'a.db', command: 'etcd-wizard snapshot restore' });
  expect(await checked.catch(({ code, message }) => code ?? message)).toBe(error);
});
