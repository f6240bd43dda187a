## What program-start.sh and program-reload.sh share. They are also printed, inside single quotes and as one block, so they have no
## single quotes and no empty lines. Their arguments are the undo scripts of host-record.ts, latest first. Variables:
##   INIT, SERVICE, PID_FILE   the service; only OpenRC has that file
##   RESTART                   the command that restarts it
##   SAY_…                     messages in the language of the user
say() { printf "%s\n" "$1"; }
main_pid() {
  if [ "$INIT" = openrc ]; then head -n 1 "$PID_FILE" 2>/dev/null | tr -cd 0-9
  else systemctl show -p MainPID "$SERVICE" | cut -d = -f 2; fi
}
restart() {
  ## After many failed starts, systemd refuses another.
  [ "$INIT" != systemd ] || systemctl reset-failed "$SERVICE" 2>/dev/null
  sh -c "$RESTART" || return
  ## systemd reports most starts as successful at once. A program that rejects its settings exits within ten seconds, and may be
  ## started again, so it has to be the same process throughout.
  sleep 1
  pid=$(main_pid)
  sleep 10
  [ "$pid" = "$(main_pid)" ] && [ -d "/proc/$pid/fd" ]
}
put_back() {
  ## A script that is missing has already run.
  for script; do [ ! -e "$script" ] || sh "$script" || return; done
}
## Puts the previous files back and restarts the program. It ran before the repair, and does not now.
go_back() {
  if ! put_back "$@"; then say "$SAY_STUCK"
  elif restart; then say "$SAY_BACK"
  else say "$SAY_DOWN"; fi
}
