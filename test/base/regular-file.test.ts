/** Files that a person or a profile names: what is none is told at once, and nothing waits. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readFileOrPipe, readRegularFile, readRegularFileSync, readStream } from '../../src/base/regular-file.ts';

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
  expect(() => readRegularFileSync(path, 2048)).toThrow(expect.objectContaining({ failure }));
});

it('reads a file of exactly the limit', async () => {
  expect((await readRegularFile(join(folder, 'large'), 2049)).bytes).toHaveLength(2049);
  expect(readRegularFileSync(join(folder, 'large'), 2049)).toHaveLength(2049);
});

it('reads /dev/null as an empty file where it stands for one', async () => {
  expect(readRegularFileSync('/dev/null', 2048)).toHaveLength(0);
  expect((await readFileOrPipe('/dev/null', 2048)).bytes).toHaveLength(0);
});

it('readFileOrPipe waits for the writer of a pipe', async () => {
  const path = join(folder, 'pipe');
  const [{ bytes }] = await Promise.all([readFileOrPipe(path, 4), writeFile(path, 'text')]);
  expect(bytes.toString()).toBe('text');
});

it('readFileOrPipe refuses an endless device', async () => {
  await expect(readFileOrPipe('/dev/zero', 2048)).rejects.toMatchObject({ failure: 'huge' });
});

it('readStream counts bytes, not characters', async () => {
  expect((await readStream(Readable.from(['é', 'é']), 4)).toString()).toBe('éé');
  await expect(readStream(Readable.from(['é', 'é']), 3)).rejects.toMatchObject({ failure: 'huge' });
});
