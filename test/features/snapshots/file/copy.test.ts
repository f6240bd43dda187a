/** A member's data on its way into a file here. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { EndpointClient } from '../../../../src/etcd-client/endpoint.ts';
import { copySnapshot } from '../../../../src/features/snapshots/file/copy.ts';
import type { TlsCredentials } from '../../../../src/pki/types.ts';
import { makeAuthority } from '../../../health/cluster.ts';
import { createFolderPerTest, folder } from '../../../hosts/shells.ts';
import { MemoryEtcd } from '../../../support/memory-etcd.ts';

let server: { cert: string; key: string };
let credentials: TlsCredentials;
beforeAll(async () => {
  const authority = await makeAuthority();
  const { certificatePem: cert, keyPem: key } = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const client = await authority.issue({ role: 'client', commonName: 'root' });
  server = { cert, key };
  credentials = { caPem: authority.caPem, certPem: client.certificatePem, keyPem: client.keyPem };
});

createFolderPerTest();
let etcd: MemoryEtcd;
let client: EndpointClient;
beforeEach(async () => {
  etcd = new MemoryEtcd();
  client = new EndpointClient(`https://127.0.0.1:${await etcd.start('pi1', server)}`, credentials);
});
afterEach(async () => {
  client.close();
  await etcd.stop();
});

const copy = (more: Partial<Parameters<typeof copySnapshot>[1]> = {}) =>
  copySnapshot(client, {
    folder,
    folderOption: '--to',
    expectedBytes: 1,
    signal: new AbortController().signal,
    onProgress() {},
    ...more,
  });

it('arrives whole, in place of what a killed run has left', async () => {
  // No process has this id.
  writeFileSync(join(folder, '.etcd-wizard-snapshot.99999999.ab'), 'half');
  const shares: number[] = [];
  const { spool, bytes } = await copy({ onProgress: (_, share) => shares.push(share) });
  expect(readFileSync(await spool.publish('lab.db')).equals(etcd.formatSnapshot())).toBe(true);
  expect(bytes).toBe(etcd.formatSnapshot().length);
  expect(shares.at(-1)).toBe(1);
  expect(readdirSync(folder)).toHaveLength(1);
});

it.each<[string, (whole: Buffer) => Buffer]>([
  ['a wrong checksum', (whole) => Buffer.concat([whole.subarray(0, -1), Buffer.from([(whole.at(-1) ?? 0) ^ 1])])],
  ['an end that is missing', (whole) => whole.subarray(0, -9)],
  ['less than a checksum', () => Buffer.from('etcd')],
])('is refused and deleted with %s', async (_, damage) => {
  const whole = etcd.formatSnapshot();
  etcd.formatSnapshot = () => damage(whole);
  await expect(copy()).rejects.toMatchObject({
    code: 'proof',
    why: expect.stringMatching(/^The \d.* received so far/),
  });
  expect(readdirSync(folder)).toEqual([]);
});

it('is not begun where a file is in the place of the folder', async () => {
  const file = join(folder, 'data');
  writeFileSync(file, '');
  await expect(copy({ folder: file })).rejects.toMatchObject({
    code: 'state',
    message: `The snapshot cannot be written to ${file}.`,
    why: expect.stringContaining('EEXIST'),
    next: ['Fix the problem, or use --to to choose another folder.'],
  });
});

it('is not begun where it has no room', async () => {
  await expect(copy({ expectedBytes: 2 ** 60 })).rejects.toMatchObject({
    code: 'state',
    message: expect.stringMatching(
      `^Not enough disk space: the snapshot needs \\d.* in ${folder}, which has \\d.* free\\.$`,
    ),
    next: [expect.stringContaining('--to')],
  });
  expect(readdirSync(folder)).toEqual([]);
});

it('leaves other files alone, also that of a run that goes on', async () => {
  const others = [`.etcd-wizard-snapshot.${process.pid}.ab`, 'lab.db'];
  for (const name of others) writeFileSync(join(folder, name), 'kept');
  const { spool } = await copy();
  const path = spool.origin;
  expect(basename(path)).toMatch(new RegExp(`^\\.etcd-wizard-snapshot\\.${process.pid}\\.[0-9a-f]{8}$`));
  expect(readdirSync(folder).sort()).toEqual([...others, basename(path)].sort());
  await spool.discard();
});

it('can be read by the user only, under either name', async () => {
  const target = { folder: join(folder, 'new'), folderOption: '--to', expectedBytes: 1 };
  const readMode = (path: string) => statSync(path).mode & 0o777;
  const made = await copy(target);
  expect([target.folder, made.spool.origin].map(readMode)).toEqual([0o700, 0o600]);
  expect(readMode(await made.spool.publish('lab.db'))).toBe(0o600);
  await expect((await copy(target)).spool.publish('gone/lab.db')).rejects.toMatchObject({ code: 'state' });
});

it('has no name at any time if it is temporary', async () => {
  const names: string[] = [];
  const { spool, bytes } = await copy({ isTemporary: true, onProgress: () => names.push(...readdirSync(folder)) });
  expect([...names, ...readdirSync(folder)]).toEqual([]);
  expect((await spool.handle.stat()).size).toBe(bytes);
  await spool.discard();
});
