/** Lists the possible causes of a symptom that the user chose without a log line. */

import type { Catalogue } from './causes/types.ts';
import { diagnose } from './diagnose.ts';
import type { Evidence } from './evidence.ts';
import type { Diagnosis } from './types.ts';

export const EMPTY_EVIDENCE: Evidence = {
  source: 'lines',
  at: 0,
  members: [],
  dials: [],
  lookups: [],
  lines: [],
  gaps: [],
};

/** @returns the causes that can produce the symptom, as findings of certainty `possible`; none for an unknown id */
export function diagnoseSymptom(id: string, { causes, symptoms }: Catalogue): Diagnosis {
  // The usual diagnosis runs with a catalog in which this symptom always matches, and no cause has a check.
  const chosenSymptoms = symptoms.filter((symptom) => symptom.id === id);
  return diagnose(EMPTY_EVIDENCE, {
    causes: causes.map((cause) => ({ ...cause, checks: [] })),
    symptoms: chosenSymptoms.map((symptom) => ({ ...symptom, checks: [() => ({ text: symptom.meaning })] })),
  });
}
