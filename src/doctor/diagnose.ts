/**
 * Turns evidence into findings: merges observations of one cause, nests consequences under their cause, attributes
 * symptoms to the found cause, or lists their candidates.
 */
import { cleanLine } from '../base/clean.ts';
import { groupBy } from '../base/group.ts';
import { unique } from '../base/unique.ts';
import { findTrouble } from './context/all-clear.ts';
import { findSupport, listSupport, quoteTold } from './context/support.ts';
import { dropContradicted, findContradiction, isOverWith } from './engine/contradict.ts';
import { addEvidence, createFinding, type FixableCause, findCause, nameMembers } from './engine/finding.ts';
import { dropOutdatedLines, isAllWell } from './engine/outdated-lines.ts';
import { observeLines } from './engine/patterns.ts';
import { decideCertainties, isLast, listFatalCauses, preferMeasuredCauses, rankFindings } from './engine/ranking.ts';
import { listSearchLinks } from './engine/search-link.ts';
import { collectUnknownLines } from './engine/unknown-lines.ts';
import { weighCandidate, weighSettings } from './engine/weigh-candidates.ts';
import type { Evidence } from './evidence.ts';
import { judgeSituation } from './fix/needs.ts';
import { selectFix } from './fix/select.ts';
import { describeService, USUAL_SERVICE } from './fix/service.ts';
import { listUnreachedEndpoints } from './rules/dials.ts';
import { observeHostOutputs } from './rules/host-outputs.ts';
import { doubtRelease } from './rules/known-faults.ts';
import { judgeQuorum } from './rules/quorum.ts';
import { observeRefusedNames } from './rules/refused-names.ts';
import type { Catalogue, Cause, Diagnosis, Finding, Observation, Symptom } from './types.ts';

/** For symptoms that no finding explains. */
const MAX_CANDIDATES = 16;

/** Not what makes a member slow if all members answer on all connections. */
const REFUTED_IF_WELL: readonly string[] = ['member-down', 'peer-unreachable'];

