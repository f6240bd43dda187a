## Asks a program such as etcd for its version. Root never runs it as root, because another account may have put it on
## the host.
## `ask_program FILE WORD`: runs FILE with the argument WORD, and sets `answer` to the first 20 lines of both outputs.
## Root runs it as nobody, through an open file descriptor, since the path could be swapped for another file meanwhile.
## The caller sets `uid`, and `within`, the command that limits the time.

## Copies at most 20 lines from its input. $room counts those that are left.
read_answer() {
  room=20
  while [ $((room -= 1)) -ge 0 ] && { IFS= read -r row || [ -n "$row" ]; }; do printf '%s\n' "$row"; done
}
ask_program() {
  IFS=' ' answer=
  if [ "$uid" != 0 ]; then answer=$($within "$1" "$2" 2>&1 | read_answer); return; fi
  # Opening a pipe would wait.
  [ -f "$1" ] || return
  as_nobody='setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs'
  answer=$($within $as_nobody --inh-caps=-all /proc/self/fd/9 "$2" 2>&1 9<"$1" | read_answer)
  # The failure may be setpriv's own: it is missing, or BusyBox's.
  case $answer in '' | *setpriv*) ;; *) return ;; esac
  $as_nobody true 2>/dev/null || answer=$($within su -s /bin/sh nobody -c "exec /proc/self/fd/9 $2" 2>&1 9<"$1" | read_answer)
}
