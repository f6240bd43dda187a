/** The steps of setting up a cluster, shown as the title of its screens. */
import { t } from '../src/base/language.ts';
import { accent, bold, dim, type Line, line, ok, width } from './lines.ts';

export type StepName = 'hosts' | 'topology' | 'certificates' | 'plan' | 'start';

export const STEPS: readonly (readonly [StepName, string])[] = [
  ['hosts', t`Hosts`],
  ['topology', t`Topology`],
  ['certificates', t`CA`],
  ['plan', t`Plan`],
  ['start', t`Set up`],
];

/** Marks replace the numbers to keep the width constant. A narrow window only shows the current step. */
export function renderSteps(now: StepName | 'done', cells: number): Line {
  const at = now === 'done' ? STEPS.length : STEPS.findIndex(([name]) => name === now);
  const rowOf = (gap: string) =>
    line(
      ...STEPS.flatMap(([, title], index) => [
        index > 0 && gap,
        index < at ? ok('✓') : index === at ? accent('●') : dim(`${index + 1}`),
        index === at ? bold(` ${title}`, 'accent') : dim(` ${title}`),
      ]),
    );
  // The last step stays the current one in a narrow window.
  const shown = Math.min(at, STEPS.length - 1);
  const named = line(bold(t`New cluster`), '   ', rowOf('   '));
  return (
    [named, rowOf('   '), rowOf('  ')].find((each) => width(each) <= cells) ??
    line(
      bold(t`New cluster`),
      dim(t`   step ${shown + 1} of ${STEPS.length}: `),
      bold(STEPS[shown]?.[1] ?? '', 'accent'),
    )
  );
}
