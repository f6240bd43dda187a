/**
 * Fits the short answer into a few lines. It starts from the shortest form of each part, and swaps in longer forms
 * while the answer still fits. No text is ever cut.
 */

import { displayWidth, wrap } from '../../terminal/width.ts';
import type { ReportInput, ReportSection } from './sections.ts';

const MAX_LINES = 8;
const MAX_WORDS = 70;
/** The higher word limit for the `needs` argument of `fitSections`. */
const MAX_NEEDED_WORDS = 78;
/** 80 columns minus the margins. */
const TEXT_CELLS = 75;
/** The width of ": --verbose", which a front end appends to the `more` section to say how to get the full report. */
const MORE_CELLS = 11;

/** Sections by the name of their part, in the order of the report. */
export type Parts<Name extends string> = Record<Name, ReportSection[]>;

function toText(section: ReportSection): string {
  if (section.kind === 'blank') return '';
  if (section.kind === 'head') return section.word === undefined ? section.text : `${section.text}  (${section.word})`;
  if (section.kind === 'more') return `${section.text} ${'.'.repeat(MORE_CELLS - 1)}`;
  return section.text;
}

/** A command counts as one line, however long it is. */
function countLines(section: ReportSection): number {
  const isWrapped =
    section.kind === 'head' || section.kind === 'more' || (section.kind === 'text' && !section.isOneLine);
  const hangingIndent = section.kind === 'text' && section.item !== undefined ? displayWidth(section.item) + 1 : 0;
  const rows = toText(section).split('\n');
  return isWrapped ? rows.flatMap((row) => wrap(row, TEXT_CELLS - hangingIndent)).length : rows.length;
}

const countWords = (section: ReportSection): number => toText(section).match(/\S+/g)?.length ?? 0;

const sumOver = (sections: readonly ReportSection[], count: (section: ReportSection) => number): number =>
  sections.reduce((sum, section) => sum + count(section), 0);

export const countSectionLines = (sections: readonly ReportSection[]): number => sumOver(sections, countLines);

/** Longer forms for some of the parts; false or undefined changes nothing. */
type Change<Name extends string> = Partial<Parts<Name>> | false | undefined;

/**
 * @param above sections that are shown before the result, and count toward the limits
 * @param shortestParts always shown
 * @param wishes longer forms of some parts, most important first; each is used if the answer still fits
 * @param needs like wishes, but tried first and allowed a few more words
 */
export function fitSections<Name extends string>(
  { above = [] }: Pick<ReportInput, 'above'>,
  shortestParts: Parts<Name>,
  wishes: readonly Change<Name>[],
  needs: readonly Change<Name>[] = [],
): ReportSection[] {
  const join = (parts: Parts<Name>): ReportSection[] => Object.values<ReportSection[]>(parts).flat();
  let chosenParts = shortestParts;
  const applyIfFits = (change: Change<Name>, maxWords: number): void => {
    const changedParts = { ...chosenParts, ...change };
    const all = [...above, ...join(changedParts)];
    if (sumOver(all, countLines) <= MAX_LINES && sumOver(all, countWords) <= maxWords) chosenParts = changedParts;
  };
  for (const need of needs) applyIfFits(need, MAX_NEEDED_WORDS);
  for (const wish of wishes) applyIfFits(wish, MAX_WORDS);
  return join(chosenParts);
}

/**
 * Captures the end of a sentence. Quotations and parentheses are matched without a capture, which skips them. The dot
 * of "e.g." and its translations ends no sentence.
 */
const SENTENCE_END = /"[^"]*"|«[^«»]*»|“[^“”]*”|\([^()]*\)|(?<!(?:^|[ .])(?:\p{Ll}|ex|см|напр))([.?!](?= )|[。？！])/gu;

/** The first sentence, the first two, and so on up to the whole text. */
export function listBeginnings(text: string): string[] {
  const ends = [...text.matchAll(SENTENCE_END)].flatMap((match) => (match[1] === undefined ? [] : match.index + 1));
  return [...ends.filter((end) => end < text.length).map((end) => text.slice(0, end)), text];
}
