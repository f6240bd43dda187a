/** Hides the private keys of a text that arrives in pieces. */
import { findKeyMarks, hideKeys, isBodyLine, LONGEST_KEY, type Mark } from './keys.ts';

export class KeyFilter {
  #held = '';

  /** @returns the text that is safe to release. Lines that may belong to an unfinished key are held back. */
  push(chunk: string): string {
    const text = this.#held + chunk;
    const marks = [...findKeyMarks(text)];
    const unfinished = findUnfinished(text, marks);
    // No key is so long.
    const end = text.length - unfinished > 2 * LONGEST_KEY ? text.length - 1000 : unfinished;
    this.#held = text.slice(end);
    return hideKeys(
      text.slice(0, end),
      marks.filter((mark) => mark.end <= end),
    );
  }

  /** @returns the rest */
  end(): string {
    const rest = hideKeys(this.#held);
    this.#held = '';
    return rest;
  }
}

/** A BEGIN line that a terminal has wrapped. */
const CUT_MARK = /-{5}\s{0,80}B[^-]{0,100}-{0,4}$/;

/** The start of the last line, of base64 before it, or of a key whose end is not here yet. */
function findUnfinished(text: string, marks: readonly Mark[]): number {
  const lastLine = text.lastIndexOf('\n') + 1;
  const open = marks.findLast(({ end }) => end <= lastLine);
  const cut = CUT_MARK.exec(text.slice(Math.max(0, lastLine - 200), lastLine));
  const held = open?.begins ? open.start : cut === null ? lastLine : Math.max(0, lastLine - 200) + cut.index;
  return Math.min(findEncoded(text, lastLine), text.lastIndexOf('\n', held) + 1);
}

/** The start of the base64 lines that end at `end`. A single word on a line does not count. */
function findEncoded(text: string, end: number): number {
  let start = end;
  while (start > 0 && end - start < LONGEST_KEY) {
    const before = start < 2 ? 0 : text.lastIndexOf('\n', start - 2) + 1;
    if (!isBodyLine(text.slice(before, start))) break;
    start = before;
  }
  return /[A-Za-z0-9+/]{40}/.test(text.slice(start, end)) ? start : end;
}
