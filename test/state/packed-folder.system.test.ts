/** What is packed of a state folder on Windows. A look-alike: only the names in the folder are written as there. */
import type * as Files from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { readStateFiles } from '../../src/state/read-state-files.ts';
import { pretendPlatform } from '../setup/platform.ts';

vi.mock('node:fs/promises', async (load) => {
  const real = await load<typeof Files>();
  const readdir = async (path: string) =>
    (await real.readdir(path, { recursive: true })).map((name) => name.replaceAll('/', '\\'));
  return { ...real, readdir };
});

it('a packed cluster has the files of all folders on Windows, too', async () => {
  pretendPlatform('win32');
  const saved = join(import.meta.dirname, '../compatibility/state-616d8f1/state/etcd-wizard');
  const names = Object.keys(await readStateFiles(join(saved, 'corporate'), 'corporate'));
  expect(names.sort()).toMatchInlineSnapshot(`
    [
      "ca.pem",
      "clients/root.pending",
      "cluster.json",
      "journal.ndjson",
      "requests/README.txt",
      "requests/client@root.csr",
      "requests/desk1-client.csr",
      "requests/desk1-peer.csr",
      "requests/desk1-server.csr",
      "requests/index.json",
      "requests/ticket 4711.cer",
    ]
  `);
});
