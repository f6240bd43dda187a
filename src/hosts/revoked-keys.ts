/** The file of `RevokedHostKeys`: public keys, one a line, or a list that `ssh-keygen -k` made (PROTOCOL.krl of OpenSSH). */

import { createHash } from 'node:crypto';
import { parseKnownHosts } from './known-hosts.ts';

const MAGIC = 'SSHKRL\n\0';
/** Version of the format, number, date, flags. */
const HEADER_LENGTH = MAGIC.length + 4 + 3 * 8;

/** Kinds of sections that name host keys, by their hash. The others are about certificates, which ssh2 does not support. */
const HASHES: Readonly<Record<number, string | undefined>> = { 2: '', 3: 'sha1', 5: 'sha256' };

/** @throws Error for a list that is cut off: it may have lost the key */
export function listsKey(file: Buffer, key: Buffer): boolean {
  if (!file.subarray(0, MAGIC.length).equals(Buffer.from(MAGIC)))
    // With a name before each key, the lines are those of known_hosts.
    return parseKnownHosts(file.toString().replace(/^[ \t]*(?=\S)/gm, 'any '), '').some((each) => each.key.equals(key));
  let at = HEADER_LENGTH;
  const readText = (): Buffer => {
    const start = at + 4;
    at = start + file.readUInt32BE(at);
    if (at > file.length) throw new RangeError('it is truncated');
    return file.subarray(start, at);
  };
  // Reserved, and a comment.
  readText();
  readText();
  while (at < file.length) {
    const hash = HASHES[file.readUInt8(at)];
    at += 1;
    const end = at + 4 + file.readUInt32BE(at);
    if (hash === undefined) {
      readText();
      continue;
    }
    at += 4;
    const wanted = hash === '' ? key : createHash(hash).update(key).digest();
    while (at < end) if (readText().equals(wanted)) return true;
  }
  return false;
}
