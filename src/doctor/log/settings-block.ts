/** Finds rows of configuration files in a pasted text: their keys look like the prefixes of errors ("tls: verify"). */

/** A value has no spaces, or is quoted, a list or a map. Messages with the same prefixes are sentences. */
const VALUE = String.raw`(?:[|>][+-]?|&\S+|"\S*"|'\S*'|\[.*\]|\{.*\}|[^\s"'{[]\S*)?(?:\s+#.*)?`;
const YAML = new RegExp(String.raw`^(\s*)(?:- )*(?:[a-z_][\w./-]*:(?:\s+${VALUE})?|- ${VALUE})\s*$`);
/** A YAML key without a value, which may have nested keys below it. */
const PARENT = /^(\s*)(?:- )*[a-z_][\w./-]*:\s*(?:#.*)?$/;
const JSON_ROW = new RegExp(String.raw`^\s*(?:"[\w./-]+":\s*(?:${VALUE}|[{[]),?|"\S*",?|[{}[\]]+,?)\s*$`);
const INI_SECTION = /^\[[\w ./:-]{1,60}\]\s*$/;
const INI = /^\s*[\w][\w ./-]{0,60}\s*=\s*.*$|^\s*[#;]/;

const getIndent = (row: string): number => row.search(/\S/);

/** Counts the consecutive rows from `start` that match. */
const countRows = (rows: readonly string[], start: number, isPart: (row: string) => boolean): number => {
  let end = start;
  while (end < rows.length && isPart(rows[end] ?? '')) end++;
  return end - start;
};

/** Counts the rows of an INI, JSON or YAML block that begins at `start`; 0 if none begins there. */
function countBlockRows(rows: readonly string[], start: number): number {
  const [row = '', next = ''] = rows.slice(start, start + 2);
  if (INI_SECTION.test(row) && INI.test(next)) return 1 + countRows(rows, start + 1, (each) => INI.test(each));
  if (/^\s*[{[]\s*$/.test(row) && JSON_ROW.test(next)) return countRows(rows, start, (each) => JSON_ROW.test(each));
  // A key without a value counts only if nested keys follow.
  const isNested = PARENT.test(row) && YAML.test(next) && (getIndent(next) > getIndent(row) || /^\s*- /.test(next));
  if (!isNested) return 0;
  return countRows(rows, start, (each) => YAML.test(each) && getIndent(each) >= getIndent(row));
}

/** @returns for each row, whether it is one of a configuration file */
export function findSettings(rows: readonly string[]): boolean[] {
  const isConfigRow = rows.map(() => false);
  for (let start = 0; start < rows.length; start++) {
    const count = countBlockRows(rows, start);
    isConfigRow.fill(true, start, start + count);
    // Skips to the last row of the block.
    start += Math.max(0, count - 1);
  }
  return isConfigRow;
}
