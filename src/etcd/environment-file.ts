/** systemd's EnvironmentFile format, by the rules of its own parser (src/basic/env-file.c). */

/** @returns `NAME="value"`: with double quotes, blanks, "#" and ";" need no escaping */
export function formatEnvironmentLine(name: string, value: string): string {
  return `${name}="${value.replace(/["\\`$]/g, '\\$&')}"`;
}

/**
 * A single-quoted part, a double-quoted part, or blanks. Quotes are special only until the value's first unquoted
 * character that is no blank. A quote that is never closed ends with the file.
 */
const QUOTED_PART = /'([^']*)'?|"((?:\\.|[^"\\])*)"?|[ \t]+/gs;
/**
 * Matches one assignment: its name, the quoted parts of the value, and the unquoted rest, in which a backslash can also
 * escape the line end. The second alternative skips a line that is no assignment.
 */
const LINE = new RegExp(
  `([^ \\t\\n\\r#;][^=\\n\\r]*)=((?:${QUOTED_PART.source})*)((?:\\\\.?|[^\\\\\\n\\r])*)|[^ \\t\\n\\r][^\\n\\r]*`,
  'gs',
);

/**
 * Reads an environment file as systemd would.
 * @returns the last value of each name, without what systemd ignores (comments, lines without "=")
 */
export function parseEnvironmentFile(text: string): Record<string, string> {
  const result: Record<string, string> = {};
  // The two skipped groups are those inside QUOTED_PART.
  for (const [, name, quotedParts = '', , , unquotedRest = ''] of text.matchAll(LINE)) {
    if (name === undefined) continue;
    // Inside double quotes a backslash escapes only these characters; before the end of a line it joins two lines.
    const quotedValue = quotedParts.replace(QUOTED_PART, (_, single = '', double = '') =>
      single.concat(double.replace(/\\(?:(["\\`$])|\n)/g, '$1')),
    );
    // Blanks at the end count only if they are escaped.
    const unquotedValue = unquotedRest.replace(/\\(.?)|[ \t]+/gs, (part, escaped: string | undefined, at: number) => {
      if (escaped !== undefined) return escaped.replace(/[\n\r]/, '');
      return at + part.length === unquotedRest.length ? '' : part;
    });
    result[name.trim()] = quotedValue + unquotedValue;
  }
  return result;
}
