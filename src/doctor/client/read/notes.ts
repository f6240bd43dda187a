/**
 * Creates the notes that readers make about a client's settings, and turns them into the report's faults and gaps. A
 * fault is something that the program rejects or does not receive. A gap is something that the doctor cannot check.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { t } from '../../../base/language.ts';
import type { ClientConfig, ClientFault, ClientProgram, Doubt } from '../types.ts';
import { getLineSpan, locate, type Note, type Source, type Splice, slice, type TextRange } from './source.ts';
import { toEdits } from './to-edits.ts';

export const MAX_NOTES = 10;
/** A line that may hold a secret. Its edits are not shown, unless they only correct a name. */
const SECRET_LINE = /pass(?:w|phrase)|-pass\b|user|token|secret|credentials|auth|\s-u|@|\?|\.\w{3}:[^\d/]/i;
/** Text that may be a password, "name:word" or "NAME=word". It catches secrets whose setting's name is misspelled. */
const SECRET_VALUE = /\w["']?:["']?[a-z]|=["']?[a-z][^/:.]*$/i;

/** A fault: the program rejects what stands at the offset `at`. `splices` correct it. */
export const noteRefusal = (at: number, fact: string, splices?: Splice[]): Note => ({
  kind: 'refused',
  at,
  fact,
  splices,
});
/** A fault: a setting is in the file, but does not reach the program as written. */
export const noteLostSetting = (at: number, fact: string, splices?: Splice[]): Note => ({
  kind: 'lost',
  at,
  fact,
  splices,
});
/** A gap: the doctor cannot check what stands here, and reports that. */
export const noteGap = (at: number, fact: string): Note => ({ kind: 'unseen', at, fact });

/**
 * A gap that may also explain a failed test: the reader does not follow this construct. `doubt` says what it can
 * change.
 */
export const noteDoubt = (at: number, fact: string, doubt: Doubt = 'everything'): Note => ({
  ...noteGap(at, fact),
  doubt,
});

/** The warning for an edit of a setting that other connections or programs may use too. */
export const describeUnknownUsers = (): string =>
  t`The doctor cannot tell what else uses this setting. Check that before you change it.`;

export const replace = ({ start, end }: TextRange, text: string): Splice[] => [{ start, end, text }];
export const append = (word: TextRange, text: string): Splice[] => [
  { start: word.end, end: word.end, text, shownRange: { start: word.start, end: word.end } },
];

export const toWords = (text: string): string[] => text.trim().split(/\s+/);

/**
 * Whether `word` is `known` with one letter left out, doubled or swapped with the next. Any wider measure would match
 * real names of other versions.
 */
function isTypo(word: string, known: string): boolean {
  if (Math.abs(word.length - known.length) > 1) return false;
  let at = 0;
  while (at < word.length && word[at] === known[at]) at++;
  // A difference in the first letter or in a digit is another name.
  if (at === 0 || /\d/.test(known.charAt(at))) return false;
  const start = known.slice(0, at);
  const letter = known.charAt(at);
  const next = known.charAt(at + 1);
  const rest = known.slice(at + 2);
  const leftOut = start + next + rest;
  const swapped = start + next + letter + rest;
  const doubled = start + start.at(-1) + letter + next + rest;
  return [leftOut, swapped, doubled].includes(word);
}

/** @returns the known name of which `word` is a misspelling */
export function findMeant(word: string, known: readonly string[]): string | undefined {
  if (known.includes(word)) return undefined;
  return known.find((each) => isTypo(word, each));
}

export interface Name extends TextRange {
  name: string;
}

/** A fault: a name is misspelled. The note has the splice that corrects it. */
export function rename(source: Source, { name, ...range }: Name, meant: string): Note {
  const offset = slice(source, range).indexOf(name);
  const start = range.start + offset;
  const splices = offset < 0 ? undefined : replace({ start, end: start + name.length }, meant);
  return { ...noteRefusal(range.start, t`"${name}" should be "${meant}".`, splices), settingName: name };
}

