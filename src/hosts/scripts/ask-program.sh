## Root never starts a program as root that another account may have put on the host.
## `ask_program FILE WORD`: runs it with that word, as nobody if this is root. It is started by what was opened, since another file may have
## its path by then. Uses `uid` and `within`.

ask_program() {
  IFS=' '
  if [ "$uid" != 0 ]; then $within "$1" "$2"; return; fi
  # Opening a pipe would wait.
  [ -f "$1" ] || return
  if setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs true 2>/dev/null; then
    $within setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs --inh-caps=-all /proc/self/fd/9 "$2" 9<"$1"
  else $within su -s /bin/sh nobody -c "exec /proc/self/fd/9 $2" 9<"$1"; fi
}
