/** Turns a diagnosis into report sections. Front ends add widths, symbols and colours. */
import { clean } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { nameProgram } from '../base/program-name.ts';
import { unique } from '../base/unique.ts';
import { formatChange } from './changes/explain.ts';
import type { Evidence } from './evidence.ts';
import { observeLines } from './observe.ts';
import { describePlaceholders, isComplete } from './placeholders.ts';
import { listLooks } from './read-only.ts';
import {
  formatSource,
  reportAssumptions,
  reportClientDetails,
  reportEdits,
  reportWorkingClient,
} from './render-client.ts';
import { command, head, joinSections, link, type ReportSection, type TextSection, text } from './report-sections.ts';
import { formatTime } from './rules/evidence-queries.ts';
import { NOT_SHOWN, showsHealth } from './told/all-clear.ts';
import type { Catalogue, Diagnosis, Finding } from './types.ts';

export interface ReportInput {
  diagnosis: Diagnosis;
  evidence: Pick<Evidence, 'door' | 'lines' | 'dials' | 'members' | 'told'>;
  catalogue: Catalogue;
  /** Show all evidence, candidates and checks, and explain every finding. */
  full: boolean;
  /** Commands that gather deciding evidence. */
  next?: readonly string[];
  /** Tells how this program's commands are typed here. */
  environment: NodeJS.ProcessEnv;
}

/** Limits of the short report. The full one and the JSON have everything. */
const MAX_EVIDENCE = 4;
const MAX_CANDIDATES = 3;
const MAX_CHANGES = 6;
const MAX_LOOKALIKES = 2;

/**
 * Order: findings, possible causes, next commands, unknown lines, what is over, gaps, harmless messages. Within each, what to do comes before
 * the evidence and its explanation.
 */
export function buildReportSections(input: ReportInput): ReportSection[] {
  const { diagnosis, next = [], environment } = input;
  const { client } = diagnosis;
  const sure = diagnosis.findings.filter(({ certainty }) => certainty !== 'possible');
  // Among possible causes the first command is the check that decides.
  const more = sure.length === 0 && diagnosis.findings.length > 0 ? [] : reportNextCommands(diagnosis, next);
  const unknown = reportUnknownLines(diagnosis, input.full || sure.length === 0);
  // A guess comes after what a program itself says to do, and after lines whose cause nobody knows.
  const isOpen = diagnosis.findings.every(({ id }) => id === NOT_SHOWN);
  const isFirst = sure.length === 0 && (isOpen || diagnosis.unknown.advice !== undefined);
  const sections = joinSections([
    ...(isEmpty(diagnosis) ? [reportNothingFound(input)] : []),
    ...(isFirst ? [unknown] : []),
    ...sure.map((finding) => reportFinding(finding, input)),
    reportPossibleCauses(input, sure.length > 0),
    more,
    ...(client === undefined ? [] : input.full ? reportClientDetails(client) : [reportAssumptions(client)]),
    ...(isFirst ? [] : [unknown]),
    reportPast(diagnosis),
    reportChanges(diagnosis, input.full),
    diagnosis.gaps.length === 0 ? [] : [head('note', t`Not checked`), ...diagnosis.gaps.map((gap) => text(gap))],
    diagnosis.harmless.flatMap((finding, index) => reportHarmless(finding, index, input, isOpen)),
  ]);
  return sections.map((section) => {
    if (section.kind === 'blank') return section;
    const isQuoted = section.kind === 'code' || (section.kind === 'text' && QUOTED.has(section.label ?? ''));
    const named = isQuoted ? section : { ...section, text: nameProgram(section.text, environment) };
    if (named.kind === 'head') return named.word === undefined ? named : { ...named, word: translate(named.word) };
    return named.label === undefined ? named : { ...named, label: translate(named.label) };
  });
}

