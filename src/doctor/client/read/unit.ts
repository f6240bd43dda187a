/** A systemd unit with its drop-ins, and environment files. */
import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { getFolder, openFiles } from './files.ts';
import { checkSpelling, lost, notAllowed, replace, toWords, unmatchedQuote } from './notes.ts';
import { type Field, getOwnText, type Note, parseOnce, type Source } from './source.ts';

export const UNIT_FOLDERS = ['/etc/systemd/system', '/usr/lib/systemd/system', '/lib/systemd/system'];
const DIRECTIVES = toWords('Environment EnvironmentFile ExecStart User WorkingDirectory');

/** These files look like shell, but each reader has its own rules for `export`, comments and quotes. */
export function readEnvironmentFile(source: Source, reader: 'systemd' | 'docker' | 'compose'): Field[] {
  const rows = getOwnText(source).matchAll(
    /^([ \t]*)(export +)?([A-Za-z_]\w*)([ \t]*=[ \t]*)("[^"=]*"|"\s*-[^"]*"|(?:\\\n|.)*)(.*)/gm,
  );
  return Array.from(
    rows,
    ({ 1: indent = '', 2: keyword = '', 3: key = '', 4: equals = '', 5: first = '', 6: rest = '', index }) => {
      const start = source.part.start + index + indent.length + keyword.length;
      const at = start + key.length + equals.length;
      const written = (first + rest).trimEnd();
      const quoted = /^(["'])([\s\S]*?)\1(?=\s+#|$)/.exec(written);
      const raw = quoted?.[0] ?? written.replace(/\s#.*/, '').trimEnd();
      const text = (reader === 'docker' ? raw : (quoted?.[2] ?? raw)).replaceAll('\\\n', '');
      const value = { start: at, end: at + raw.length, text, write: quote };
      let note: Note | undefined;
      if (keyword !== '' && reader !== 'compose') {
        const splices = replace({ start: start - keyword.length, end: start + key.length }, key);
        note = { ...lost(start, t`${reader} does not accept "export" in an environment file.`, splices), name: key };
      } else if (raw !== written && reader !== 'compose') {
        const splices = replace({ start: at, end: at + written.length }, raw);
        note = lost(start, t`${reader} reads a comment after a value as part of the value.`, splices);
      } else if (quoted === null && /^["']/.test(raw)) note = unmatchedQuote(source, at);
      return { key, name: key, start, end: value.end, values: [value], note };
    },
  );
}

function listDirectives(source: Source) {
  let section = 'Service';
  return [...getOwnText(source).matchAll(/^[ \t]*(?:\[(\w+)\]|(\w+) *=((?:\\\n|.)*))/gm)].flatMap((match) => {
    const { 0: row, 1: header, 2: name, 3: value = '', index } = match;
    section = header ?? section;
    const start = source.part.start + index;
    return name === undefined ? [] : { section, name, value: value.trim(), start, end: start + row.length };
  });
}

function openDropIns(source: Source, notes: Note[]): Source[] {
  const name = posix.basename(source.part.path ?? '');
  if (!name.endsWith('.service')) return [];
  const own = getFolder(source);
  const folders = UNIT_FOLDERS.includes(own) ? [own, UNIT_FOLDERS[0]] : [own];
  const files = folders.flatMap((folder) => openFiles(source, `${folder}/${name}.d/*.conf`, { at: -1, notes }));
  const byName = new Map(files.map((file) => [posix.basename(file.part.path ?? ''), file]));
  return [...byName.keys()].sort().flatMap((key) => byName.get(key) ?? []);
}

/** @returns undefined if the text is no unit */
export const readUnit = parseOnce((source) => {
  const text = getOwnText(source);
  if (!/^(?:\[Service\]|ExecStart=)/m.test(text)) return undefined;
  const notes: Note[] = [];
  const files = [source, ...openDropIns(source, notes)];
  const all = files.flatMap(listDirectives);
  // An empty value resets the list.
  const resets = new Map(all.flatMap(({ name, value }, index) => (value === '' ? [[name, index] as const] : [])));
  const dropped = new Set(all.filter(({ name }, index) => index <= (resets.get(name) ?? -1)));
  const list = (name: string) => all.filter((each) => each.name === name && !dropped.has(each));
  // A script may contain a unit that it installs.
  for (const each of source.isFile && !text.startsWith('#!') ? all : []) {
    const isMisplaced = DIRECTIVES.includes(each.name) && each.section !== 'Service';
    const note = isMisplaced ? notAllowed(each) : checkSpelling(source, each, DIRECTIVES);
    if (note !== undefined) notes.push(note);
  }
  const { name } = posix.parse(source.part.path ?? '');
  const variables = list('EnvironmentFile').flatMap(({ value, start }) => {
    const path = value
      .replace(/^-/, '')
      .replace(/%[Np]/g, name)
      .replaceAll('%n', `${name}.service`)
      .replace(/%\w/g, '$$INSTANCE');
    const ifMissing = value.startsWith('-') ? 'ignore' : 'refuse';
    return openFiles(source, path, { at: start, ifMissing, notes }).flatMap((file) =>
      readEnvironmentFile(file, 'systemd'),
    );
  });
  const folder = list('WorkingDirectory').at(-1)?.value.replace(/^-/, '') ?? '/';
  const [user, group] = [list('User').at(-1)?.value, list('Group').at(-1)?.value];
  return {
    files,
    dropped: [...dropped].slice(0, 100),
    directives: all.filter((each) => !dropped.has(each)),
    variables,
    notes,
    user: user && group ? `${user}:${group}` : user,
    folder: /^\/[^%]*$/.test(folder) ? folder : undefined,
  };
});
