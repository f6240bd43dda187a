/** Reads the files of an existing CA, on this machine or on a member. Their content stays in memory. */

import { resolve } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError, WizardError } from '../../base/errors.ts';
import { fillScript } from '../../base/fill-script.ts';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quotePath } from '../../base/quote.ts';
import { type ReadFailure, readRegularFile, UnreadableFileError } from '../../base/regular-file.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { stop } from '../../plan/finding.ts';
import { expandHome } from '../../state/paths.ts';
import readTemplate from './read-files.sh';

/** A CA file is unusable. The error carries the finding that stops the plan. */
export class CaFileError extends Error {
  readonly finding: PreflightFinding;
  constructor(finding: PreflightFinding) {
    super(finding.what);
    this.finding = finding;
  }
}

export interface CaFile {
  field: 'certFile' | 'keyFile' | 'chainFile';
  /** As written in the profile. */
  path: string;
  /** The member that holds it; absent: this machine. */
  host?: string;
  /** The path is not from a profile: the user typed it, or it was found next to the members' files. */
  isUnsaved?: boolean;
}

/** "ca.crt", "/etc/kubernetes/pki/etcd/ca.crt on pi1". */
export const formatFileName = ({ path, host }: Pick<CaFile, 'path' | 'host'>): string =>
  `${cleanLine(path)}${host === undefined ? '' : t` on ${host}`}`;

export const listHosts = ({ host }: { host?: string | undefined }): string[] => (host === undefined ? [] : [host]);

/** @param details `FILE` in commands is replaced by the quoted path; commands for a member run as root */
export function createFileError(
  file: CaFile,
  id: string,
  { what, why, remedy }: { what: string; why: string; remedy: readonly string[] },
): CaFileError {
  const sudo = file.host === undefined ? '' : 'sudo ';
  const lines = remedy.map((line) =>
    line
      .replace(/\bFILE\b/g, () => quotePath(cleanLine(file.path)))
      .replace(/^(file|ls|openssl) /, (command) => `${sudo}${command}`),
  );
  return new CaFileError(stop(id, listHosts(file), { what, why, remedy: lines }));
}

const EXPECTED_CONTENT: Record<CaFile['field'], string> = {
  certFile: t`the CA certificate`,
  keyFile: t`the CA’s private key`,
  chainFile: t`the CA’s certificate chain`,
};

/** Id of the finding, its sentence after the file's name, and the remedy. */
const FAILURES = {
  missing: [
    'ca-file-missing',
    t`is missing`,
    [t`Correct the path (relative paths start from the current directory). To check it:`, 'ls -l FILE'],
  ],
  folder: ['ca-file-folder', t`is a folder`, [t`Specify a file inside it:`, 'ls -l FILE']],
  special: [
    'ca-file-special',
    t`is not a regular file`,
    [t`Specify a regular file. Devices and pipes are not supported.`],
  ],
  forbidden: ['ca-file-unreadable', t`is not readable`, [t`Check its owner and permissions:`, 'ls -l FILE']],
  empty: ['ca-file-empty', t`is empty`, [t`Restore it from a backup, or create it again.`]],
  huge: ['ca-file-huge', t`is larger than ${formatBytes(MAX_BYTES.pem)}`, [t`Check the file type:`, 'file FILE']],
} as const satisfies Partial<Record<ReadFailure | 'empty', readonly [string, string, readonly string[]]>>;

function createReadError(file: CaFile, failure: keyof typeof FAILURES): CaFileError {
  const [id, sentence, remedy] = FAILURES[failure];
  return createFileError(file, id, {
    what: `${formatFileName(file)} ${sentence}.`,
    why: file.isUnsaved
      ? t`It should contain ${EXPECTED_CONTENT[file.field]}.`
      : t`The profile lists it as ${EXPECTED_CONTENT[file.field]} (ca.existing.${file.field}).`,
    remedy,
  });
}

