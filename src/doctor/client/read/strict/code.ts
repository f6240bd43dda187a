/**
 * Finds plain mistakes in a client's source code, JSON, TOML or HCL: stray quotes, misspelled names, unmatched
 * brackets. This is no compiler, and looks mostly at the lines with etcd settings. The results are notes (see
 * ../notes.ts).
 */
import { t } from '../../../../base/language.ts';
import { listAddresses } from '../addresses.ts';
import {
  findMeant,
  noteInvalidValue,
  noteNotAllowed,
  noteRefusal,
  rename,
  replace,
  toWords,
  unmatchedQuote,
} from '../notes.ts';
import { contains, type Field, getLineSpan, getOwnText, type Note, type Section, type Source } from '../source.ts';

/** Strings in triple quotes, backticks, double or single quotes, and block comments. */
const STRINGS_AND_COMMENTS =
  /"""[\s\S]*?"""|'''[\s\S]*?'''|`[^`]*`|"(?:\\[\s\S]|[^"\\\n])*"|'(?:\\[\s\S]|[^'\\\n])*'|\/\*[\s\S]*?(?:\*\/|$)/;
/** Stands for each character of a string. */
const MASK = '§';
/** A string where only a name can stand: before an assignment or another name, or after `new`. */
const STRAY_STRING = /§ ?=(?![=>])|§ *(?!(?:if|else|for|in|is|or|and|not|as|satisfies)\b)\w|\bnew §/;
/** The names of the client libraries' settings and calls, by which misspelled ones are recognized. */
const NAMES = toWords(`new host hosts port protocol ca_cert cert_cert cert_key Etcd3Client credentials rootCertificate
  certChain privateKey readFileSync endpoints sslContext trustManager keyManager File Endpoints TrustedCAFile CertFile
  KeyFile`);

/** The text with each string replaced by `MASK` and each comment by spaces, so that the offsets stay the same. */
function maskCode(source: Source, isPython: boolean): string {
  // Outside Python, "//" after a colon is part of a URL, and "#name(" or "#name =" is a private member of a class.
  const comment = isPython ? /#.*/ : /(?<!:)\/\/.*|(?<!\S)#(?!\w+ ?[(=]).*/;
  const pattern = new RegExp(`${STRINGS_AND_COMMENTS.source}|${comment.source}`, 'g');
  const masked = getOwnText(source).replace(pattern, (text) => text.replace(/./g, /^[#/]/.test(text) ? ' ' : MASK));
  // Offsets also count the files before it in the source's text.
  return ' '.repeat(source.currentFile.start) + masked;
}

/** @returns the offsets of the brackets that are open at the end, or that of one that closes nothing */
function listOpenBrackets(code: string): number[] {
  const open: number[] = [];
  for (const { 0: bracket, index } of code.matchAll(/[()[\]{}]/g)) {
    if ('([{'.includes(bracket)) open.push(index);
    else if (!['()', '[]', '{}'].includes(code.charAt(open.pop() ?? -1) + bracket)) return [index];
  }
  return open;
}

function checkNames(source: Source, code: string, isPython: boolean): Note[] {
  // The first fitting name wins, so "hots" means `host` in Python, and `hosts` elsewhere.
  const names = isPython ? NAMES : ['hosts', ...NAMES];
  const words = [...code.matchAll(/\w+/g)];
  const counts = new Map<string, number>();
  for (const [word] of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return words.flatMap(({ 0: name, index: start }) => {
    // A name that occurs more than once is no typo, but one that the author chose.
    const meant = counts.get(name) === 1 ? findMeant(name, names) : undefined;
    const end = start + name.length;
    // The word has to stand where the meant name would: `new` before a class, any other before "=", ":" or "(".
    const isUsed = (meant === 'new' ? /^ [A-Z]/ : /^ ?[=:(]/).test(code.slice(end, end + 2));
    // A word that lacks only the last letter, such as "endpoint", is not reported.
    return meant && isUsed && !meant.startsWith(name) ? rename(source, { name, start, end }, meant) : [];
  });
}

/** Blocks of TLS settings that are written in place, with the names that belong inside and outside. */
const BLOCKS = [
  {
    // Node's etcd3: `credentials: { rootCertificate: … }`
    start: /\bcredentials: *(?=\{)/g,
    inside: /\b(?:rootCertificate|certChain|privateKey)(?=:)/g,
    outside: /\bhosts(?=:)/g,
  },
  {
    // Java's jetcd: `.sslContext(builder -> builder.trustManager(…))`
    start: /\.sslContext(?=\(\w+ ->)/g,
    inside: /(?<=\) *\n *\.)(?:trust|key)Manager\b/g,
    outside: /(?<=\n *\.)(?:endpoints|user|password|authority|waitForReady)\b/g,
  },
];

/** Reports a setting that stands on the wrong side of its block's brackets. */
function checkNesting(code: string): Note[] {
  return BLOCKS.flatMap(({ start, inside, outside }) => {
    const openings = Array.from(code.matchAll(start), ({ 0: text, index }) => index + text.length);
    if (openings.length === 0) return [];
    const isInside = (at: number) => listOpenBrackets(code.slice(0, at)).some((each) => openings.includes(each));
    const list = (pattern: RegExp) => [...code.matchAll(pattern)].slice(0, 10);
    const strays = [
      ...list(inside).filter(({ index }) => !isInside(index)),
      ...list(outside).filter(({ index }) => isInside(index)),
    ];
    return strays.map(({ 0: name, index }) => noteNotAllowed({ name, start: index, end: index + name.length }));
  });
}

/** In Python, a statement may be indented further than the one before it only after a colon. */
function isOverIndented(code: string, lineStart: number): boolean {
  // The open brackets, the indent of the previous statement, and the last character so far.
  let [depth, indent, last] = [0, 0, ':'];
  for (const row of code.slice(0, lineStart).split('\n')) {
    if (/^[\s§]*$/.test(row)) continue;
    if (depth === 0 && last !== '\\' && !row.startsWith(MASK)) indent = row.search(/\S/);
    depth += row.split(/[([{]/).length - row.split(/[)\]}]/).length;
    last = row.trimEnd().slice(-1);
  }
  return depth === 0 && !':\\'.includes(last) && code.slice(lineStart).search(/\S|\n/) > indent;
}

/** Reports an address or path without its quotes, and a Python host that has a scheme or a port. */
function checkValue(code: string, field: Field, isPython: boolean): Note[] {
  const [value] = field.values;
  if (value === undefined || value.start === value.end) return [];
  const isQuoted = code[value.start] === MASK;
  // The value directly follows a string, so a quotation mark is in the wrong place.
  if (code[value.start - 1] === MASK && !isQuoted) return [noteInvalidValue(field)];
  if (!isQuoted && /\/|^\d+\.\d+\./.test(value.text))
    return [noteInvalidValue(field, replace(value, JSON.stringify(value.text)))];
  const [address] = isPython && field.name === 'host' ? listAddresses(field) : [];
  // The Python libraries add the scheme and the port themselves.
  return address && (address.scheme ?? address.port)
    ? [noteInvalidValue(field, replace(value, value.requote(address.host)))]
    : [];
}

/** Checks the line of one setting. @param code the masked text */
function checkLine(
  source: Source,
  code: string,
  field: Field,
  { isPython, isData }: { isPython: boolean; isData: boolean },
): Note[] {
  const line = getLineSpan(source, field.start);
  const row = code.slice(line.start, line.end);
  if (row.trim() === '') return [];
  // Complete strings are masked, so a quotation mark that is left has no partner. The note gets no automatic edit,
  // which would remove the mark.
  const quote = row.search(/["']/);
  if (quote >= 0) return [{ ...unmatchedQuote(source, line.start + quote), splices: undefined }];
  const stray = isData ? -1 : row.search(STRAY_STRING);
  if (stray >= 0) return [noteRefusal(line.start + stray, t`This line has quotation marks around code.`)];
  if (isPython && isOverIndented(code, line.start)) return [noteRefusal(line.start, t`This line is indented too far.`)];
  const isInComment = code[field.start] === ' ';
  return isInComment ? [] : checkValue(code, field, isPython);
}

export function checkCode(source: Source, section: Section): Note[] {
  const ending = /\.(py|[cm]?js|ts|java|go|json|toml|hcl)$/.exec(source.currentFile.path ?? '')?.[1];
  if (ending === undefined) return [];
  const isPython = ending === 'py';
  const isData = /json|toml|hcl/.test(ending);
  const code = maskCode(source, isPython);
  const fields = section.fields.filter(({ start }) => contains(source.currentFile, start)).slice(0, 50);
  const notes = fields.flatMap((field) => checkLine(source, code, field, { isPython, isData }));
  // Of these programming languages, only Python continues a line with a backslash.
  const backslashAt = isPython || isData ? -1 : code.search(/\\$/m);
  const backslash = { name: '\\', start: backslashAt, end: backslashAt + 1 };
  if (backslashAt >= 0) notes.push({ ...noteNotAllowed(backslash), splices: replace(backslash, '') });
  // The comma between two arguments may have slipped into the string before it.
  const comma = [...code.matchAll(/§§(?=\n +\w+[=:])/g)].find(({ index }) => source.text[index] === ',');
  if (comma && !isData && listOpenBrackets(code.slice(0, comma.index)).length > 0)
    notes.push(noteRefusal(comma.index, t`This line has quotation marks around code.`));
  const bracket = listOpenBrackets(code).at(-1);
  // The count of brackets is not trusted if the code may have regular expressions or here-documents, which can hold
  // single ones.
  if (bracket !== undefined && !/[/"']|<</.test(code)) notes.push(noteRefusal(bracket, t`A bracket is unmatched.`));
  return [...notes, ...(isData ? [] : [...checkNames(source, code, isPython), ...checkNesting(code)])];
}
