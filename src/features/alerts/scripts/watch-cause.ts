/**
 * The awk program with which a host picks the most informative line of its etcd's log, to quote it in an alert.
 * find-cause.sh runs it.
 */

/** Lowercase patterns of log lines that name a cause, by priority: etcd exits, a file fails, a connection fails. */
const CAUSES = [
  [
    '"level":"(fatal|panic)"',
    // The level "critical" in the plain-text log of older etcd releases.
    ' c [|] ',
    '(^| )(panic|fatal error): ',
    'verify(ing)? flags',
    'permanently removed',
    'failed at step',
    'failed to (load environment|locate executable)',
    'dependency failed',
    'oom.kill',
  ],
  ['no such file', 'permission denied', 'no space left', 'read-only file system', 'input.output error', 'id mismatch'],
  ['x509: ', 'tls: ', 'dial tcp', 'i.o timeout'],
];

/**
 * Prints the latest line of the highest priority, among the first `depth` groups of CAUSES. Of a JSON line it prints
 * only the fields `msg` and `error`. `split("", found)` empties the array. In `field`, 4 is the length of the punctuation in
 * `"name":"`.
 */
const PICK_CAUSE = `
# Lines about requests quote keys, which must not leave the host.
/key:|took too long/ { next }
# What went wrong before a successful start is over.
/ready to serve client requests/ { split("", found) }
{ line = tolower($0) }
${CAUSES.map((patterns, index) => `line ~ /${patterns.join('|')}/ { found[${index + 1}] = $0 }`).join('\n')}
function field(name) {
  if (!match(line, "\\"" name "\\":\\"([^\\"\\\\\\\\]|\\\\\\\\.)*")) return ""
  return substr(line, RSTART + length(name) + 4, RLENGTH - length(name) - 4)
}
END {
  for (i = depth; i > 0; i--) if (i in found) picked = found[i]
  line = picked
  if (field("msg") != "") line = field("msg") (field("error") == "" ? "" : ": " field("error"))
  gsub(/\\\\"/, "\\"", line)
  sub(/^.* [CEWI] [|] /, "", line)
  print substr(line, 1, 300)
}`;

/** The values of the placeholders in find-cause.sh. */
export const CAUSE_VALUES = { CAUSE_COUNT: CAUSES.length, PICK_CAUSE };
