/**
 * Reads files named by a user or a profile. Only regular files: a pipe without a writer would block, and a device never
 * ends.
 */

import { constants, open } from 'node:fs/promises';
import { WizardError } from './errors.ts';
import { t } from './language.ts';

export type ReadFailure = 'missing' | 'folder' | 'special' | 'forbidden' | 'huge' | 'failed';

/** Why a file cannot be read; its message is a sentence that follows the file's name. */
export class UnreadableFileError extends Error {
  readonly failure: ReadFailure;
  constructor(failure: ReadFailure, message: string, cause?: unknown) {
    super(message, { cause });
    this.failure = failure;
  }
}

export interface RegularFile {
  bytes: Buffer;
  /** Includes the file type bits, as in `stat`. */
  mode: number;
  uid: number;
}

const FAILURES_BY_CODE: Readonly<Record<string, readonly [ReadFailure, string]>> = {
  ENOENT: ['missing', t`It does not exist.`],
  ENOTDIR: ['missing', t`It does not exist.`],
  ENXIO: ['special', t`It is not a regular file.`],
  EACCES: ['forbidden', t`You lack read permission.`],
  EPERM: ['forbidden', t`You lack read permission.`],
  EISDIR: ['folder', t`It is a folder, not a file.`],
};

/** Why a file could not be read, or its content not be parsed. */
export function explainFileError(cause: unknown): { why: string; next: string[] } {
  if (cause instanceof WizardError)
    return { why: [cause.message, cause.why].filter((each) => each !== undefined).join(' '), next: [...cause.next] };
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return { why: FAILURES_BY_CODE[code]?.[1] ?? message, next: [] };
}

/** Uses kilobytes of 1024 or 1000 bytes, whichever makes the limit a round number. */
function describeSizeLimit(size: number, limit: number): string {
  const unit = limit % 1024 === 0 ? 1024 : 1000;
  return t`It is too large: ${Math.ceil(size / unit)} kB (the limit is ${Math.floor(limit / unit)} kB).`;
}

/** Follows links. @throws UnreadableFileError */
export async function readRegularFile(path: string, maxBytes: number): Promise<RegularFile> {
  try {
    const handle = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const stats = await handle.stat();
      if (stats.isDirectory()) throw new UnreadableFileError('folder', t`It is a folder, not a file.`);
      if (!stats.isFile()) throw new UnreadableFileError('special', t`It is not a regular file.`);
      if (stats.size > maxBytes) throw new UnreadableFileError('huge', describeSizeLimit(stats.size, maxBytes));
      return { bytes: await handle.readFile(), mode: stats.mode, uid: stats.uid };
    } finally {
      await handle.close();
    }
  } catch (cause) {
    if (cause instanceof UnreadableFileError) throw cause;
    const { code = '', message } = cause as NodeJS.ErrnoException;
    const [failure, reason] = FAILURES_BY_CODE[code] ?? ['failed' as const, `${message}.`];
    throw new UnreadableFileError(failure, reason, cause);
  }
}
