/** Follows a script or a systemd unit without running it: which commands it has, and what each of them receives. */
import { MAX_READ } from '../../../base/limits.ts';
import { quote, quoteUnitWord } from '../../../base/quote.ts';
import { splitShellWords } from '../../../base/shell-words.ts';
import { getFolder, joinPath, openFiles } from './files.ts';
import { findMeant, rename, unmatchedQuote } from './notes.ts';
import { indexRanges } from './range-index.ts';
import type { ShellCommand } from './shell-command.ts';
import {
  CRON_LINE,
  fillHostValues,
  findCronUser,
  findHostVariable,
  findSwitchedUser,
  runsOnHost,
} from './shell-host.ts';
import { KEYWORD, Outline } from './shell-outline.ts';
import { DECLARATION, NESTED, OWN_FOLDER, QUOTED_FLAG, WHOLE_VARIABLE, WINDOWS_PATH } from './shell-patterns.ts';
import {
  ASSIGNMENT,
  findNesting,
  insertWords,
  quoteWithin,
  readAssignments,
  splitCommands,
  splitsInShell,
  type Word,
} from './shell-syntax.ts';
import {
  type Field,
  getLead,
  getOwnText,
  type Launch,
  type Note,
  type Source,
  slice,
  type TextRange,
  type Value,
} from './source.ts';
import {
  checkCommandStart,
  checkLineBreaks,
  checkScript,
  findUnmatchedQuote,
  isScript,
  isShellFile,
  lostBackslash,
  noteUnexported,
} from './strict/script.ts';
import { readEnvironmentFile, readUnit } from './unit.ts';

// These limits, and the sizes in the `slice` calls below, only bound the work for a huge file.
const { shellVariables: MAX_VARIABLES, shellWords: MAX_WORDS, sourcedFiles: MAX_SOURCED } = MAX_READ;

type Context = Pick<ShellCommand, 'nesting'> & { outerWords?: Word[]; notes?: Note[] };

/** Walks through the text from top to bottom, and tracks the variables and the working folder as a shell would. */
class ShellReader {
  readonly outline: Outline;
  readonly commands: ShellCommand[] = [];
  /** Assignments and commands that a later line replaces. */
  readonly replaced: TextRange[] = [];
  variables: Field[];
  readonly #source: Source;
  readonly #unit: ReturnType<typeof readUnit>;
  readonly #environment: Map<string, string | undefined>;
  readonly #exported: Set<string>;
  /** Variables that hold several words. */
  readonly #lists = new Map<string, Word[]>();
  readonly #notes: Note[];
  // Every assignment counts as exported: after `set -a`, in a crontab, in a unit's directives and in pasted text.
  #exportsAll: boolean;
  /** The latest line that loads variables from something unreadable. Only its name and position are filled in. */
  #sourced: Field | undefined;
  #sourcedCount = 0;
  #expandedCharacters = 0;
  #folder: string | undefined;
  /** The account and the unit of the current line. */
  #launch: Pick<Launch, 'user' | 'directives'> = {};

  constructor(source: Source) {
    this.#source = source;
    this.outline = new Outline(source);
    this.#unit = readUnit(source);
    const launch = this.#unit ?? source.launch;
    // A program that a unit or another file starts does not get the variables of the user's shell.
    this.#environment = new Map(Object.entries((!launch && source.environment) || {}));
    this.variables = source.launch?.variables ?? [];
    this.#exported = new Set([...this.#environment.keys(), ...this.variables.map(({ key }) => key)]);
    // The last pattern is a first line such as `#!/bin/sh -a`, which acts like `set -a`.
    this.#exportsAll =
      !source.isVerbatimFile || CRON_LINE.test(getOwnText(source)) || /^#!\S+ -\w*a/.test(getOwnText(source));
    this.#notes = [...(launch?.notes ?? [])];
    this.#folder = launch ? launch.folder : source.shell?.folder;
    if (this.#unit) this.#readUnit(this.#unit);
    else this.#readScript(source);
    // An alias is used after the whole file has been read.
    for (const each of this.commands) if (each.statement?.words[0] === 'alias') each.variables = this.variables;
  }

  #readScript(file: Source): void {
    const { user, directives } = file.launch ?? {};
    let end = file.currentFile.start;
    for (const spans of splitCommands(file, file.currentFile)) {
      end = this.outline.add(spans, file.text.slice(end, spans[0]?.start)).end;
      this.#launch = { user: findCronUser(file, file.text.slice(spans[0]?.start, end)) ?? user, directives };
      const isUnit = false;
      this.#visit(spans, quote, { notes: isShellFile(file) ? checkLineBreaks(file, spans, isUnit) : [] });
    }
  }

