/** Replacements for terminals that only show ASCII, such as a serial console or LANG=C. */

/** ASCII replacements for symbols. Each has the same width, so that columns stay aligned. */
const REPLACEMENTS: readonly (readonly [ascii: string, symbols: string])[] = [
  ['"', '«»„“”'],
  ["'", '’‘'],
  ['-', '–—−─'],
  ['~', '…'],
  ['>', '→⏎❯'],
  ['<', '←'],
  ['^', '↑'],
  ['v', '↓'],
  ['x', '×✗'],
  ['.', '·'],
  ['|', '│'],
  ['+', '┌┐└┘╭╮╰╯┴┬✓✔'],
  ['!', '▲'],
  ['*', '●•'],
  ['o', '○'],
  // The bars of charts and progress, and then the spinner's frames, each map to the character at the same position.
  ...[...'▁▂▃▄▅▆▇█░'].map((bar, index) => ['_.,-=+*#.'[index] ?? '', bar] as const),
  ...[...'⠋⠙⠸⠴⠦⠇'].map((frame, index) => ['|/-\\|/'[index] ?? '', frame] as const),
];
const ASCII = new Map(REPLACEMENTS.flatMap(([ascii, symbols]) => [...symbols].map((symbol) => [symbol, ascii])));
const SYMBOL_PATTERN = new RegExp(`[${[...ASCII.keys()].join('')}]`, 'g');

/** Replaces only the program's own symbols. Letters in user data stay as they are. */
export const toAscii = (text: string): string => text.replace(SYMBOL_PATTERN, (symbol) => ASCII.get(symbol) ?? symbol);