/** Reports a misspelling of a known name, or one in the style of another program, such as caFile for ca_file. */
export function checkSpelling(source: Source, word: Name, known: readonly string[]): Note | undefined {
  if (known.includes(word.name)) return undefined;
  const flatten = (text: string) => text.toLowerCase().replace(/[-_]/g, '');
  const flat = flatten(word.name);
  const meant = findMeant(word.name, known) ?? known.find((each) => flatten(each) === flat);
  return meant === undefined ? undefined : rename(source, word, meant);
}

/** Hides anything that does not look like a setting's name, because it may be part of a secret. */
const maskUnlessName = (name: string): string => (/^(?:[a-zA-Z_.-]{1,60}|\\)$/.test(name) ? name : '…');

export const noteNotAllowed = ({ start, name }: Name): Note =>
  noteRefusal(start, t`"${maskUnlessName(name)}" is not allowed here.`);
/** A gap, not a fault: a later version of the program may have this name. */
export const noteUnknownName = ({ start, name }: Name): Note =>
  noteGap(start, t`The doctor does not know "${maskUnlessName(name)}".`);
export const noteMissing = (at: number, name: string): Note => noteRefusal(at, t`"${name}" is missing.`);
/** A fault: the program rejects this setting's value. */
export const noteInvalidValue = ({ start, name }: Name, splices?: Splice[]): Note =>
  noteRefusal(start, t`The value of ${name} is not valid.`, splices);

/** A fault: a quotation mark has no partner. The fix removes it, but only if it belongs to one plain word. */
export function unmatchedQuote(source: Source, at: number): Note {
  const line = getLineSpan(source, at);
  const before = /\S{0,300}$/.exec(source.text.slice(Math.max(line.start, at - 300), at))?.[0] ?? '';
  const after = /^\S*/.exec(source.text.slice(at + 1, line.end))?.[0] ?? '';
  const shownRange = { start: at - before.length, end: at + 1 + after.length };
  const splices = /^[\w=:/.,;-]+$/.test(before + after)
    ? [{ start: at, end: at + 1, text: '', shownRange }]
    : undefined;
  return noteRefusal(at, t`A quotation mark is unmatched.`, splices);
}

/** One fault for all notes with the same fact. It has their edits, except those that could show a secret. */
function toFault(source: Source, { name }: ClientProgram, notes: Note[], note: Note): ClientFault {
  const edits = notes
    .filter((each) => each.fact === note.fact)
    // An edit that corrects only a setting's name shows no value.
    .filter((each) => each.settingName !== undefined || !SECRET_LINE.test(slice(source, getLineSpan(source, each.at))))
    .flatMap((each) => each.edits ?? toEdits(source, each.splices ?? []))
    .filter(({ old = '' }) => !SECRET_VALUE.test(old));
  return {
    ...(note.id && { id: note.id }),
    title:
      note.kind === 'lost'
        ? t`${name} does not receive all of its settings`
        : t`${name} cannot use its settings as written`,
    fact: note.fact,
    setting: { name: note.settingName ?? '', value: '', text: note.settingName ?? '', ...locate(source, note.at) },
    ...(edits.length > 0 && { edits: uniqBy(edits, (each) => JSON.stringify(each)) }),
    ...(note.words && { words: note.words }),
  };
}

function describeGap(source: Source, { at, fact }: Note): string {
  const { line, file } = locate(source, at);
  // Line 0 stands for something that has no position in the text.
  if (line === 0) return fact;
  return file === undefined ? t`Line ${line}: ${fact}` : t`${file}, line ${line}: ${fact}`;
}

export function reportNotes(
  source: Source,
  program: ClientProgram,
  all: Note[],
): Pick<ClientConfig, 'faults' | 'unchecked' | 'doubts'> {
  const faultNotes = all.filter(({ kind }) => kind !== 'unseen').slice(0, MAX_NOTES);
  const faults = faultNotes
    .filter((note) => note === faultNotes.find(({ fact }) => fact === note.fact))
    .map((note) => toFault(source, program, faultNotes, note));
  const gaps = all.filter(({ kind }) => kind === 'unseen').slice(0, MAX_NOTES);
  const unchecked = uniq(gaps.map((note) => describeGap(source, note)));
  const doubts = uniq(all.flatMap(({ doubt }) => doubt ?? []));
  return {
    ...(doubts.length > 0 && { doubts }),
    ...(faults.length > 0 && { faults }),
    ...(unchecked.length > 0 && { unchecked }),
  };
}
