/** Report sections for a fix. */
import { t } from '../base/language.ts';
import { describePlaceholders, isComplete } from './placeholders.ts';
import { groupByEffect } from './read-only.ts';
import { code, command, type ReportSection, text } from './report-sections.ts';
import type { Edit, SelectedFix } from './types.ts';

/** New lines at the same place share one instruction. */
const reportEdits = (edits: readonly Edit[], label?: string): ReportSection[] =>
  edits.flatMap(({ line, old, text: added }, index) => {
    if (old === undefined) {
      const before = edits[index - 1];
      const continues = before !== undefined && before.old === undefined && before.line === line;
      return [...(continues ? [] : [text(t`Add after line ${line}:`, label)]), code(added, label)];
    }
    if (added === '') return [text(t`In line ${line}, remove ${old.trim()}`, label)];
    return [text(t`In line ${line}, replace ${old.trim()} with:`, label), code(added, label)];
  });

/** The changes to a client's file, and what makes the client read them. */
export const reportFileChange = ({ edits = [], restart }: SelectedFix, label?: string): ReportSection[] => [
  ...reportEdits(edits, label),
  ...(restart === undefined ? [] : [{ ...command(restart, label), item: t`Then:` }]),
];

/** A command with an unknown value is text: only complete ones look ready to run. */
export const reportCommand = (each: string, label?: string): ReportSection =>
  isComplete(each) ? command(each, label) : text(t`With your own values: ${describePlaceholders(each)}`, label, true);

export const reportFix = (fix: SelectedFix): ReportSection[] => [
  ...fix.words.map((each) => text(each, 'fix')),
  ...groupByEffect(fix.commands).flatMap(({ isReadOnly, commands }) =>
    commands.map((each) => reportCommand(each, isReadOnly ? 'inspect' : 'change')),
  ),
  ...reportFileChange(fix, 'change'),
];
