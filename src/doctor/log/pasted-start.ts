/** Reads how a pasted text starts etcd by hand. The text is untrusted: it is only parsed, and never run. */

import { posix } from 'node:path';
import { splitShellWords } from '../../base/shell-words.ts';
import { ETCD_PROGRAM, isProxy } from '../../etcd/launch-config.ts';
import { anyOf } from '../any-of.ts';
import { isCut, listConfigFiles } from './pasted-settings.ts';

export interface PastedStart {
  program: string;
  args: string[];
  /** The ETCD_ variables that the process gets. */
  variables: Record<string, string>;
  /** The account that runs it, if a prompt or sudo shows it. */
  user?: string | undefined;
  /** The working directory, if a prompt or `cd` shows it. */
  directory?: string | undefined;
  /** Set if the text has only etcd's configuration file. */
  yaml?: string;
  /** Set if the text does not show the value of some part of the command: the variable's name, or "…". */
  unresolvedPart?: string | undefined;
}

/** What the shell on the host would fill in. */
export interface ShellValues {
  /** The host's name, for $HOSTNAME and $(hostname). */
  hostname: string;
  /** @param user default: that of the login */
  findHome(user: string | undefined): string | undefined;
}

const MAX_ROW = 16 * 1024;
/** Limits a variable's value, because variables that repeat each other would grow without end. */
const MAX_VALUE = 2048;

