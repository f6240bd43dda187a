/** Everyday slips in a configuration. */
import type { Random } from '../measures/random.ts';

/** @returns the changed line; the same one if the slip does not apply */
type LineSlip = (line: string, random: Random) => string;

function replaceOne(line: string, pattern: RegExp, random: Random, change: (text: string) => string): string {
  const matches = [...line.matchAll(pattern)];
  if (matches.length === 0) return line;
  const { 0: text, index } = random.pick(matches);
  return line.slice(0, index) + change(text) + line.slice(index + text.length);
}

function misspell(word: string, random: Random): string {
  const at = 1 + random.below(word.length - 2);
  const [start, one, next, end] = [word.slice(0, at), word.charAt(at), word.charAt(at + 1), word.slice(at + 2)];
  return start + random.pick([next, next + one, one + one + next]) + end;
}

const LINE_SLIPS: Record<string, LineSlip> = {
  indent: (line, random) => random.pick([` ${line}`, `  ${line}`, line.replace(/^ {1,2}/, '')]),
  misspell: (line, random) => replaceOne(line, /[A-Za-z]{3,}/g, random, (word) => misspell(word, random)),
  'add scheme': (line, random) => line.replace(/(?<!\/\/)\b127\.0\.42\./, `${random.pick(['http', 'https'])}://$&`),
  'drop scheme': (line) => line.replace('https://', ''),
  'add port': (line) => line.replace(/127\.0\.42\.\d+\b(?!:)|\w+\.example\.test|https:\/\/etcd\b/, '$&:2379'),
  'drop port': (line) => line.replace(':2379', ''),
  'add quote': (line, random) =>
    replaceOne(line, /(?<=\S[= ])[^\s=;\\{]+/g, random, (value) =>
      random.pick([`"${value}"`, `"${value}`, `${value}'`]),
    ),
  'drop quote': (line, random) =>
    replaceOne(line, /"[^"]*"|'[^']*'/g, random, (value) => value.slice(random.below(2), -1)),
  'add export': (line) => line.replace(/^[A-Z_]+=/, 'export $&'),
  'drop export': (line) => line.replace(/^export /, ''),
  'add backslash': (line) => (line.endsWith('\\') ? line : `${line} \\`),
  'drop backslash': (line) => line.replace(/ \\$/, ''),
};

export interface Slip {
  kind: string;
  /** From 1. */
  line: number;
  text: string;
}

function applySlip(lines: readonly string[], index: number, kind: string, random: Random): string[] {
  const [line = '', next = ''] = lines.slice(index);
  if (kind === 'delete') return lines.toSpliced(index, 1);
  if (kind === 'swap') return next === '' ? [...lines] : lines.toSpliced(index, 2, next, line);
  return lines.with(index, LINE_SLIPS[kind]?.(line, random) ?? line);
}

/**
 * Different texts with one slip each; fewer if there are not enough.
 * @param indexes of the lines that may change
 * @param fixed lines that a swap must not move
 */
export function drawSlips(
  text: string,
  indexes: readonly number[],
  count: number,
  random: Random,
  fixed: RegExp,
): Slip[] {
  const lines = text.split('\n');
  const kinds = ['delete', 'swap', ...Object.keys(LINE_SLIPS)];
  const slips = new Map<string, Slip>();
  for (let tries = 0; slips.size < count && indexes.length > 0 && tries < count * 100; tries++) {
    // The kind comes first, or slips that fit only one line would be rare.
    const kind = random.pick(kinds);
    for (const index of random.shuffle(indexes)) {
      if (kind === 'swap' && fixed.test(lines[index + 1] ?? '')) continue;
      const changed = applySlip(lines, index, kind, random).join('\n');
      if (changed === text || slips.has(changed)) continue;
      slips.set(changed, { kind, line: index + 1, text: changed });
      break;
    }
  }
  return [...slips.values()];
}
