/** When an outdated recovery kit is worth a warning. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseProfile } from '../../src/profile/parse.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { describeOutdatedPack, recordPack } from '../../src/state/last-pack.ts';
import { Home } from '../support/home.ts';

const ROOT = { commonName: 'root' };
const withClient = (client: object) => ({ certificates: { clients: [ROOT, { commonName: 'app', ...client }] } });

function readProfile(settings: object = {}) {
  const hosts = [{ name: 'pi1', address: '10.0.11.1' }];
  const result = parseProfile({ schemaVersion: 1, name: 'homelab', hosts, ...settings });
  return result.ok ? result.profile : expect.unreachable(JSON.stringify(result.problems));
}

async function saveKit(): Promise<ClusterState> {
  const { path } = new Home();
  cpSync(join(import.meta.dirname, '../compatibility/state-616d8f1/state/etcd-wizard'), path, { recursive: true });
  const state = new ClusterState(path, 'homelab');
  await recordPack(state, readProfile(), { kitFolder: '/kit' });
  return state;
}

const lacksEssentials = async (state: ClusterState, settings?: object) =>
  (await describeOutdatedPack(state, readProfile(settings), 'homelab'))?.lacksEssentials;

it.each([
  ['nothing has changed', {}, undefined],
  ['a client has full access', withClient({}), false],
  ['a program was connected', { consumers: ['patroni'] }, false],
  ['a client is limited', withClient({ access: [{ prefix: '/app/', may: 'write' }] }), true],
  ['the members have changed', { hosts: [{ name: 'pi2', address: '10.0.11.2' }] }, true],
])('judges a kit after which %s', async (_, settings, expected) => {
  expect(await lacksEssentials(await saveKit(), settings)).toBe(expected);
});

it('warns of any change after a kit whose record has only the digest of 1.4.0', async () => {
  const state = await saveKit();
  const file = join(state.folder, 'last-pack.json');
  const record = JSON.parse(readFileSync(file, 'utf8'), (key, value) => (key === 'essentials' ? undefined : value));
  writeFileSync(file, JSON.stringify(record));
  expect(await lacksEssentials(state)).toBeUndefined();
  expect(await lacksEssentials(state, withClient({}))).toBe(true);
});
