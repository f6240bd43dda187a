/** Gives the findings in `--json` the ids that scripts know from earlier releases. */

import type { Diagnosis, Finding } from '../types.ts';
import { ALIASES, GROUPED, type IdsByEvidence, SPLIT } from './released-id-table.ts';

type PrintedFinding = Finding & {
  /** The exact cause, where `id` is a broader one. */
  variant?: string;
  /** Marks a copy of the finding with this id, under an id that another release gave to it. */
  aliasOf?: string;
};

/**
 * Lists the ids whose pattern matches the finding's evidence. A possible cause has none: it quotes only a general
 * symptom, to which no release gave these ids.
 */
const listMatching = ({ evidence, certainty }: Finding, ids: IdsByEvidence = {}): string[] =>
  Object.entries(certainty === 'possible' ? {} : ids)
    .filter(([, pattern]) => evidence.some((each) => pattern.test(each)))
    .map(([id]) => id);

function nameFindings(findings: readonly Finding[]): PrintedFinding[] {
  const isFound = (id: string) => findings.some((each) => each.id === id);
  const namedFindings = findings.map((finding) => {
    const broaderIds = listMatching(finding, SPLIT[finding.id]).filter((id) => !isFound(id));
    const id = GROUPED[finding.id] ?? broaderIds[0] ?? finding.id;
    const otherIds = [
      ...(broaderIds.length === 0 ? [] : [finding.id, ...broaderIds.slice(1)]),
      ...listMatching(finding, ALIASES[id]),
    ];
    return { finding, id, aliases: otherIds.filter((alias) => alias === finding.id || !isFound(alias)) };
  });
  const withId = (finding: Finding, id: string): Finding => {
    const under = namedFindings.find((each) => each.finding.id === finding.under)?.id;
    return { ...finding, id, ...(under !== undefined && { under }) };
  };
  return [
    ...namedFindings.map(({ finding, id }) => ({
      ...withId(finding, id),
      ...(id !== finding.id && { variant: finding.id }),
    })),
    // The copies under other ids come last, so that every finding keeps its position.
    ...namedFindings.flatMap(({ finding, id, aliases }) =>
      aliases.map((alias) => ({ ...withId(finding, alias), aliasOf: id })),
    ),
  ];
}

export const withReleasedIds = (diagnosis: Diagnosis): Diagnosis => ({
  ...diagnosis,
  findings: nameFindings(diagnosis.findings),
  harmless: nameFindings(diagnosis.harmless),
});
