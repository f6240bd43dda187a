/**
 * Every value that enters a shell command must pass through here.
 * @returns the value as one POSIX shell word; plain words stay unquoted so that commands read well.
 * @throws RangeError for a NUL byte, which no argument can carry.
 */
export function quote(word: string): string {
  if (word.includes('\0')) throw new RangeError('a shell word cannot hold a NUL byte');
  if (/^[A-Za-z0-9_@%+=:,./-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** Quotes a path of this machine. `~/` stays outside the quotes, where the shell expands it. */
export function quotePath(path: string): string {
  const [, home = '', rest = ''] = /^(~\/+)?(.*)$/s.exec(path) ?? [];
  const isHomeItself = home !== '' && rest === '';
  return isHomeItself ? home : `${home}${quote(rest)}`;
}

export function quoteAll(words: readonly string[]): string {
  return words.map(quote).join(' ');
}

/** One word of a setting in a systemd unit (systemd.syntax(7)), where "%" begins a specifier. */
export const quoteUnitWord = (word: string): string =>
  /^[A-Za-z0-9_@+=:,./-]+$/.test(word) ? word : `"${word.replace(/["\\]/g, '\\$&').replaceAll('%', '%%')}"`;
