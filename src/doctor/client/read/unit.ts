/** Reads a systemd unit with its drop-ins, and the environment files of systemd, Docker and Compose. */
import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { getFolder, openFiles } from './files.ts';
import { checkSpelling, noteLostSetting, noteNotAllowed, replace, toWords, unmatchedQuote } from './notes.ts';
import { type Field, getOwnText, type Note, parseOnce, type Source } from './source.ts';

export const UNIT_FOLDERS = ['/etc/systemd/system', '/usr/lib/systemd/system', '/lib/systemd/system'];
/** The directives whose spelling and section are checked. */
const DIRECTIVES = toWords('Environment EnvironmentFile ExecStart User WorkingDirectory');

type EnvironmentReader = 'systemd' | 'docker' | 'compose';

/**
 * One assignment, such as `export KEY = value`. A value in double quotes may span lines if it has no "=", or if it
 * begins with a flag: `"--name=pi1 …"`. Any other value continues only after a backslash.
 */
const ENVIRONMENT_LINE =
  /^(?<indent>[ \t]*)(?<keyword>export +)?(?<key>[A-Za-z_]\w*)(?<equals>[ \t]*=[ \t]*)(?<value>"[^"=]*"|"\s*-[^"]*"|(?:\\\n|.)*)(?<afterQuote>.*)/gm;

/** These files look like shell, but each reader has its own rules for `export`, comments and quotes. */
export const readEnvironmentFile = (source: Source, reader: EnvironmentReader): Field[] =>
  Array.from(getOwnText(source).matchAll(ENVIRONMENT_LINE), (match) => readEnvironmentLine(source, match, reader));

function readEnvironmentLine(source: Source, { groups, index }: RegExpExecArray, reader: EnvironmentReader): Field {
  const { indent = '', keyword = '', key = '', equals = '', value: firstPart = '', afterQuote = '' } = groups ?? {};
  const start = source.currentFile.start + index + indent.length + keyword.length;
  const valueStart = start + key.length + equals.length;
  const written = (firstPart + afterQuote).trimEnd();
  const quoted = /^(["'])([\s\S]*?)\1(?=\s+#|$)/.exec(written);
  const withoutComment = quoted?.[0] ?? written.replace(/\s#.*/, '').trimEnd();
  // Docker keeps the quotes as part of the value.
  const unquoted = reader === 'docker' ? withoutComment : (quoted?.[2] ?? withoutComment);
  const end = valueStart + withoutComment.length;
  const value = { start: valueStart, end, text: unquoted.replaceAll('\\\n', ''), requote: quote };

  let note: Note | undefined;
  if (keyword !== '' && reader !== 'compose') {
    const splices = replace({ start: start - keyword.length, end: start + key.length }, key);
    note = {
      ...noteLostSetting(start, t`${reader} does not accept "export" in an environment file.`, splices),
      settingName: key,
    };
  } else if (withoutComment !== written && reader !== 'compose') {
    const splices = replace({ start: valueStart, end: valueStart + written.length }, withoutComment);
    note = noteLostSetting(start, t`${reader} reads a comment after a value as part of the value.`, splices);
  } else if (quoted === null && /^["']/.test(withoutComment)) note = unmatchedQuote(source, valueStart);
  return { key, name: key, start, end, values: [value], note };
}

/** Each `Name=value` with the `[Section]` above it. Lines before the first header count as part of [Service]. */
function listDirectives(source: Source) {
  let section = 'Service';
  return [...getOwnText(source).matchAll(/^[ \t]*(?:\[(\w+)\]|(\w+) *=((?:\\\n|.)*))/gm)].flatMap((match) => {
    const { 0: row, 1: header, 2: name, 3: value = '', index } = match;
    section = header ?? section;
    const start = source.currentFile.start + index;
    return name === undefined ? [] : { section, name, value: value.trim(), start, end: start + row.length };
  });
}

/** The unit's drop-ins, sorted by name. One in /etc replaces one of the same name beside the unit. */
function openDropIns(source: Source, notes: Note[]): Source[] {
  const name = posix.basename(source.currentFile.path ?? '');
  if (!name.endsWith('.service')) return [];
  const own = getFolder(source);
  const folders = UNIT_FOLDERS.includes(own) ? [own, UNIT_FOLDERS[0]] : [own];
  // The unit's text does not name its drop-ins, so a note about them has no offset (`at: -1`).
  const files = folders.flatMap((folder) => openFiles(source, `${folder}/${name}.d/*.conf`, { at: -1, notes }));
  const byName = new Map(files.map((file) => [posix.basename(file.currentFile.path ?? ''), file]));
  return [...byName.keys()].sort().flatMap((key) => byName.get(key) ?? []);
}

/** @returns undefined if the text is no unit */
export const readUnit = parseOnce((source) => {
  const text = getOwnText(source);
  if (!/^(?:\[Service\]|ExecStart=)/m.test(text)) return undefined;
  const notes: Note[] = [];
  const files = [source, ...openDropIns(source, notes)];
  const all = files.flatMap(listDirectives);
  // An empty value resets a directive, so all its earlier lines are dropped.
  const resets = new Map(all.flatMap(({ name, value }, index) => (value === '' ? [[name, index] as const] : [])));
  const dropped = new Set(all.filter(({ name }, index) => index <= (resets.get(name) ?? -1)));
  const list = (name: string) => all.filter((each) => each.name === name && !dropped.has(each));
  // The directives are not checked in pasted text, or in a script that contains a unit to install.
  for (const each of source.isVerbatimFile && !text.startsWith('#!') ? all : []) {
    const isMisplaced = DIRECTIVES.includes(each.name) && each.section !== 'Service';
    const note = isMisplaced ? noteNotAllowed(each) : checkSpelling(source, each, DIRECTIVES);
    if (note !== undefined) notes.push(note);
  }
  const { name } = posix.parse(source.currentFile.path ?? '');
  const variables = list('EnvironmentFile').flatMap(({ value, start }) => {
    // %N, %p and %n stand for the unit's name. Any other specifier becomes a variable whose value is unknown.
    const path = value
      .replace(/^-/, '')
      .replace(/%[Np]/g, name)
      .replaceAll('%n', `${name}.service`)
      .replace(/%\w/g, '$$INSTANCE');
    // A leading "-" makes the file optional.
    const ifMissing = value.startsWith('-') ? 'ignore' : 'refuse';
    return openFiles(source, path, { at: start, ifMissing, notes }).flatMap((file) =>
      readEnvironmentFile(file, 'systemd'),
    );
  });
  const folder = list('WorkingDirectory').at(-1)?.value.replace(/^-/, '') ?? '/';
  const [user, group] = [list('User').at(-1)?.value, list('Group').at(-1)?.value];
  return {
    files,
    // The shell reader needs these to skip their lines.
    dropped: [...dropped],
    directives: all.filter((each) => !dropped.has(each)),
    variables,
    notes,
    user: user && group ? `${user}:${group}` : user,
    // The folder is unknown unless it is an absolute path without a specifier such as %h.
    folder: /^\/[^%]*$/.test(folder) ? folder : undefined,
  };
});