/** @returns findings, root causes first. Invalid evidence never throws. */
export function diagnose(given: Evidence, { causes, symptoms }: Catalogue): Diagnosis {
  const evidence = dropOutdatedLines(given);
  const facts = [...causes.flatMap((cause) => cause.observe?.(evidence) ?? []), ...observeHostOutputs(evidence)]
    .filter(({ id }) => findCause(causes, id) !== undefined)
    // Pasted settings are what somebody shows, not what a host has.
    .map((fact) =>
      evidence.door === 'lines' && fact.certainty === 'proved' && fact.lines === undefined
        ? { ...fact, certainty: 'likely' as const }
        : fact,
    );
  const explained = new Set(facts.flatMap(({ id, lines = [] }) => (findCause(causes, id)?.isLastResort ? [] : lines)));
  const left = evidence.lines.filter((line) => !explained.has(line));
  const current = dropContradicted(
    [
      ...observeRefusedNames(left, evidence).filter(({ id }) => findCause(causes, id) !== undefined),
      ...observeLines(causes, left).map((each) => doubtRelease(each, evidence)),
      ...facts,
    ],
    causes,
    evidence,
  );
  const observed = decideCertainties(dropLastResorts(current.left, causes), causes);
  // A harmless line is no symptom, nor is one about what is over.
  const calm = new Set([
    ...observed.flatMap(({ id, lines = [] }) => (findCause(causes, id)?.isHarmless === true ? lines : [])),
    ...current.contradicted.flatMap(({ lines = [] }) => lines),
  ]);
  const signs = dropContradicted(
    [
      ...observeLines(
        symptoms,
        left.filter((line) => !calm.has(line)),
      ),
      ...symptoms.flatMap((symptom) => symptom.observe?.(evidence) ?? []),
    ],
    symptoms,
    evidence,
  );
  const over = signs.left.filter((sign) => {
    const symptom = symptoms.find(({ id }) => id === sign.id);
    const isOver = (cause: Observation): boolean =>
      symptom !== undefined && explains(cause, symptom, causes) && isOverWith(cause, sign, evidence);
    return current.contradicted.some(isOver);
  });
  const overLines = new Set([...over, ...signs.contradicted].flatMap(({ lines = [] }) => lines));
  const reported = signs.left.filter(
    (sign) => !over.includes(sign) && !(sign.lines?.length && sign.lines.every((line) => overLines.has(line))),
  );
  // A sentence about the cause says more than one about its sign.
  const past = unique(current.past.length > 0 ? current.past : signs.past);
  // Logs keep every election and each leader that was lost.
  const seen = judgeQuorum(evidence).hasQuorum ? reported.filter(({ id }) => id !== 'no-quorum') : reported;
  const isSaidLost = seen.some(({ id }) => id === 'no-quorum' || id === 'publish-timeout');
  const toFix = (cause: Cause, observations: readonly Observation[]): FixableCause => {
    const hosts = observations.flatMap((each) => each.hosts);
    const member = evidence.members.find(({ name }) => hosts.includes(name)) ?? evidence;
    const steps = observations.find((each) => each.steps !== undefined)?.steps;
    return { ...cause, ...selectFix(cause, member, judgeSituation(evidence, observations, isSaidLost), steps) };
  };
  const found = groupBy(observed, ({ id }) => id);
  const fatal = listFatalCauses(observed, evidence, causes);
  const getWeight = ({ id }: Cause): number =>
    fatal.has(id)
      ? 3
      : Math.max(0, ...(found.get(id) ?? []).map((each) => (isLast(each) ? 2 : each.isDecisive ? 1 : 0)));
  const findings = causes
    .toSorted((a, b) => getWeight(b) - getWeight(a))
    .flatMap((cause) => {
      const observations = found.get(cause.id);
      return observations === undefined ? [] : [createFinding(toFix(cause, observations), observations)];
    });
  for (const finding of findings)
    if (finding.certainty === 'likely')
      addEvidence(finding, { evidence: listSupport(finding.id, evidence).map(quoteTold) });
  const harmful = findings.filter(({ id }) => findCause(causes, id)?.isHarmless !== true);
  const harmless = findings.filter(({ id }) => findCause(causes, id)?.isHarmless === true);
  const refuted = isAllWell(evidence) ? REFUTED_IF_WELL : [];
  const possible = causes.filter(({ id }) => !refuted.includes(id));
  // A symptom is evidence of what was measured rather than of another cause in the log.
  const isMeasured = ({ id }: Finding): boolean => facts.some((fact) => fact.id === id);
  const measuredFirst = findings.toSorted((a, b) => Number(isMeasured(b)) - Number(isMeasured(a)));
  const guessed = listCandidates(evidence, seen, { causes: possible, symptoms }, measuredFirst, toFix);
  const certain = new Set(facts.filter(({ certainty }) => certainty === 'proved').map(({ id }) => id));
  const known = preferMeasuredCauses([...harmful, ...guessed], { certain, fatal }, evidence, causes);
  const told = (known.length === 0 ? observeWithoutErrors(evidence) : []).flatMap((observation) => {
    const cause = findCause(causes, observation.id);
    return cause === undefined ? [] : [createFinding(toFix(cause, [observation]), [observation])];
  });
  const all = [...known, ...told];
  // What other programs and people say beside a cause is no riddle of its own.
  const isExplained = evidence.door === 'lines' && all.some(({ certainty }) => certainty !== 'possible');
  const open = isExplained ? { ...evidence, lines: evidence.lines.filter(({ isOwn }) => isOwn) } : evidence;
  const passedOn = observed.filter(({ id, steps }) => steps === undefined && findCause(causes, id)?.passesOn);
  const isPassedOn = known.length > 0 && known.every(({ id }) => passedOn.some((each) => each.id === id));
  const search = isPassedOn
    ? listSearchLinks(
        passedOn.flatMap(({ lines = [] }) => lines),
        evidence,
      )
    : [];
  const unexplained = all.length === 0 ? listUnreachedEndpoints(evidence).map(cleanLine) : [];
  return {
    findings: rankFindings(all, causes).map((finding) => ({ ...finding, hosts: nameMembers(finding.hosts, evidence) })),
    harmless,
    unknown: {
      ...collectUnknownLines(
        open,
        [...observed, ...reported, ...current.contradicted, ...signs.contradicted],
        unexplained,
      ),
      ...(search.length > 0 && { search }),
    },
    gaps: evidence.gaps.map(({ host, what }) => cleanLine(host === undefined ? what : `${host}: ${what}`)),
    ...(past.length > 0 && { past }),
  };
}

