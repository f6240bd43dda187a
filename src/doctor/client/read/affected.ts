/**
 * Finds out what else a fix's edits would change, such as another job that shares the setting. It applies them in
 * memory, reads the files again, and compares what each consumer (see consumers.ts) receives before and after.
 */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { t } from '../../../base/language.ts';
import type { Edit } from '../../edit.ts';
import { applyEdits } from '../apply-edits.ts';
import type { Affected } from '../types.ts';
import { listAnchorUsers } from './anchors.ts';
import { type Consumer, listConsumers } from './consumers.ts';
import { listContainers } from './containers.ts';
import type { ConnectionSettings } from './edit.ts';
import { getFolder } from './files.ts';
import { listLaunchedFiles } from './launch.ts';
import { readCommands } from './manifests.ts';
import { describeUnknownUsers } from './notes.ts';
import { contains, createSource, locate, type Source, slice } from './source.ts';
import { isShellFile } from './strict/script.ts';
import { readUnit } from './unit.ts';

/** The edits of one of the source's files. An edit that names no file is for the first, which starts at offset 0. */
const listEditsOf = ({ start, path }: Source['currentFile'], edits: readonly Edit[]): Edit[] =>
  edits.filter(({ file }) => (file === undefined ? start === 0 : file === path));

/**
 * The source as it would be after the edits.
 * @returns undefined if they do not fit
 */
function readEdited(source: Source, edits: readonly Edit[]): Source | undefined {
  // The launcher is the unit, manifest or script that starts the program with this file.
  const launcher = source.launcher ?? source;
  const files = new Map(launcher.files);
  const texts = source.fileRanges.map((part) => {
    const partEdits = listEditsOf(part, edits);
    const text = partEdits.length === 0 ? slice(source, part) : applyEdits(slice(source, part), partEdits);
    if (part.path !== undefined) files.set(part.path, { text });
    return text;
  });
  if (texts.includes(undefined)) return undefined;
  const edited = createSource(texts[0] ?? '', { ...launcher, files });
  return launcher === source
    ? edited
    : listLaunchedFiles(edited).find(({ currentFile }) => currentFile.path === source.currentFile.path);
}

/**
 * Gives each consumer an id that is the same before and after the edits: the line that it has after them, and its order
 * there.
 */
function identify(source: Source, consumers: Consumer[], edits: readonly Edit[]): Map<string, Consumer> {
  const counts = new Map<string, number>();
  const entries = consumers.map((consumer) => {
    const { line, file } = locate(source, consumer.at);
    // An inserted line moves the consumers below it.
    const insertedAbove = edits.filter((edit) => edit.file === file && edit.old === undefined && edit.line < line);
    const place = `${file} ${line + insertedAbove.length} ${consumer.kind}`;
    counts.set(place, (counts.get(place) ?? 0) + 1);
    return [`${place} ${counts.get(place)}`, consumer] as const;
  });
  return new Map(entries);
}

function describe(source: Source, id: string, { at, kind, name, warning, isEditTarget }: Consumer): Affected {
  if (warning !== undefined) return { id, isEditTarget, warning };
  if (kind === 'container') return { id, isEditTarget, name: `"${name}"` };
  const { line, file } = locate(source, at);
  return {
    id,
    isEditTarget,
    name: file === undefined ? t`"${name}" (line ${line})` : t`"${name}" (${file}, line ${line})`,
  };
}

/**
 * Warns of edits to a file of variables that other programs may read too. A file is exempt if its name or folder ties
 * it to this client.
 */
function listForeignFiles(source: Source, edits: readonly Edit[]): Affected[] {
  const launcher = source.launcher ?? source;
  const { path = '' } = launcher.currentFile;
  const unit = readUnit(launcher);
  const containers = listContainers(launcher);
  const { commands, variables } = readCommands(launcher);
  const loadedVariables = [variables, ...new Set([...containers, ...commands].map((each) => each.variables))].flat();
  const belongsToClient = (file: string) => {
    if (unit !== undefined) return file.includes(posix.basename(path).replace(/@?\.service$/, ''));
    return containers.length > 0 && !isShellFile(launcher) && file.startsWith(`${getFolder(launcher)}/`);
  };
  const isEditedFurtherFile = (part: Source['currentFile']) =>
    part.start > 0 && part !== launcher.currentFile && listEditsOf(part, edits).length > 0;
  const isPartOfUnit = (part: Source['currentFile']) => unit?.files.some((file) => file.currentFile === part);
  const holdsVariables = (part: Source['currentFile']) =>
    loadedVariables.some(({ start }) => contains(part, start)) ||
    (isShellFile(launcher) && part !== source.currentFile);
  return source.fileRanges
    .filter(isEditedFurtherFile)
    .filter((part) => !isPartOfUnit(part) && !belongsToClient(part.path ?? ''))
    .filter(holdsVariables)
    .map(({ path: file = '' }) => ({
      id: file,
      isEditTarget: false,
      warning: t`Other programs may read ${file} too. Check that before you edit it.`,
    }));
}

/** @param own the sections that make up the connection for which the edits are meant */
export function listAffected(own: readonly ConnectionSettings[], edits: readonly Edit[]): Affected[] {
  const source = own[0]?.source;
  if (source === undefined || edits.length === 0) return [];
  const edited = readEdited(source, edits);
  if (edited === undefined) return [{ id: 'unreadable', isEditTarget: false, warning: describeUnknownUsers() }];
  const before = identify(source, listConsumers(source, own), edits);
  const after = identify(edited, listConsumers(edited, own), []);
  const changed = [...before].filter(([id, { settings, mayVanish }]) =>
    after.has(id) ? !isDeepStrictEqual(after.get(id)?.settings, settings) : !mayVanish,
  );
  const anchorUsers = source.fileRanges.flatMap((part, index) => {
    const editedPart = edited.fileRanges[index];
    if (editedPart === undefined || listEditsOf(part, edits).length === 0) return [];
    // An existing source is reused where possible: containers are cached per source, and compared by identity.
    const open = (each: Source, wanted: Source['currentFile']) =>
      [each, each.launcher].find((one) => one?.currentFile === wanted) ?? { ...each, currentFile: wanted };
    return listAnchorUsers(open(source, part), open(edited, editedPart), own);
  });
  return [
    ...changed.map(([id, consumer]) => describe(source, id, consumer)),
    ...anchorUsers,
    ...listForeignFiles(source, edits),
  ];
}
