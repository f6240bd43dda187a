/** Verifies the contents of a release archive without unpacking it. */

import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { WizardError } from '../../base/errors.ts';
import { formatAlternatives } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { readElfArch } from '../../etcd/arch.ts';
import { PROGRAMS, parseReleaseName, REQUIRED_PROGRAMS } from '../../etcd/release.ts';
import type { ArchiveFact } from '../../plan/input.ts';

/** etcd's releases have under 100 MB in at most a few hundred entries. */
const MAX_UNPACKED = 1 << 30;
const MAX_ENTRIES = 10_000;
const ELF_HEAD = 20;
/** Each chunk costs a round trip to a worker thread; the default is 16 KiB. */
const CHUNK_BYTES = 256 << 10;

/** `version`: from the folder's name, if it has one. */
type ArchiveContents = Pick<ArchiveFact, 'top' | 'programs' | 'unpackedBytes'> & Partial<Pick<ArchiveFact, 'version'>>;

const createArchiveError = (why: string, cause?: unknown): WizardError =>
  new WizardError('bad-input', t`The archive cannot be used.`, { why, cause });

/**
 * Reads a gzipped tar to its end.
 * @param arch GOARCH that its programs must be for
 * @throws WizardError `bad-input` with `why` in one sentence
 */
export async function readArchive(archive: Buffer, arch: string): Promise<ArchiveContents> {
  const found = new Map<string, { top: string; size: number; head: Buffer }>();
  const tar = extract();
  let bytes = 0;
  let entries = 0;
  const reading = (async () => {
    for await (const entry of tar) {
      const { name, type = 'file', size = 0 } = entry.header;
      entries += 1;
      bytes += size;
      if (entries > MAX_ENTRIES || bytes > MAX_UNPACKED)
        throw createArchiveError(t`It is far larger than an etcd release.`);
      if (name.startsWith('/') || name.split('/').includes('..'))
        throw createArchiveError(t`It contains "${name}", a path outside the extraction directory.`);
      const [top = '', program = '', ...deeper] = posix.normalize(name).split('/');
      // Hosts unpack only the programs. Other entries may be anything: the documentation of 3.3 and 3.4 has a symlink.
      const isUnpacked = (PROGRAMS as readonly string[]).includes(program);
      if (isUnpacked && type !== 'file' && type !== 'directory')
        throw createArchiveError(t`It contains a ${type} ("${name}") instead of a binary.`);
      const wanted = isUnpacked && type === 'file' && deeper.length === 0;
      if (wanted && found.has(program)) throw createArchiveError(t`It contains ${program} twice.`);
      if (wanted && name !== `${top}/${program}`)
        throw createArchiveError(t`Its file names ("${name}") do not match an etcd release.`);
      const head: Buffer[] = [];
      let have = 0;
      for await (const chunk of entry as AsyncIterable<Buffer>) {
        if (have < ELF_HEAD) head.push(chunk);
        have += chunk.length;
      }
      if (wanted) found.set(program, { top, size, head: Buffer.concat(head).subarray(0, ELF_HEAD) });
    }
  })();
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  const results = await Promise.allSettled([pipeline(Readable.from(archive), gunzip, tar), reading]);
  const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  const judged = failures.find((failure) => failure instanceof WizardError);
  if (judged !== undefined) throw judged;
  if (failures.length > 0) throw explainReadError(failures[0]);
  return describeContents(found, arch);
}

function describeContents(
  found: ReadonlyMap<string, { top: string; size: number; head: Buffer }>,
  arch: string,
): ArchiveContents {
  const missing = REQUIRED_PROGRAMS.filter((program) => !found.has(program));
  if (missing.length > 0)
    throw createArchiveError(t`Its top-level directory does not contain ${formatAlternatives(missing)}.`);
  const tops = new Set([...found.values()].map(({ top }) => top));
  const [top = ''] = tops;
  if (tops.size > 1 || !/^[A-Za-z0-9][A-Za-z0-9._+-]{0,99}$/.test(top))
    throw createArchiveError(t`Its binaries are not in a single directory, unlike those of an etcd release.`);
  for (const [program, { head }] of found) {
    const is = readElfArch(head);
    if (is === undefined) throw createArchiveError(t`Its ${program} is not a Linux binary.`);
    if (is !== arch)
      throw createArchiveError(
        t`Its ${program} is built for ${is === 'unknown' ? t`another architecture` : is}, but the profile specifies ${arch}.`,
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
