/**
 * Gives the findings in `--json` the ids that scripts know from earlier releases. Over time, broad causes were split into
 * narrow ones, and scripts may test for either id:
 * - `GROUPED`: no release has printed the narrow id. The finding gets the broad one, and the narrow one as its `variant`.
 * - `SPLIT`: releases have printed both. The finding gets the broad id, and a copy gets the narrow one.
 * - `ALIASES`: further ids that a release used for the same fault. Each of them gets a copy.
 */

import type { Diagnosis, Finding } from '../types.ts';
import { ALIASES, GROUPED, type IdsByEvidence, SPLIT } from './released-id-table.ts';

type PrintedFinding = Finding & {
  /** The exact cause, where `id` is a broader one. */
  variant?: string;
  /** Set on a copy of a finding that is printed under an id from another release. It has the `id` of the original. */
  aliasOf?: string;
};

/**
 * Lists the ids whose pattern matches the finding's evidence. A finding that is only `possible` gets none: its evidence is
 * a general symptom, for which no release used these ids.
 */
const listMatching = ({ evidence, certainty }: Finding, ids: IdsByEvidence = {}): string[] =>
  Object.entries(certainty === 'possible' ? {} : ids)
    .filter(([, pattern]) => evidence.some((each) => pattern.test(each)))
    .map(([id]) => id);

/** Gives each finding its released id, and appends copies under its other ids. An id that another finding has is not used again. */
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
    // `under` is the id of the finding that causes this one, so it is renamed too.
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