  /**
   * In a unit, variables apply regardless of their position, so they are read first. Environment files override them.
   */
  #readUnit({ files, dropped, variables, user, directives }: NonNullable<ReturnType<typeof readUnit>>): void {
    const source = this.#source;
    const listDroppedAt = indexRanges(dropped, (each) => [each]);
    // A line that starts with ";" is a comment.
    const isActive = (at: number) => listDroppedAt(at).length === 0 && !/^\s*;/.test(getLead(source, at));
    const lines = files
      .flatMap(({ currentFile }) => splitCommands(source, currentFile))
      .filter(([first]) => first && isActive(first.start));
    const isEnvironment = ([first]: TextRange[]) => source.text.startsWith('Environment', first?.start);
    let previous: TextRange | undefined;
    const visitLine = (spans: TextRange[]) => {
      const [first, ...rest] = spans;
      if (first === undefined) return;
      const directive = /^(?:Environment=|Exec\w+=[-@+!]*)/.exec(slice(source, first))?.[0] ?? '';
      const open = directive ? findUnmatchedQuote(source.text.slice(first.start, spans.at(-1)?.end)) : undefined;
      if (open !== undefined) this.#notes.push(unmatchedQuote(source, first.start + open));
      this.#exportsAll = directive !== '' || !source.isVerbatimFile;
      const words = [{ ...first, start: first.start + directive.length }, ...rest];
      // A line that is neither a directive nor a section was meant to continue the line above.
      const isStray = !/^(?:\w+ *=|\[)/.test(source.text.slice(first.start, first.end + 9));
      const notes = isStray && previous && !isScript(source) ? [lostBackslash(previous, true)] : [];
      previous = spans.at(-1);
      // The prefixes "+" and "!" run a command as root. Parts of the sandbox still apply.
      // "!!" does so only on systems without ambient capabilities, so it is ignored.
      this.#launch = { user: /[+!]/.test(directive.replace('!!', '')) ? 'root' : user, directives };
      this.outline.add(words, '');
      this.#visit(words, quoteUnitWord, { notes: [...notes, ...checkLineBreaks(source, spans, true)] });
    };
    this.replaced.push(...dropped);
    for (const spans of lines.filter(isEnvironment)) visitLine(spans);
    for (const field of variables) this.#set(field);
    // A variable that starts with a flag is split into words, which a command may use as its arguments.
    for (const field of this.variables) {
      const [value] = field.values;
      this.#lists.delete(field.key);
      if (!value?.text.trimStart().startsWith('-')) continue;
      const quoteLength = Number(/^["']/.test(slice(source, value)));
      // In Environment="NAME=…", the value's span includes the name.
      const start = value.start + quoteLength + (value.start === field.start ? field.key.length + 1 : 0);
      const spans = splitCommands(source, { start, end: value.end - quoteLength }).flat();
      this.#lists.set(
        field.key,
        spans.slice(0, MAX_WORDS).flatMap((span) => this.#expand(span, quote)),
      );
    }
    for (const spans of lines.filter((each) => !isEnvironment(each))) visitLine(spans);
  }

  #find(name: string): Field | undefined {
    return this.variables.find(({ key }) => key === name);
  }

  #set(field: Field): void {
    const old = this.#find(field.key);
    if (old && this.replaced.length < MAX_VARIABLES) this.replaced.push(old);
    this.variables = [...this.variables.filter((each) => each !== old).slice(-MAX_VARIABLES), field];
  }

  /** Variables that repeat each other would grow without end. Beyond the limit, they count as unknown. */
  #limitExpansion(value: string | undefined): string | undefined {
    this.#expandedCharacters += value?.length ?? 0;
    if (this.#expandedCharacters <= MAX_READ.expandedCharacters) return value;
    this.#source.exceeded.add('expandedCharacters');
    return undefined;
  }

