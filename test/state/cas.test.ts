/** The files of a cluster's CAs through a change of them; cas.system.test.ts cuts it off at each moment. */
import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Rotation } from '../../src/plan/controller-state.ts';
import { CaFiles } from '../../src/state/cas.ts';
import { createFolder } from '../create-folder.ts';

const root = createFolder();
let count = 0;
const SINCE = Date.UTC(2026, 0, 2, 3, 4, 5);
const part = (certificatePem: string, keyFile?: string) => ({ certificatePem, ...(keyFile && { keyFile }) });
/** One CA for both ports, then two. */
const CAS: Rotation['cas'] = {
  client: { from: part('old\n', 'ca-key.pem'), to: part('new client\n', 'next-ca-key.pem') },
  peer: { from: part('old\n', 'ca-key.pem'), to: part('new peer\n', 'next-peer-ca-key.pem') },
};
const KEYS = { client: 'client key', peer: 'peer key' };

async function begin(): Promise<{ folder: string; files: CaFiles }> {
  count += 1;
  const folder = join(root, `${count}`);
  const files = new CaFiles(folder);
  await files.save('client', { certificatePem: 'old\n', keyPem: 'old key', chainPem: 'above\n' });
  await files.saveRotation({ phase: 'trust', since: SINCE, cas: CAS }, KEYS);
  return { folder, files };
}
const list = (folder: string) =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true, encoding: 'utf8' })
      .filter((entry) => entry.isFile() && entry.name !== 'rotation.json')
      .map((entry) => join(entry.parentPath, entry.name))
      .sort()
      .map((path) => [path.slice(folder.length + 1), readFileSync(path, 'utf8')]),
  );
const AFTER = {
  'ca-key.pem': 'client key',
  'ca.pem': 'new client\n',
  'former-ca/20260102T030405Z/ca-key.pem': 'old key',
  'former-ca/20260102T030405Z/ca.pem': 'old\n',
  'former-ca/20260102T030405Z/peer-ca.pem': 'old\n',
  'peer-ca-key.pem': 'peer key',
  'peer-ca.pem': 'new peer\n',
};

it('both CAs are trusted until the old ones are moved aside', async () => {
  const { folder, files } = await begin();
  expect(list(folder)).toMatchObject({ 'ca.pem': 'old\nnew client\n', 'peer-ca.pem': 'old\nnew peer\n' });
  expect(await files.key('client')).toBe('old key');
  await files.concludePhase();
  expect(await files.rotation()).toMatchObject({ phase: 'trust', verified: true });
  await files.saveRotation({ phase: 'certificates', since: SINCE, cas: CAS });
  expect(await files.key('client')).toBe('client key');
  await files.concludePhase();
  await files.saveRotation({ phase: 'removal', since: SINCE, cas: CAS });
  expect(list(folder)).toMatchObject({ 'ca.pem': 'new client\n', 'peer-ca.pem': 'new peer\n' });
  await files.concludePhase();
  expect(list(folder)).toEqual(AFTER);
  expect(await files.rotation()).toBeUndefined();
  expect(await files.former()).toEqual(['old\n', 'old\n']);
});

it('the new CAs take their place at once where no member is left', async () => {
  const { folder, files } = await begin();
  await files.conclude();
  expect(list(folder)).toEqual(AFTER);
  await files.conclude();
  await files.concludePhase();
  expect(list(folder), 'nothing is left to do').toEqual(AFTER);
});

it('an end that was interrupted after a key was renamed finds that key, and moves it no further', async () => {
  const { folder, files } = await begin();
  await files.saveRotation({ phase: 'removal', since: SINCE, cas: CAS });
  expect(await files.keyPath('client')).toBe(join(folder, 'next-ca-key.pem'));
  renameSync(join(folder, 'next-ca-key.pem'), join(folder, 'ca-key.pem'));
  expect(await files.key('client')).toBe('client key');
  await files.concludePhase();
  const { 'former-ca/20260102T030405Z/ca-key.pem': _, ...rest } = AFTER;
  expect(list(folder)).toEqual(rest);
});

it('an external CA takes the place of both own ones, whose keys are moved aside', async () => {
  const { folder, files } = await begin();
  await files.save('peer', { certificatePem: 'old peer\n', keyPem: 'old peer key' });
  const to = { certificatePem: 'external\n', chainPem: 'its root\n' };
  await files.saveRotation({
    phase: 'removal',
    since: SINCE,
    cas: { client: { from: part('old\n', 'ca-key.pem'), to } },
  });
  expect([await files.keyPath('client'), await files.key('client')]).toEqual([undefined, undefined]);
  await files.concludePhase();
  expect(list(folder)).toEqual({
    'ca-chain.pem': 'its root\n',
    'ca.pem': 'external\n',
    'former-ca/20260102T030405Z/ca-key.pem': 'old key',
    'former-ca/20260102T030405Z/ca.pem': 'old\n',
    'former-ca/20260102T030405Z/peer-ca-key.pem': 'old peer key',
    'former-ca/20260102T030405Z/peer-ca.pem': 'old peer\n',
  });
});
