/**
 * Scans text of any format for literals: values that look like an address, a path or a PEM block, and the values of a
 * few well-known names such as "port". Each gets the name that stands before it, from which guess.ts infers its role.
 */
import { guessRole, splitName } from './roles.ts';
import { type Field, isInline, isPlainWord, parseOnce, type Source, type TextRange } from './source.ts';

export interface Literal extends Field {
  text: string;
  /** The names of the enclosing blocks, as lowercase words. */
  enclosingNames: string;
  /** The value is no usable path: it is inline PEM, or a part of a path that code puts together. */
  isUnusablePath: boolean;
  /** The start of the longer string that it is a part of, such as a template or a command line. */
  within?: number | undefined;
}

const TOKEN_PARTS = [
  // A comment.
  /(?<!\S)(?:#|\/\/|;|\/?\*\s).*/,
  // A string without flags: "kv1:2379", but not "etcdctl --cacert ca.pem", which is read word by word.
  // Groups: the quotation mark, and the content.
  /(["'`])(?!-\w|--\w)((?:(?!\1| --?\w).){0,999})\1/,
  // A brace, or the start of a YAML block.
  /(?<!\$)\{|\}|\|[-+]?$/,
  // A bare word, which may have a scheme, an IPv6 address, a ${VARIABLE}, a login or a port.
  /(?:[\w+]{1,12}:\/\/)?(?:\[[\da-f]{0,4}:[\da-f]{0,4}:[\da-f:]{0,40}\]|\$\{\w{1,99}\}|[\w@%+$~./\\-]|:(?=[^\s@]{0,99}@|\d|\\)){1,999}/,
];
const TOKEN = new RegExp(TOKEN_PARTS.map(({ source }) => source).join('|'), 'gim');
const COMMENT = /^(?:#|\/\/|;|\/?\*\s)/;
/** Words that can stand before a name, as in `export NAME` or `String name`. */
const DECLARING_WORD = /^(?:export|ENV|const|let|var|mut|name|[A-Z][a-z]+)$/;
/** The code before a string that is only a part of a path: `folder + `, or `join(folder, `. */
const PATH_PREFIX = /[\w)] *[+/] *$|(?:join|resolve|File|get)\([^()]+, *$/i;
/** A URL, or HOST:PORT. */
export const ADDRESS = /^(?:https?:\/\/\S|(?:\[[\da-f:]+\]|[\w.-]+):\d{2,5}(?:$|[,;]))/i;
/**
 * A string with other words before an endpoint: "kv(url=https://kv1)", "host=kv1 port=2379". A URL without etcd's port
 * must be assigned or quoted, because a link in a message is no endpoint.
 */
const LONGER_STRING = /[="']https?:\/\/|[\s=(].*(?:[\w\]]:2379\b|\bport=)/;
/** An environment variable that is quoted together with its name, as in a unit or a Compose file. */
const VARIABLE = /^[A-Z][A-Z\d_]*=\S+$/;
/** Some programs name the back end in the URL: etcd://kv1:2379, etcd3+https://kv1:2379. */
const BACKEND = /^etcd\w{0,2}(?:\+(?=https?:)|:\/\/)/;
export const CERTIFICATE_FILE = /\.(?:pem|crt|cer|cert|key|pk8|p8)$/i;
export const PATH = /^(?:\.{0,2}|~|\$\{?\w+\}?)\/[\w.-]+\/[\w./ -]+$/;
/** Calls that take the certificate and then the key. */
export const PAIR = /keyManager|KeyPair|load_cert_chain|^cert$/;
/** Names of settings whose value is an ordinary word or number, so that only the name identifies it. */
export const WORD_SETTING =
  /\b(?:hosts?|hostname|port|scheme|protocol|server ?name|domain name|authority|sni|target name override|user|username|enabled?|ssl|tls|insecure|verify)$/;
export const SECRET = /pass(?:w|phrase|$)|pwd|token|secret(?:.?(?:access.?)?key)?$|api.?key/i;
/**
 * Blank lines, comments and log lines. Those start with a date (`2024-01-31`, klog's `E0131 `, syslog's `Jan 31 12:`),
 * or with `{"level"`, `time=` or `Error: `.
 */
const SKIPPED = /^\s*(?:$|#|\/\/|;|\[?\d{4}[-/]\d\d[-/]\d\d|[IWEF]\d{4} |\w{3} +\d+ \d\d:|\{"level"|time=|Error: )/;

/** Limits for what is remembered of a very long or deeply nested text. */
const MAX_OPEN_BRACES = 9;
const MAX_BLOCK_NAMES = 4;
const MAX_BLOCK_DEPTH = 20;

/** Where a line stands, and the list that receives its literals. */
interface LineContext {
  source: Source;
  literals: Literal[];
  /** The names of the blocks that the line is in. */
  outer: string[];
  /** For a value that has no name in its own line, such as an item of a list. */
  inherited: string;
  within?: number;
}

/** Quotes a new value with the same mark as the old one. */
export function quoteLike(mark: string | undefined, text: string): string {
  if (mark === undefined) return isPlainWord(text) ? text : JSON.stringify(text);
  return mark + text.replaceAll('\\', '\\\\').replaceAll(mark, `\\${mark}`) + mark;
}

interface Token extends TextRange {
  /** Its quotation mark, if it is a string. */
  mark: string | undefined;
  /** Without the quotation marks. */
  written: string;
  /** Also without a back end's name in the scheme. */
  text: string;
  /** The few characters before and after it. */
  before: string;
  after: string;
}

/** True for `name = `, `name: ` and `name(`, but not for `https://`. */
const isFollowedByAssignment = ({ after }: Token): boolean => /^\s?(?:=|[:(](?!\/))/.test(after);
/** A bare `|` starts a YAML block, which is taken for inline PEM. */
const isPem = ({ mark, written, text }: Token): boolean => isInline(text) || (!mark && written.startsWith('|'));
const isLongerString = ({ mark, text }: Token): boolean =>
  mark !== undefined && !ADDRESS.test(text) && !isInline(text) && LONGER_STRING.test(text);

/** Reads one line from left to right. Each token is a value, a name for the next value, or neither. */
class LineScanner {
  /** The first names of the line, which name the block below it. */
  readonly blockNames: string[] = [];
  readonly #context: LineContext;
  /** The line ends with an opening bracket. */
  readonly #opensBlock: boolean;
  /** The names of the braces that are open in this line. */
  readonly #braces: string[] = [];
  /** The names since the last value. */
  #names: string[] = [];
  /** The name that the next value gets, and its offset; -1 if it does not stand directly in front of that value. */
  #name: string;
  #nameStart = -1;
  /** The name of a call that has just got its certificate, and may get its key next. */
  #pairName = '';

  constructor(context: LineContext, row: string, offset: number) {
    this.#context = context;
    this.#name = context.inherited;
    this.#opensBlock = /[{[(]\s*$/.test(row.slice(-9));
    const { source } = context;
    for (const { 0: token, 1: mark, 2: written = token, index } of row.matchAll(TOKEN)) {
      if (mark === undefined && COMMENT.test(token)) break;
      if (token === '{' && this.#braces.length < MAX_OPEN_BRACES) this.#braces.push(this.#name);
      if (token === '}') this.#braces.pop();
      const start = offset + index;
      const end = start + token.length;
      const before = source.text.slice(Math.max(offset, start - 40), start);
      const after = source.text.slice(end, end + 12);
      this.#read({ start, end, mark, written, text: written.replace(BACKEND, ''), before, after });
    }
  }

  #read(token: Token): void {
    const { mark, text, start } = token;
    if (mark !== undefined && VARIABLE.test(text)) {
      scanLine(this.#context, text, start + 1);
      return;
    }
    if (isLongerString(token)) {
      this.#scanString(token);
      return;
    }
    this.#namePositionalArgument(token);
    const isWord = this.#isWordValue(text);
    const hasValueShape = isWord || isPem(token) || [ADDRESS, CERTIFICATE_FILE, PATH].some((shape) => shape.test(text));
    if (hasValueShape && !isFollowedByAssignment(token)) this.#addValue(token, isWord);
    else if (this.#canBeName(token)) this.#addName(token);
  }

  /** Scans the content of a string, such as a command line, like a line of its own. */
  #scanString({ written, start }: Token): void {
    if (SECRET.test(this.#name)) return;
    const { outer, within = start } = this.#context;
    const inner = { ...this.#context, outer: [...outer, ...this.#braces], inherited: this.#name, within };
    scanLine(inner, written, start + 1);
  }

  /** In `client("kv1", 2379)`, the arguments are the host and the port. */
  #namePositionalArgument({ mark, written, before, after }: Token): void {
    if (mark && /client\($/i.test(before) && /^, *(?:\d|port)/.test(after)) this.#name = 'host';
    else if (this.#name === 'host' && this.#names.length === 0 && !mark && /^\d+$/.test(written)) this.#name = 'port';
  }

  /** Whether the text is the value of a setting such as "host" or "scheme", which only its name identifies. */
  #isWordValue(text: string): boolean {
    // A value empties `#names`. "host" and "port" count even then, because positional arguments get these names.
    const isNameUnused = this.#names.length > 0 || /^(?:host|port)$/.test(this.#name);
    return isNameUnused && WORD_SETTING.test(splitName(this.#name)) && /^\w[\w.:-]*$/.test(text);
  }

  #addValue(token: Token, isWord: boolean): void {
    const { source, literals, outer, within } = this.#context;
    const { start, end, mark, written, text, before } = token;
    if (!isWord && !ADDRESS.test(text)) {
      // In `rootCertificate: fs.readFileSync("…")`, the name that tells the file's role is not the last one.
      const nameWithRole = this.#names.findLast((each) => guessRole(each) || PAIR.test(each));
      this.#name = nameWithRole ?? (this.#pairName || this.#name);
    }
    const name = this.#name;
    const textFromName = source.text.slice(this.#nameStart, Math.min(start, this.#nameStart + 200));
    // Only the name and a separator stand before the value, as in `"cacert": `. The field then starts at the name.
    const followsName = this.#nameStart >= 0 && /^["']?[\w.-]+["']?[\s:=]*$/.test(textFromName);
    // A "{" is a placeholder in a format string.
    const isUnusablePath = isPem(token) || /(?<!\$)\{/.test(text) || PATH_PREFIX.test(before);
    const requote = (next: string) => quoteLike(mark, (BACKEND.exec(written)?.[0] ?? '') + next);
    const values = [{ start, end, text, requote }];
    const enclosingNames = splitName([...outer, ...this.#braces].join(' '));
    const fieldStart = followsName ? this.#nameStart : start;
    // guess.ts sets `key` once it has inferred the role.
    if (!SECRET.test(name))
      literals.push({ key: '', name, start: fieldStart, end, values, text, enclosingNames, isUnusablePath, within });
    this.#names = [];
    this.#nameStart = -1;
    this.#pairName = PAIR.test(name) ? name : '';
  }

  /** A word that follows a name is usually that name's value. It may be a secret, so it must not become a name. */
  #canBeName(token: Token): boolean {
    const { mark, text } = token;
    // In a pod's `- name: ETCD_CA` and `value: /ca.pem`, the dash and "value" must not replace the variable's name.
    if (!/^(?!-$|value$)[\w$.-]{1,80}$/.test(text)) return false;
    if (isFollowedByAssignment(token) || text.startsWith('-') || this.#opensBlock) return true;
    const previous = this.#names.at(-1);
    const isInNamePosition = previous === undefined || DECLARING_WORD.test(previous);
    // A quoted word is a name here only after `name`, as in `name: "ETCD_CA"`.
    return isInNamePosition && (mark === undefined || this.#names[0] === 'name');
  }

  #addName({ text, start }: Token): void {
    // A flag alone names its value, so the words before it are forgotten. Otherwise the last six names are kept.
    this.#names = text.startsWith('-') ? [text] : [...this.#names.slice(-5), text];
    this.#name = text;
    this.#nameStart = start;
    if (this.blockNames.length < MAX_BLOCK_NAMES) this.blockNames.push(text);
  }
}

/** @returns the names that the line gives to the block below it */
const scanLine = (context: LineContext, row: string, offset: number): string[] =>
  new LineScanner(context, row, offset).blockNames;

/** A whole value like `"${NAME:-default}"`. Groups: all before the default, the quotation mark, name, and default. */
const WITH_DEFAULT = /(?<=[\s=])((["']?)\$\{(\w+):?[-=])([^\s{}"'$]+)\}\2(?!\S)/g;

/** The variables that the text sets, other than to their own default. */
const listAssigned = parseOnce(
  ({ text }) => new Set(Array.from(text.matchAll(/\b(\w+)=(?!"?\$\{\1\b)/g), ([, name]) => name)),
);

/** Blanks all but the default of an unset variable, so that offsets stay. A file's variables are followed instead. */
function exposeDefaults(source: Source, row: string): string {
  if (source.isVerbatimFile) return row;
  return row.replace(WITH_DEFAULT, (whole, before: string, _mark, name: string, value: string) =>
    source.environment?.[name] || listAssigned(source).has(name)
      ? whole
      : (' '.repeat(before.length) + value).padEnd(whole.length),
  );
}

/** All literals of a text. Blocks are recognized by their indentation, by braces within a line, and by `[headers]`. */
export const listLiterals = parseOnce((source): Literal[] => {
  const literals: Literal[] = [];
  const blocks: { indent: number; names: string[] }[] = [];
  let header = '';
  for (const [index, offset] of source.lineStarts.entries()) {
    const row = exposeDefaults(source, source.text.slice(offset, source.lineStarts[index + 1]));
    if (SKIPPED.test(row.slice(0, 200))) continue;
    // `[etcd]` or `[[inputs.etcd]]`, as in INI and TOML. It holds until the next one.
    header = /^\s{0,99}\[{1,2}([\w. "-]{1,99})\]+\s*$/.exec(row)?.[1] ?? header;
    // The dash of a YAML list item counts as indentation.
    const indent = /^\s*(?:- +)?/.exec(row)?.[0].length ?? 0;
    // In the `env` of a pod, the name is on the line above the value.
    const lineAbove = row.startsWith('value:', indent) ? blocks.at(-1) : undefined;
    while ((blocks.at(-1)?.indent ?? -1) >= indent || blocks.length > MAX_BLOCK_DEPTH) blocks.pop();
    const outer = [header, ...blocks.flatMap(({ names }) => names)];
    const inherited = (lineAbove ?? blocks.at(-1))?.names.at(-1) ?? '';
    blocks.push({ indent, names: scanLine({ source, literals, outer, inherited }, row, offset) });
  }
  return literals;
});
