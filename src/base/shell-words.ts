/**
 * Splits a text like a POSIX shell: quotes, backslashes, `$name`, `${name}`, `${name:-word}`. Other expansions stay as
 * they are.
 * @param variable returns undefined if unknown; the reference then stays
 */
export function splitShellWords(text: string, variable: (name: string) => string | undefined): string[] {
  const words = new WordList();
  let openQuote = '';
  for (let at = 0; at < text.length; at++) {
    const character = text[at] ?? '';
    const isLiteral = openQuote === "'";
    const reference = character === '$' && !isLiteral ? REFERENCE.exec(text.slice(at, at + 4096)) : null;
    if (reference !== null) {
      const value = expandReference(reference, variable);
      if (openQuote === '') words.appendAndSplit(value);
      else words.append(value);
      at += reference[0].length - 1;
    } else if (character === '\\' && !isLiteral && at + 1 < text.length) {
      const escaped = text[++at] ?? '';
      // A backslash before a line break only continues the line.
      if (escaped !== '\n') words.append(resolveEscape(escaped, openQuote));
    } else if (openQuote !== '') {
      if (character === openQuote) openQuote = '';
      else words.append(character);
    } else if (character === '"' || character === "'") {
      openQuote = character;
      // Even an empty pair of quotes is a word.
      words.append('');
    } else if (character === '#' && !words.isInWord) {
      const lineEnd = text.indexOf('\n', at);
      at = lineEnd < 0 ? text.length : lineEnd;
    } else if (/[\s;&|]/.test(character)) {
      words.endWord();
    } else {
      words.append(character);
    }
  }
  words.endWord();
  return words.finished;
}

/** `${name}`, `${name:-default}` (also with `-`, `=` or `:=`), or `$name`. */
const REFERENCE = /^\$(?:\{([A-Za-z_]\w*)(?:(:?[-=])([^}]*))?\}|([A-Za-z_]\w*))/;

/** The variable's value, or the default if it is empty or unknown. An unknown variable without a default stays as written. */
function expandReference(reference: RegExpExecArray, variable: (name: string) => string | undefined): string {
  const [asWritten, bracedName, _operator, defaultValue, plainName] = reference;
  const value = variable(bracedName ?? plainName ?? '');
  if (value !== undefined && value !== '') return value;
  return defaultValue ?? value ?? asWritten;
}

/** Within double quotes, a backslash escapes only four characters, and stays before all others. */
const resolveEscape = (escaped: string, openQuote: string): string =>
  openQuote === '"' && !'"\\`$'.includes(escaped) ? `\\${escaped}` : escaped;

/** Collects words piece by piece. */
class WordList {
  readonly finished: string[] = [];
  /** Undefined between words. */
  #current: string | undefined;

  get isInWord(): boolean {
    return this.#current !== undefined;
  }

  append(text: string): void {
    this.#current = (this.#current ?? '') + text;
  }

  /** Appends the value of an unquoted variable, which the shell splits at spaces. */
  appendAndSplit(value: string): void {
    for (const [index, part] of value.split(/\s+/).entries()) {
      if (index > 0) this.endWord();
      if (part !== '') this.append(part);
    }
  }

  endWord(): void {
    if (this.#current !== undefined) this.finished.push(this.#current);
    this.#current = undefined;
  }
}
