/** Gives the findings in `--json` the ids that scripts know from earlier releases. */

import type { Diagnosis, Finding } from '../types.ts';
import { ALIASES, GROUPED, type IdsByEvidence, SPLIT } from './released-id-table.ts';

type PrintedFinding = Finding & {
  /** The exact cause, where `id` is a broader one. */
  variant?: string;
  /** Marks a copy of the finding with this id, under an id that another release gave to it. */
  aliasOf?: string;
};

/** Possible causes are guesses that quote only a general symptom: no release answered with them. */
const listMatching = ({ evidence, certainty }: Finding, ids: IdsByEvidence = {}): string[] =>
  Object.entries(certainty === 'possible' ? {} : ids)
    .filter(([, pattern]) => evidence.some((each) => pattern.test(each)))
    .map(([id]) => id);

function nameFindings(findings: readonly Finding[]): PrintedFinding[] {
  const isFound = (id: string) => findings.some((each) => each.id === id);
  const named = findings.map((finding) => {
    const broader = listMatching(finding, SPLIT[finding.id]).filter((id) => !isFound(id));
    const id = GROUPED[finding.id] ?? broader[0] ?? finding.id;
    const others = [
      ...(broader.length === 0 ? [] : [finding.id, ...broader.slice(1)]),
      ...listMatching(finding, ALIASES[id]),
    ];
    return { finding, id, aliases: others.filter((alias) => alias === finding.id || !isFound(alias)) };
  });
  const print = (finding: Finding, id: string): Finding => {
    const under = named.find((each) => each.finding.id === finding.under)?.id;
    return { ...finding, id, ...(under !== undefined && { under }) };
  };
  return [
    ...named.map(({ finding, id }) => ({ ...print(finding, id), ...(id !== finding.id && { variant: finding.id }) })),
    // Last, so that the position of every finding stays the same.
    ...named.flatMap(({ finding, id, aliases }) => aliases.map((alias) => ({ ...print(finding, alias), aliasOf: id }))),
  ];
}

export const withReleasedIds = (diagnosis: Diagnosis): Diagnosis => ({
  ...diagnosis,
  findings: nameFindings(diagnosis.findings),
  harmless: nameFindings(diagnosis.harmless),
});
