/**
 * To save processes, scripts/facts-contents.sh sends the contents of all files as one record. This file cuts that
 * record apart by the files' sizes, and verifies each part by its checksum.
 */

import { sha256 } from '../base/sha256.ts';
import type { FactRecord } from './facts-lines.ts';
import { parseChecksums, readStat } from './facts-parse.ts';

/** Replaces the record `contents` with one `content` for each file. Undefined if a file changed while the host read it. */
export function splitContents(records: readonly FactRecord[]): FactRecord[] | undefined {
  const joined = records.find(({ key }) => key === 'contents');
  const result = records.filter((record) => record !== joined);
  if (joined === undefined) return result;
  const checksums = parseChecksums(records);
  let offset = 0;
  for (const path of joined.fields) {
    const size = readStat(records, path)?.size ?? 0;
    const data = joined.data.subarray(offset, offset + size);
    if (sha256(data) !== checksums.get(path)) return undefined;
    result.push({ key: 'content', fields: [path], data });
    offset += size;
  }
  return result;
}
