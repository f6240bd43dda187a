import { expect, it } from 'vitest';
import { hideSecrets } from '../../src/base/secrets/hide.ts';
import { COPIES } from '../../src/etcd/host-timers.ts';
import { readCopySecrets } from '../../src/hosts/copy-secrets.ts';
import { fakeTransport } from '../support/fake-transport.ts';

function read(files: Record<string, string>) {
  const host = fakeTransport('pi1', (_script, { args = [], privileged }) => {
    const stdout = files[args.join().replace(`${COPIES.folder}/`, '')];
    return privileged && stdout !== undefined ? { stdout } : { code: 1 };
  });
  return readCopySecrets(host, { signal: new AbortController().signal });
}

it('the secrets of the copies that a host has are read as root, and hidden from then on', async () => {
  const files = { password: 'Sorrel-17\n', s3: 'Yarrow-28\nYarrow-29\n' };
  expect(await read(files)).toEqual(files);
  expect(hideSecrets('Sorrel-17 and Yarrow-29')).toBe('[left out] and [left out]');
});

it('a host without the password has none', async () => {
  expect(await read({ s3: 'Tansy-39\n' })).toBeUndefined();
});
