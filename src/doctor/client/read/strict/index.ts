/** Everything that stands between a connection's settings and the program, the most basic first. */
import type { ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { unseen } from '../notes.ts';
import { locate, type Note } from '../source.ts';
import { readUnit } from '../unit.ts';
import { listDoubts } from './doubts.ts';
import { checkScript, isScript, isShellFile } from './script.ts';
import { checkSandbox, checkUnitVariables } from './unit.ts';
import { checkValues } from './values.ts';
import { checkYaml } from './yaml.ts';

export function listNotes(connection: ConnectionSettings, config: ReadSettings): Note[] {
  const { source, section, rules } = connection;
  if (source.knownOnly) return [];
  const { notes = [], obstacle, isDynamic, start } = section;
  const dynamic = obstacle && isDynamic ? [unseen(start, obstacle)] : [];
  const values = obstacle ? dynamic : checkValues(connection, config);
  const isUnit = readUnit(source) !== undefined && !isScript(source);
  const doubts = [...listDoubts(connection, config), ...checkSandbox(connection, config)];
  if (!source.isFile) return [...doubts, ...notes.filter(({ kind }) => kind === 'unseen'), ...values];
  const isShell = isShellFile(source);
  const isYaml = /\.ya?ml$/.test(source.part.path ?? '') || (section.isYaml && !isShell && !readUnit(source));
  const syntax = isYaml ? checkYaml(source) : isShell ? checkScript(source) : [];
  // Whatever else seems wrong may only follow from a syntax error.
  if (syntax.some(({ kind }) => kind === 'refused')) return syntax;
  // The text around a configuration in a ConfigMap or a here-document has other rules.
  const isEmbedded =
    section.style === 'key' && (isShell || (isYaml && section.container !== undefined && !source.launch));
  const own = (isEmbedded ? [] : (rules.check?.(source, section) ?? [])).slice(0, 50).map((note): Note => {
    const { line } = locate(source, note.at);
    const ignored = config.ignored.find(
      ({ setting }) => setting.line === line && source.text.startsWith(setting.name, note.at),
    );
    return ignored && !note.splices ? { ...note, edits: ignored.edits } : note;
  });
  return [...syntax, ...doubts, ...notes, ...(isUnit ? checkUnitVariables(connection) : []), ...own, ...values];
}
