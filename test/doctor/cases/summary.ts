/** Reduces a diagnosis to what the cases compare. */
import type { Diagnosis, Finding } from '../../../src/doctor/types.ts';

/** Fingerprints, key ids and serial numbers of keys that each run generates. */
const RANDOM = /\b(?:(?:[\dA-F]{2}:){7,}[\dA-F]{2}|[\dA-F]{30,})\b/gi;
const MAX_FACT_LENGTH = 240;
const REPEAT_LENGTH = 40;

const shorten = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length).trimEnd()}…` : text;
const listIds = (findings: readonly Finding[]): string => findings.map(({ id }) => id).join(', ');
const isPossible = ({ certainty }: Finding): boolean => certainty === 'possible';

/** The root causes. Without any, the first candidate; without that, the harmless findings. */
function listMainFindings({ findings, harmless }: Diagnosis): Finding[] {
  const roots = findings.filter((finding) => !isPossible(finding) && finding.under === undefined);
  if (roots.length > 0) return roots;
  return findings.length > 0 ? findings.slice(0, 1) : harmless;
}

/** @returns for example "proved wrong-ca, likely clock-wrong", "possible member-down" or "no finding" */
export function formatVerdict(diagnosis: Diagnosis): string {
  const isHarmless = diagnosis.findings.length === 0;
  const causes = listMainFindings(diagnosis).map(({ id, certainty }) => `${isHarmless ? 'harmless' : certainty} ${id}`);
  return causes.join(', ') || 'no finding';
}

/**
 * Writes a line for each main finding: hosts and title | deciding fact | start of the fix. The other sentences of the first finding
 * follow only where this summarizer meets them for the first time, so that each text is pinned once.
 */
export class Summarizer {
  readonly #seen = new Set<string>();

  summarize(diagnosis: Diagnosis): string[] {
    const main = listMainFindings(diagnosis);
    const others = diagnosis.findings.filter((finding) => !main.includes(finding));
    const lists = {
      consequences: listIds(others.filter((finding) => !isPossible(finding))),
      'also possible': listIds(others.filter(isPossible)),
      'also harmless': listIds(diagnosis.harmless.filter((finding) => !main.includes(finding))),
      past: (diagnosis.past ?? []).join(' '),
      unknown: diagnosis.unknown.lines.map((line) => shorten(line, REPEAT_LENGTH)).join(' | '),
    };
    return [
      ...main.flatMap((finding, index) => [this.#headline(finding), ...(index === 0 ? this.#newTexts(finding) : [])]),
      ...Object.entries(lists).flatMap(([label, list]) => (list === '' ? [] : `${label}: ${list}`)),
    ].map((line) => line.replace(RANDOM, '…').replaceAll('\n', ' ⏎ ').trimEnd());
  }

  #headline({ title, hosts, evidence: [fact = ''], fix }: Finding): string {
    const place = hosts.length === 0 ? '' : `${hosts.map((host) => host || 'the client').join(', ')}: `;
    return [
      place + (this.#isNew(title) ? title : shorten(title, REPEAT_LENGTH)),
      shorten(fact.replace(RANDOM, '…'), MAX_FACT_LENGTH),
      shorten(fix.words[0] ?? '', REPEAT_LENGTH),
    ].join(' | ');
  }

  #newTexts({ explanation, evidence, fix }: Finding): string[] {
    // The rest of the evidence quotes the input.
    const sentences = evidence.slice(1).filter((each) => each.endsWith('.'));
    const texts = { why: [explanation], evidence: sentences, fix: fix.words, run: fix.commands };
    return Object.entries(texts).flatMap(([label, all]) =>
      all.filter((text) => this.#isNew(mask(text))).map((text) => `  ${label}: ${text}`),
    );
  }

  #isNew(text: string): boolean {
    const isNew = !this.#seen.has(text);
    this.#seen.add(text);
    return isNew;
  }
}

/** Sentences that differ only in names, addresses, paths and quotations are one text. */
const mask = (text: string): string => text.replace(/"[^"]*"|\S*[\d/=]\S*/g, '*').replace(/\*(?: (?:and )?\*)+/g, '*');
