import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hideSecrets } from '../../src/base/secrets/hide.ts';
import { readSecretFile } from '../../src/state/secret-file.ts';
import { createFolder } from '../create-folder.ts';
import { fakeDisk } from './fake-disk.ts';

const folder = createFolder();

it('the first line of a private file is hidden from then on', async () => {
  const path = join(folder, 'private');
  writeFileSync(path, 'Quince-41\r\nmore', { mode: 0o600 });
  const { countOpen } = await fakeDisk();
  expect(await readSecretFile(path)).toBe('Quince-41');
  expect([hideSecrets('Quince-41 more'), countOpen()]).toEqual(['[left out] more', 0]);
});

it('a file that others may read is refused with the command that changes it', async () => {
  const path = join(folder, 'my file');
  writeFileSync(path, 'a');
  chmodSync(path, 0o640);
  await expect(readSecretFile(path)).rejects.toMatchObject({
    code: 'bad-input',
    why: expect.stringContaining('Other users'),
    next: [`chmod 600 '${path}'`],
  });
});

it('an empty file is refused', async () => {
  const path = join(folder, 'empty');
  writeFileSync(path, '', { mode: 0o600 });
  await expect(readSecretFile(path)).rejects.toMatchObject({ why: expect.stringContaining('first line is empty') });
});

it('a missing file is named if its folder exists', async () => {
  const path = join(folder, 'missing');
  await expect(readSecretFile(path)).rejects.toMatchObject({
    message: `Cannot use the secret file ${path}.`,
    why: 'It does not exist.',
    next: [`ls -l ${path}`],
  });
});

it.each(['Rowan-52', 'Rowan/63'])('the missing file %s may be the secret itself, and is hidden', async (name) => {
  await expect(readSecretFile(name)).rejects.toMatchObject({
    code: 'bad-input',
    message: 'The specified secret file does not exist.',
    next: ['Put the secret on the first line of a file that only you can read (chmod 600).'],
  });
  expect(hideSecrets(name)).toBe('[left out]');
});
