/** The steps of setting up a cluster, shown as the title of its screens. */
import { t } from '../src/base/language.ts';
import { accent, bold, dim, type Line, line, ok, width } from './lines.ts';

export type StepName = 'hosts' | 'topology' | 'certificates' | 'plan' | 'start';

const STEPS: readonly (readonly [StepName, string])[] = [
  ['hosts', t`Hosts`],
  ['topology', t`Topology`],
  ['certificates', t`CA`],
  ['plan', t`Plan`],
  ['start', t`Set up`],
];

/** Marks replace the numbers to keep the width constant. A narrow window only shows the current step. */
export function renderSteps(now: StepName, cells: number): Line {
  const at = STEPS.findIndex(([name]) => name === now);
  const rowOf = (gap: string) =>
    line(
      ...STEPS.flatMap(([, title], index) => [
        index > 0 && gap,
        index < at ? ok('✓') : index === at ? accent('●') : dim(`${index + 1}`),
        index === at ? bold(` ${title}`, 'accent') : dim(` ${title}`),
      ]),
    );
  const named = line(bold(t`New cluster`), '   ', rowOf('   '));
  return (
    [named, rowOf('   '), rowOf('  ')].find((each) => width(each) <= cells) ??
    line(bold(t`New cluster`), dim(t`   step ${at + 1} of ${STEPS.length}: `), bold(STEPS[at]?.[1] ?? '', 'accent'))
  );
}
