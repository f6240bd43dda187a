## A function for copies.sh that removes restic's repository locks once they are older than any running restic would leave them.
## `remove_stale_locks` succeeds if it removed the locks of runs that were killed. `restic unlock` alone would also remove the live lock of
## another host with the same host name, so it runs only if every lock is old.
remove_stale_locks() {
  locks=$(copies 120 list locks --no-lock 2>/dev/null | grep -x '[0-9a-f]*') || return
  for lock in $locks; do
    # shellcheck disable=SC2046 # Splits the output into fields.
    set -- $(copies 120 cat lock "$lock" --no-lock 2>/dev/null |
      sed -n 's/Z"/+00:00"/; s/.*"time": *"\([0-9-]*\)T\([0-9:]*\)[.0-9]*\([+-]\)\([0-9][0-9]\):\([0-9][0-9]\)".*/\1 \2 \3 \4 \5/p')
    ## The lock's time is now in $1 (date), $2 (time), and $3 to $5 (sign, hours and minutes of its UTC offset).
    [ $# = 5 ] && at=$(date -u -d "$1 $2" +%s) || return
    ## A leading zero is removed, because the shell would read the number as octal.
    offset=$((${4#0} * 3600 + ${5#0} * 60))
    [ "$3" = + ] || offset=$((-offset))
    [ $(($(date +%s) - at + offset)) -gt @STALE_LOCK_S@ ] || return
  done
  copies 120 unlock >/dev/null 2>&1
}
