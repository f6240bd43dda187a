/** Finds addresses, paths and a few other values in any format by their shape, each with the name before it. */
import { guessRole, splitName } from './roles.ts';
import { type Field, isInline, isPlainWord, parseOnce, type Source } from './source.ts';

export interface Literal extends Field {
  text: string;
  /** The names of the enclosing blocks, as lowercase words. */
  scope: string;
  /** Inline PEM, or a part of a path that code puts together. */
  isOpaque: boolean;
  /** The start of the longer string that it is a part of, such as a template or a command line. */
  within?: number | undefined;
}

/** A comment, a string that is not a list of flags, a brace, the start of a YAML block, or a bare word. */
const TOKEN =
  /(?<!\S)(?:#|\/\/|;|\/?\*\s).*|(["'`])(?!-\w|--\w)((?:(?!\1| --?\w).){0,999})\1|(?<!\$)\{|\}|\|[-+]?$|(?:[\w+]{1,12}:\/\/)?(?:\[[\da-f]{0,4}:[\da-f]{0,4}:[\da-f:]{0,40}\]|\$\{\w{1,99}\}|[\w@%+$~./\\-]|:(?=[^\s@]{0,99}@|\d|\\)){1,999}/gim;
export const ADDRESS = /^(?:https?:\/\/\S|(?:\[[\da-f:]+\]|[\w.-]+):\d{2,5}(?:$|[,;]))/i;
/** A string with other words before an address or a port. */
const LONGER_STRING = /[\s=(].*(?:https?:\/\/|\w:2379\b|\bport=)/;
/** Some programs name the back end in the URL: etcd://kv1:2379, etcd3+https://kv1:2379. */
const BACKEND = /^etcd\w{0,2}(?:\+(?=https?:)|:\/\/)/;
export const CERTIFICATE_FILE = /\.(?:pem|crt|cer|cert|key|pk8|p8)$/i;
export const PATH = /^(?:\.{0,2}|~|\$\{?\w+\}?)\/[\w.-]+\/[\w./ -]+$/;
/** Calls that take the certificate and then the key. */
export const PAIR = /keyManager|KeyPair|load_cert_chain|^cert$/;
/** Names whose value has no shape of its own. */
export const WORD_SETTING =
  /\b(?:hosts?|hostname|port|scheme|protocol|server ?name|domain name|authority|sni|user|username|enabled?|ssl|tls|insecure|verify)$/;
export const SECRET = /pass(?:w|phrase|$)|pwd|token|secret(?:.?(?:access.?)?key)?$|api.?key/i;
/** Blank lines, comments and log lines. */
const SKIPPED = /^\s*(?:$|#|\/\/|;|\[?\d{4}[-/]\d\d[-/]\d\d|[IWEF]\d{4} |\w{3} +\d+ \d\d:|\{"level"|time=|Error: )/;

interface Scanner {
  source: Source;
  literals: Literal[];
  /** The names of the blocks that the line is in. */
  outer: string[];
  /** For a value that has no name in its own line, such as an item of a list. */
  inherited: string;
  within?: number;
}

export function quoteLike(mark: string | undefined, text: string): string {
  if (mark === undefined) return isPlainWord(text) ? text : JSON.stringify(text);
  return mark + text.replaceAll('\\', '\\\\').replaceAll(mark, `\\${mark}`) + mark;
}

/** @returns the names that the line gives to the block below it */
function scanLine(scanner: Scanner, row: string, offset: number): string[] {
  const { source, literals, outer, inherited, within } = scanner;
  const opensBlock = /[{[(]\s*$/.test(row.slice(-9));
  const head: string[] = [];
  const braces: string[] = [];
  let [names, name, start, pair] = [[] as string[], inherited, -1, ''];
  for (const { 0: token, 1: mark, 2: written = token, index } of row.matchAll(TOKEN)) {
    const text = written.replace(BACKEND, '');
    if (mark === undefined && /^(?:#|\/\/|;|\/?\*\s)/.test(token)) break;
    if (token === '{' && braces.length < 9) braces.push(name);
    if (token === '}') braces.pop();
    const [at, end] = [offset + index, offset + index + token.length];
    if (mark && !ADDRESS.test(text) && !isInline(text) && LONGER_STRING.test(text)) {
      const inner = { ...scanner, outer: [...outer, ...braces], inherited: name, within: within ?? at };
      if (!SECRET.test(name)) scanLine(inner, written, at + 1);
      continue;
    }
    const [before, after] = [source.text.slice(Math.max(offset, at - 40), at), source.text.slice(end, end + 12)];
    const isName = /^\s?(?:=|[:(](?!\/))/.test(after);
    // client("host", 2379)
    if (mark && /client\($/i.test(before) && /^, *(?:\d|port)/.test(after)) name = 'host';
    else if (name === 'host' && names.length === 0 && /^\d+$/.test(token)) name = 'port';
    const isWord =
      WORD_SETTING.test(splitName(name)) &&
      /^\w[\w.:-]*$/.test(text) &&
      (names.length > 0 || /^(?:host|port)$/.test(name));
    const isPem = isInline(text) || token.startsWith('|');
    if (!isName && (isWord || isPem || [ADDRESS, CERTIFICATE_FILE, PATH].some((shape) => shape.test(text)))) {
      // In `rootCertificate: fs.readFileSync("…")` the first name is the relevant one.
      if (!isWord && !ADDRESS.test(text))
        name = names.findLast((each) => guessRole(each) || PAIR.test(each)) ?? (pair || name);
      const isNear =
        start >= 0 && /^["']?[\w.-]+["']?[\s:=]*$/.test(source.text.slice(start, Math.min(at, start + 200)));
      const isOpaque =
        isPem || /(?<!\$)\{/.test(text) || /[\w)] *[+/] *$|(?:join|resolve|File|get)\([^()]+, *$/i.test(before);
      const values = [
        { start: at, end, text, write: (next: string) => quoteLike(mark, (BACKEND.exec(written)?.[0] ?? '') + next) },
      ];
      const scope = splitName([...outer, ...braces].join(' '));
      if (!SECRET.test(name))
        literals.push({ key: '', name, start: isNear ? start : at, end, values, text, scope, isOpaque, within });
      [names, start, pair] = [[], -1, PAIR.test(name) ? name : ''];
    } else if (/^(?!-$|value$)[\w$.-]{1,80}$/.test(text)) {
      // A word after a name is its value, which may be a secret.
      const isKeyword = /^(?:export|ENV|const|let|var|mut|name|[A-Z][a-z]+)$/.test(names.at(-1) ?? 'var');
      if (!isName && !text.startsWith('-') && !opensBlock && (!isKeyword || (mark && names[0] !== 'name'))) continue;
      [names, name, start] = [text.startsWith('-') ? [text] : [...names.slice(-5), text], text, at];
      if (head.length < 4) head.push(text);
    }
  }
  return head;
}

/** Blocks are recognized by their indentation, by braces within a line, and by `[headers]`. */
export const listLiterals = parseOnce((source): Literal[] => {
  const literals: Literal[] = [];
  const blocks: { indent: number; names: string[] }[] = [];
  let header = '';
  for (const [index, offset] of source.lineStarts.entries()) {
    const row = source.text.slice(offset, source.lineStarts[index + 1]);
    if (SKIPPED.test(row.slice(0, 200))) continue;
    header = /^\s{0,99}\[{1,2}([\w. "-]{1,99})\]+\s*$/.exec(row)?.[1] ?? header;
    const indent = /^\s*(?:- +)?/.exec(row)?.[0].length ?? 0;
    // In the `env` of a pod, the name is on the line above the value.
    const above = row.startsWith('value:', indent) ? blocks.at(-1) : undefined;
    while ((blocks.at(-1)?.indent ?? -1) >= indent || blocks.length > 20) blocks.pop();
    const outer = [header, ...blocks.flatMap(({ names }) => names)];
    const inherited = (above ?? blocks.at(-1))?.names.at(-1) ?? '';
    blocks.push({ indent, names: scanLine({ source, literals, outer, inherited }, row, offset) });
  }
  return literals;
});
