/** The warnings that `health` shows for the same cluster. */

import { capitalize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import { formatUnfinished } from '../../plan/unfinished.ts';
import type { Diagnosis } from '../types.ts';
import { command, head, quoted, type ReportInput, type ReportSection } from './sections.ts';

/** A running or unfinished operation is already at the top of the report. */
function listOthers({ warnings = [], unfinished, running }: Diagnosis): string[] {
  const shown = [running?.what, unfinished && formatUnfinished(unfinished)];
  return warnings.filter((each) => !shown.includes(each));
}

/** A warning ends with its command, if it has one. That gets a line of its own, so that it can be copied. */
export function reportWarnings({ diagnosis, evidence, environment }: ReportInput): ReportSection[] {
  const program = nameProgram('etcd-wizard --', environment).slice(0, -'--'.length);
  const names = [...evidence.members, ...(evidence.otherMembers ?? [])].map(({ name }) => name);
  return listOthers(diagnosis).flatMap((warning) => {
    const start = warning.lastIndexOf(program);
    const before = warning.slice(0, Math.max(start, 0)).trimEnd();
    const hasCommand = /[:：]$/.test(before);
    const words = hasCommand ? before : warning;
    const startsWithName = ['etcd', ...names].some((name) => words.startsWith(name));
    const sentence = { ...quoted(startsWithName ? words : capitalize(words)), item: '-' };
    return hasCommand ? [sentence, command(warning.slice(start))] : [sentence];
  });
}

/** For a report that has findings, too. */
export const reportOtherWarnings = (input: ReportInput): ReportSection[] =>
  listOthers(input.diagnosis).length === 0 ? [] : [head('warn', t`Warnings`), ...reportWarnings(input)];

export const countWarnings = (count: number): string => (count === 1 ? t`1 warning` : t`${count} warnings`);
