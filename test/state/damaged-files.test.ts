/** Files of the state folder that somebody has edited: they are reported, and not taken for an empty state. */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ClusterState } from '../../src/state/cluster.ts';

async function read(file: string, content: unknown) {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-damaged-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'homelab'));
  await writeFile(join(folder, 'homelab', file), JSON.stringify(content));
  return new ClusterState(folder, 'homelab').read();
}
const OPERATION = { kind: 'members', command: 'etcd-wizard member', begunAt: 1, members: ['pi4'], decided: {} };
const PART = { certificatePem: 'x' };
const ROTATION = { phase: 'trust', since: 1, cas: { client: { from: PART, to: PART } } };
const RECORD = {
  resolved: { token: 't' },
  adopted: { pi1: { settings: {} } },
  restore: { token: 't' },
  uninstall: 'etcd-wizard',
  caPlace: 'pi1',
  unreadTrust: ['pi1'],
  memberIds: ['a'],
  provedAt: 8,
  bootstrappedAt: 7,
};
const FIELDS = Object.keys(RECORD);

it.each<[string, unknown, object]>([
  ['operations.json', [OPERATION], { operations: [OPERATION] }],
  ['issued.json', { 'pi1/server': { ...PART, keySha256: 'y' } }, { issued: { 'pi1/server': PART } }],
  ['cluster.json', RECORD, RECORD],
  ['rotation.json', ROTATION, { rotation: ROTATION }],
])('%s is read', async (file, content, expected) => {
  expect(await read(file, content)).toMatchObject(expected);
});

it.each<[string, unknown]>([
  ['operations.json', {}],
  ['operations.json', [null]],
  ...Object.keys(OPERATION).map((field): [string, unknown] => [
    'operations.json',
    [OPERATION, { ...OPERATION, [field]: null }],
  ]),
  ['issued.json', []],
  ['issued.json', { 'pi1/server': null }],
  ['issued.json', { 'pi1/server': { keySha256: 'y' } }],
  ['cluster.json', 7],
  ['cluster.json', { adopted: { pi1: null } }],
  ['cluster.json', { adopted: { pi1: {} } }],
  ...FIELDS.map((field): [string, unknown] => ['cluster.json', { [field]: null }]),
  ['rotation.json', null],
  ...Object.keys(ROTATION).map((field): [string, unknown] => ['rotation.json', { ...ROTATION, [field]: null }]),
  ['rotation.json', { ...ROTATION, phase: 'later' }],
  ['rotation.json', { ...ROTATION, cas: { client: { from: PART } } }],
])('%s is damaged with %j', async (file, content) => {
  await expect(read(file, content)).rejects.toMatchObject({ code: 'state', message: expect.stringContaining(file) });
});
