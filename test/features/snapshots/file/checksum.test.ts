import { createHash, randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { sha256 } from '../../../../src/base/sha256.ts';
import { SnapshotChecksum } from '../../../../src/features/snapshots/file/checksum.ts';

const data = randomBytes(512);
const snapshot = Buffer.concat([data, createHash('sha256').update(data).digest()]);

function check(file: Buffer, partBytes: number): string | undefined {
  const checksum = new SnapshotChecksum();
  for (let at = 0; at < file.length; at += partBytes) checksum.update(file.subarray(at, at + partBytes));
  return checksum.finish();
}

it.each([1, 31, 32, 33, 512, 530, 1000])('verifies a snapshot in parts of %i bytes', (partBytes) => {
  expect(check(snapshot, partBytes)).toBe(sha256(snapshot));
  expect(check(snapshot.subarray(0, -1), partBytes)).toBeUndefined();
});
