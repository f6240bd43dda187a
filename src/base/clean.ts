/**
 * External text (host output, banners, certificates, profile fields) may contain terminal escapes, direction overrides
 * or invisible characters. Everything that is shown, logged or written as JSON is cleaned here.
 */

/**
 * Controls except \n and \t, format characters (bidi and zero-width ones among them), lone surrogates, line separators, and
 * every other character that Unicode renders as nothing by default.
 */
const HOSTILE = /[^\P{Cc}\n\t]|[\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/**
 * Makes text safe for a terminal, a log and JSON: hostile characters become visible escapes (`\x1b`, `\u{202e}`).
 * Newlines and tabs stay; use {@link cleanLine} where a single line is wanted.
 */
export function clean(text: string): string {
  return text.replace(/\r\n/g, '\n').replace(HOSTILE, escapeCharacter);
}

/** Like {@link clean}, on one line: a newline becomes a visible `\n`, and a tab a space. */
export function cleanLine(text: string): string {
  return clean(text).replace(/\n/g, '\\n').replace(/\t/g, ' ');
}

/** Cleans all strings of a record that is written to a file, including its keys. */
export function cleanTexts<Value>(value: Value): Value {
  if (typeof value === 'string') return clean(value) as Value;
  if (Array.isArray(value)) return value.map(cleanTexts) as Value;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [clean(name), cleanTexts(inner)])) as Value;
}

/** True when the text holds anything that {@link clean} would change, a line break or a tab. */
export function isHostile(text: string): boolean {
  return cleanLine(text) !== text;
}

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`;
}
