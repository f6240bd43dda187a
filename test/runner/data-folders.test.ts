import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createLocalTransport } from '../../src/hosts/local.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { createFolderCheck, readFolderFailure } from '../../src/runner/data-folders.ts';

it.runIf(process.platform === 'linux').each([
  ['nothing', false],
  ['data', true],
  ['data/member', true],
  ['data/member/snap/db', true],
  ['data/member/wal', true],
  ['data/member/wal/0.wal', true],
])('after "%s" is removed, reports a deletion: %s', async (removed, isReported) => {
  const root = await mkdtemp(join(tmpdir(), 'data folders-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const folder of ['snap', 'wal']) await mkdir(join(root, 'data/member', folder), { recursive: true });
  for (const file of ['snap/db', 'wal/0.wal']) await writeFile(join(root, 'data/member', file), '');
  await rm(join(root, removed), { recursive: true, force: true });
  const local = createLocalTransport('pi1');
  const host: Transport = { ...local, exec: (script, options) => local.exec(script, { args: options?.args }) };
  const failure = await readFolderFailure(host, { dataDir: join(root, 'data') });
  expect(failure).toEqual(isReported ? expect.stringContaining('was deleted') : undefined);
});

it('reads a host once for many samples, and again after its member was down', async () => {
  const answers = ['deleted /data\n', ''];
  const host = { exec: async () => ({ stdout: answers.shift() }) } as unknown as Transport;
  const check = createFolderCheck({ open: async () => host }, async () => ({ dataDir: '/data' }));
  const counts: number[] = [];
  for (const up of [['pi1'], ['pi1'], [], ['pi1']]) counts.push((await check(up)).size);
  expect(counts).toEqual([1, 1, 0, 0]);
});
