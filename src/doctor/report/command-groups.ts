/** Groups the commands of a report for the screen from which the user copies them. */

import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import { describeProcedure } from '../fix/procedures.ts';
import type { Finding, FixStep } from '../types.ts';
import { locateCommand } from './locate-command.ts';
import { isComplete } from './placeholders.ts';
import { type CommandRun, groupByEffect } from './read-only.ts';
import { describeStep, STEP_RULES } from './render-fix.ts';
import type { ReportInput } from './sections.ts';

export interface CommandGroup extends CommandRun {
  /** What the commands fix or confirm. */
  title: string;
  /** They are steps of a procedure that can cost data or the quorum. */
  isRisky?: boolean;
  /** The group is one prepared repair step, whose title already says what it does and where. */
  isStep?: boolean;
}

const groupSteps = (steps: readonly FixStep[]): CommandGroup[] =>
  [
    { title: STEP_RULES, command: undefined },
    ...steps.map((step, index) => ({ ...step, title: describeStep(step, index) })),
  ].map(({ title, command }) => ({
    title,
    commands: command ? [command] : [],
    isStep: true,
    isReadOnly: false,
    place: undefined,
  }));

/** Lists each complete command under the first cause that needs it. A group has one effect and runs on one machine. */
export function groupCommands(
  findings: readonly Finding[],
  { evidence, catalogue, next = [], fixCommand, environment }: Omit<ReportInput, 'diagnosis' | 'full'>,
): CommandGroup[] {
  const listedCommands = new Set<string>();
  const groupNewCommands = (
    title: string,
    commands: readonly (string | undefined)[],
    subject: Pick<Finding, 'hosts' | 'source'>,
  ) => {
    const newCommands = commands
      .filter((each) => each !== undefined)
      .filter((each) => !listedCommands.has(each) && isComplete(each));
    for (const each of newCommands) listedCommands.add(each);
    return groupByEffect(newCommands, (each) => locateCommand(each, subject, evidence)).map((run) => ({
      ...run,
      title,
      commands: run.commands.map((each) => nameProgram(each, environment)),
    }));
  };
  return [
    ...findings.flatMap((finding) => {
      const { title, certainty, fix } = finding;
      if (fix.steps !== undefined) return groupSteps(fix.steps);
      const cause = certainty === 'possible' ? t`If this is the cause: ${title}` : title;
      const isProcedure = describeProcedure(finding, catalogue.causes) !== undefined;
      const groups = groupNewCommands(cause, [...fix.commands, fix.restart], finding);
      return groups.map((each) => ({ ...each, isRisky: isProcedure && !each.isReadOnly }));
    }),
    ...groupNewCommands(t`Automatic fix`, [fixCommand], { hosts: [] }),
    ...groupNewCommands(t`Next step`, next, { hosts: [] }),
  ];
}
