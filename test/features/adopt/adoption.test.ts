/** Saving a running cluster that has been read. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { isWindows } from '../../../src/base/system.ts';
import { saveCluster, splitPaths } from '../../../src/features/adopt/adoption.ts';
import { readCopySecrets } from '../../../src/hosts/copy-secrets.ts';
import { type ProfileFile, SCHEMA_VERSION } from '../../../src/profile/schema.ts';
import { createFolderPerTest, folder } from '../../hosts/shells.ts';

const CERTIFICATE = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n';
const file: ProfileFile = {
  schemaVersion: SCHEMA_VERSION,
  name: 'etcd',
  hosts: [{ name: 'pi1', address: '10.0.11.1' }],
};
const adopted = { pi1: { service: 'etcd', settings: {} } };

const save = (trusted: { client: string; peer?: string }, name = 'homelab') =>
  saveCluster(
    { paths: { config: folder, state: folder, cache: folder, knownHosts: join(folder, 'known_hosts') } },
    { file, adopted, ca: { trusted, keys: {} } },
    name,
  );

createFolderPerTest();

it('can be repeated after an interruption between two writes', async () => {
  const interrupted = {
    client: CERTIFICATE,
    get peer(): string {
      throw new Error('interrupted');
    },
  };
  await expect(save(interrupted)).rejects.toThrow('interrupted');
  expect(await save({ client: CERTIFICATE })).toBe(join(folder, 'profiles', 'homelab.yaml'));
  await expect(save({ client: CERTIFICATE })).rejects.toThrow('A cluster named homelab already exists');
});

it('keeps what opens the copies of snapshots elsewhere, for this user alone', async () => {
  const paths = { config: folder, state: folder, cache: folder, knownHosts: join(folder, 'known_hosts') };
  const exec = async (_: string, { args: [path = ''] = [] }: { args?: readonly string[] } = {}) => {
    const text = { password: 'abcde-fghij\n', s3: 'id\nkey\n' }[basename(path)];
    return { code: text === undefined ? 1 : 0, stdout: Buffer.from(text ?? ''), stderr: Buffer.alloc(0) };
  };
  const copySecrets = await readCopySecrets({ exec } as never, { signal: AbortSignal.timeout(5000) });
  await saveCluster({ paths }, { file, adopted, copySecrets }, 'homelab');
  const kept = join(folder, 'homelab', 'copies');
  expect(await readFile(join(kept, 'password'), 'utf8')).toBe('abcde-fghij\n');
  expect((await readdir(kept)).sort()).toEqual(['password', 's3']);
  if (!isWindows()) expect((await stat(join(kept, 'password'))).mode & 0o777).toBe(0o600);
});

it('explains which names a profile can have', async () => {
  await expect(save({ client: CERTIFICATE }, 'my home/lab')).rejects.toMatchObject({
    code: 'usage',
    message:
      '"my home/lab" is not a valid profile name. Use up to 63 lowercase letters, digits and "-" (not first or last).',
  });
});

it('takes a blank in a typed path as part of it', () => {
  expect(splitPaths(' ~/my keys/ca.key, /etc/peer.key ')).toEqual(['~/my keys/ca.key', '/etc/peer.key']);
});
