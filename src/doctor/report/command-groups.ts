/** The commands of a report, for copying. */

import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import type { Finding } from '../types.ts';
import { isComplete } from './placeholders.ts';
import { groupByEffect } from './read-only.ts';

/** Lists each complete command under the first cause that needs it. Read-only commands get their own groups. */
export function groupCommands(
  findings: readonly Finding[],
  next: readonly string[],
  environment: NodeJS.ProcessEnv,
): { title: string; commands: string[] }[] {
  const known = new Set<string>();
  const pickNew = (commands: readonly string[]): string[] => {
    const fresh = commands.filter((each) => !known.has(each) && isComplete(each));
    for (const each of fresh) known.add(each);
    return fresh;
  };
  const ofFindings = findings.flatMap(({ title, certainty, fix }) => {
    const cause = certainty === 'possible' ? t`If this is the cause: ${title}` : title;
    return groupByEffect(pickNew([...fix.commands, ...(fix.restart === undefined ? [] : [fix.restart])])).map(
      ({ isReadOnly, commands }) => ({
        title: isReadOnly ? t`${cause} (read-only)` : t`${cause} (makes changes)`,
        commands,
      }),
    );
  });
  return [...ofFindings, { title: t`Next step (read-only)`, commands: pickNew(next) }]
    .filter(({ commands }) => commands.length > 0)
    .map(({ title, commands }) => ({ title, commands: commands.map((each) => nameProgram(each, environment)) }));
}
