## Adds a cause to an alert. `member_cause` prints why this host's member is failing, and `disk_cause` why a disk is.
## Both print nothing if the log has no clue. They use the variables `runtime`, `unit` and `log` from the settings file.
member_log() {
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
    ## Exit code 3 means "stopped".
    openrc) rc-service "$unit" status >/dev/null; [ $? = 3 ] ;;
    *) false ;;
  esac
}
## quote_log LINE: prints "Log on HOST: LINE". `say_log` is that printf format, and `me` is this host's member name.
quote_log() { [ -z "$1" ] || printf "$say_log" "$me" "$1"; }
member_cause() {
  ## `depth` is how many groups of log patterns count (watch-cause.ts). For a stopped service, only the reasons for an exit do.
  ## watch-cause.ts also fills in the awk program that picks the line. `say_stopped` is a sentence from host-files.ts.
  depth=@CAUSE_COUNT@
  if is_stopped; then printf '%s ' "$say_stopped"; depth=1; fi
  quote_log "$(member_log | awk -v depth=$depth '@PICK_CAUSE@')"
}
disk_cause() {
  quote_log "$(timeout 10 journalctl -q --no-pager -o cat -k -n 400 | grep -E 'EXT4-fs error|I/O error' | tail -n 1 | cut -c 1-300)"
}
