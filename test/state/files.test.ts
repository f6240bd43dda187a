/** Writing files so that a full disk or a power cut leaves the old or the new one. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { appendLine, prepareFolder, readIfExists, writeAtomic } from '../../src/state/files.ts';
import { createFolder } from '../create-folder.ts';
import { fakeDisk } from './fake-disk.ts';

const root = createFolder();
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(root, 'my state'));
});
const at = (name: string) => join(folder, name);
const modeOf = (name: string) => (statSync(at(name)).mode & 0o777).toString(8);

it('refuses to read a pipe, which would wait for a writer', async () => {
  execFileSync('mkfifo', [at('pipe')]);
  writeFileSync(at('file'), 'text');
  await expect(readIfExists(at('pipe'))).rejects.toMatchObject({ code: 'state' });
  expect([await readIfExists(at('file')), await readIfExists(at('missing'))]).toEqual(['text', undefined]);
});

it('reads a masked unit as empty, but refuses another device', async () => {
  symlinkSync('/dev/null', at('masked.service'));
  expect(await readIfExists(at('masked.service'))).toBe('');
  await expect(readIfExists('/dev/zero')).rejects.toMatchObject({ code: 'state' });
});

describe('writeAtomic', () => {
  it('flushes the file and then its folder, and gives it its mode whatever the umask', async () => {
    const { calls, countOpen } = await fakeDisk();
    await writeAtomic(at('new/a'), 'text', 0o666);
    expect([calls, countOpen()]).toEqual([['writeFile', 'chmod', 'sync', 'sync'], 0]);
    expect([readdirSync(at('new')), modeOf('new'), modeOf('new/a')]).toEqual([['a'], '700', '666']);
  });

  it.each([
    [1, 'old'],
    [2, 'old'],
    [3, 'old'],
    [4, 'new'],
  ])('reports a full disk at its step %d, and leaves the %s file alone', async (step, content) => {
    writeFileSync(at('a'), 'old');
    const { countOpen } = await fakeDisk(step);
    await expect(writeAtomic(at('a'), 'new', 0o600)).rejects.toMatchObject({
      code: 'state',
      message: `Could not write ${at('a')}.`,
      why: 'The disk is full.',
      next: ['Free up space or fix the folder’s permissions, then run the same command again.'],
    });
    expect([readdirSync(folder), readFileSync(at('a'), 'utf8'), countOpen()]).toEqual([['a'], content, 0]);
  });

  it('leaves one whole text of several that are written at once', async () => {
    await Promise.all(['one', 'two'].map((text) => writeAtomic(at('a'), text, 0o600)));
    expect(readFileSync(at('a'), 'utf8')).toMatch(/^(one|two)$/);
  });
});

it('lines are appended to a private file, in folders that are made for it', async () => {
  for (const line of ['one', 'two']) await appendLine(at('a/b/c/log'), line);
  expect(readFileSync(at('a/b/c/log'), 'utf8')).toBe('one\ntwo\n');
  expect(['a', 'a/b/c/log'].map(modeOf)).toEqual(['700', '600']);
});

it('a state folder is made private, and so are new folders above it', async () => {
  await prepareFolder(at('a/b'));
  chmodSync(at('a/b'), 0o755);
  await prepareFolder(at('a/b'));
  expect(['a/b', 'a'].map(modeOf)).toEqual(['700', '700']);
});