/** "pi@pi1:~/etcd$ ", "[root@pi1 etcd]# ", "$ ". A bare "# " may be a comment, so it counts only before etcd itself. */
const PROMPT =
  /^(?:\[?(?<user>[a-z_][\w.-]{0,31})@[\w.-]{1,253}(?:[: ](?<folder>[^\s$#\]]{1,999}))?\]? ?[$#]|\$|(?<root>#)(?= (?:\S*\/)?etcd +-)) +/;
/** One command of a row: the text up to an unquoted `;`, `&` or `|`. */
const COMMAND = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|\$\([^()]*\)|[^;&|'"\\])+/g;
const REDIRECTION = /\s\d?>.*|\s<\s.*/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const WRAPPER = /^(?:nohup|exec|env|setsid|time)$/;
/**
 * Parts whose value the text does not show: variables, command substitutions, placeholders, templates, control
 * characters.
 */
const UNRESOLVED_VALUE = anyOf(
  [/\$\{?\w+\}?/, /\$\([^)]*\)?/, /\$[@*]/, /`[^`]*`?/, /<[\w -]+>/, /\{\{/, /\p{Cc}/u],
  'u',
);

export function readPastedStarts(text: string, host: ShellValues): PastedStart[] {
  const rows = text.replaceAll('\u00a0', ' ').split(/\r?\n/);
  const shell = new PastedShell(host);
  for (const row of joinRows(rows)) if (row.length <= MAX_ROW) shell.read(row);
  if (shell.starts.length > 0) return shell.starts;

  const files = listConfigFiles(rows).map(({ text: yaml }) => ({ program: 'etcd', args: [], variables: {}, yaml }));
  return files.length > 0 ? files : shell.readAsEnvironmentFile();
}

/** Web pages lose backslashes, so a row that starts with a flag continues a command too. */
function joinRows(rows: readonly string[]): string[] {
  const joined: string[] = [];
  let isContinued = false;
  for (const rawRow of rows) {
    // A shell shows "> " before each further row.
    const row = rawRow.replace(/^\s*(?:> +)?/, '');
    const withoutBackslash = row.replace(/\\\s*$/, '');
    if (isContinued && row === '') continue;
    if (joined.length > 0 && (isContinued || /^--[a-z]/.test(row))) joined[joined.length - 1] += ` ${withoutBackslash}`;
    else joined.push(withoutBackslash);
    isContinued = withoutBackslash !== row;
  }
  return joined;
}

/** Follows the assignments and `cd` commands of a script or a terminal session. */
class PastedShell {
  readonly starts: PastedStart[] = [];
  readonly #host: ShellValues;
  readonly #values = new Map<string, string>();
  readonly #exported = new Set<string>();
  #user: string | undefined;
  #directory: string | undefined;
  /** The script of `sh -c` or `su -c` is being read. */
  #isNested = false;

  constructor(host: ShellValues) {
    this.#host = host;
  }

  read(row: string): void {
    const prompt = PROMPT.exec(row);
    const { user, folder, root } = prompt?.groups ?? {};
    this.#user = user ?? (root === undefined ? this.#user : 'root');
    // Some prompts have only the last part of the path.
    if (folder !== undefined && /^[~/]/.test(folder)) this.#changeDirectory(this.#expandHome(folder));
    const line = row
      .slice(prompt?.[0].length)
      .replace(/^ExecStart=/, '')
      .replace(/^Environment=/, 'export ');
    if (line.startsWith('#')) return;
    for (const command of line.match(COMMAND) ?? []) this.#readCommand(command.replace(REDIRECTION, ''));
  }

  /** Without a command, the variables are those of a file that a service would read. */
  readAsEnvironmentFile(): PastedStart[] {
    const variables = selectEtcdVariables([...this.#values]);
    const hasUrls = Object.keys(variables).some((name) => /^ETCD_(?:LISTEN|ADVERTISE|INITIAL)_/.test(name));
    return hasUrls
      ? [{ program: 'etcd', args: [], variables, unresolvedPart: findUnknown(Object.values(variables)) }]
      : [];
  }

  #readCommand(command: string): void {
    const words = this.#split(command);
    if (words[0] === 'cd') this.#changeDirectory(words[1] ?? this.#expandHome('~'));
    else if (words[0] === 'export') this.#assign(words.slice(1), { isExport: true });
    else if (words.every((word) => ASSIGNMENT.test(word))) this.#assign(words, { isExport: false });
    else this.#readStart(words, command);
  }

  #assign(words: readonly string[], { isExport }: { isExport: boolean }): void {
    for (const word of words) {
      const [, name = word, value] = ASSIGNMENT.exec(word) ?? [];
      if (value !== undefined && value.length <= MAX_VALUE) this.#values.set(name, value);
      if (isExport) this.#exported.add(name);
    }
  }

  #readStart(words: readonly string[], command: string): void {
    let variables = [...this.#values].filter(([name]) => this.#exported.has(name));
    let user = this.#user;
    const rest = [...words];
    // Removes what precedes the program: assignments, sudo with its options, and wrappers such as nohup.
    for (;;) {
      const [, name, value = ''] = ASSIGNMENT.exec(rest[0] ?? '') ?? [];
      if (name !== undefined) variables.push([name, value]);
      else if (rest[0] === 'sudo' || rest[0] === 'doas') {
        const sudo = takeSudoOptions(rest);
        user = sudo.user;
        if (!sudo.keepsVariables) variables = [];
      } else if (!WRAPPER.test(rest[0] ?? '')) break;
      rest.shift();
    }
    const [program = '', ...args] = rest;
    if (/^(?:sh|bash|su)$/.test(program) && args.includes('-c')) {
      const [script = '', account = 'root'] = args.slice(args.indexOf('-c') + 1);
      this.#readAs(program === 'su' ? account : user, script);
      return;
    }
    const etcdVariables = selectEtcdVariables(variables);
    const hasSettings = args.length === 0 ? Object.keys(etcdVariables).length > 0 : /^--?[a-z]|^\$/.test(args[0] ?? '');
    // A program with a colon is an image name or a label, not a path.
    if (!ETCD_PROGRAM.test(program) || program.includes(':') || isProxy(args[0]) || !hasSettings) return;
    if (args.some((word) => /^--?(?:version|help|h)$/.test(word))) return;
    const unresolvedPart = isCut(command) ? '…' : findUnknown([program, ...args, ...Object.values(etcdVariables)]);
    this.starts.push({ program, args, variables: etcdVariables, user, directory: this.#directory, unresolvedPart });
  }

  /** Reads the script of `sh -c` or `su -c`. The doctor prints its own commands in this form. */
  #readAs(user: string | undefined, script: string): void {
    // Only one level is followed, because each could multiply the text through variables.
    if (this.#isNested) return;
    const outer = { user: this.#user, directory: this.#directory };
    this.#user = user;
    this.#isNested = true;
    this.read(script);
    this.#user = outer.user;
    this.#directory = outer.directory;
    this.#isNested = false;
  }

  #split(command: string): string[] {
    const { hostname } = this.#host;
    const builtInValues: Record<string, string | undefined> = { HOSTNAME: hostname, PWD: this.#directory };
    const text = command
      .replace(/\$\(hostname( -s)?\)|`hostname( -s)?`/g, (whole) =>
        whole.includes('-s') ? hostname.replace(/\..*/, '') : hostname,
      )
      .replace(/\$\(pwd\)|`pwd`/g, () => toReference('PWD'))
      // The shell expands "~" at the start of a word or of a variable's value, but not after a flag's "=".
      .replace(/(?<=^|\s|(?:^|\s)\w+=)~(?=\/|\s|$)/g, () => toReference('HOME'));
    return splitShellWords(text, (name) => {
      if (name === 'HOME') return this.#host.findHome(this.#user);
      return this.#values.get(name) ?? (Object.hasOwn(builtInValues, name) ? builtInValues[name] : undefined);
    });
  }

  #expandHome(path: string): string {
    return path.replace(/^~(?=\/|$)/, () => this.#host.findHome(this.#user) ?? '$HOME');
  }

  #changeDirectory(path: string): void {
    const from = path.startsWith('/') ? '/' : this.#directory;
    this.#directory = from === undefined || UNRESOLVED_VALUE.test(path) ? undefined : posix.resolve(from, path);
  }
}

const toReference = (name: string): string => `\${${name}}`;

/** Removes sudo's options from `words`, in place. `words[0]` is sudo itself, and stays. */
function takeSudoOptions(words: string[]): { user: string; keepsVariables: boolean } {
  const options = { user: 'root', keepsVariables: false };
  while (words[1]?.startsWith('-')) {
    const [option] = words.splice(1, 1);
    if (option === '-u') options.user = words.splice(1, 1)[0] ?? options.user;
    if (option === '-E') options.keepsVariables = true;
  }
  return options;
}

const selectEtcdVariables = (variables: readonly (readonly [string, string])[]): Record<string, string> =>
  Object.fromEntries(variables.filter(([name]) => /^ETCD_[A-Z\d_]+$/.test(name)));

/** Names the first unresolved part. Only a variable's name is returned, because any other part might be a secret. */
function findUnknown(words: readonly string[]): string | undefined {
  const word = words.find((each) => UNRESOLVED_VALUE.test(each));
  return word && (/\$\{?[A-Z_]{1,40}\b\}?/.exec(word)?.[0] ?? '…');
}