/** What a client's configuration or the user's own words suggest. */
function observeWithoutErrors(evidence: Evidence): Observation[] {
  const ofSettings = weighSettings(evidence);
  const trouble = ofSettings.length === 0 ? findTrouble(evidence) : undefined;
  return trouble?.ids.map((id) => ({ id, certainty: 'possible', hosts: [], evidence: trouble.evidence })) ?? ofSettings;
}

function dropLastResorts(observed: readonly Observation[], causes: readonly Cause[]): readonly Observation[] {
  const telling = observed.filter(({ id }) => findCause(causes, id)?.isLastResort !== true);
  const isExplained = telling.some(
    ({ id, certainty }) => certainty !== 'possible' && findCause(causes, id)?.isHarmless !== true,
  );
  const calm = telling.flatMap(({ id, lines = [] }) => (findCause(causes, id)?.isHarmless === true ? lines : []));
  const isCalm = ({ lines = [] }: Observation): boolean =>
    lines.length > 0 && lines.every((line) => calm.includes(line));
  const last = observed.filter((each) => !telling.includes(each) && !isCalm(each));
  if (isExplained || last.length === 0) return telling;
  // That it stopped is then no cause of its own.
  const follows = (id: string): boolean => last.some((each) => findCause(causes, each.id)?.leadsTo?.includes(id));
  return [...telling.filter(({ id, certainty }) => certainty !== 'possible' || !follows(id)), ...last];
}

