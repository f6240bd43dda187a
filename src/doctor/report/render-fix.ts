/** Report sections for a fix. */

import { t } from '../../base/language.ts';
import type { Edit, SelectedFix } from '../types.ts';
import { describePlaceholders, isComplete } from './placeholders.ts';
import { groupByEffect } from './read-only.ts';
import { code, command, type ReportSection, text, verbatim } from './sections.ts';

interface Layout {
  label?: string;
  /** One line for each replacement, however long. */
  isCompact?: boolean;
}

/** New lines at the same place share one instruction. */
const reportEdits = (edits: readonly Edit[], { label, isCompact }: Layout): ReportSection[] =>
  edits.flatMap(({ line, old, text: added, result }, index) => {
    if (old === undefined) {
      const before = edits[index - 1];
      const continues = before !== undefined && before.old === undefined && before.line === line;
      return [...(continues ? [] : [text(t`Add after line ${line}:`, label)]), code(added, label)];
    }
    if (added === '') return [verbatim(t`On line ${line}, remove ${old.trim()}`, label)];
    if (result !== undefined && !isCompact) return [text(t`Change line ${line} to:`, label), code(result, label)];
    return [verbatim(t`On line ${line}, replace ${old} with ${added}`, label)];
  });

/** The changes to a client's file, and what makes the client read them. */
export const reportFileChange = ({ edits = [], restart }: SelectedFix, layout: Layout = {}): ReportSection[] => [
  ...reportEdits(edits, layout),
  ...(restart === undefined ? [] : [{ ...command(restart, layout.label), item: t`Then:` }]),
];

/** A command with an unknown value is text: only complete ones look ready to run. */
export const reportCommand = (each: string, label?: string): ReportSection =>
  isComplete(each)
    ? command(each, label)
    : text(t`Fill in your own values: ${describePlaceholders(each)}`, label, true);

/** @param locate names the machine that a command runs on */
export const reportFix = (fix: SelectedFix, locate?: (command: string) => string | undefined): ReportSection[] => [
  ...fix.words.map((each) => text(each, 'fix')),
  ...groupByEffect(fix.commands, locate).flatMap(({ isReadOnly, place, commands }, index, runs) => {
    const label = isReadOnly ? 'inspect' : 'change';
    const where = place === undefined || place === runs[index - 1]?.place ? [] : [text(t`On ${place}:`, label, true)];
    return [...where, ...commands.map((each) => reportCommand(each, label))];
  }),
  ...reportFileChange(fix, { label: 'change' }),
];
