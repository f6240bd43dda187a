/**
 * Checks a host key against the file that ssh's `RevokedHostKeys` names. That file has public keys, one on each line,
 * or is a binary list from `ssh-keygen -k` (OpenSSH's PROTOCOL.krl).
 */

import { createHash } from 'node:crypto';
import { parseKnownHosts } from './known-hosts.ts';

const MAGIC = 'SSHKRL\n\0';
/** After the magic come the format's version (4 bytes), then the list's version, date and flags (8 bytes each). */
const HEADER_LENGTH = MAGIC.length + 4 + 3 * 8;

/**
 * The hash by which each type of section lists keys; '' for whole keys. The other types list certificates, which ssh2
 * does not support.
 */
const HASH_BY_SECTION_TYPE: Readonly<Record<number, string | undefined>> = { 2: '', 3: 'sha1', 5: 'sha256' };

/** @throws Error for a list that is cut off: it may have lost the key */
export function listsKey(file: Buffer, key: Buffer): boolean {
  if (!file.subarray(0, MAGIC.length).equals(Buffer.from(MAGIC)))
    // A text file is parsed as known_hosts, after a dummy host name is put before each key.
    return parseKnownHosts(file.toString().replace(/^[ \t]*(?=\S)/gm, 'any '), '').some((each) => each.key.equals(key));
  let at = HEADER_LENGTH;
  // A field is a 4-byte length and that many bytes.
  const readField = (): Buffer => {
    const start = at + 4;
    at = start + file.readUInt32BE(at);
    if (at > file.length) throw new RangeError('it is truncated');
    return file.subarray(start, at);
  };
  // Skips a reserved field and the comment.
  readField();
  readField();
  // A section is a type byte and one field, which holds a field for each key or hash.
  while (at < file.length) {
    const hash = HASH_BY_SECTION_TYPE[file.readUInt8(at)];
    at += 1;
    const end = at + 4 + file.readUInt32BE(at);
    if (hash === undefined) {
      readField();
      continue;
    }
    at += 4;
    const wanted = hash === '' ? key : createHash(hash).update(key).digest();
    while (at < end) if (readField().equals(wanted)) return true;
  }
  return false;
}