  /**
   * Removes a word's quotes and fills in its variables. A variable that holds a list yields several words, an empty one
   * none.
   */
  #expand(span: TextRange, requote: Value['requote'], outerWords?: Word[]): Word | Word[] {
    const source = this.#source;
    // systemd runs a command without a shell, unless it is nested in one, as in `sh -c "…"`.
    const hasShell = !this.#unit || outerWords !== undefined;
    const isOnHost = hasShell && runsOnHost(source, outerWords);
    const lookUp = (name: string) =>
      this.#find(name)?.values[0]?.text ??
      (isOnHost
        ? findHostVariable(source, name, findSwitchedUser(outerWords ?? []) ?? this.#launch.user)
        : undefined) ??
      this.#environment.get(name);
    const fillIn = (name: string) => this.#limitExpansion(lookUp(name));
    const raw = (isOnHost ? fillHostValues(source, slice(source, span)) : slice(source, span))
      // A shell expands the ~ in `~/ca.pem` and `NAME=~/ca.pem`. systemd does not.
      .replace(/^(\w+=)?~(?=\/)/, hasShell ? '$1$HOME' : '$&')
      // systemd passes "$$" on to a shell as "$".
      .replace(/\$\$/g, (whole) => (this.#unit && hasShell ? '$' : whole))
      .replace(OWN_FOLDER, (whole) => (source.isVerbatimFile ? getFolder(source) : whole))
      .replace(/\$PWD\b|\$\{PWD\}|\$\(pwd\)/, (whole) => this.#folder ?? (source.isVerbatimFile ? '.' : whole));
    if (WINDOWS_PATH.test(raw)) return { ...span, text: raw.replaceAll('"', ''), requote };
    const text = /["'\\$]/.test(raw) ? splitShellWords(raw, fillIn).join(' ') : raw;
    const name = WHOLE_VARIABLE.exec(raw)?.[1] ?? '';
    const list = this.#lists.get(name);
    // systemd splits $NAME into words, but not ${NAME}.
    const isSplit = hasShell ? splitsInShell(raw, lookUp(name)) : !raw.includes('{');
    if (list && (isSplit || list.length === 1)) return list;
    return name !== '' && isSplit && text === '' ? [] : { ...span, text, requote };
  }

  /** Reads a command or a list of flags within the word. A list that is assigned to a variable is remembered. */
  #visitNested(word: Word, outerWords: Word[]): void {
    const raw = slice(this.#source, word);
    // In `OPTIONS=(--cacert x)`, `opening` is `OPTIONS=(` and `inner` is `--cacert x`.
    const [, opening, inner = ''] = NESTED.exec(raw) ?? [];
    const name = ASSIGNMENT.exec(raw)?.[1] ?? '';
    if (opening === undefined || QUOTED_FLAG.test(raw)) {
      this.#lists.delete(name);
      return;
    }
    const start = word.start + opening.length;
    const spans = splitCommands(this.#source, { start, end: start + inner.length });
    const context = { outerWords, nesting: findNesting(opening, inner) };
    const words = spans.flatMap((each) => this.#visit(each, (text) => quoteWithin(opening, text), context));
    // With `NAME=$(…)`, the variable gets the command's output, and not these words.
    if (name !== '' && !opening.includes('$')) this.#lists.set(name, words.slice(0, MAX_WORDS));
    else this.#lists.delete(name);
  }

  /**
   * Applies the words if they only set or export variables.
   * @returns whether they do
   */
  #assign(words: Word[]): boolean {
    const [first] = words;
    const exportTypo =
      first && findMeant(first.text, ['export'])
        ? rename(this.#source, { ...first, name: first.text }, 'export')
        : undefined;
    const isPartOfAssignment = ({ text }: Word) =>
      ASSIGNMENT.test(text) || DECLARATION.test(text) || (first?.text === 'export' && /^[A-Z_\d]+$/.test(text));
    if (!words.slice(exportTypo ? 1 : 0).every(isPartOfAssignment)) return false;
    const exports = this.#exportsAll || words.some(({ text }) => /^(?:export|-x|ENV)$/.test(text));
    for (const { text } of exports ? words : []) {
      this.#exported.add(text.split('=')[0] ?? '');
      // `export NAME` after the assignment takes back the note that the variable is not exported.
      const earlier = this.#find(text);
      if (earlier)
        this.variables = this.variables.map((each) => (each === earlier ? { ...each, note: undefined } : each));
    }
    for (const field of readAssignments(this.#source, words)) {
      if (!this.#exported.has(field.key))
        field.note = exportTypo ?? noteUnexported(this.#source, field, this.#unit !== undefined);
      this.#set(field);
    }
    return true;
  }

  #readSourced(word: Word, path: string): void {
    const reference = { at: word.start, notes: [] as Note[] };
    const files = openFiles(this.#source, this.#folder ? joinPath(this.#folder, path) : path, reference);
    // A file that could not be opened may add settings, which could explain a failed test.
    this.#notes.push(...reference.notes.map((note): Note => ({ ...note, doubt: 'additions' })));
    if (files.length === 0) this.#sourced = { ...word, key: '', name: word.text.split('=')[0] ?? '', values: [] };
    for (const file of files) {
      this.#notes.push(...checkScript(file));
      this.#readScript(file);
    }
  }

  /** Applies the commands that change what later ones receive: source, cd, set -a, eval, for and unset. */
  #applyBuiltin(words: Word[]): void {
    const [first, ...rest] = words.filter(({ text }) => !KEYWORD.test(text) && text !== '--');
    if (first === undefined) return;
    const [name, names] = [first.text, rest.map(({ text }) => text)];
    const [argument = ''] = names;
    // In HAProxy, "source" takes an address.
    const isSourcing = /^(?:\.|source)$/.test(name) && /^[a-z_./$]/i.test(argument);
    const isPastedUnitLine = !this.#source.isVerbatimFile && name.startsWith('EnvironmentFile=');
    if ((isSourcing || isPastedUnitLine) && this.#sourcedCount++ < MAX_SOURCED) this.#readSourced(first, argument);
    // `cd`, `cd ~` and `cd -` are all taken to lead to $HOME.
    if (name === 'cd' || name === 'pushd')
      this.#folder = joinPath(this.#folder ?? getFolder(this.#source), argument.replace(/^[-~]?$/, '$$HOME'));
    // `set -a`, `set -ea` or `set -o allexport`; "+" in place of "-" turns it off.
    const allExport = name === 'set' ? /(?:^| )([-+])(?:[a-z]*a|o allexport)/.exec(names.join(' ')) : null;
    if (allExport) this.#exportsAll = allExport[1] === '-';
    if (/^(?:eval|export)$/.test(name) && argument.startsWith('$('))
      this.#sourced = { ...first, key: '', name, values: [] };
    // The value of a loop variable is not known.
    const unsetNames = name === 'unset' ? names : [];
    const forgotten = name === 'for' ? [argument] : unsetNames;
    for (const each of forgotten) for (const map of [this.#environment, this.#lists]) map.delete(each);
    if (forgotten.length > 0) this.variables = this.variables.filter(({ key }) => !forgotten.includes(key));
  }

  /**
   * Reads one statement: an assignment is applied, and anything else is recorded as a command.
   * @returns its expanded words
   */
  #visit(spans: TextRange[], requote: Value['requote'], { outerWords, nesting, notes = [] }: Context): Word[] {
    const statement = this.outline.statements.at(-1);
    const source = this.#source;
    const words = spans
      .slice(0, MAX_WORDS)
      .flatMap((span) => this.#expand(span, requote, outerWords))
      .slice(0, MAX_WORDS);
    const writtenStarts = new Set(spans.map(({ start }) => start));
    // Only one level of nesting is followed, and only in words that are written here, not those from a variable.
    for (const [index, word] of outerWords === undefined ? words.entries() : [])
      if (writtenStarts.has(word.start)) this.#visitNested(word, words.slice(Math.max(0, index - 50), index));
    this.#applyBuiltin(words);
    const isAssignment = this.#assign(words);
    if (outerWords === undefined && statement) this.outline.noteApplied(statement, isAssignment);
    if (isAssignment) return words;
    const allWords = [...(outerWords ?? []), ...words];
    const isScriptLine = outerWords === undefined && !this.#unit && isShellFile(source);
    this.commands.push({
      words: allWords,
      variables: this.variables,
      sourced: this.#sourced,
      container: source.launch?.container,
      statement,
      nesting,
      outerCount: outerWords?.length,
      directives: this.#launch.directives,
      user: findSwitchedUser(allWords) ?? this.#launch.user,
      folder: this.#folder,
      notes: [...this.#notes.slice(0, 20), ...(isScriptLine ? checkCommandStart(source, words) : []), ...notes],
      insert: (...args) => insertWords(source, ...args),
    });
    return words;
  }
}

export function readShell(source: Source): Pick<ShellReader, 'commands' | 'variables' | 'replaced' | 'outline'> {
  const { commands, variables, replaced, outline } = new ShellReader(source);
  if (!source.isVerbatimFile || readUnit(source) || isScript(source) || /^[ \t]*export /m.test(source.text))
    return { commands, variables, replaced, outline };
  // This is a plain file of variables. Only its name shows that systemd reads it, so elsewhere a fault becomes a gap.
  const isForSystemd = source.currentFile.path?.endsWith('.service.env');
  const notes = new Map(readEnvironmentFile(source, 'systemd').map(({ start, note }) => [start, note]));
  const assigned = variables.map((field): Field => {
    const note = notes.get(field.start);
    return { ...field, note: note?.kind === 'lost' && !isForSystemd ? { ...note, kind: 'unseen' } : note };
  });
  return { commands, variables: assigned, replaced, outline };
}
