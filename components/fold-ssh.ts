import { quote } from '../src/base/quote.ts';
import { displayWidth } from '../src/terminal/width.ts';

/** As written, with its quotes. */
export const SHELL_WORD = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s'"\\])+/g;

/**
 * Splits a command for a host into lines that work as pasted, however they are indented. A line break inside the quotes would
 * end the remote command, so each line is an argument of its own, which ssh joins with spaces.
 * @returns undefined if it fits, or is another kind of command
 */
export function foldSshCommand(command: string, cells: number): string[] | undefined {
  // For this computer there is no ssh. A sentence about sudo ends with a period.
  const isLocal = /^(?:sudo|doas) .*[^.:]$/.test(command);
  if (displayWidth(command) <= cells || !(isLocal || command.startsWith('ssh -t '))) return undefined;
  const words: string[] = command.match(SHELL_WORD) ?? [];
  if (words.join(' ') !== command) return undefined;
  const script = !isLocal && words.at(-1)?.startsWith("'") ? words.pop() : undefined;
  const remote = script?.slice(1, -1).replaceAll("'\\''", "'").split(' ') ?? [];
  const lines = [...fill(words, cells - 2), ...fill(remote, cells - 2, quote)];
  if (lines.some((each) => displayWidth(each) > cells - 2)) return undefined;
  return lines.map((each, index) => (index < lines.length - 1 ? `${each} \\` : each));
}

function fill(words: readonly string[], cells: number, format = (text: string) => text): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const joined = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && displayWidth(format(joined)) <= cells) lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((each) => format(each));
}
