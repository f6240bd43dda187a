/**
 * Splits a text like a POSIX shell: quotes, backslashes, `$name`, `${name}`, `${name:-word}`. Other expansions stay as
 * they are.
 * @param variable returns undefined if unknown; the reference then stays
 */
export function splitShellWords(text: string, variable: (name: string) => string | undefined): string[] {
  const found: string[] = [];
  let word: string | undefined;
  let quoted = '';
  for (let at = 0; at < text.length; at++) {
    const c = text[at] ?? '';
    const reference = c === '$' && quoted !== "'" ? REFERENCE.exec(text.slice(at, at + 4096)) : null;
    if (reference !== null) {
      const [whole, braced, , otherwise, plain] = reference;
      const value = variable(braced ?? plain ?? '');
      const filled = value !== undefined && value !== '' ? value : (otherwise ?? value ?? whole);
      at += whole.length - 1;
      // Unquoted values are split at spaces.
      const parts = quoted === '' ? filled.split(/\s+/) : [filled];
      for (const [index, part] of parts.entries()) {
        if (index > 0 && word !== undefined) {
          found.push(word);
          word = undefined;
        }
        if (part !== '' || quoted !== '') word = (word ?? '') + part;
      }
    } else if (c === '\\' && quoted !== "'" && at + 1 < text.length) {
      const next = text[++at] ?? '';
      if (next === '\n') continue;
      word = (word ?? '') + (quoted === '"' && !'"\\`$'.includes(next) ? `\\${next}` : next);
    } else if (quoted !== '') {
      if (c === quoted) quoted = '';
      else word = (word ?? '') + c;
    } else if (c === '"' || c === "'") [quoted, word] = [c, word ?? ''];
    else if (c === '#' && word === undefined) {
      const end = text.indexOf('\n', at);
      at = end < 0 ? text.length : end;
    } else if (/[\s;&|]/.test(c)) {
      if (word !== undefined) found.push(word);
      word = undefined;
    } else word = (word ?? '') + c;
  }
  if (word !== undefined) found.push(word);
  return found;
}

const REFERENCE = /^\$(?:\{([A-Za-z_]\w*)(?:(:?[-=])([^}]*))?\}|([A-Za-z_]\w*))/;
