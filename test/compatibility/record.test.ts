/** The members' record, format 1, as 1.2.0 to 2.0.0 wrote it on a host and noted it in the state folder. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { FileFact } from '../../src/base/facts.ts';
import { findRecord, RECORD_FILE } from '../../src/plan/applied/record.ts';
import { readLastApplied } from '../../src/state/last-applied.ts';

describe.each([
  ['9c78cbe7', 'rotate-ca'],
  ['f9a41ad6', 'rotate-ca'],
  ['53b894f8', 'rotate-ca'],
  ['27814d65', 'rotate-ca'],
  ['cb621e9b', 'member-add'],
  ['f07bf974', 'rotate-ca'],
  ['b2427efa', 'rotate-ca'],
])('of release %s', (commit, folder) => {
  const release = join(import.meta.dirname, `state-${commit}`);
  const read = (path: string) => readFileSync(join(release, path), 'utf8');

  it('the record on a member keeps every field', () => {
    const files: Record<string, FileFact> = {};
    for (const path of [RECORD_FILE, '/etc/etcd/etcd.conf']) {
      const content = read(`pi1/${posix.basename(path)}`);
      files[path] = { path, kind: 'file', mode: 0o600, owner: 'root', group: 'root', size: content.length, content };
    }
    expect(findRecord([{ host: 'pi1', files }])).toMatchObject(JSON.parse(read('pi1/applied.json')));
  });

  it('the record that the computer saw last keeps every field', async () => {
    const seen = await readLastApplied({ folder: join(release, folder) });
    expect(seen).toMatchObject(JSON.parse(read(`${folder}/last-applied.json`)));
  });
});
