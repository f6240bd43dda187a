/**
 * The readers are lenient, so that they understand what a user meant. The checks in this folder are as strict as the
 * real program. This file runs them for one connection, and lists their notes with the most basic first.
 */
import { partition } from 'es-toolkit/array/partition';
import { memoizeWeakly } from '../../../../base/memoize.ts';
import type { ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { MAX_NOTES, noteGap } from '../notes.ts';
import { locate, type Note, type Source } from '../source.ts';
import { readUnit } from '../unit.ts';
import { listDoubts } from './doubts.ts';
import { listUntestedOptions } from './options.ts';
import { checkScript, isScript, isShellFile } from './script.ts';
import { checkSandbox, checkUnitVariables } from './unit.ts';
import { checkValues } from './values.ts';
import { checkYaml } from './yaml.ts';

/** Gives a note the edits that correct an ignored setting at the same place, unless it has its own. */
function addKnownEdits(source: Source, note: Note, config: ReadSettings): Note {
  const { line } = locate(source, note.at);
  const ignored = config.ignoredSettings.find(
    ({ setting }) => setting.line === line && source.text.startsWith(setting.name, note.at),
  );
  return ignored && !note.splices ? { ...note, edits: ignored.edits } : note;
}

/** The first faults and the first gaps. All connections of a file share its notes. */
const pickShown = memoizeWeakly((notes: Note[]) =>
  partition(notes, ({ kind }) => kind !== 'unseen').flatMap((each) => each.slice(0, MAX_NOTES)),
);

function checkSyntax(source: Source, isYaml: boolean | undefined): Note[] {
  if (isYaml) return checkYaml(source);
  return isShellFile(source) ? checkScript(source) : [];
}

export function listNotes(connection: ConnectionSettings, config: ReadSettings): Note[] {
  const { source, section, rules } = connection;
  if (source.knownClientsOnly) return [];
  const { notes: readerNotes = [], uncheckedReason, hasRunTimeAddresses, start } = section;
  const obstacleNotes = uncheckedReason && hasRunTimeAddresses ? [noteGap(start, uncheckedReason)] : [];
  const valueNotes = uncheckedReason ? obstacleNotes : checkValues(connection, config);
  const isUnit = readUnit(source) !== undefined && !isScript(source);
  const doubts = [
    ...listDoubts(connection, config),
    ...listUntestedOptions(connection, config),
    ...checkSandbox(connection, config),
  ];
  // Pasted text may be an excerpt, or damaged by copying, so its syntax is not held against it.
  if (!source.isVerbatimFile) return [...doubts, ...readerNotes.filter(({ kind }) => kind === 'unseen'), ...valueNotes];

  const isShell = isShellFile(source);
  const isYaml = /\.ya?ml$/.test(source.currentFile.path ?? '') || (section.isYaml && !isShell && !readUnit(source));
  const syntaxNotes = checkSyntax(source, isYaml);
  // Whatever else seems wrong may only follow from a syntax error.
  if (syntaxNotes.some(({ kind }) => kind === 'refused')) return syntaxNotes;

  // The program's own check is skipped in a ConfigMap or a here-document, because the text around those has other
  // rules.
  const isInManifest = isYaml && section.container !== undefined && !source.launch;
  const hasConfigFileSyntax = section.style === 'key';
  const isEmbedded = hasConfigFileSyntax && (isShell || isInManifest);
  const programNotes = isEmbedded ? [] : (rules.check?.(source, section) ?? []);
  return [
    ...syntaxNotes,
    ...doubts,
    ...readerNotes,
    ...(isUnit ? checkUnitVariables(connection) : []),
    ...pickShown(programNotes).map((note) => addKnownEdits(source, note, config)),
    ...valueNotes,
  ];
}
