/** Streams a snapshot from a member's client port into a spool. Memory use does not depend on the snapshot's size. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { KeysHash, SnapshotContent } from '../../../etcd/snapshot-file.ts';
import type { EndpointClient } from '../../../etcd-client/endpoint.ts';
import { formatBytes } from '../../../terminal/units.ts';
import { SnapshotChecksum } from './checksum.ts';
import { Spool, type Target } from './spool.ts';

/** How long a member may send nothing. It reads its disk meanwhile, and an SD card may stall. */
const IDLE_MS = 60_000;

/** A snapshot that has arrived, but has no final name yet. */
export interface Copy {
  spool: Spool;
  bytes: number;
  /** The SHA-256 of the whole file, as `sha256sum` prints it. */
  checksum: string;
}

/** A copy, with what is needed to verify it. */
export interface Taken {
  copy: Copy;
  content: SnapshotContent;
  /** Checksums of the source's data, to compare a restored member with. */
  hashes: KeysHash[];
  /** Why the member's log was unusable, if the snapshot was made from its database alone. */
  logProblem?: string | undefined;
}

interface CopyOptions extends Target {
  /** Size of the member's database. */
  expectedBytes: number;
  signal: AbortSignal;
  /** @param share from 0 to 1 */
  onProgress: (received: number, share: number) => void;
}

/** @throws EndpointError; WizardError `state` if the file cannot be written, `proof` if it did not arrive whole */
export async function copySnapshot(client: EndpointClient, options: CopyOptions): Promise<Copy> {
  const { signal, onProgress } = options;
  const spool = await Spool.create(options, options.expectedBytes);
  try {
    const hash = new SnapshotChecksum();
    let bytes = 0;
    for await (const part of client.snapshot({ idleMs: IDLE_MS, signal })) {
      spool.write(part.bytes);
      bytes += part.bytes.length;
      hash.update(part.bytes);
      onProgress(bytes, bytes / Math.max(1, bytes + part.remaining));
    }
    const checksum = hash.finish();
    if (checksum === undefined)
      throw new WizardError('proof', t`The snapshot is incomplete: its checksum does not match.`, {
        why: t`The ${formatBytes(bytes)} received so far was deleted.`,
      });
    return { spool, bytes, checksum };
  } catch (thrown) {
    await spool.discard();
    throw thrown;
  }
}
