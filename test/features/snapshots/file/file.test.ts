/** What is no snapshot is refused before anything is read from it. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { inspectSnapshotFile, readSnapshotFile } from '../../../../src/features/snapshots/file/read.ts';
import { createFolder } from '../../../create-folder.ts';
import { MemoryEtcd } from '../../../support/memory-etcd.ts';

const folder = createFolder();
const whole = new MemoryEtcd().formatSnapshot();
beforeAll(() => {
  writeFileSync(join(folder, 'whole.db'), whole);
  writeFileSync(join(folder, 'cut-off.db'), whole.subarray(0, -40));
  writeFileSync(join(folder, 'empty.db'), '');
});

it.each([
  ['.', 'It is a directory.'],
  ['cut-off.db', 'It is truncated or is not an etcd snapshot.'],
  ['empty.db', 'It is truncated or is not an etcd snapshot.'],
])('refuses %s', async (name, why) => {
  await expect(readSnapshotFile(join(folder, name))).rejects.toMatchObject({ code: 'bad-input', why });
});

it('has the checksum of the whole file, if that at its end is right', async () => {
  const checksum = createHash('sha256').update(whole).digest('hex');
  expect(await inspectSnapshotFile(join(folder, 'whole.db'))).toMatchObject({ checksum });
  writeFileSync(join(folder, 'damaged.db'), Buffer.concat([whole.subarray(0, -32), Buffer.alloc(32)]));
  const why = 'It is corrupt: its checksum does not match.';
  await expect(inspectSnapshotFile(join(folder, 'damaged.db'))).rejects.toMatchObject({ code: 'bad-input', why });
});
