/** `doctor --explain`: reads a line, a file or standard input, and contacts no host. */

import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { addAbortSignal, Readable } from 'node:stream';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { cleanLine } from '../../base/clean.ts';
import { getErrorCode, WizardError } from '../../base/errors.ts';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quote } from '../../base/quote.ts';
import { explainFileError, limitStream } from '../../base/regular-file.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import { explainStream, explainText } from '../../doctor/explain-text.ts';
import type { Diagnosis } from '../../doctor/types.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createPrompter } from '../../frontends/plain/prompter.ts';

export interface Explanation {
  evidence: Evidence;
  diagnosis: Diagnosis;
  /** The start of the input. */
  text: string;
}

type InputIo = Parameters<typeof createPrompter>[0] & Pick<CommandIo, 'err'>;

/**
 * @param line one line, a whole log, the name of a file, or - for standard input
 * @throws WizardError `usage`, `bad-input` for a file that cannot be read, `interrupted`
 */
export async function explainInput(io: InputIo, line: string, file?: string): Promise<Explanation> {
  if (file !== undefined) return explainChunks(readInput(createReadStream(file), io.signal, file));
  if (line === '-') return explainChunks(await openStandardInput(io, t`Paste the log, then an empty line:`));
  if (line.trim() === '')
    throw new WizardError('usage', t`No log line was provided.`, {
      why: t`--explain expects a log line, or - to read a whole log from standard input.`,
      next: [
        "etcd-wizard doctor --explain 'remote error: tls: bad certificate'",
        'journalctl -u etcd | etcd-wizard doctor --explain -',
      ],
    });
  if (!(await isFile(line))) return { ...explainText(line, { now: Date.now() }), text: line };
  io.err(t`${cleanLine(line)} is a file: explaining its contents.`);
  return explainChunks(readInput(createReadStream(line), io.signal, line));
}

async function explainChunks(chunks: AsyncIterable<Buffer>): Promise<Explanation> {
  const keptChunks: Buffer[] = [];
  let size = 0;
  async function* keepStart() {
    for await (const chunk of chunks) {
      if (size < MAX_BYTES.keptLog) keptChunks.push(Buffer.from(chunk));
      size += chunk.length;
      yield chunk;
    }
  }
  const explained = await explainStream(keepStart(), { now: Date.now() });
  return { ...explained, text: legacyHookDecode(Buffer.concat(keptChunks)) };
}

/**
 * Opens standard input. A terminal is read through the prompter, because after an end of file it could answer no
 * further question.
 */
export async function openStandardInput(io: InputIo, request: string): Promise<AsyncIterable<Buffer>> {
  if (!io.stdin.isTTY) return readInput(io.stdin, io.signal);
  const prompter = createPrompter(io);
  try {
    prompter.printText(request);
    return Readable.from([Buffer.from(await prompter.paste())]);
  } finally {
    prompter.close();
  }
}

/** A text that names an existing file is a file, not a log line. */
function isFile(text: string): Promise<boolean> {
  return stat(text).then(
    (found) => found.isFile(),
    () => false, // no such file, or no valid path: a log line
  );
}

async function* readInput(stream: Readable, signal: AbortSignal, path?: string): AsyncIterable<Buffer> {
  try {
    let lineBytes = 0;
    for await (const chunk of limitStream(addAbortSignal(signal, stream), MAX_BYTES.log)) {
      lineBytes = chunk.includes('\n') ? 0 : lineBytes + chunk.length;
      if (lineBytes > MAX_BYTES.logLine)
        throw new Error(t`A line is too long: the limit is ${formatBytes(MAX_BYTES.logLine)}.`);
      yield chunk;
    }
  } catch (cause) {
    if (signal.aborted) throw new WizardError('interrupted', 'Interrupted.', { cause });
    const deniedNext = `sudo cat ${quote(path ?? '')} | etcd-wizard doctor --explain -`;
    throw new WizardError('bad-input', t`Cannot read ${cleanLine(path ?? t`Standard input`)}.`, {
      why: explainFileError(cause).why,
      next: path === undefined ? [] : [getErrorCode(cause) === 'EACCES' ? deniedNext : `ls -l ${quote(path)}`],
      cause,
    });
  }
}
