/** How the alert script finds the cause of a problem in the host's logs. */

/** Lowercase patterns of log lines that name a cause, the most telling first: etcd exits, a file fails, a connection fails. */
const CAUSES = [
  [
    '"level":"(fatal|panic)"',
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

/** Prints the latest of the most telling lines, of the first `depth` groups. */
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

/**
 * `member_cause` prints why this host's member is unwell, and `disk_cause` why a disk is; nothing if the log does not tell. They use
 * `runtime`, `unit` and `log` of the settings.
 */
export const FIND_CAUSE = `member_log() {
  case $runtime in
    systemd) timeout 10 journalctl -q --no-pager -o cat -u "$unit" --since -10min -n 400 ;;
    # The account etcd owns the log's folder, and could put a link there.
    openrc) timeout 10 su -s /bin/sh etcd -c 'exec tail -n 100 -- "$0"' "$log" </dev/null ;;
    static-pod) tail -n 100 -- "$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log | head -n 1)" ;;
  esac
}
is_stopped() {
  case $runtime in
    systemd) [ "$(systemctl is-active "$unit")" = inactive ] ;;
    openrc) rc-service "$unit" status >/dev/null; [ $? = 3 ] ;;
    *) false ;;
  esac
}
quote_log() { [ -z "$1" ] || printf "$say_log" "$me" "$1"; }
member_cause() {
  depth=${CAUSES.length}
  if is_stopped; then printf '%s ' "$say_stopped"; depth=1; fi
  quote_log "$(member_log | awk -v depth=$depth '${PICK_CAUSE}')"
}
disk_cause() {
  quote_log "$(timeout 10 journalctl -q --no-pager -o cat -k -n 400 | grep -E 'EXT4-fs error|I/O error' | tail -n 1 | cut -c 1-300)"
}`;
