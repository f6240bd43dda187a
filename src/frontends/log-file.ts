/** Writes every event as one line of JSON to the file of `--log-file`. */

import { openSync, writeSync } from 'node:fs';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { RunEvent } from '../plan/events.ts';
import { formatJsonLine, toEventJson } from './headless.ts';
import type { CommandIo } from './io.ts';

export interface LogFile {
  event(event: RunEvent): void;
  error(error: WizardError): void;
}

/**
 * Opened before the run starts, so that no run goes unlogged. Mode 0600, because the output of hosts may be
 * confidential. Each line is written at once, so that nothing is lost if the process ends.
 * @returns undefined without the flag.
 * @throws WizardError `state` when the file cannot be written
 */
export function openLogFile(io: Pick<CommandIo, 'flags' | 'err'>): LogFile | undefined {
  const { logFile } = io.flags;
  if (logFile === undefined) return undefined;
  const createError = (cause: unknown) =>
    new WizardError('state', t`Cannot write to log file ${logFile}.`, {
      why: (cause as Error).message,
      next: [t`Specify another file, or omit --log-file.`],
      cause,
    });
  let file: number | undefined;
  try {
    file = openSync(logFile, 'a', 0o600);
  } catch (cause) {
    throw createError(cause);
  }
  const write = (entry: Record<string, unknown>) => {
    if (file === undefined) return;
    try {
      writeSync(file, `${formatJsonLine({ at: new Date().toISOString(), ...entry })}\n`);
    } catch (cause) {
      // A full disk must not stop a run halfway: warn once and continue without the log.
      file = undefined;
      io.err(t`${createError(cause).message} ${cleanLine((cause as Error).message)}. Continuing without it.`);
    }
  };
  return { event: (event) => write({ event: toEventJson(event) }), error: (error) => write(error.toJSON()) };
}
