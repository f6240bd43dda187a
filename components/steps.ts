/** The steps of setting up a cluster, shown as the title of its screens. */
import { t } from '../src/base/language.ts';
import { accent, bold, dim, type Line, line, ok, type Span, width } from './lines.ts';

export type StepName = 'hosts' | 'topology' | 'certificates' | 'plan' | 'start';

export const STEPS: readonly (readonly [StepName, string])[] = [
  ['hosts', t`Hosts`],
  ['topology', t`Topology`],
  ['certificates', t`CA`],
  ['plan', t`Plan`],
  ['start', t`Set up`],
];

function renderMark(index: number, currentIndex: number): Span {
  if (index < currentIndex) return ok('✓');
  return index === currentIndex ? accent('●') : dim(`${index + 1}`);
}

/**
 * Check marks replace the numbers of finished steps. A narrow window only shows the current step.
 * @param cells available width, in terminal columns
 */
export function renderSteps(currentStep: StepName | 'done', cells: number): Line {
  const currentIndex = currentStep === 'done' ? STEPS.length : STEPS.findIndex(([name]) => name === currentStep);
  const renderRow = (gap: string) =>
    line(
      ...STEPS.flatMap(([, title], index) => [
        index > 0 && gap,
        renderMark(index, currentIndex),
        index === currentIndex ? bold(` ${title}`, 'accent') : dim(` ${title}`),
      ]),
    );
  // When all steps are done, a narrow window keeps showing the last one.
  const shownIndex = Math.min(currentIndex, STEPS.length - 1);
  const titledRow = line(bold(t`New cluster`), '   ', renderRow('   '));
  return (
    [titledRow, renderRow('   '), renderRow('  ')].find((each) => width(each) <= cells) ??
    line(
      bold(t`New cluster`),
      dim(t`   step ${shownIndex + 1} of ${STEPS.length}: `),
      bold(STEPS[shownIndex]?.[1] ?? '', 'accent'),
    )
  );
}
