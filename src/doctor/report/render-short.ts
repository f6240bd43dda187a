/** The default answer: what is wrong, where, the deciding fact, and one fix or one next step. */

import { cleanLine } from '../../base/clean.ts';
import { formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { NOT_SHOWN } from '../context/all-clear.ts';
import { describeProcedure } from '../fix/procedures.ts';
import { describeRepair } from '../fix/repair.ts';
import type { Finding } from '../types.ts';
import { isWithoutEtcd } from '../verdict.ts';
import { findFatalLine, reportFatalLine } from './fatal-line.ts';
import { countSectionLines, fitSections, listBeginnings } from './fit-sections.ts';
import { CHECK_CLIENT, explainNextStep, isFoundClient } from './next-step.ts';
import { isComplete } from './placeholders.ts';
import { looksOnly } from './read-only.ts';
import { describeContext, listCheckForms, reportAssumptions, reportSource } from './render-client.ts';
import { reportEnding } from './render-ending.ts';
import { reportCommand, reportFileChange, reportTrial, showEdits, summarizeSteps } from './render-fix.ts';
import { reportNothingFound, reportWorkingCommand } from './render-nothing.ts';
import { reportOwnCluster } from './render-own-cluster.ts';
import { countGaps, reportGaps } from './render-unchecked.ts';
import { BLANK, command, fixText, head, more, quoted, type ReportInput, type ReportSection, text } from './sections.ts';
import { ASK_FOR_TARGET } from './suggest-commands.ts';

const MAX_CANDIDATES = 3;
/** A longer fact gives way to the fix. */
const FACT_LINES = 4;
const SHORT_PASTE = 3;

export function buildShortAnswer(input: ReportInput): ReportSection[] {
  const { findings, unknown, ownCluster } = input.diagnosis;
  if (ownCluster !== undefined) return answerOwnCluster(input);
  const [first, second] = findings.filter(({ id }) => id !== NOT_SHOWN);
  if (first !== undefined && first.certainty !== 'possible') return answerCause(first, input);
  // A program's own advice outranks a guess.
  if (first !== undefined && unknown.advice === undefined)
    return second === undefined ? answerCause(first, input) : answerCandidates(input);
  return findings.length + unknown.lines.length > 0 ? answerUnknown(input) : answerNothingFound(input);
}

/** Its profile is the next step, whatever was found. */
function answerOwnCluster(input: ReportInput): ReportSection[] {
  const { diagnosis, evidence } = input;
  const { ownCluster: _, ...rest } = diagnosis;
  const [first] = diagnosis.findings;
  const lead = reportOwnCluster(diagnosis);
  const isOfMember = first?.hosts.some((host) => evidence.members.some(({ name }) => name === host));
  if (first !== undefined && first.certainty !== 'possible' && isOfMember) {
    const fact = listFactForms(first.evidence[0]).slice(0, 1).map(quoted);
    return [reportTitle(first), ...fact, ...lead, more(t`Evidence and manual steps`)];
  }
  if (first === undefined && diagnosis.unknown.lines.length === 0)
    return [...reportNothingFound(input), ...countGaps(input), ...lead, more(t`Details`)];
  const usual = buildShortAnswer({ ...input, diagnosis: rest });
  return [...usual.filter(({ kind }) => kind !== 'more'), ...lead, ...usual.filter(({ kind }) => kind === 'more')];
}

function answerCause(finding: Finding, input: ReportInput): ReportSection[] {
  const { certainty, source, evidence } = finding;
  const { findings, client } = input.diagnosis;
  const others = findings.filter((each) => each !== finding && each.certainty !== 'possible' && !each.under);
  const fatal = findFatalLine(input.evidence, finding.hosts);
  const isQuoted = fatal !== undefined && evidence[0]?.includes(fatal.error || fatal.message);
  const facts = listFactForms(isQuoted ? undefined : evidence[0]).map((each) => [quoted(each)]);
  const hasWorkingCommand = finding.fix.commands.some((each) => each === input.diagnosis.workingCommand?.command);
  const advised = hasWorkingCommand ? { ...finding, fix: { ...finding.fix, commands: [] } } : finding;
  const { least, exact, partial, whole, look } = listFixForms(advised, input);
  // Running the doctor without a target does not check this finding.
  const isConfirmable = certainty === 'possible' || (certainty === 'likely' && input.next?.[0] !== ASK_FOR_TARGET);
  const hasEnding = reportEnding(input).length > 0;
  const next = isConfirmable || hasEnding ? reportNextStep(input, finding) : [];
  // An inspection has just read the certificates itself.
  const looks = look.filter((each) => input.evidence.source === 'lines' || !each.startsWith('openssl '));
  // The user has just read a short paste, so the fix matters more than a quote from it.
  const factLines = input.evidence.source === 'lines' && input.evidence.lines.length <= SHORT_PASTE ? 1 : FACT_LINES;
  const briefFacts = facts.filter((fact) => countSectionLines(fact) <= factLines).map((fact) => ({ fact }));
  const isOpen = certainty === 'possible' && next.length > 0;
  const count = others.length === 1 ? t`1 more finding` : t`${others.length} more findings`;
  const footer = (rest: string) => [more(others.length === 0 ? rest : t`${count}. ${rest}`)];
  const trial = exact === undefined ? [] : reportTrial(finding.fix);
  const wholeFix = { fix: whole.sections, trial, more: footer(whole.rest) };
  const partialFixes = partial.map((fix) => ({ fix }));
  // The member's last line already is a fact about this finding, so the fix comes before another one.
  const hasFact = fatal?.host !== undefined && !isOpen && finding.hosts.includes(fatal.host);
  return fitSections(
    input,
    {
      title: [reportTitle(finding)],
      source: source === undefined ? [] : reportSource(source),
      fact: [],
      fatal: reportFatalLine(fatal),
      change: [],
      context: [],
      assumptions: [],
      gap: [],
      blank: [],
      fix: isOpen ? [] : least.sections,
      trial: [],
      working: [],
      next: isOpen || hasEnding ? next : [],
      others: [],
      more: footer(least.rest),
    },
    [
      ...(hasFact || finding.fix.steps ? [...partialFixes, wholeFix] : []),
      ...briefFacts,
      isOpen && exact === undefined && { fix: least.sections },
      ...(hasFact ? [] : partialFixes),
      ...facts.map((fact) => ({ fact })),
      { change: reportChangedSetting(finding, input) },
      others[0] && { others: [text(t`Also: ${formatTitle(others[0])}`)] },
      wholeFix,
      !isOpen &&
        !hasEnding &&
        !input.isQuestionNext && { next: looks.slice(0, 1).map((each) => ({ ...command(each), item: t`Inspect:` })) },
      next.length > 0 && { next },
      { gap: reportGaps(input) },
      client && !input.diagnosis.pastedError && { context: [text(describeContext(client))] },
      { blank: [BLANK] },
    ],
    // A client's exact fix and its reason matter more than the last line.
    [
      hasWorkingCommand && { working: reportWorkingCommand(input) },
      exact && client && { fix: exact.slice(0, 1) },
      exact && { fix: exact, more: [] },
      briefFacts[0],
      exact && { fix: exact, trial, more: [] },
      client && { assumptions: reportAssumptions(client) },
      exact && { fix: exact, more: footer(t`Details`) },
    ],
  );
}

/** A setting that differs from the last healthy state tells the user more than a modified file. */
function reportChangedSetting({ hosts, evidence: facts }: Finding, { evidence }: ReportInput): ReportSection[] {
  const [changed, ...others] = (evidence.sinceHealthy?.changes ?? []).filter(
    ({ host = '', path, isReplayed }) => isReplayed && path === undefined && hosts.includes(host),
  );
  if (changed === undefined || others.length > 0 || facts[0]?.includes(changed.what)) return [];
  return [quoted(t`Since it last worked: ${cleanLine(changed.what)}`)];
}

/** Remarks in parentheses, such as fingerprints, go first. One that names a file says where the fault is. */
const listFactForms = (fact: string | undefined): string[] =>
  fact === undefined ? [] : [...listBeginnings(fact.replace(/ \([^()/]*\)|（[^（）/]*）/g, '')), fact];

function formatTitle({ title, hosts, source }: Finding): string {
  const unnamed = source === undefined ? hosts.filter((host) => host !== '' && !title.includes(host)) : [];
  return unnamed.length === 0 ? title : `${formatSome(unnamed)}: ${title}`;
}

const reportTitle = (finding: Finding): ReportSection =>
  head(
    finding.certainty === 'possible' ? 'unknown' : 'bad',
    formatTitle(finding),
    finding.certainty === 'proved' ? undefined : finding.certainty,
  );

interface FixForm {
  sections: ReportSection[];
  /** What the full report adds to it. */
  rest: string;
}

interface FixForms {
  least: FixForm;
  /** A client's commands and edits in their most compact form. They are useless if incomplete. */
  exact?: ReportSection[];
  /** The first step beside the wizard's own command. */
  partial: ReportSection[][];
  whole: FixForm;
  /** Read-only commands of a fix that has no others. */
  look: string[];
}

function hasOneMember({ source, members: [member, ...others] }: ReportInput['evidence']): boolean {
  return source === 'profile' && member !== undefined && others.length === 0;
}

/** Commands that change something are shown only all together, and with all instructions. */
function listFixForms(finding: Finding, input: ReportInput): FixForms {
  const { fixCommand, offersFix, plannedFix, evidence, catalogue } = input;
  const { words, commands } = finding.fix;
  const prepared = finding.fix.steps ? summarizeSteps(finding.fix, { fixCommand, offersFix }) : showEdits(finding);
  if (prepared !== undefined) return { ...prepared, partial: [], look: [] };
  const say = (...steps: string[]): ReportSection[] => {
    if (steps.length === 0) return [];
    // The automatic fix comes first, although it may not be enough.
    if (plannedFix !== undefined)
      return [{ kind: 'repair', text: plannedFix }, text(t`Or manually: ${steps.join(' ')}`)];
    return [fixText(steps.join(' '))];
  };
  const approach = describeProcedure(finding, catalogue.causes, hasOneMember(evidence));
  // The first step is never cut: its action, or half of it, may follow an explanation.
  const first = approach === undefined ? say(...words.slice(0, 1)) : say(approach);
  const rest = approach === undefined ? t`All steps` : t`Read all steps before you start`;
  const repair = describeRepair(finding, evidence, catalogue.causes);
  const isEnough = repair !== undefined || finding.fix.by === 'defrag' || finding.fix.by === 'restart';
  const summary = plannedFix ?? (fixCommand && repair);
  if (isEnough && summary) {
    const sections: ReportSection[] = [{ kind: 'repair', text: summary }, ...(fixCommand ? [command(fixCommand)] : [])];
    const form = { sections, rest: t`Evidence and manual steps` };
    return { least: form, partial: [], whole: form, look: [] };
  }
  if (fixCommand !== undefined) {
    const run = { ...command(fixCommand), item: t`Or let the wizard fix it:` };
    const sections = [{ ...run, item: t`Fix:` }];
    const partial = first.length === 0 ? [] : [[...first, run]];
    return { least: { sections, rest }, partial, whole: { sections: partial.at(-1) ?? sections, rest }, look: [] };
  }
  const changes = commands.filter((each) => !looksOnly(each));
  // In a procedure the checks between the changes are steps, too; only the full report tells them apart.
  const isSeparable = approach === undefined || changes.length === 0 || changes.length === commands.length;
  const isNeeded = approach !== undefined || words.length === 0 || finding.source !== undefined;
  const shown = isNeeded || changes.every(isComplete) ? changes : [];
  const all = [...say(...words), ...shown.map((each) => reportCommand(each))];
  const looks = changes.length === 0 && approach === undefined ? commands.filter(isComplete) : [];
  if (finding.source !== undefined || words.length === 0) {
    const exact = (isCompact: boolean) => [
      ...all,
      ...reportFileChange(finding.fix, { isCompact, file: finding.source?.file }),
    ];
    const whole = { sections: exact(false), rest: t`Details` };
    return { least: { sections: first, rest }, exact: exact(true), partial: [], whole, look: looks };
  }
  const least = { sections: first, rest };
  return {
    least,
    partial: [],
    whole: isSeparable ? { sections: all, rest: shown === changes ? t`Details` : rest } : least,
    look: looks,
  };
}

/** Without a command of this program, the check that the catalog has for the finding. */
function reportNextStep(input: ReportInput, finding?: Finding): ReportSection[] {
  const ending = reportEnding(input);
  if (ending.length > 0 || input.isQuestionNext) return ending;
  const [first] = input.next ?? [];
  if (first !== undefined && !first.startsWith('etcd-wizard adopt '))
    return [text(explainNextStep(first, finding?.certainty)), command(first)];
  const check = finding?.certainty === 'possible' ? finding.decide?.[0] : undefined;
  return check === undefined ? [] : [text(t`Next: ${check.replaceAll('HOST', '<host>')}`)];
}

function answerCandidates(input: ReportInput): ReportSection[] {
  const { findings } = input.diagnosis;
  const list = (count: number) => ({
    causes: findings.slice(0, count).map((each, index) => ({ ...text(each.title), item: `${index + 1}.` })),
    more: [more(findings.length > count ? t`All ${findings.length} causes and their fixes` : t`Fixes and details`)],
  });
  const { causes, more: footer } = list(2);
  return fitSections(
    input,
    {
      title: [head('unknown', t`Several causes are possible. Most likely:`)],
      causes,
      fatal: reportFatalLine(findFatalLine(input.evidence)),
      gap: [],
      blank: [],
      next: reportNextStep(input, findings[0]),
      more: footer,
    },
    [{ gap: countGaps(input) }, list(MAX_CANDIDATES), { gap: reportGaps(input) }, { blank: [BLANK] }],
  );
}

function answerUnknown(input: ReportInput): ReportSection[] {
  const { findings, unknown } = input.diagnosis;
  const [line] = unknown.lines;
  const known =
    unknown.advice === undefined
      ? t`The doctor does not recognize this error.`
      : t`Unrecognized error, but the message itself suggests a fix:`;
  const collect = unknown.gather[0] ?? findings[0]?.fix.words[0];
  return fitSections(
    input,
    {
      title: [head('unknown', line === undefined ? (findings[0]?.title ?? known) : known)],
      line: [],
      fatal: reportFatalLine(findFatalLine(input.evidence)),
      gap: countGaps(input),
      collect: [],
      blank: [],
      next: reportNextStep({ ...input, next: input.next?.length ? input.next : [CHECK_CLIENT] }),
      more: [more(t`Details and what to collect`)],
    },
    [
      line !== undefined && { line: [quoted(line)] },
      { gap: reportGaps(input) },
      collect !== undefined && { collect: [text(line === undefined ? collect : t`Collect: ${collect}`)] },
      { blank: [BLANK] },
    ],
  );
}

function answerNothingFound(input: ReportInput): ReportSection[] {
  const { harmless, past = [], client } = input.diagnosis;
  const [calm] = input.evidence.source === 'lines' ? harmless : [];
  const ending = reportEnding(input);
  const steps = input.next?.length ? input.next : client === undefined ? [CHECK_CLIENT] : [];
  const [step, ...others] = ending.length > 0 || input.isQuestionNext ? [] : steps;
  const clients = others.filter(isFoundClient).map((each) => command(each));
  const title = reportNothingFound(input);
  // The title already says what the one gap would.
  const hasGaps = !isWithoutEtcd(input.evidence) || input.diagnosis.gaps.length > input.evidence.members.length;
  const rest = fitSections(
    input,
    {
      title: title.slice(0, 1),
      checks: [],
      assumptions: client === undefined ? [] : reportAssumptions(client),
      note: [],
      gap: hasGaps ? (client === undefined ? countGaps : reportGaps)(input) : [],
      blank: [],
      next: step === undefined ? ending : [text(explainNextStep(step, 'clear')), command(step)],
      clients: [],
      working: [],
      more: [more(t`Details`)],
    },
    [
      ...clients.map((_, index) => ({ clients: clients.slice(0, index + 1) })),
      hasGaps && { gap: reportGaps(input) },
      { working: reportWorkingCommand(input) },
      ...(client === undefined ? [] : listCheckForms(client).map((checks) => ({ checks }))),
      past[0] !== undefined && { note: [text(t`No longer applies: ${past[0]}`)] },
      calm && { note: [text(t`Usually harmless: ${calm.title}.`)] },
      { blank: [BLANK] },
    ],
  );
  // Warnings are never left out, and take no room from the rest.
  return [...title, ...rest.slice(1)];
}
