/** Attributes symptoms to the causes that were found, and proposes candidates for the others. */

import { cleanLine } from '../../base/clean.ts';
import { unique } from '../../base/unique.ts';
import type { CauseId, SymptomId } from '../causes/ids.ts';
import type { Catalogue, Cause, RuleMatch, Symptom } from '../causes/types.ts';
import { findSupportRank, listSupport } from '../context/support.ts';
import type { Evidence } from '../evidence.ts';
import { describeService, USUAL_SERVICE } from '../fix/service.ts';
import type { Certainty, Finding } from '../types.ts';
import { findContradiction } from './contradict.ts';
import { addEvidence, explains, findCause, isHarmless } from './finding.ts';
import { weighCandidate } from './weigh-candidates.ts';

const MAX_CANDIDATES = 16;

/** Offsets of a candidate's order: what the text shows comes first, then what the user's context suggests, then the usual. */
const BY_TEXT = -200;
const BY_USER = -100;

/** Builds the finding of a cause, with the remedy that fits the cluster. */
export type FindingBuilder = (cause: Cause, matches: readonly RuleMatch[], certainty?: Certainty) => Finding;

interface OpenSymptom {
  symptom: Symptom;
  match: RuleMatch;
}

interface Candidate {
  cause: Cause;
  symptoms: Set<SymptomId>;
  matches: RuleMatch[];
  decide: string[];
  order: number;
}

/** @param findings get the evidence of the symptoms that they explain; the first one that fits counts */
export function listCandidates(
  evidence: Evidence,
  matches: readonly RuleMatch[],
  { causes, symptoms }: Catalogue,
  findings: readonly Finding[],
  build: FindingBuilder,
): Finding[] {
  const sure = findings.filter((finding) => finding.certainty !== 'possible' && !isHarmless(causes, finding));
  const open = attributeSymptoms(matches, { causes, symptoms }, sure);
  const decided = listDecided(open, causes, evidence, build);
  if (decided.length > 0) return decided;
  return collectCandidates(open, causes, evidence, sure)
    .toSorted((a, b) => b.symptoms.size - a.symptoms.size || a.order - b.order)
    .slice(0, MAX_CANDIDATES)
    .flatMap(({ cause, matches, decide }) => {
      const found = findings.find(({ id }) => id === cause.id);
      if (found === undefined) return [{ ...build(cause, matches, 'possible'), decide }];
      found.decide = unique([...(found.decide ?? []), ...decide]);
      return [];
    });
}

/** @returns the symptoms that no finding explains; vague ones only if nothing better is known */
function attributeSymptoms(
  matches: readonly RuleMatch[],
  catalogue: Catalogue,
  sure: readonly Finding[],
): OpenSymptom[] {
  const open: OpenSymptom[] = [];
  for (const match of matches) {
    const symptom = catalogue.symptoms.find(({ id }) => id === match.id);
    if (symptom === undefined) continue;
    const explaining = sure.find((finding) => explains(finding, symptom, catalogue.causes));
    if (explaining !== undefined) addEvidence(explaining, match);
    else open.push({ symptom, match });
  }
  const specific = open.filter(({ symptom }) => symptom.isVague !== true);
  return specific.length > 0 || sure.length > 0 ? specific : open;
}

/** Candidates that the client's settings and commands in the same text confirm. */
function listDecided(
  open: readonly OpenSymptom[],
  causes: readonly Cause[],
  evidence: Evidence,
  build: FindingBuilder,
): Finding[] {
  return causes.flatMap((cause) => {
    const matches = open.flatMap(({ symptom, match }) =>
      isOfClient(match) && explains(cause, symptom, causes) ? match : [],
    );
    const weight = matches
      .map((match) => weighCandidate(cause, evidence, match))
      .find(({ verdict }) => verdict === 'decided');
    if (weight === undefined) return [];
    return build(cause, [{ id: cause.id, certainty: 'likely', hosts: [], ...weight }, ...matches], 'likely');
  });
}

function collectCandidates(
  open: readonly OpenSymptom[],
  causes: readonly Cause[],
  evidence: Evidence,
  sure: readonly Finding[],
): Candidate[] {
  const candidates = new Map<CauseId, Candidate>();
  const log = (evidence.manager === undefined ? USUAL_SERVICE : describeService(evidence)).log();
  // One cause for all symptoms is likelier than several at once.
  const proposed = new Set(open.flatMap(({ symptom }) => listProposed(symptom, causes, evidence)));
  const common = causes.filter(
    (cause) => proposed.has(cause.id) && open.every(({ symptom }) => explains(cause, symptom, causes)),
  );
  for (const { symptom, match } of open) {
    const weighed = listProposed(symptom, causes, evidence).flatMap((id, order) => {
      const cause = findCause(common.length > 0 ? common : causes, id);
      if (cause === undefined || sure.some((finding) => finding.id === id)) return [];
      if (findContradiction(cause, { ...match, id }, evidence) !== undefined) return [];
      return { cause, order, ...(isOfClient(match) ? weighCandidate(cause, evidence, match) : undefined) };
    });
    const remaining = weighed.filter(({ verdict }) => verdict !== 'ruled out');
    const decide = symptom.decide.map((step) => fillHost(step, match).replace('{log}', () => log));
    for (const { cause, order, verdict, ...weight } of remaining.length > 0 ? remaining : weighed) {
      const candidate = candidates.get(cause.id) ?? { cause, symptoms: new Set(), matches: [], decide: [], order };
      const rank = findSupportRank(cause, evidence);
      candidate.symptoms.add(symptom.id);
      candidate.matches.push({
        ...match,
        ...weight,
        values: { ...match.values, ...weight.values },
        evidence: unique([...listSupport(cause, evidence), ...match.evidence, ...(weight.evidence ?? [])]),
        certainty: 'possible',
      });
      candidate.decide = unique([...candidate.decide, ...decide]);
      const suggested = rank === undefined ? order : BY_USER + rank;
      candidate.order = Math.min(candidate.order, verdict === 'supported' ? BY_TEXT : suggested);
      candidates.set(cause.id, candidate);
    }
  }
  return [...candidates.values()];
}

/** A rare cause is proposed only if the user mentions an event that leads to it. */
const listProposed = (
  { candidates, rareCauses = [] }: Symptom,
  causes: readonly Cause[],
  evidence: Evidence,
): CauseId[] =>
  unique([...candidates, ...rareCauses.filter((id) => findSupportRank(findCause(causes, id), evidence) !== undefined)]);

/** A client's settings say nothing about the connections between members. */
const isOfClient = ({ lines = [] }: RuleMatch): boolean =>
  lines.length > 0 && lines.every(({ program, port }) => program !== 'etcd' && port !== 'peer');

const fillHost = (step: string, { values }: RuleMatch): string =>
  step.replaceAll('HOST', () => cleanLine(values?.remote ?? 'HOST'));
