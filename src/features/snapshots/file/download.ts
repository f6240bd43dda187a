/** Saves the output of a command as a snapshot file in the current folder. */
import { createHash } from 'node:crypto';
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { ExecOptions } from '../../../hosts/transport.ts';

const DOWNLOAD_MS = 12 * 3600_000;

/**
 * The file gets its name only once it is complete.
 * @param receive runs the command with the given options, and returns whether to keep the file. Once the command has
 *   ended, `getChecksum` gives the SHA-256 of its output.
 * @returns whether the file was kept
 * @throws WizardError `state` if the file cannot be written
 */
export async function download(
  name: string,
  receive: (options: ExecOptions, getChecksum: () => string) => Promise<boolean>,
): Promise<boolean> {
  const partialFile = resolve(`${name}.part`);
  const handle = withWriteError(() => {
    rmSync(partialFile, { force: true });
    // The file has all secrets of the cluster.
    return openSync(partialFile, 'wx', 0o600);
  });
  const hash = createHash('sha256');
  const onData = (bytes: Buffer) => {
    hash.update(bytes);
    withWriteError(() => writeFileSync(handle, bytes));
  };
  try {
    try {
      if (!(await receive({ onData, timeoutMs: DOWNLOAD_MS }, () => hash.digest('hex')))) return false;
      withWriteError(() => fsyncSync(handle));
    } finally {
      closeSync(handle);
    }
    withWriteError(() => renameSync(partialFile, resolve(name)));
    return true;
  } finally {
    rmSync(partialFile, { force: true });
  }
}

/** Runs a file operation, and explains its failure to the user. */
function withWriteError<T>(work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new WizardError('state', t`The snapshot cannot be written to ${resolve()}.`, {
      why: `${(cause as Error).message}.`,
      next: [t`Start the wizard in a folder that you can write to and that has enough free space.`],
      cause,
    });
  }
}
