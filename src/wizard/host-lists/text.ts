/** Prepares pasted text, so that the readers only see plain line breaks, spaces, commas and quotes. */

import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../../base/limits.ts';
import { findAddresses } from './words.ts';

/** Undoes what word processors, chats and terminals do to text, and strips what surrounds the hosts. */
const REPLACEMENTS: readonly [RegExp, string][] = [
  // Byte order marks and zero-width characters.
  [/[\ufeff\u200b\u2060]/g, ''],
  // Colors of a terminal.
  [/\u001b\[[0-9;]*[mK]/g, ''],
  // Other line breaks, other spaces, and Chinese commas.
  [/\r\n?|[\u0085\u2028\u2029]/g, '\n'],
  [/[\u00a0\u2000-\u200a\u202f\u3000]/g, ' '],
  [/[\uff0c\u3001]/g, ','],
  // Marks around a quotation in a chat or a wiki.
  [/^```.*$|`/gm, ''],
  // Borders of a table.
  [/[│┃║]/g, '|'],
  // The command that printed the list, and the prompt after it.
  [
    /^(?:[\w.-]+@[\w.-]+:[~/]\S* ?[$#]|\[[\w.-]+@[^\]\n]+\] ?[$#>]|\$(?= [a-z-]+ ))(?! ssh(?:-copy-id)? )(?: .*)?$/gm,
    '',
  ],
  // Fullwidth semicolons and colons, and typographic quotes.
  [/\uff1b/g, ';'],
  [/\uff1a/g, ':'],
  [/[\u201c-\u201f\u00ab\u00bb]/g, '"'],
  [/[\u2018-\u201b]/g, "'"],
  // Keeps only the URLs of `ETCDCTL_ENDPOINTS=https://10.0.11.1:2379,…` and `--endpoints=…`. The lookbehind makes a run
  // of blank lines match only from its start, because trying it from each line takes quadratic time.
  [
    /^(?<!^[^\S\n]*\n)\s*(?:- +|export +)?(?:ETCDCTL_ENDPOINTS|--(?:etcd-servers|endpoints))[= ] *["']?([^"'\n]*?)["']?[ \\]*$/gm,
    '$1',
  ],
  // `~/.ssh/known_hosts`, and what ssh-keyscan prints.
  [/^(\S+) +(?:ssh|ecdsa|sk)-[\w.@-]+ +AAAA\S*.*$/gm, '$1'],
];

const INITIAL_CLUSTER =
  /^[ \t]*(?:- +|export +)?(?:ETCD_INITIAL_CLUSTER|(?:--)?initial-cluster)[=: ] *["']?([^"'\s]+)["']?[ \\]*$/m;

/**
 * Reduces an etcd configuration to its initial-cluster value, which lists the members. It keeps the whole text if that
 * value has only names and the addresses are elsewhere in the text.
 */
function extractMembers(text: string): string {
  const [line = '', members = ''] = INITIAL_CLUSTER.exec(text) ?? [];
  return line !== '' && (findAddresses(members).length > 0 || findAddresses(text).length === 0) ? members : text;
}

export const TOO_LONG = t`This host list is too long: the limit is ${formatBytes(MAX_BYTES.hostList)}.`;
const NESTED_TOO_DEEPLY = t`This host list is nested too deeply: the limit is ${MAX_COUNT.hostListLevels} levels.`;
/** Brackets or list items that open one level too many. A row of dashes alone is a separator. */
const DEEP_NESTING = new RegExp(
  `(?:[[{]\\s?){${MAX_COUNT.hostListLevels + 1}}|(?:- ){${MAX_COUNT.hostListLevels + 1}}[^\\s-]`,
);

/** @returns a problem if it is too long or too deep for a list of hosts */
export function normalizeText(text: string): string | { problem: string } {
  if (text.length > MAX_BYTES.hostList) return { problem: TOO_LONG };
  if (DEEP_NESTING.test(text)) return { problem: NESTED_TOO_DEEPLY };
  const normal = REPLACEMENTS.reduce((before, [from, to]) => before.replace(from, to), text);
  let lines = 1;
  // Counts the lines. A line break at the very end does not start another one.
  for (let at = normal.indexOf('\n'); at >= 0 && at < normal.length - 1; at = normal.indexOf('\n', at + 1)) lines++;
  return lines > MAX_COUNT.hostListLines
    ? { problem: t`This host list is too long: the limit is ${MAX_COUNT.hostListLines} lines.` }
    : extractMembers(normal);
}
