/** Files that a person or a profile names: what is none is told at once, and nothing waits. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { explainFileError, readRegularFile } from '../../src/base/regular-file.ts';
import { fakeDisk } from '../state/fake-disk.ts';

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
])('readRegularFile refuses "%s": %s', async (name, hindrance) => {
  const path = name.startsWith('/') ? name : join(folder, name);
  await expect(readRegularFile(path, 2048)).rejects.toMatchObject({ hindrance, message: expect.stringMatching(/\.$/) });
});

it('readRegularFile names the size of a file that is too large', async () => {
  await expect(readRegularFile(join(folder, 'large'), 2048)).rejects.toThrow('3 kB instead of 2 at most.');
});

it('readRegularFile leaves no file open', async () => {
  const { calls, countOpen } = await fakeDisk();
  await readRegularFile(join(folder, 'file'), 2048);
  expect([calls, countOpen()]).toEqual([['readFile'], 0]);
});

it.each([
  [{}, 'It is no key.'],
  [{ why: 'It is empty.' }, 'It is no key. It is empty.'],
])('explainFileError repeats an error with %j', (details, why) => {
  expect(explainFileError(new WizardError('pki', 'It is no key.', details))).toEqual({ why, next: [] });
});
