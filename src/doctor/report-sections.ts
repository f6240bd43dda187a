/** What a report consists of. Front ends add widths, symbols and colours. */

export type ReportSection =
  /** Heading. `word` at its end: the certainty. */
  | { kind: 'head'; mark: 'bad' | 'warn' | 'unknown' | 'ok' | 'note'; text: string; word?: string }
  /** Wrapped text. Sections with the same label are grouped under it. */
  | { kind: 'text'; label?: string; text: string; item?: string; quiet?: boolean }
  /** Never wrapped, so that it can be copied. */
  | { kind: 'command'; label?: string; text: string }
  /** Lines for a file: never wrapped, and their indentation is kept. */
  | { kind: 'code'; label?: string; text: string }
  /** Shown whole, to be opened; where it is too wide its words, to be typed. */
  | { kind: 'link'; label?: string; text: string; url: string }
  | { kind: 'blank' };

export type TextSection = Extract<ReportSection, { kind: 'text' }>;

export const head = (
  mark: Extract<ReportSection, { kind: 'head' }>['mark'],
  words: string,
  word?: string,
): ReportSection => ({ kind: 'head', mark, text: words, ...(word !== undefined && { word }) });
export const text = (words: string, label?: string, quiet = false): TextSection => ({
  kind: 'text',
  ...(label !== undefined && { label }),
  text: words,
  ...(quiet && { quiet }),
});
export const command = (words: string, label?: string): ReportSection => ({
  kind: 'command',
  ...(label !== undefined && { label }),
  text: words,
});
export const code = (words: string, label?: string): ReportSection => ({
  kind: 'code',
  ...(label !== undefined && { label }),
  text: words,
});
export const link = (url: string, label?: string): ReportSection => ({
  kind: 'link',
  ...(label !== undefined && { label }),
  text: new URL(url).searchParams.get('q') ?? url,
  url,
});
export const joinSections = (parts: readonly ReportSection[][]): ReportSection[] =>
  parts
    .filter((part) => part.length > 0)
    .flatMap((part, index) => (index === 0 ? part : [{ kind: 'blank' as const }, ...part]));
