/**
 * The build substitutes this for string-width and Intl.Segmenter in Ink's packages. Their tables take 70 ms to load,
 * which would delay the first frame, and only emoji and combining characters need them.
 */
import { displayWidth } from './width.ts';

/** Terminal escape sequences: CSI, such as colors, and OSC, such as links. */
const ESCAPES = /\x1b(?:\[[\d;:?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))/g;

/** Width in cells of a text that may have escape sequences. */
export default (text: string): number => displayWidth(text.includes('\x1b') ? text.replace(ESCAPES, '') : text);

/**
 * Matches text in which each character is a grapheme of its own: Latin, Greek, Cyrillic, symbols, Chinese, Japanese.
 */
const SIMPLE_TEXT =
  /^[\x00-\x0c\x0e-\u02ff\u0370-\u0482\u048a-\u052f\u2010-\u2027\u2030-\u205e\u20a0-\u20bf\u2190-\u27bf\u3000-\u3029\u3030-\u3098\u309b-\u9fff\uff01-\uff9d]*$/;

let segmenter: Intl.Segmenter | undefined;

export const graphemes = {
  segment(text: string): Iterable<{ segment: string; index: number }> {
    if (SIMPLE_TEXT.test(text)) return Array.from(text, (segment, index) => ({ segment, index }));
    segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' });
    return segmenter.segment(text);
  },
};
