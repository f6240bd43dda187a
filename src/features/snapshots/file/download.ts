/** Receives the output of a command as a snapshot. */
import { createHash } from 'node:crypto';
import type { ExecOptions } from '../../../hosts/transport.ts';
import { Spool, type Target } from './spool.ts';

const DOWNLOAD_MS = 12 * 3600_000;

/**
 * @param receive runs the command with the given options, and returns whether it has sent the file. Once the command has
 *   ended, `getChecksum` gives the SHA-256 of its output.
 * @returns undefined if no file was sent
 * @throws WizardError `state` if the file cannot be written
 */
export async function download(
  target: Target,
  receive: (options: ExecOptions, getChecksum: () => string) => Promise<boolean>,
): Promise<Spool | undefined> {
  const spool = await Spool.create(target);
  const hash = createHash('sha256');
  const onData = (bytes: Buffer) => {
    hash.update(bytes);
    spool.write(bytes);
  };
  let isReceived = false;
  try {
    isReceived = await receive({ onData, timeoutMs: DOWNLOAD_MS }, () => hash.digest('hex'));
    return isReceived ? spool : undefined;
  } finally {
    if (!isReceived) await spool.discard();
  }
}
