/** Whether data is this cluster's, by the member IDs that this computer has recorded. */
import { expect, it } from 'vitest';
import { assertOwnData, isOfOtherCluster } from '../../../../src/features/snapshots/file/own-data.ts';
import { ClusterState } from '../../../../src/state/cluster.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { Home } from '../../../support/home.ts';

const profile = profileOf();
const content = { members: [{ id: 'a1', name: 'pi1', peerUrls: [] }] };
const NOTHING = { ca: {}, issued: {}, clients: {} };

it.each([
  [['a1', 'a2'], false],
  [['b1'], true],
  [[], false],
])('with the recorded IDs %j, a host’s data is another cluster’s: %s', (memberIds, expected) => {
  expect(isOfOtherCluster(content, profile, { ...NOTHING, memberIds })).toBe(expected);
});

it.each([
  ['has recorded its IDs', { bootstrappedAt: 1, memberIds: ['a1'] }, undefined],
  ['has recorded other IDs', { bootstrappedAt: 1, memberIds: ['b1'] }, 'bad-input'],
  ['has never seen the cluster run', {}, undefined],
])('checks a named file on a computer that %s', async (_title, known, error) => {
  const state = new ClusterState(new Home().path, profile.name);
  state.read = async () => ({ ...NOTHING, ...known });
  const checked = assertOwnData(content, { profile, state, path: 'a.db', command: 'etcd-wizard snapshot restore' });
  expect(await checked.catch(({ code, message }) => code ?? message)).toBe(error);
});
