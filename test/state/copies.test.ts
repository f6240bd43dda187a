import { expect, it } from 'vitest';
import { CopySecretFiles } from '../../src/state/copies.ts';
import { createFolder } from '../create-folder.ts';

it('the access to copies needs a password, and keeps what is not given anew', async () => {
  const access = new CopySecretFiles(createFolder());
  expect(await access.read()).toBeUndefined();
  await access.save({ 'ssh-key': 'key' });
  expect(await access.read()).toBeUndefined();
  await access.save({ password: 'word' });
  expect(await access.read()).toStrictEqual({ 'ssh-key': 'key', password: 'word' });
});