/** Labels and certainties, which are compared in English. */
const WORDS: Readonly<Record<string, string>> = {
  certain: t`certain`,
  consequence: t`consequence`,
  evidence: t`evidence`,
  'find out': t`find out`,
  fix: t`fix`,
  gather: t`gather`,
  likely: t`likely`,
  line: t`line`,
  possible: t`possible`,
  proved: t`proved`,
  search: t`search`,
  where: t`where`,
  why: t`why`,
};
const translate = (word: string): string => WORDS[word] ?? word;

/** Labels of texts that are quoted from the evidence. */
const QUOTED: ReadonlySet<string> = new Set(['evidence', 'line', 'where']);

const isEmpty = ({ findings, unknown }: Diagnosis): boolean => findings.length === 0 && unknown.lines.length === 0;

function reportFinding(
  finding: Finding,
  { catalogue, full }: Pick<ReportInput, 'catalogue' | 'full'>,
): ReportSection[] {
  const follows = finding.under !== undefined;
  const brief = follows && !full;
  const where = finding.source === undefined ? formatHosts(finding.hosts) : formatSource(finding.source);
  return [
    head(follows ? 'warn' : 'bad', finding.title, follows ? 'consequence' : finding.certainty),
    ...(where === '' ? [] : [text(where, 'where')]),
    ...(brief ? [] : reportFix(finding)),
    ...reportEvidence(finding.evidence, full ? Number.POSITIVE_INFINITY : brief ? 1 : MAX_EVIDENCE, !brief),
    ...(brief ? [] : [text(finding.explanation, 'why')]),
    ...(finding.certainty === 'likely' && !brief ? reportLookalikes(finding, catalogue, full) : []),
  ];
}

function reportEvidence(evidence: readonly string[], most: number, isCounted = true): ReportSection[] {
  const more = evidence.length - most;
  return [
    ...evidence.slice(0, most).map((each) => text(each, 'evidence')),
    ...(more > 0 && isCounted ? [text(t`… and ${more} more`, 'evidence', true)] : []),
  ];
}

/** A command with an unknown value is text: only complete ones look ready to run. */
const reportFix = ({ fix }: Pick<Finding, 'fix'>): ReportSection[] => [
  ...fix.words.map((each) => text(each, 'fix')),
  ...fix.commands.filter(isComplete).map((each) => command(each, 'fix')),
  ...fix.commands
    .filter((each) => !isComplete(each))
    .map((each, index) =>
      text(
        index === 0 ? t`With your own values: ${describePlaceholders(each)}` : t`and: ${describePlaceholders(each)}`,
        'fix',
        true,
      ),
    ),
  ...reportEdits(fix.edits ?? [], 'fix'),
  ...(fix.restart === undefined ? [] : [text(t`Then run:`, 'fix'), command(fix.restart, 'fix')]),
];

const formatHosts = (hosts: readonly string[]): string =>
  hosts.map((host) => (host === '' ? t`the client` : host)).join(', ');

function reportLookalikes({ id }: Finding, { causes }: Catalogue, full: boolean): TextSection[] {
  const known = Object.entries(causes.find((cause) => cause.id === id)?.confusedWith ?? {});
  return known.slice(0, full ? known.length : MAX_LOOKALIKES).map(([other, difference]) => {
    const title = causes.find((cause) => cause.id === other)?.title ?? other;
    return text(t`${title}: ${difference.charAt(0).toLowerCase()}${difference.slice(1)}`, t`or else`, true);
  });
}

/**
 * Several causes share an error: reports the check that decides, the usual candidates, and what is certain.
 * @param isBeside something more certain was found, so titles are enough
 */
