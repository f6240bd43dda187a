/** Renders a report's commands and configuration lines so that they can be copied from the terminal. */

import { t } from '../../../src/base/language.ts';
import type { CommandGroup } from '../../../src/doctor/report/command-groups.ts';
import { take } from '../../../src/terminal/width.ts';
import { foldCommand } from '../../fold-command.ts';
import { BLANK, type Line, line, paragraph, renderCommand, span, toText, width } from '../../lines.ts';
import type { Role } from '../../theme.ts';

/**
 * Splits a line of a file or a command that is wider than `cells` terminal columns. A command with flags continues with
 * a backslash. Other lines, including the items of a YAML list ("- …"), are simply broken.
 */
export function foldCode(text: string, cells: number): string[] {
  if (width(text) <= cells) return [text];
  const isCommandWithFlags = /\S --\w/.test(text) && !/^\s*- /.test(text);
  if (isCommandWithFlags) return foldCommand(text, cells);
  const first = take(text, Math.max(2, cells));
  return [first, ...foldCode(text.slice(first.length), cells)];
}

function describeEffect({ isReadOnly, place }: CommandGroup): string {
  if (place === undefined) return isReadOnly ? t`Read-only:` : t`Makes changes:`;
  return isReadOnly ? t`On ${place}, read-only:` : t`On ${place}, makes changes:`;
}

const renderComment = (text: string, cells: number, role: Role): Line[] =>
  paragraph(text, cells - 3).map((each) => line(span(`# ${toText(each)}`, role)));

/** Commands start in the first column, so that nothing else is copied. Purpose, machine and effect are shell comments. */
export const renderCommands = (groups: readonly CommandGroup[], cells: number): Line[] =>
  groups.flatMap((group, index) => [
    ...(index === 0 ? [] : [BLANK]),
    // Consecutive groups with the same title share one heading.
    ...(group.title === groups[index - 1]?.title
      ? []
      : renderComment(group.title, cells, group.isStep ? 'accent' : 'dim')),
    // The title of a step already says what it does, and where.
    ...(group.isStep ? [] : renderComment(describeEffect(group), cells, group.isReadOnly ? 'ok' : 'warn')),
    ...(group.isRisky ? renderComment(t`Caution: read all steps in the full report first.`, cells, 'bad') : []),
    ...group.commands.flatMap((command) => renderCommand(command, cells)),
  ]);
