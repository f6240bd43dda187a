/**
 * Builds the outline of a shell script: which blocks each statement is in, and which variables it reads and writes. No
 * condition or call is evaluated. strict/doubts.ts uses it to tell whether a value is certain to reach a command.
 */

import { MAX_READ } from '../../../base/limits.ts';
import { type Source, slice, type TextRange } from './source.ts';

interface Block {
  /** `branch` is also a here-document, or what follows `&&` or `||`. */
  kind: 'branch' | 'loop' | 'function' | 'group' | 'subshell';
  /** The word or bracket that ends it. */
  closer?: string;
}

export interface Statement extends TextRange {
  /** Its words as written, without leading keywords. */
  words: string[];
  blocks: Block[];
  /** It may not run, or the script expects that it may fail. */
  isOptional: boolean;
  /** The names of the variables that it reads, and of those that it writes. */
  reads: string[];
  writes: string[];
  /** The shell reader has applied the statement's writes, so their values are known. */
  isApplied?: boolean;
}

/** Stands for a variable whose name is computed. */
export const ANY_VARIABLE = '*';
/** Stands for the positional parameters: $1, $@ and $*. */
export const ARGUMENTS = '@';
export const KEYWORD = /^(?:if|then|elif|else|while|until|do|[!{])$/;

const OPENERS = new Map<string, Block>([
  ['if', { kind: 'branch', closer: 'fi' }],
  ['case', { kind: 'branch', closer: 'esac' }],
  ...['for', 'select', 'while', 'until'].map((word): [string, Block] => [word, { kind: 'loop', closer: 'done' }]),
  ['{', { kind: 'group', closer: '}' }],
  ['(', { kind: 'subshell', closer: ')' }],
]);
const DECLARES = /^(?:export|declare|typeset|local|readonly|unset)$/;
/** Commands that may set a variable which an argument names, as in `read NAME` and `printf -v NAME`. */
const SETS_ITS_ARGUMENTS = /^(?:read|mapfile|readarray|getopts|for|select|printf)$/;
/** `NAME=`, `NAME+=` or `NAME[1]=`, possibly after a quote. The group is the name. */
const ASSIGNED = /^["']?(\w+)(?:\[.*\])?\+?=/;

const listMatches = (text: string, pattern: RegExp): string[] =>
  Array.from(text.matchAll(pattern), ([, name = '']) => name);

export const listReferences = (text: string): string[] =>
  listMatches(text, /\$\{?([A-Za-z_]\w*|[@*1-9])/g).map((name) => name.replace(/^[*\d]$/, ARGUMENTS));

export const listAssigned = (words: string[]): string[] => words.flatMap((word) => ASSIGNED.exec(word)?.[1] ?? []);

/** The variables that a statement may set. */
function listWrites(words: string[]): string[] {
  const [name, ...rest] = words.filter((word) => !ASSIGNED.test(word));
  if (name === undefined) return listAssigned(words);
  // eval, a computed name and a name reference (-n) can set any variable.
  if (name === 'eval' || (DECLARES.test(name) && rest.some((word) => /[$`{]|^-n$/.test(word)))) return [ANY_VARIABLE];
  if (DECLARES.test(name) || SETS_ITS_ARGUMENTS.test(name)) return [...listAssigned(words), ...rest];
  // So can sourcing a stream, such as `source <(…)`.
  if (/^(?:\.|source)$/.test(name) && /^(?:<|\/dev\/)/.test(rest[0] ?? '<')) return [ANY_VARIABLE];
  if (name === 'set' && rest.includes('--')) return [ARGUMENTS];
  if (/^(?:cd|pushd|popd)$/.test(name)) return ['PWD'];
  // `${NAME=default}` and `${NAME:=default}` assign the default.
  return listMatches(words.join(' '), /\$\{(\w+):?=/g);
}

/** The text after a command that may fail: "|| …" other than an exit, or "&& exit". */
const FALLBACK = /^[^\n;]*(?:\\\n\s*)?\|\|(?!\s*(?:exit|die)\b)|^[^\n;]*&& *exit/;
/** A statement after which the rest may not run: an exit or return that is no failure, or an exec of a program. */
const NORMAL_END = /^(?:exit|return)(?! [1-9])\b|^exec [^\d<>]/;
/** The start of a here-document. The group is the word that ends it. */
const HERE_DOCUMENT = /(?:^|[^<])<<-? ?["'\\]?([A-Za-z_][\w-]*)/;

export class Outline {
  readonly statements: Statement[] = [];
  /** The names of functions and aliases. */
  readonly defined = new Set<string>();
  readonly #source: Source;
  isTooDeep = false;
  #blocks: Block[] = [];
  #isFunctionNext = false;
  // An earlier statement may have ended the script, so that later ones may not run.
  #mayHaveEnded = false;
  #hereDocument: Block | undefined;

  constructor(source: Source) {
    this.#source = source;
  }

  /**
   * Adds the next statement.
   * @param gap the text between the previous statement and this one
   */
  add(spans: TextRange[], gap: string): Statement {
    const [start, end] = [spans[0]?.start ?? 0, spans.at(-1)?.end ?? 0];
    const written = spans.map((span) => slice(this.#source, span));
    // The following text is searched for a fallback or a function's `()`, so a short piece is enough.
    const after = this.#source.text.slice(end, end + 40);
    // Without its comments, the gap has only separators such as `&&`, `;;` and brackets.
    const operators = gap.replace(/#.*/g, '');
    const isChained = /&&|\|\|/.test(operators);
    const document = this.#hereDocument;
    const words = document ? written : this.#followBlocks(written, operators, after);
    const text = words.join(' ');
    // A plain `{ … }` group always runs and shares the script's variables, so it makes no difference.
    const blocks = this.#blocks.filter(({ kind }) => kind !== 'group');
    if (document || isChained) blocks.push(document ?? { kind: 'branch' });
    const hasFallback = FALLBACK.test(after);
    const isOptional = this.#mayHaveEnded || hasFallback || blocks.some(({ kind }) => kind !== 'subshell');
    const statement = { start, end, words, blocks, isOptional, reads: listReferences(text), writes: listWrites(words) };
    this.statements.push(statement);
    if (NORMAL_END.test(text)) this.#mayHaveEnded = true;
    if (words[0] === 'alias') this.defined.add(words[1]?.split('=')[0] ?? '');
    const closer = HERE_DOCUMENT.exec(text)?.[1];
    if (document?.closer === text) this.#hereDocument = undefined;
    else if (closer !== undefined) this.#hereDocument ??= { kind: 'branch', closer };
    return statement;
  }

  /** Records whether the shell reader could follow what the statement writes. */
  noteApplied(statement: Statement, isAssignment: boolean): void {
    // The reader ends a statement at a substitution or an array that it cannot split.
    const isCut = /^ *[(`]/.test(this.#source.text.slice(statement.end, statement.end + 9));
    if (isCut && statement.writes.length === 0 && DECLARES.test(statement.words[0] ?? ''))
      statement.writes = [ANY_VARIABLE];
    statement.isApplied = !isCut && (isAssignment || /^(?:cd|pushd|unset|for)$/.test(statement.words[0] ?? ''));
  }

  /**
   * Opens and closes the blocks that the statement's keywords and brackets mark.
   * @returns the words after the keywords
   */
  #followBlocks(written: string[], operators: string, after: string): string[] {
    const isChained = /&&|\|\|/.test(operators);
    // The `()` of a function's definition opens no subshell.
    for (const [token] of operators.replace(/\(\s*\)/g, '').matchAll(/[()]|;;/g)) this.#follow(token, isChained);
    let words = written;
    if (words[0] === 'function' || /^ *\( *\)/.test(after)) {
      const index = words[0] === 'function' ? 1 : words.length - 1;
      this.defined.add(words[index] ?? '');
      this.#isFunctionNext = true;
      words = words.slice(index + 1);
    }
    for (const [index, word] of words.entries()) {
      this.#follow(word, isChained);
      if (!KEYWORD.test(word)) return words.slice(index);
    }
    return [];
  }

  #follow(token: string, isChained: boolean): void {
    const opened = OPENERS.get(token);
    const innermost = this.#blocks.at(-1);
    if (opened !== undefined) {
      const block = { ...opened };
      if (isChained && block.kind !== 'loop') block.kind = 'branch';
      if (this.#isFunctionNext) block.kind = 'function';
      this.#isFunctionNext = false;
      this.isTooDeep ||= this.#blocks.length >= MAX_READ.shellLevels;
      this.#blocks = [...this.#blocks.slice(0, MAX_READ.shellLevels), block];
    } else if (token === innermost?.closer) this.#blocks.pop();
    // Blocks are compared by identity, so a copy starts another branch.
    else if (innermost && /^(?:else|elif|;;)$/.test(token)) this.#blocks.splice(-1, 1, { ...innermost });
  }
}
