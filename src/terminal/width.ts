/** Text widths in terminal cells: wide characters take two, combining ones none. */

/**
 * East Asian wide and fullwidth characters and emoji (Unicode TR 11). Ranges with only unassigned code points between
 * them are joined.
 */
const WIDE =
  /[\u1100-\u115f\u231a\u231b\u23e9-\u23ec\u23f0\u23f3\u25fd\u25fe\u2614\u2615\u2648-\u2653\u267f\u2693\u26a1\u26aa\u26ab\u26bd\u26be\u26c4\u26c5\u26ce\u26d4\u26ea\u26f2\u26f3\u26f5\u26fa\u26fd\u2705\u270a\u270b\u2728\u274c\u274e\u2753-\u2755\u2757\u2795-\u2797\u27b0\u27bf\u2b1b\u2b1c\u2b50\u2b55\u2e80-\u303e\u3041-\u33ff\u3400-\u4dbf\u4e00-\u9fff\ua000-\ua4cf\ua960-\ua97c\uac00-\ud7a3\uf900-\ufaff\ufe10-\ufe19\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6\u{16fe0}-\u{18cff}\u{1b000}-\u{1b2ff}\u{1f004}\u{1f0cf}\u{1f18e}\u{1f191}-\u{1f19a}\u{1f200}-\u{1f320}\u{1f32d}-\u{1f335}\u{1f337}-\u{1f37c}\u{1f37e}-\u{1f393}\u{1f3a0}-\u{1f3ca}\u{1f3cf}-\u{1f3d3}\u{1f3e0}-\u{1f3f0}\u{1f3f4}\u{1f3f8}-\u{1f43e}\u{1f440}\u{1f442}-\u{1f4fc}\u{1f4ff}-\u{1f53d}\u{1f54b}-\u{1f54e}\u{1f550}-\u{1f567}\u{1f57a}\u{1f595}\u{1f596}\u{1f5a4}\u{1f5fb}-\u{1f64f}\u{1f680}-\u{1f6c5}\u{1f6cc}\u{1f6d0}-\u{1f6d2}\u{1f6d5}-\u{1f6d7}\u{1f6dc}-\u{1f6df}\u{1f6eb}\u{1f6ec}\u{1f6f4}-\u{1f6fc}\u{1f7e0}-\u{1f7eb}\u{1f90c}-\u{1f93a}\u{1f93c}-\u{1f945}\u{1f947}-\u{1f9ff}\u{1fa70}-\u{1faff}\u{20000}-\u{3fffd}]/u;
const ZERO_WIDTH = /^[\p{M}\p{Cf}\p{Cc}]$/u;
/** One cell per character: ASCII, borders and bars. */
const ALL_NARROW = /^[\x20-\x7e\u2500-\u259f]*$/;

function characterWidth(character: string): number {
  if (ZERO_WIDTH.test(character)) return 0;
  return WIDE.test(character) ? 2 : 1;
}

/** The text must not contain escape sequences. */
export function displayWidth(text: string): number {
  if (ALL_NARROW.test(text)) return text.length;
  let width = 0;
  for (const character of text) width += characterWidth(character);
  return width;
}

/** The longest beginning of the text that fits. */
export function take(text: string, width: number): string {
  if (ALL_NARROW.test(text)) return text.slice(0, Math.max(0, width));
  let used = 0;
  let taken = '';
  for (const character of text) {
    used += characterWidth(character);
    if (used > width) break;
    taken += character;
  }
  return taken;
}

/** Pads with spaces; never cuts. */
export function pad(text: string, width: number, side: 'end' | 'start' = 'end'): string {
  const gap = ' '.repeat(Math.max(0, width - displayWidth(text)));
  return side === 'end' ? text + gap : gap + text;
}

/**
 * What stays together within a word: Chinese is written without spaces and breaks between any two characters, but not
 * before closing or after opening punctuation.
 */
const UNBREAKABLE_PIECES =
  /[“‘（《「]*(?:[\u2e80-\u9fff\uf900-\ufaff]|[^\u2e80-\u9fff\uf900-\ufaff“‘（《「]+)[，。、；：？！）》」”’.,:;!?)]*/gu;
const HAS_CHINESE = /[\u2e80-\u9fff]/;

/** A long path, URL or list of settings is best broken after one of these characters. */
const UP_TO_LAST_SEPARATOR = /^.*[/,;:=@&](?=.)/;

/** The first line of a word that is too long. It ends at a separator, if that fills at least a third of the line. */
function breakWord(word: string, width: number): string {
  // Takes at least one character, even if it is wider than the line.
  const head = take(word, width) || [...word].slice(0, 1).join('');
  const [upToSeparator = ''] = UP_TO_LAST_SEPARATOR.exec(take(word, width)) ?? [];
  return displayWidth(upToSeparator) * 3 >= width ? upToSeparator : head;
}

/**
 * Breaks at spaces and between Chinese characters.
 * @param options.breaksWords words longer than a line break between their parts if possible, else anywhere
 */
export function wrap(text: string, width: number, { breaksWords = true } = {}): string[] {
  const lines: string[] = [];
  let line = '';
  for (const token of text.split(' ')) {
    let gap = ' ';
    // Chinese text is split further, into pieces that are joined without a gap.
    const pieces = HAS_CHINESE.test(token) ? (token.match(UNBREAKABLE_PIECES) ?? [token]) : [token];
    for (let word of pieces) {
      const joined = line === '' ? word : `${line}${gap}${word}`;
      gap = '';
      if (displayWidth(joined) <= width) {
        line = joined;
        continue;
      }
      if (line !== '') lines.push(line);
      while (breaksWords && displayWidth(word) > width && width > 0) {
        const head = breakWord(word, width);
        lines.push(head);
        word = word.slice(head.length);
      }
      line = word;
    }
  }
  return [...lines, line];
}
