/** Files that a person or a profile names: what is none is told at once, and nothing waits. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readRegularFile } from '../../src/base/regular-file.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'regular-'));
  writeFileSync(join(folder, 'file'), 'text', { mode: 0o640 });
  symlinkSync('file', join(folder, 'link'));
  symlinkSync('loop', join(folder, 'loop'));
  writeFileSync(join(folder, 'large'), Buffer.alloc(2049));
  execFileSync('mkfifo', [join(folder, 'pipe')]);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each(['file', 'link'])('readRegularFile reads a %s', async (name) => {
  const { bytes, mode, uid } = await readRegularFile(join(folder, name), 2048);
  expect([bytes.toString(), mode & 0o777, uid]).toEqual(['text', 0o640, process.getuid?.()]);
});

it.each([
  ['nowhere', 'missing'],
  ['file/below', 'missing'],
  ['.', 'folder'],
  ['pipe', 'special'],
  ['/dev/zero', 'special'],
  ['large', 'huge'],
  ['loop', 'failed'],
])('readRegularFile refuses "%s": %s', async (name, failure) => {
  const path = name.startsWith('/') ? name : join(folder, name);
  await expect(readRegularFile(path, 2048)).rejects.toMatchObject({ failure, message: expect.stringMatching(/\.$/) });
});
