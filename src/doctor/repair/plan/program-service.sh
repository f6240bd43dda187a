## Functions that program-start.sh and program-reload.sh share. Those scripts are also shown to the user as one single-quoted block, so they contain no
## single quotes and no empty lines. Their arguments are the undo scripts of host-record.ts, latest first. Variables: INIT is systemd or openrc; SERVICE
## is the service's name; PID_FILE is used only with OpenRC; RESTART is the restart command; SAY_… are messages in the user's language.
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
## Puts the previous files back and restarts the program. Called if the program ran before the repair, but no longer does.
go_back() {
  if ! put_back "$@"; then say "$SAY_STUCK"
  elif restart; then say "$SAY_BACK"
  else say "$SAY_DOWN"; fi
}