function reportPossibleCauses(
  { diagnosis, evidence, catalogue, full, next = [] }: ReportInput,
  isBeside: boolean,
): ReportSection[] {
  // A consequence of what was found is no other cause.
  const possible = diagnosis.findings.filter(
    ({ certainty, under }) => certainty === 'possible' && (full || under === undefined),
  );
  if (possible.length === 0) return [];
  // "… and 1 more" would take the place of that one.
  const isShort = !isBeside && possible.length === MAX_CANDIDATES + 1;
  const listed = full || isShort ? possible : possible.slice(0, MAX_CANDIDATES);
  if (isBeside && !full) {
    // "or else" has them already.
    const alike = diagnosis.findings.flatMap((finding) =>
      finding.certainty === 'likely' ? reportLookalikes(finding, catalogue, full).map((each) => each.text) : [],
    );
    const others = listed.filter(({ title }) => !alike.some((each) => each.startsWith(title)));
    if (others.length === 0) return [];
    return [head('unknown', t`Also possible`, 'possible'), ...others.map(({ title }) => text(`${title}.`))];
  }
  const ids = new Set(possible.map(({ id }) => id));
  const told = unique(possible.flatMap((finding) => finding.evidence));
  // Lines about what is over are no evidence.
  const observed = observeLines(catalogue.symptoms, evidence.lines).filter((each) =>
    each.evidence.some((line) => told.includes(clean(line))),
  );
  const seen = new Set(observed.map(({ id }) => id));
  const shown = catalogue.symptoms.filter(
    ({ id, candidates }) => seen.has(id) && candidates.some((each) => ids.has(each)),
  );
  const telling = shown.filter(({ isVague }) => isVague !== true);
  const means = (telling.length > 0 ? telling : shown).map((symptom) => symptom.meaning);
  const decide = unique(possible.flatMap((finding) => finding.decide ?? []));
  const [only] = possible.length === 1 ? possible : [];
  const looks = full ? [] : listLooks(listed);
  return [
    only?.id === NOT_SHOWN
      ? head('unknown', only.title)
      : head('unknown', only?.title ?? t`Several causes are possible`, 'possible'),
    // Deciding evidence is quicker than trying each cause.
    ...(next.length === 0
      ? []
      : [text(t`This check decides, and changes nothing. ${explainCheck(next)}`.trimEnd(), 'find out')]),
    ...next.map((each) => command(each)),
    ...(full || next.length === 0 ? decide.slice(0, full ? decide.length : 1) : []).map((each) =>
      text(each.replaceAll('HOST', '<host>'), 'find out'),
    ),
    ...(only === undefined
      ? listed.flatMap((finding, index) => [
          { kind: 'text' as const, label: t`could be`, item: `${index + 1}.`, text: `${finding.title}.` },
          ...(looks[index] ?? []).map((each) => command(each, t`could be`)),
          ...(full ? [...reportFix(finding), text(finding.explanation, 'why', true)] : []),
        ])
      : reportFix(only)),
    ...(listed.length < possible.length
      ? [text(t`… and ${possible.length - listed.length} rarer ones`, t`could be`, true)]
      : []),
    ...reportEvidence(told, full ? told.length : MAX_EVIDENCE),
    ...means.map((each) => text(each, 'certain')),
    ...(only === undefined ? [] : [text(only.explanation, 'why')]),
  ];
}

/** Those that no finding has as its evidence. */
function reportChanges({ sinceHealthy, findings }: Diagnosis, full: boolean): ReportSection[] {
  const told = new Set(findings.flatMap(({ evidence }) => evidence));
  const changes = sinceHealthy?.changes.map(formatChange).filter((each) => !told.has(each)) ?? [];
  if (sinceHealthy === undefined || changes.length === 0) return [];
  const shown = full ? changes : changes.slice(0, MAX_CHANGES);
  return [
    head('note', t`Worked at ${formatTime(sinceHealthy.at)}; changed since then`),
    ...shown.map((each) => text(each)),
    ...(shown.length < changes.length ? [text(t`… and ${changes.length - shown.length} more`, undefined, true)] : []),
  ];
}

function reportNextCommands(diagnosis: Diagnosis, next: readonly string[]): ReportSection[] {
  if (next.length === 0) return [];
  return [
    head('note', getNextTitle(diagnosis, next)),
    ...next.map((each) => command(each)),
    ...[explainCheck(next)].filter((each) => each !== '').map((each) => text(each)),
  ];
}

function explainCheck([first = '']: readonly string[]): string {
  if (first === 'etcd-wizard doctor') return t`It asks for the endpoints and for a client’s files.`;
  return first.includes(' --endpoints ') && !first.includes(' --cert ')
    ? t`Add --cacert, --cert and --key to check a client’s certificate, too.`
    : '';
}

