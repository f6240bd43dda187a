/** The commands that undo the repair of a client. They do not restart it: with its old files, it would only lose its connection. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import UNDO from './program-undo.sh';
import { toWord } from './shell.ts';

interface RepairedProgram {
  title: string;
  /** `test` is the command that checks the program's configuration, such as "nginx -t". */
  service?: { test?: string | undefined } | undefined;
}

/**
 * The path of the marker file that exists if the client's configuration test passed before the repair.
 * @param scripts the undo scripts, latest first
 */
export const locateTestMark = (scripts: readonly string[]): string =>
  `${posix.dirname(scripts.at(-1) ?? '')}/config-test-passed`;

/** @param scripts the undo scripts that have yet to run, latest first */
export function listUndoCommands({ title, service }: RepairedProgram, scripts: readonly string[]): string[] {
  if (service?.test === undefined) return scripts.map((path) => `sudo sh ${toWord(path)}`);
  const refusal = t`The previous files fail the configuration test of ${title}, so the repair stays in place. Correct that first.`;
  return [`sudo ${quoteAll(['sh', '-c', UNDO, 'sh', service.test, locateTestMark(scripts), refusal, ...scripts])}`];
}
