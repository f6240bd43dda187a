/**
 * Finds the mistakes for which nginx, HAProxy and CoreDNS refuse their configuration, and returns them as notes (see
 * ../notes.ts). Modules add directives, so an unknown one is not a fault by itself.
 */
import { t } from '../../../../base/language.ts';
import { type ConfigDirective, getArguments, parseDirectives } from '../directives.ts';
import {
  append,
  checkSpelling,
  MAX_NOTES,
  noteInvalidValue,
  noteMissing,
  noteNotAllowed,
  noteRefusal,
  noteUnknownName,
  replace,
  toWords,
  unmatchedQuote,
} from '../notes.ts';
import { findInText, getLead, getLineSpan, type Note, parseOnce, type Source, slice, type Value } from '../source.ts';
import {
  COREDNS_PLUGINS,
  HAPROXY_KEYWORDS,
  HAPROXY_SECTIONS,
  NGINX_DIRECTIVES,
  SERVER_OPTIONS,
  SERVER_SWITCHES,
} from './directive-names.ts';
import { findUnmatchedQuote } from './script.ts';

/** Lets a value be reported like a directive: the builders of notes quote `name`. */
const toName = (value: Value) => ({ ...value, name: value.text });

/** Reports a value that is not one of the space-separated `choices`. One with a variable ($) cannot be judged. */
function checkChoice(source: Source, value: Value | undefined, choices: string): Note[] {
  if (value === undefined || value.text.includes('$') || toWords(choices).includes(value.text.toLowerCase())) return [];
  return [checkSpelling(source, toName(value), toWords(choices)) ?? noteNotAllowed(toName(value))];
}

/** Reports a backslash at the end of a line. None of these formats continues a line that way. */
function checkBackslash(directive: ConfigDirective): Note[] {
  const last = directive.values.at(-1);
  const word = last ? toName(last) : directive;
  return word.name === '\\' ? [{ ...noteNotAllowed(word), splices: replace(word, '') }] : [];
}

/** @returns the first string that does not end in its line */
function findOpenString(source: Source, all: ConfigDirective[], quotes: string): Value | undefined {
  return all
    .flatMap(({ values }) => values)
    .find((value) => {
      const raw = slice(source, value);
      return quotes.includes(raw.charAt(0)) && !raw.includes(raw.charAt(0), 1);
    });
}

/**
 * Checks quotes and braces. A string that spans lines is valid, but the parser cannot follow it, so nothing is
 * reported.
 * @param quotes the characters that start a string in this format
 * @returns undefined if the structure is sound, so that the directives can be checked one by one
 */
function checkStructure(source: Source, quotes: string): Note[] | undefined {
  const { all, unmatchedAt } = parseDirectives(source);
  const openString = findOpenString(source, all, quotes);
  if (openString !== undefined) {
    const { start, end } = openString;
    const nextQuote = source.text.indexOf(source.text.charAt(start), end);
    // The string spans lines if the next quote ends a word. Otherwise it is never closed.
    return nextQuote >= 0 && /[\s;]/.test(source.text.charAt(nextQuote + 1)) ? [] : [unmatchedQuote(source, start)];
  }
  return unmatchedAt === undefined ? undefined : [noteRefusal(unmatchedAt, t`A bracket is unmatched.`)];
}

/** Pairs of a directive's name and the blocks in which it may stand. The top level has the empty name. */
const NGINX_PLACES: [RegExp, RegExp][] = [
  [/^(?:http|stream|events|pid)$/, /^$/],
  [/^upstream$/, /^(?:http|stream)$/],
  [/^listen$/, /^server$/],
  [/^location$/, /^(?:server|location)$/],
  [/^(?:proxy|grpc)_|^access_log$/, /^(?:http|stream|mail|server|location|if|limit_except)$/],
];

function isMisplacedInNginx({ key, parent, open: braceAt }: ConfigDirective, isMainFile: boolean): boolean {
  const block = parent?.key ?? '';
  // The top level of a partial file is not known, because another file may include it anywhere.
  if (block === '' && !isMainFile) return false;
  // `server` without a block belongs in an upstream. With a block, it is a virtual server.
  if (key === 'server') return braceAt === undefined ? block !== 'upstream' : !/^(?:http|stream|mail)$/.test(block);
  // For HTTP these two belong in a location, not directly in `http` or in one of its servers.
  if (/^(?:proxy|grpc)_pass$/.test(key) && (block === 'http' || parent?.parent?.key === 'http')) return true;
  return NGINX_PLACES.some(([name, blocks]) => name.test(key) && !blocks.test(block));
}

