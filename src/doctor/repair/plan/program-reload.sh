## Reloads a repaired client. The command in RELOAD only sends a signal, and succeeds even if the program then rejects its files. The program confirms a
## reload by logging CONFIRMATION or, if that is empty, by starting new workers. Exits with 0 if it did, with the status for an unconfirmed reload if it
## still runs and logged no error, and otherwise with 1.
## program-service.sh defines say, main_pid and go_back, and describes the arguments and the other variables.
. ./program-service.sh
is_running() { [ -d "/proc/$(main_pid)/fd" ]; }
## Lists the status files of the main process and its children.
list_processes() { grep -lsE "^P?Pid:[[:space:]]*$(main_pid)\$" /proc/[0-9]*/status; }
read_log() { journalctl -q -o cat --since "@$since" -u "$SERVICE"; }
has_loaded() {
  if [ -n "$CONFIRMATION" ]; then read_log | grep -qF -e "$CONFIRMATION"
  else list_processes | grep -qvxF -e "$old_processes"; fi
}
wait_until_loaded() {
  end=$(($(date +%s) + 15))
  until has_loaded; do
    [ "$(date +%s)" -lt "$end" ] || return
    sleep 1
  done
}
## Whether the log shows no failed reload. The log level may hide the confirmation, but not a refusal.
is_quiet() { [ -n "$CONFIRMATION" ] && ! read_log | grep -qi "error.*reload"; }
since=$(date +%s)
old_processes=$(list_processes)
if sh -c "$RELOAD"; then
  wait_until_loaded && is_running && exit 0
  if is_running && is_quiet; then say "$SAY_UNCONFIRMED"; exit @UNCONFIRMED@; fi
fi
## If the program has died, go_back runs the undo scripts in the arguments and starts it with its previous files.
if is_running; then say "$SAY_UNCONFIRMED"; else go_back "$@"; fi
say "$SAY_LOG"
exit 1
