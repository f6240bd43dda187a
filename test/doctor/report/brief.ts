/** A full report as rows, without what is the same for each fault with its cause. */
import type { ReportSection } from '../../../src/doctor/report/sections.ts';

const COMMON = new Set(['why', 'rule out', 'search']);
const STEPS = new Set(['fix', 'inspect', 'change']);

/** The steps of consequences and of numbered candidates are those of the catalogue. */
export function writeBriefly(sections: readonly ReportSection[]): string[] {
  let hasOwnSteps = true;
  return sections.flatMap((section) => {
    if (section.kind === 'blank') return [];
    if (section.kind === 'head') {
      hasOwnSteps = section.word !== 'consequence';
      return `${section.text} (${section.word ?? section.mark})`;
    }
    const label = ('label' in section && section.label) || '-';
    if (label === 'could be') hasOwnSteps = false;
    return COMMON.has(label) || (STEPS.has(label) && !hasOwnSteps) ? [] : `  ${label}: ${section.text}`;
  });
}
