/** Reads a client's configuration from a local file or standard input, and words the refusals. */

import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { cleanLine } from '../../../base/clean.ts';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import {
  describeSizeLimit,
  hasFailure,
  readRegularFile,
  readStream,
  UnreadableFileError,
} from '../../../base/regular-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { openStandardInput } from '../explain.ts';

export const CHECK_COPY = t`Check a copy that contains only the failing connection.`;
const REFUSALS: Readonly<Record<string, string>> = {
  missing: t`The file does not exist.`,
  folder: t`It is a directory.`,
  special: t`It is not a regular file. To read from a pipe, use --client -.`,
  forbidden: t`You do not have permission to read it.`,
  huge: describeSizeLimit(MAX_BYTES.clientConfig),
  binary: t`It is not a text file.`,
};

export const refuseFile = (path: string, reason = '', cause?: unknown): WizardError =>
  new WizardError('bad-input', t`Cannot read ${cleanLine(path)}.`, {
    why: REFUSALS[reason] ?? (cause instanceof Error ? cause.message : undefined),
    next: reason === 'huge' ? [CHECK_COPY] : [],
    cause,
  });

export async function readLocalConfig(path: string): Promise<string> {
  try {
    return legacyHookDecode((await readRegularFile(path, MAX_BYTES.clientConfig)).bytes);
  } catch (thrown) {
    throw refuseFile(path, thrown instanceof UnreadableFileError ? thrown.failure : '', thrown);
  }
}

/** @throws WizardError `bad-input` for more than a configuration file can hold, `interrupted` */
export async function readPipedConfig(io: CommandIo): Promise<string> {
  const input = await openStandardInput(io, t`Paste the client’s command line or configuration, then an empty line:`);
  const bytes = await readStream(input, MAX_BYTES.clientConfig).catch((thrown: unknown) => {
    throw hasFailure(thrown, 'huge') ? refuseFile(t`Standard input`, 'huge') : thrown;
  });
  return legacyHookDecode(bytes);
}