function checkNginxValue(source: Source, directive: ConfigDirective): Note[] {
  const {
    key,
    parent,
    values: [value],
  } = directive;
  if (value === undefined || value.text.includes('$')) return [];
  if (/^(?:proxy|grpc)_ssl(?:_verify|_server_name)?$/.test(key)) return checkChoice(source, value, 'on off');
  if (/^(?:proxy|grpc)_\w+_timeout$/.test(key) && !/^\d[\w ]*$/.test(value.text)) return [noteInvalidValue(directive)];
  if (key !== 'proxy_pass' || parent?.key !== 'location' || /^https?:\/\//i.test(value.text)) return [];
  // The correction chooses https if the text has any TLS setting for a proxied connection.
  const url = `${findInText(source, /proxy_ssl_/) ? 'https' : 'http'}://${value.text.replace(/^\w+:\/\//, '')}`;
  return [noteRefusal(value.start, t`The address needs http:// or https://.`, replace(value, url))];
}

/** Whether the directive is in a block that holds data or code instead of directives. */
const isInData = ({ parent }: ConfigDirective): boolean =>
  parent !== undefined && (/^(?:map|geo|types|split_clients|match)$|_lua_block$/.test(parent.key) || isInData(parent));

export const checkNginx = parseOnce((source): Note[] => {
  const broken = checkStructure(source, `"'`);
  if (broken !== undefined) return broken;
  const all = parseDirectives(source).all.filter((each) => !isInData(each));
  const isMainFile = all.some(({ key }) => key === 'pid' || key === 'events');
  const notes: Note[] = [];
  // A directive without its semicolon may go on in the next line, whose first word is then no directive.
  let isContinued = false;
  for (const [index, each] of all.entries()) {
    notes.push(...checkBackslash(each));
    const typo = isContinued ? undefined : checkSpelling(source, each, NGINX_DIRECTIVES);
    if (typo) notes.push(typo);
    else if (!isContinued && isMisplacedInNginx(each, isMainFile)) notes.push(noteNotAllowed(each));
    notes.push(...checkNginxValue(source, each));
    const opensBlock = each.open !== undefined;
    isContinued = !opensBlock && !each.hasSemicolon;
    const next = all[index + 1];
    // The semicolon is certainly missing if the block changes or a known directive follows.
    const isEnded = next?.parent !== each.parent || NGINX_DIRECTIVES.includes(next?.key ?? '');
    if (isContinued && each.key !== '\\' && isEnded)
      notes.push({ ...noteMissing(each.end, ';'), splices: append(each.values.at(-1) ?? each, ';') });
  }
  if (isMainFile && !all.some(({ key }) => key === 'events'))
    notes.push(noteMissing(source.currentFile.start, 'events {}'));
  return notes;
});

function checkServerOptions(source: Source, line: ConfigDirective): Note[] {
  // A server line starts with a name and an address.
  const words = line.values.slice(line.key === 'server' ? 2 : 0);
  const notes: Note[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (SERVER_SWITCHES.includes(word.text)) continue;
    const name = toName(word);
    if (!SERVER_OPTIONS.includes(word.text)) {
      // A TLS option of another program, or a path without an option, is certainly wrong. Any other may be newer.
      const isForeign = /^(?:key|cert|ca-?cert)(?:-?file)?$|^\//.test(word.text);
      return [
        checkSpelling(source, name, [...SERVER_OPTIONS, ...SERVER_SWITCHES]) ??
          (isForeign ? noteNotAllowed(name) : noteUnknownName(name)),
      ];
    }
    const value = words.shift();
    if (value === undefined) notes.push(noteInvalidValue(name));
    if (word.text === 'verify') notes.push(...checkChoice(source, value, 'none required'));
  }
  return notes;
}

const TIMEOUTS = toWords(
  'check client client-fin connect http-keep-alive http-request queue server server-fin tarpit tunnel',
);
/** The sections in which a keyword must not stand. */
const HAPROXY_FORBIDDEN = new Map([
  ['server', /^(?:global|defaults|frontend)$/],
  ['bind', /^(?:global|defaults|backend)$/],
  ...['mode', 'timeout', 'option', 'default_backend'].map((key) => [key, /^global$/] as const),
]);

function checkHaproxyLine(source: Source, line: ConfigDirective, section: string): Note[] {
  const [first] = line.values;
  // The line is searched without its trailing comment.
  const quote = findUnmatchedQuote(
    source.text.slice(line.start, getLineSpan(source, line.start).end).replace(/#[^"]*$/, ''),
  );
  if (quote !== undefined) return [unmatchedQuote(source, line.start + quote)];
  const typo = checkSpelling(source, line, [...HAPROXY_SECTIONS, ...HAPROXY_KEYWORDS]);
  if (typo) return [typo];
  if (HAPROXY_FORBIDDEN.get(line.key)?.test(section)) return [noteNotAllowed(line)];
  if (line.key === 'mode') return checkChoice(source, first, 'http tcp log spop health');
  if (line.key === 'timeout' && first) return [checkSpelling(source, toName(first), TIMEOUTS) ?? []].flat();
  // In a `peers` section, a server line may have no address, so its options cannot be told apart by position.
  return /^(?:default-)?server$/.test(line.key) && section !== 'peers' ? checkServerOptions(source, line) : [];
}

/** Reports a reference to a backend that this file does not define. */
function noteUndefinedBackend(source: Source, name: Value, backends: string[]): Note[] {
  const typo = checkSpelling(source, toName(name), backends);
  if (typo !== undefined) return [typo];
  // The typo may also be in the definition. Without a similar name, another file may define the backend.
  const similar = backends.find((each) => checkSpelling(source, { ...name, name: each }, [name.text]));
  const note = noteRefusal(name.start, t`"${name.text}" is not defined.`, similar ? replace(name, similar) : undefined);
  // The kind "unseen" says only that the doctor cannot see the backend, not that HAProxy refuses the file.
  return [similar ? note : { ...note, kind: 'unseen' }];
}

export const checkHaproxy = parseOnce((source): Note[] => {
  // The parser also splits at braces and semicolons, but in HAProxy only the first word of a line is a keyword.
  const lines = parseDirectives(source).all.filter(
    ({ start }) => source.text.slice(getLineSpan(source, start).start, start).trim() === '',
  );
  const backends = lines.flatMap((line) =>
    /^(?:backend|listen)$/.test(line.key) ? (getArguments(line)[0] ?? []) : [],
  );
  const notes: Note[] = [];
  let section = '';
  for (const line of lines) {
    if (HAPROXY_SECTIONS.includes(line.key)) section = line.key;
    // After "defaults", a backslash becomes the section's name.
    if (line.key !== 'defaults') notes.push(...checkBackslash(line));
    notes.push(...checkHaproxyLine(source, line, section));
    // A keyword before the first section is reported only if the text has a backend: otherwise it may be an excerpt.
    if (section === '' && backends.length > 0 && HAPROXY_KEYWORDS.includes(line.key)) notes.push(noteNotAllowed(line));
  }
  const defined = new Set(backends);
  const undefinedNames = lines
    .flatMap(({ key, values }) => (/^(?:default|use)_backend$/.test(key) ? values.slice(0, 1) : []))
    .filter(({ text }) => !/[%$]/.test(text) && !defined.has(text));
  // Each name is compared with all backends, so only those that a report can show are looked at.
  return [
    ...notes,
    ...undefinedNames.slice(0, MAX_NOTES).flatMap((name) => noteUndefinedBackend(source, name, backends)),
  ];
});

const ETCD_PROPERTIES = toWords(
  'stubzones fallthrough debug path endpoint upstream tls credentials min-lease-ttl max-lease-ttl no_apex_fallback',
);

function checkCorefileLine(source: Source, line: ConfigDirective): Note | [] {
  const { key, parent, values } = line;
  // The file itself is the outermost block, so a line without a grandparent is at the top level.
  if (key === 'import' || parent?.parent === undefined) return [];
  if (parent.key === 'etcd') {
    if (!ETCD_PROPERTIES.includes(key)) return checkSpelling(source, line, ETCD_PROPERTIES) ?? noteNotAllowed(line);
    // `tls` takes at most CERT KEY CACERT, and `path` exactly one prefix.
    const isWrong = (key === 'tls' && values.length > 3) || (key === 'path' && values.length !== 1);
    return isWrong ? (checkBackslash(line)[0] ?? noteInvalidValue(line)) : [];
  }
  // Only the plugins of a server block are checked from here on, not their own blocks or snippets.
  if (parent.parent.parent !== undefined || parent.key.startsWith('(')) return [];
  // These properties of the etcd plugin have ended up outside its block.
  if (/^(?:path|endpoint|credentials)$/.test(key)) return noteNotAllowed(line);
  if (key === '\\' && getLead(source, line.start).includes('}')) return [];
  return checkBackslash(line)[0] ?? checkSpelling(source, line, COREDNS_PLUGINS) ?? [];
}

export const checkCorefile = parseOnce((source): Note[] => {
  const notes = parseDirectives(source).all.flatMap((line) => checkCorefileLine(source, line));
  const [broken] = checkStructure(source, '"') ?? [];
  if (broken === undefined) return notes;
  // CoreDNS tolerates a block that is still open at the end of the file.
  return source.text[broken.at] === '{' ? [...notes, { ...broken, kind: 'unseen' }] : [broken];
});
