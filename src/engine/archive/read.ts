/** Verifies the contents of a release archive without unpacking it. */

import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { WizardError } from '../../base/errors.ts';
import { formatAlternatives, formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../../base/limits.ts';
import { readElfArch } from '../../etcd/arch.ts';
import { PROGRAMS, parseReleaseName, REQUIRED_PROGRAMS } from '../../etcd/release.ts';
import type { ArchiveFact } from '../../plan/input.ts';

const ELF_HEADER_BYTES = 20;
/** Each chunk costs a round trip to a worker thread; the default is 16 KiB. */
const CHUNK_BYTES = 256 << 10;

/** The version comes from the top-level folder's name, if that has one. */
type ArchiveContents = Pick<ArchiveFact, 'top' | 'programs' | 'unpackedBytes'> & Partial<Pick<ArchiveFact, 'version'>>;

const createArchiveError = (why: string, cause?: unknown): WizardError =>
  new WizardError('bad-input', t`The archive cannot be used.`, { why, cause });

/**
 * Reads a gzipped tar to its end.
 * @param arch GOARCH that its programs must be for
 * @throws WizardError `bad-input` with `why` in one sentence
 */
export async function readArchive(archive: Buffer, arch: string): Promise<ArchiveContents> {
  const tar = extract();
  const found = new Map<string, FoundProgram>();
  const reading = collectPrograms(tar, found);
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  const results = await Promise.allSettled([pipeline(Readable.from(archive), gunzip, tar), reading]);
  const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  // An error of `collectPrograms` also breaks the pipeline, so it is the cause if there are both.
  const rejection = failures.find((failure) => failure instanceof WizardError);
  if (rejection !== undefined) throw rejection;
  if (failures.length > 0) throw explainReadError(failures[0]);
  return describeContents(found, arch);
}

interface FoundProgram {
  /** The archive's top-level folder that has the program. */
  top: string;
  size: number;
  /** The first bytes, which name the binary's architecture. */
  head: Buffer;
}

/** Reads every entry, and adds etcd's programs to `found`. */
async function collectPrograms(tar: ReturnType<typeof extract>, found: Map<string, FoundProgram>): Promise<void> {
  let bytes = 0;
  let entries = 0;
  for await (const entry of tar) {
    const { name, type = 'file', size = 0 } = entry.header;
    entries += 1;
    bytes += size;
    if (entries > MAX_COUNT.archiveEntries || bytes > MAX_BYTES.unpackedArchive)
      throw createArchiveError(
        t`It is far larger than an etcd release: the limit is ${formatBytes(MAX_BYTES.unpackedArchive)} and ${MAX_COUNT.archiveEntries} files.`,
      );
    const match = identifyProgram(name, type, found);
    const head = await readHead(entry as AsyncIterable<Buffer>);
    if (match) found.set(match.program, { top: match.top, size, head });
  }
}

/**
 * @returns undefined for an entry that is none of etcd's programs
 * @throws WizardError for an entry that is unsafe to unpack
 */
function identifyProgram(
  name: string,
  type: string | null,
  found: ReadonlyMap<string, FoundProgram>,
): { top: string; program: string } | undefined {
  if (name.startsWith('/') || name.split('/').includes('..'))
    throw createArchiveError(t`It contains "${name}", a path outside the extraction directory.`);
  const [top = '', program = '', ...deeperParts] = posix.normalize(name).split('/');
  // Hosts unpack only the programs. Other entries may be anything: the documentation of 3.3 and 3.4 has a symlink.
  if (!(PROGRAMS as readonly string[]).includes(program) || type === 'directory') return undefined;
  if (type !== 'file') throw createArchiveError(t`It contains a ${type} ("${name}") instead of a binary.`);
  if (deeperParts.length > 0) return undefined;
  if (found.has(program)) throw createArchiveError(t`It contains ${program} twice.`);
  if (name !== `${top}/${program}`)
    throw createArchiveError(t`Its file names ("${name}") do not match an etcd release.`);
  return { top, program };
}

/** Reads the entry to its end, as tar-stream requires, and keeps only its first bytes. */
async function readHead(entry: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of entry) {
    if (length < ELF_HEADER_BYTES) chunks.push(chunk);
    length += chunk.length;
  }
  return Buffer.concat(chunks).subarray(0, ELF_HEADER_BYTES);
}

function describeContents(found: ReadonlyMap<string, FoundProgram>, arch: string): ArchiveContents {
  const missing = REQUIRED_PROGRAMS.filter((program) => !found.has(program));
  if (missing.length > 0)
    throw createArchiveError(t`Its top-level directory does not contain ${formatAlternatives(missing)}.`);
  const tops = new Set([...found.values()].map(({ top }) => top));
  const [top = ''] = tops;
  if (tops.size > 1 || !/^[A-Za-z0-9][A-Za-z0-9._+-]{0,99}$/.test(top))
    throw createArchiveError(t`Its binaries are not in a single directory, unlike those of an etcd release.`);
  for (const [program, { head }] of found) {
    const actualArch = readElfArch(head);
    if (actualArch === undefined) throw createArchiveError(t`Its ${program} is not a Linux binary.`);
    if (actualArch !== arch)
      throw createArchiveError(
        t`Its ${program} is built for ${actualArch === 'unknown' ? t`another architecture` : actualArch}, but the profile specifies ${arch}.`,
      );
  }
  const version = parseReleaseName(top)?.version;
  return {
    top,
    ...(version !== undefined && { version }),
    programs: PROGRAMS.filter((program) => found.has(program)),
    unpackedBytes: [...found.values()].reduce((sum, { size }) => sum + size, 0),
  };
}

/** Explains errors of zlib and tar-stream. */
function explainReadError(cause: unknown): WizardError {
  const code = (cause as NodeJS.ErrnoException).code;
  const text = cause instanceof Error ? cause.message : String(cause);
  if (code === 'Z_BUF_ERROR' || /unexpected end/i.test(text)) return createArchiveError(t`It is truncated.`, cause);
  if (code === 'Z_DATA_ERROR') return createArchiveError(t`It is not a gzip archive, or it is corrupted.`, cause);
  return createArchiveError(t`It cannot be read: ${text}.`, cause);
}
