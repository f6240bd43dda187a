/** Guard: every file and pipe is read here, and never beyond a limit. test/rules.test.ts forbids other ways. */

import { closeSync, constants, fstatSync, openSync, readFileSync, realpathSync, type Stats } from 'node:fs';
import { open } from 'node:fs/promises';
import { getErrorCode, WizardError } from './errors.ts';
import { formatBytes } from './format.ts';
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

export const hasFailure = (thrown: unknown, failure: ReadFailure): thrown is UnreadableFileError =>
  thrown instanceof UnreadableFileError && thrown.failure === failure;

export const describeSizeLimit = (maxBytes: number): string =>
  t`It is too large: the limit is ${formatBytes(maxBytes)}.`;

function assertFits(size: number, maxBytes: number): void {
  if (size > maxBytes) throw new UnreadableFileError('huge', describeSizeLimit(maxBytes));
}

function assertReadable(stats: Stats, maxBytes: number, acceptsPipes: boolean): void {
  if (stats.isDirectory()) throw new UnreadableFileError('folder', t`It is a folder, not a file.`);
  if (!acceptsPipes && !stats.isFile()) throw new UnreadableFileError('special', t`It is not a regular file.`);
  assertFits(stats.size, maxBytes);
}

function asUnreadableError(cause: unknown): UnreadableFileError {
  if (cause instanceof UnreadableFileError) return cause;
  const [failure, reason] = FAILURES_BY_CODE[getErrorCode(cause)] ?? ['failed', `${(cause as Error).message}.`];
  return new UnreadableFileError(failure, reason, cause);
}

/** Passes the chunks on. @throws UnreadableFileError as soon as they exceed the limit */
export async function* limitStream(chunks: AsyncIterable<Buffer | string>, maxBytes: number): AsyncIterable<Buffer> {
  let size = 0;
  for await (const chunk of chunks) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    size += bytes.length;
    assertFits(size, maxBytes);
    yield bytes;
  }
}

/** @throws UnreadableFileError */
export const readStream = async (chunks: AsyncIterable<Buffer | string>, maxBytes: number): Promise<Buffer> =>
  Buffer.concat(await Array.fromAsync(limitStream(chunks, maxBytes)));

/** Opening a pipe without a writer would block. */
const READ_AT_ONCE = constants.O_RDONLY | constants.O_NONBLOCK;

async function readBounded(path: string, maxBytes: number, acceptsPipes: boolean): Promise<RegularFile> {
  try {
    const handle = await open(path, acceptsPipes ? 'r' : READ_AT_ONCE);
    try {
      const stats = await handle.stat();
      assertReadable(stats, maxBytes, acceptsPipes);
      // Pipes, devices and the files in /proc do not tell their size.
      const bytes = await (stats.isFile() && stats.size > 0
        ? handle.readFile()
        : readStream(handle.createReadStream({ autoClose: false }), maxBytes));
      return { bytes, mode: stats.mode, uid: stats.uid };
    } finally {
      await handle.close();
    }
  } catch (cause) {
    throw asUnreadableError(cause);
  }
}

/** Follows links, and never waits: it refuses pipes and devices. @throws UnreadableFileError */
export const readRegularFile = (path: string, maxBytes: number): Promise<RegularFile> =>
  readBounded(path, maxBytes, false);

/** Also takes `<(command)`, /dev/stdin and /dev/null. @throws UnreadableFileError */
export const readFileOrPipe = (path: string, maxBytes: number): Promise<RegularFile> =>
  readBounded(path, maxBytes, true);

/** The text of a file or pipe that a program wrote. @throws UnreadableFileError */
export const readUtf8 = async (path: string, maxBytes: number): Promise<string> =>
  (await readFileOrPipe(path, maxBytes)).bytes.toString();

/** Like `readRegularFile`, but /dev/null is an empty file: a masked systemd unit links to it. */
export function readRegularFileSync(path: string, maxBytes: number): Buffer {
  try {
    const descriptor = openSync(path, READ_AT_ONCE);
    try {
      const stats = fstatSync(descriptor);
      assertReadable(stats, maxBytes, stats.isCharacterDevice() && realpathSync(path) === '/dev/null');
      return readFileSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (cause) {
    throw asUnreadableError(cause);
  }
}
