import { displayWidth } from '../src/terminal/width.ts';

/**
 * Splits a command for a host into lines that work as pasted, however they are indented. A line break inside the quotes would
 * end the remote command, so each line is an argument of its own, which ssh joins with spaces.
 * @returns undefined if it fits, or is another kind of command
 */
export function foldSshCommand(command: string, cells: number): string[] | undefined {
  const [, login, script] = /^(ssh -t [^']+) '([^']+)'$/.exec(command) ?? [];
  if (login === undefined || script === undefined || displayWidth(command) <= cells) return undefined;
  const lines = [...fill(login, cells - 2), ...fill(script, cells - 4).map((part) => `'${part}'`)];
  if (lines.some((each) => displayWidth(each) > cells - 2)) return undefined;
  return lines.map((each, index) => (index < lines.length - 1 ? `${each} \\` : each));
}

function fill(text: string, cells: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const joined = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && displayWidth(joined) <= cells) lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines;
}
