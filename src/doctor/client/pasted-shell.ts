/** Reads the account and the working folder from the prompt before a pasted command. The text is untrusted. */

import { posix } from 'node:path';
import { readPrompt } from '../printed/split.ts';
import type { ClientShell } from './evidence.ts';
import { findScript } from './pasted-command.ts';

const USER = /(\w[\w.-]{0,31})@/;
/** The absolute or "~" path in a prompt. Red Hat's prompt has only the last part of the path, which does not match. */
const FOLDER = /(?:^|[: ])((?:\/|~(?![\w.-]))[^\s#$%>\]]*)/;
const TOOL = /(?:^|[ /])(?:etcdctl|curl|wget) /;

function readShell(prompt: string): ClientShell {
  const isRootMark = prompt.trimEnd().endsWith('#');
  return { user: USER.exec(prompt)?.[1] ?? (isRootMark ? 'root' : undefined), folder: FOLDER.exec(prompt)?.[1] };
}

function runsFile(command: string, file: string): boolean {
  const started = findScript(command)?.file ?? command.replace(/^sudo /, '').split(' ')[0] ?? '';
  return posix.basename(started) === posix.basename(file);
}

/**
 * @param script the client's file; without one, the client is the pasted etcdctl, curl or wget
 * @returns undefined if no prompt stands before the client's command
 */
export function findPastedShell(text: string, script?: string): ClientShell | undefined {
  for (const row of text.split('\n')) {
    const line = row.trim();
    // The text after the prompt. A comment yields none, because readPrompt accepts a bare "#" as a prompt only before a
    // known program.
    const command = readPrompt(line)?.command ?? '';
    if (command === '' || command === line || command.startsWith('ssh ')) continue;
    const isClient = script === undefined ? TOOL.test(command) : runsFile(command, script);
    if (!isClient) continue;
    const shell = readShell(line.slice(0, -command.length));
    // A pasted command's own sudo is read with its settings, but a script's file does not show it.
    return script !== undefined && command.startsWith('sudo ') ? { ...shell, hasSudo: true } : shell;
  }
  return undefined;
}
