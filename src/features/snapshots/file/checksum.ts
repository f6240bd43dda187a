/** Verifies a snapshot while it streams by: it ends with the SHA-256 of all bytes before. */

import { createHash } from 'node:crypto';
import { CHECKSUM_BYTES } from '../../../etcd/snapshot-file.ts';

export class SnapshotChecksum {
  readonly #hash = createHash('sha256');
  /** Any part may be the last, so the last bytes are held back from the hash. */
  #tail: Buffer = Buffer.alloc(0);

  update(part: Buffer): void {
    const isShort = part.length < CHECKSUM_BYTES;
    if (!isShort) this.#hash.update(this.#tail);
    const unhashed = isShort ? Buffer.concat([this.#tail, part]) : part;
    this.#hash.update(unhashed.subarray(0, -CHECKSUM_BYTES));
    this.#tail = unhashed.subarray(-CHECKSUM_BYTES);
  }

  /** @returns the SHA-256 of the whole file, as `sha256sum` prints it; undefined if the snapshot's own does not match */
  finish(): string | undefined {
    return this.#hash.copy().digest().equals(this.#tail) ? this.#hash.update(this.#tail).digest('hex') : undefined;
  }
}
