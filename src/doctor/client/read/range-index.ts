/** Finds what stands at an offset without a search through the whole file. */
import { contains, type TextRange } from './source.ts';

const PAGE_CHARACTERS = 64;
const toPage = (offset: number): number => Math.floor(offset / PAGE_CHARACTERS);

/** @returns a function that lists the items with a range around an offset, in their order */
export function indexRanges<T>(
  items: readonly T[],
  listRanges: (item: T) => readonly TextRange[],
): (offset: number) => T[] {
  const pages = new Map<number, { item: T; range: TextRange }[]>();
  for (const item of items)
    for (const range of listRanges(item))
      for (let page = toPage(range.start); page <= toPage(range.end - 1); page++)
        pages.getOrInsert(page, []).push({ item, range });
  return (offset) => [
    ...new Set(pages.get(toPage(offset))?.flatMap(({ item, range }) => (contains(range, offset) ? [item] : []))),
  ];
}
