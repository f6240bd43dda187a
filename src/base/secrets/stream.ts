/** Hides the private keys of a text that arrives in pieces. */
import { findKeyMarks, hideKeys, isBodyLine, LONGEST_KEY, type Mark } from './keys.ts';

export class KeyFilter {
  #heldBack = '';

  /** @returns the text that is safe to release. Lines that may belong to an unfinished key are held back. */
  push(chunk: string): string {
    const text = this.#heldBack + chunk;
    const marks = [...findKeyMarks(text)];
    const holdFrom = findHoldPosition(text, marks);
    // No key is this long, so all but the last characters are released. That bounds the memory.
    const isTooLong = text.length - holdFrom > 2 * LONGEST_KEY;
    const end = isTooLong ? text.length - 1000 : holdFrom;
    this.#heldBack = text.slice(end);
    return hideKeys(
      text.slice(0, end),
      marks.filter((mark) => mark.end <= end),
    );
  }

  /** Call it at the end of the stream. @returns the text that was held back, redacted */
  end(): string {
    const rest = hideKeys(this.#heldBack);
    this.#heldBack = '';
    return rest;
  }
}

/** A BEGIN line that a terminal has wrapped. */
const WRAPPED_BEGIN = /-{5}\s{0,80}B[^-]{0,100}-{0,4}$/;

/**
 * Where the text that must be held back begins: at the incomplete last line, at the base64 lines before that, or at a
 * key whose END marker has not arrived.
 */
function findHoldPosition(text: string, marks: readonly Mark[]): number {
  const lastLine = text.lastIndexOf('\n') + 1;
  const lastMark = marks.findLast(({ end }) => end <= lastLine);
  const searchStart = Math.max(0, lastLine - 200);
  const wrappedBegin = WRAPPED_BEGIN.exec(text.slice(searchStart, lastLine));
  let keyStart = lastLine;
  if (lastMark?.begins) keyStart = lastMark.start;
  else if (wrappedBegin !== null) keyStart = searchStart + wrappedBegin.index;
  return Math.min(findBase64Start(text, lastLine), text.lastIndexOf('\n', keyStart) + 1);
}

/** The start of the base64 lines that end at `end`; `end` itself if none of them has 40 base64 characters in a row. */
function findBase64Start(text: string, end: number): number {
  let start = end;
  while (start > 0 && end - start < LONGEST_KEY) {
    const lineStart = start < 2 ? 0 : text.lastIndexOf('\n', start - 2) + 1;
    if (!isBodyLine(text.slice(lineStart, start))) break;
    start = lineStart;
  }
  return /[A-Za-z0-9+/]{40}/.test(text.slice(start, end)) ? start : end;
}