/** Reported above in the text, and contradicted by what it shows further down. */
const reportPast = ({ past = [] }: Diagnosis): ReportSection[] =>
  past.length === 0 ? [] : [head('ok', t`No longer so`), ...past.map((each) => text(each))];

/** @param isOpen a user writes of trouble that nothing explains */
function reportHarmless(
  finding: Finding,
  index: number,
  { full, evidence }: ReportInput,
  isOpen: boolean,
): ReportSection[] {
  const [first] = finding.evidence;
  const isAsked = isOpen && evidence.told !== undefined;
  return [
    ...(index === 0 ? [isAsked ? head('note', t`Usually harmless`) : head('ok', t`Harmless: nothing to fix`)] : []),
    text(`${finding.title}.`, undefined),
    ...finding.fix.words.filter((each) => !each.startsWith('Nothing')).map((each) => text(each)),
    ...(first === undefined ? [] : [text(first, undefined, true)]),
    ...(full ? [text(finding.explanation)] : []),
  ];
}

function reportUnknownLines(
  { unknown: { lines, gather, advice, search = [] } }: Diagnosis,
  isOpen: boolean,
): ReportSection[] {
  const others = t`Search GitHub’s issues for these words: others met them, and often wrote what helped.`;
  if (lines.length === 0) return search.length === 0 ? [] : [head('note', others), ...search.map((each) => link(each))];
  return [
    head(
      'unknown',
      advice !== undefined
        ? t`Not known here, but it says itself what to do`
        : lines.length === 1
          ? t`Unknown line`
          : t`Unknown lines`,
    ),
    ...lines.map((each) => text(each, 'line')),
    ...(isOpen && search.length > 0 ? [text(others, 'search'), ...search.map((each) => link(each, 'search'))] : []),
    ...(isOpen ? gather.map((each) => text(each, 'gather')) : []),
  ];
}

/** States how much was checked: a clean result from three lines means little. */
function reportNothingFound({ evidence, diagnosis }: ReportInput): ReportSection[] {
  if (diagnosis.client !== undefined) return reportWorkingClient(diagnosis.client);
  if (evidence.door === 'lines') {
    const count = evidence.lines.reduce((sum, each) => sum + each.count, 0);
    const rest = diagnosis.harmless.length > 0 ? t`, apart from harmless messages` : '';
    if (count === 0) return [head('unknown', t`The log is empty.`)];
    const read = count === 1 ? t`this line` : t`these ${count} lines`;
    const isWell =
      evidence.told === undefined &&
      (showsHealth(evidence) || diagnosis.harmless.length > 0 || diagnosis.past !== undefined);
    return [
      isWell
        ? head('ok', t`No fault found in ${read}${rest}.`)
        : head(
            'unknown',
            showsHealth(evidence)
              ? t`No known fault in ${read}${rest}, but signs that etcd works. They show no more than that.`
              : t`No known fault in ${read}${rest}. They do not show that etcd works, either.`,
          ),
    ];
  }
  const well = evidence.dials.filter(({ stage }) => stage === 'ok').length;
  const connections = well === 1 ? t`1 connection succeeded` : t`${well} connections succeeded`;
  return [
    head(
      well === 0 ? 'unknown' : 'ok',
      well === 0
        ? t`No cause found, and no connection succeeded.`
        : t`No fault found: ${connections}, and certificates and names match.`,
    ),
  ];
}

function getNextTitle({ findings }: Diagnosis, [first = '']: readonly string[]): string {
  if (first.startsWith('etcd-wizard adopt '))
    return t`To read this cluster into a profile, so that etcd-wizard can fix and change it (changes nothing on its hosts)`;
  return findings.length > 0 && findings.every(({ certainty }) => certainty === 'proved')
    ? t`To inspect the cluster itself`
    : t`To confirm the cause (read-only: checks connections, and files and logs on the hosts)`;
}