/** Adds explained symptoms to the evidence of their finding. Returns the candidate causes of the others. */
function listCandidates(
  evidence: Evidence,
  seen: readonly Observation[],
  { causes, symptoms }: Catalogue,
  findings: Finding[],
  toFix: (cause: Cause, observations: readonly Observation[]) => FixableCause,
): Finding[] {
  const sure = findings.filter(
    ({ id, certainty }) => certainty !== 'possible' && findCause(causes, id)?.isHarmless !== true,
  );
  const open: { symptom: Symptom; observation: Observation }[] = [];
  for (const observation of seen) {
    const symptom = symptoms.find(({ id }) => id === observation.id);
    if (symptom === undefined) continue;
    const explaining = sure.find((finding) => explains(finding, symptom, causes));
    if (explaining !== undefined) addEvidence(explaining, observation);
    else open.push({ symptom, observation });
  }
  const telling = open.filter(({ symptom }) => symptom.isVague !== true);
  // Vague symptoms count only without better information.
  const used = telling.length > 0 ? telling : sure.length > 0 ? [] : open;
  const decided = causes.flatMap((cause) => {
    const explained = used.filter((each) => isOfClient(each.observation) && explains(cause, each.symptom, causes));
    const observations = explained.map(({ observation }) => observation);
    const shown = observations
      .map((each) => weighCandidate(cause, evidence, each))
      .find(({ verdict }) => verdict === 'decided');
    if (shown === undefined) return [];
    const all = [{ id: cause.id, certainty: 'likely' as const, hosts: [], ...shown }, ...observations];
    return [createFinding(toFix(cause, all), all, 'likely')];
  });
  if (decided.length > 0) return decided;
  const guessed = new Map<string, Candidate>();
  const log = (evidence.manager === undefined ? USUAL_SERVICE : describeService(evidence)).log();
  // One cause for everything is likelier than several at once.
  const proposed = new Set(used.flatMap(({ symptom }) => listProposed(symptom, evidence)));
  const common = causes.filter(
    (cause) => proposed.has(cause.id) && used.every(({ symptom }) => explains(cause, symptom, causes)),
  );
  for (const { symptom, observation } of used) {
    const weighed = listProposed(symptom, evidence).flatMap((id, order) => {
      const cause = (common.length > 0 ? common : causes).find((each) => each.id === id);
      if (cause === undefined || sure.some((finding) => finding.id === id)) return [];
      if (findContradiction({ ...observation, id }, evidence) !== undefined) return [];
      const weight = isOfClient(observation) ? weighCandidate(cause, evidence, observation) : undefined;
      return { cause, order, ...weight };
    });
    const left = weighed.filter(({ verdict }) => verdict !== 'ruled out');
    for (const { cause, order, verdict, ...shown } of left.length > 0 ? left : weighed) {
      const before = guessed.get(cause.id) ?? { cause, symptoms: new Set(), observations: [], decide: [], order };
      before.symptoms.add(symptom.id);
      const support = listSupport(cause.id, evidence);
      const place = findSupport(cause.id, evidence);
      before.observations.push({
        ...observation,
        ...shown,
        values: { ...observation.values, ...shown.values },
        evidence: unique([...support.map(quoteTold), ...observation.evidence, ...(shown.evidence ?? [])]),
        certainty: 'possible',
      });
      guessed.set(cause.id, {
        ...before,
        decide: unique([
          ...before.decide,
          ...symptom.decide.map((each) => nameHost(each, observation).replace('{log}', () => log)),
        ]),
        order: Math.min(
          before.order,
          verdict === 'supported' ? BY_TEXT : place === undefined ? order : BY_USER + place,
        ),
      });
    }
  }
  return (
    [...guessed.values()]
      // Candidates that explain more symptoms come first.
      .toSorted((a, b) => b.symptoms.size - a.symptoms.size || a.order - b.order)
      .slice(0, MAX_CANDIDATES)
      .flatMap(({ cause, observations, decide }) => {
        const found = findings.find(({ id }) => id === cause.id);
        if (found === undefined)
          return [{ ...createFinding(toFix(cause, observations), observations, 'possible'), decide }];
        found.decide = unique([...(found.decide ?? []), ...decide]);
        return [];
      })
  );
}

/** A rare cause is worth proposing if the user writes of what leads to it. */
const listProposed = ({ candidates, rareCauses = [] }: Symptom, evidence: Evidence): string[] =>
  unique([...candidates, ...rareCauses.filter((id) => findSupport(id, evidence) !== undefined)]);

/** Members dial each other by their own settings, not by those of a client. */
const isOfClient = ({ lines = [] }: Observation): boolean =>
  lines.length > 0 && lines.every(({ program, port }) => program !== 'etcd' && port !== 'peer');

const nameHost = (check: string, { values }: Observation): string =>
  check.replaceAll('HOST', () => cleanLine(values?.remote ?? 'HOST'));

/** What the text shows comes first, then what follows from what its user writes, then what is usual. */
const BY_TEXT = -200;
const BY_USER = -100;

interface Candidate {
  cause: Cause;
  symptoms: Set<string>;
  observations: Observation[];
  decide: string[];
  order: number;
}

/** By itself, or through a consequence: a broken key by the member that does not start. */
const explains = (
  { id }: Pick<Cause, 'id'>,
  { candidates, rareCauses = [] }: Symptom,
  causes: readonly Cause[],
): boolean =>
  [id, ...(findCause(causes, id)?.leadsTo ?? [])].some(
    (each) => candidates.includes(each) || rareCauses.includes(each),
  );