export interface CaReadOptions {
  transports: ReadonlyMap<string, Transport>;
  environment: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
}

/** @throws CaFileError; WizardError `interrupted` */
export async function readCaFile(file: CaFile, options: CaReadOptions): Promise<Buffer> {
  const bytes =
    file.host === undefined ? await readLocalFile(file, options) : await readRemoteFile(file, file.host, options);
  if (bytes.length === 0) throw createReadError(file, 'empty');
  return bytes;
}

async function readLocalFile(file: CaFile, { environment }: CaReadOptions): Promise<Buffer> {
  try {
    return (await readRegularFile(resolve(expandHome(file.path, environment.HOME || undefined)), MAX_BYTES.pem)).bytes;
  } catch (cause) {
    if (!(cause instanceof UnreadableFileError)) throw cause;
    if (cause.failure !== 'failed') throw createReadError(file, cause.failure);
    throw createFileError(file, 'ca-file-failed', {
      what: t`${formatFileName(file)} could not be read.`,
      why: t`System error: ${cleanLine(cause.message)}`,
      remedy: [t`Check the file:`, 'ls -l FILE'],
    });
  }
}

/** The path is read from standard input; the exit status says why the file cannot be read. */
const READ_SCRIPT = fillScript(readTemplate, { MAX_BYTES: MAX_BYTES.pem });
const FAILURES_BY_EXIT_STATUS: Readonly<Record<number, keyof typeof FAILURES>> = {
  41: 'folder',
  42: 'missing',
  43: 'special',
  45: 'huge',
};

async function readRemoteFile(file: CaFile, host: string, { transports, signal }: CaReadOptions): Promise<Buffer> {
  const transport = transports.get(host);
  if (transport === undefined)
    throw createFileError(file, 'ca-host', {
      what: t`Cannot read ${formatFileName(file)}: not connected to ${host}.`,
      why: t`According to the profile, the CA is on ${host} (ca.existing.host).`,
      remedy: [t`Make sure ${host} is reachable, or copy the CA files to this computer and remove ca.existing.host.`],
    });
  if (!file.path.startsWith('/'))
    throw createFileError(file, 'ca-file-relative', {
      what: t`${formatFileName(file)} is not an absolute path.`,
      why: t`The file is read as root on ${host}, where your current directory does not exist.`,
      remedy: [t`Use a path such as /etc/kubernetes/pki/etcd/ca.crt (ca.existing.${file.field}).`],
    });
  try {
    const { code, stdout } = await transport.exec(READ_SCRIPT, {
      input: Buffer.from(`${file.path}\n`),
      privileged: true,
      label: t`reading the CA`,
      signal,
    });
    if (code !== 0) throw createReadError(file, FAILURES_BY_EXIT_STATUS[code ?? -1] ?? 'forbidden');
    return stdout;
  } catch (thrown) {
    if (thrown instanceof CaFileError) throw thrown;
    const error = asWizardError(thrown);
    if (error.code === 'interrupted') throw error;
    throw createFileError(file, 'ca-host', {
      what: error.message,
      why: error.why ?? t`${formatFileName(file)} could not be read.`,
      remedy: error.next,
    });
  }
}

/** Turns an error about unusable content into a finding about its file; rethrows other errors. */
export function toFileError(file: CaFile, thrown: unknown): CaFileError {
  if (thrown instanceof CaFileError) return thrown;
  if (!(thrown instanceof WizardError) || (thrown.code !== 'bad-input' && thrown.code !== 'pki')) throw thrown;
  return createFileError(file, 'ca-file-unusable', {
    what: t`${formatFileName(file)} cannot be used. ${thrown.message}`,
    why: thrown.why ?? t`It should contain ${EXPECTED_CONTENT[file.field]}.`,
    remedy:
      thrown.next.length > 0
        ? thrown.next
        : [t`Copy it from the CA again. To check the current file type:`, 'file FILE'],
  });
}
