/** Reads what a screen tells its user to do: commands to run, and lines to change. */
import type { Client } from '../scenario.ts';

export interface Edit {
  /** Counted from 1, before any edit. */
  line: number;
  change(text: string): string;
}

export type Instruction =
  /** Without a file, it is about the client's own file or command line. */
  | { kind: 'edit'; file: string | undefined; edits: Edit[] }
  /** `line` takes the place of the failing command. `shell` runs on the host, unless it begins with ssh. */
  | { kind: 'wizard' | 'shell' | 'line'; text: string };

const TOOLS = 'etcd-wizard|ssh|sudo|systemctl|rc-service|chmod|chown|chgrp|setfacl|install|cp|openssl|docker\\S*|cd';
/** These names also begin sentences, so a flag or a URL has to follow. */
const PROGRAMS = '(?:etcd|etcdctl|curl)(?= .*(?<= )(?:-|http))';
/** A command follows a label, or is indented more than a sentence. */
const COMMAND = new RegExp(
  `^(?: {4,}| *(?:Run|Then): +)((?:[A-Z_]+=\\S+ )*(?:\\S*/)?(?:${TOOLS}|${PROGRAMS}) .*[^.:])$`,
);
/** These undo a repair, or only show more. */
const OPTIONAL = /^etcd-wizard .*--(?:undo|verbose|explain|watch)\b/;

export function readInstructions(screen: string, client: Client | undefined): Instruction[] {
  const instructions: Instruction[] = [];
  const lines = screen.split('\n');
  let file: string | undefined;
  while (lines.length > 0) {
    const line = lines.shift() ?? '';
    file = /^ *In (\/\S+):$/.exec(line)?.[1] ?? file;
    const edit = readEdit(line.trim(), lines);
    const last = instructions.at(-1);
    if (edit === undefined) instructions.push(...readCommand(line, lines, client));
    else if (last?.kind === 'edit' && last.file === file) last.edits.push(edit);
    else instructions.push({ kind: 'edit', file, edits: [edit] });
  }
  return instructions;
}

/** @param rest loses the lines that belong to the edit */
function readEdit(instruction: string, rest: string[]): Edit | undefined {
  const [, verb, number, firstRow = ''] = /^(Change|Add after|On) line (\d+)(?: to:|:|, (.*))$/.exec(instruction) ?? [];
  if (verb === undefined) return undefined;
  const line = Number(number);
  if (verb === 'On') {
    let detail = firstRow;
    // The app wraps a long replacement between its flags.
    while (/^ +--/.test(rest[0] ?? '')) detail += ` ${rest.shift()?.trim()}`;
    const [, old = '', added = ''] = /^replace (.*) with (.*)$/.exec(detail) ?? /^remove (.*)$/.exec(detail) ?? [];
    return { line, change: (text) => text.replace(old, () => added) };
  }
  const code = [rest.shift() ?? ''];
  while (isCode(rest[0] ?? '')) code.push(rest.shift() ?? '');
  if (verb === 'Change') return { line, change: () => code.join('\n') };
  return { line, change: (text) => [text, ...code].join('\n') };
}

/** Lines for a file end at a blank line or a sentence. */
const isCode = (line: string): boolean => line !== '' && !/^ *(?:[A-Z][a-z]*:? |\[exit |[-✓✗!] [A-Z])/.test(line);

/** @param rest loses the lines that continue the command */
function readCommand(line: string, rest: string[], client: Client | undefined): Instruction[] {
  let text = COMMAND.exec(line)?.[1];
  if (text === undefined) return readRestart(line, client);
  while (text.endsWith('\\')) text += `\n${rest.shift()}`;
  if (client?.file !== undefined) text = text.replace('--client FILE', `--client ${client.file}`);
  if (OPTIONAL.test(text) || /\bFILE\b/.test(text)) return [];
  if (text.startsWith('etcd-wizard ')) return [{ kind: 'wizard', text }];
  if (client?.line === undefined || nameProgram(text) !== nameProgram(client.line)) return [{ kind: 'shell', text }];
  // A health check or the creation of a user does not replace the command that the user came with.
  const other = / (?:endpoint health|user add|user grant-role|role)\b/.exec(text)?.[0];
  return [{ kind: other === undefined || client.line.includes(other) ? 'line' : 'shell', text }];
}

const nameProgram = (command: string) => /^(?:sudo |[A-Z_]+=\S+ )*(?:\S*\/)?(\S+)/.exec(command)?.[1];

/** A user knows how to restart their own service. */
function readRestart(line: string, client: Client | undefined): Instruction[] {
  if (client?.unit === undefined || !new RegExp(`\\b(?:restart|reload) ${client.name}\\b`, 'i').test(line)) return [];
  return [{ kind: 'shell', text: `sudo systemctl restart ${client.unit}` }];
}

export function applyEdits(text: string, edits: readonly Edit[]): string {
  // The place before the first line has the number 0.
  const lines = ['', ...text.split('\n')];
  for (const { line, change } of edits) lines[line] = change(lines[line] ?? '');
  return lines.join('\n').slice(1);
}
