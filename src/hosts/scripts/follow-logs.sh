## Prints the rejected connections that etcd logs from now on, for `$1` seconds. If `$2` is `whole`, it prints every line, starting with
## the last 200. Input: the `journal`, `log` and `container` lines of doctor-files.ts.
## Output: `ready<tab>COUNT` with the number of readable logs, then `line<tab>TEXT`, and a `tick` every second.
##
## It polls instead of running `journalctl -f` or `tail -F`: under sudo no signal from the SSH session would reach
## those. Once its output is closed, the loop fails to write the next `tick`, and ends.
. ./shell-helpers.sh
. ./as-owner.sh

set -f
## `left`: seconds to go. `earlier`: old lines to read in the first round. `most`: limit of lines for each round.
left=$1
earlier=1 most=100 wanted='rejected connection|TLS handshake error|^-- cursor: '
whole=${2-}
[ -z "$whole" ] || earlier=200 most=1000 wanted=.
filter() { grep -a -E "$wanted" | tail -n "$most" | cut -c 1-4000; }
## The first round only finds the end of each log, unless `whole` is set.
is_reported() { [ "$at" != new ] || [ -n "$whole" ]; }
report() { sed -e '/^-- cursor: /d' -e "s/^/line$TAB/" >&4; }
# Each poll_* reports what was logged after the position $at ("new" in the first round), and moves it. It fails for an unreadable log.
poll_journal() {
  has journalctl || return 1
  ## A journal's position is its cursor, or `empty` while it has shown no entry.
  case $at in new) since=--lines=$earlier ;; empty) since=--lines=$most ;; *) since=--after-cursor=$at ;; esac
  found=$(journalctl --no-pager -q -o cat --show-cursor -u "$name" "$since" 2>/dev/null | filter)
  ! is_reported || printf '%s\n' "$found" | report
  ## A journal without entries in the first round is followed only for root: another account may just not see them.
  case $found in
    *'-- cursor: '*) at=${found##*-- cursor: } ;;
    *) [ "$at" != new ] || { at=empty; [ "$(id -u)" = 0 ]; } ;;
  esac
}
poll_file() {
  ## A name with a wildcard means the newest file that matches.
  case $name in *'*'*) set +f; file=$(ls -1t -- $name 2>/dev/null | head -n 1); set -f ;; *) file=$name ;; esac
  # During a rotation the file is missing for a moment.
  ## So a missing file counts as unreadable only in the first round.
  [ -f "$file" ] && [ -r "$file" ] && now=$(stat -L -c %i:%s "$file") || { [ "$at" != new ]; return; }
  if [ "$at" != new ]; then
    ## A file's position is `INODE:SIZE`. After a rotation or truncation, it is read from its start.
    from=${at#*:}
    [ "${at%:*}" = "${now%:*}" ] && [ "$from" -le "${now#*:}" ] || from=0
    tail -c "+$((from + 1))" "$file" | head -c "$((${now#*:} - from))" | filter | report
  elif is_reported; then
    tail -n "$earlier" "$file" | filter | report
  fi
  at=$now
}
poll_container() {
  ## For a container, `name` is the tool that runs it.
  case $name in docker | podman) ;; *) return 1 ;; esac
  now=$(date +%s)
  if [ "$at" = new ]; then found=$(as_owner "$owner" "$name" logs --tail "$earlier" "$container" 2>&1) || return 1
  else found=$(as_owner "$owner" "$name" logs --since "$at" "$container" 2>&1); fi
  ! is_reported || printf '%s\n' "$found" | filter | report
  at=$now
}
## `poll`: reads a line for each log, with its position first, and prints it again with the new position. Unreadable
## logs drop out. The log lines themselves go to descriptor 4, the script's real output.
poll() {
  while IFS=$TAB read -r at kind name container owner; do
    case $kind in journal) poll_journal ;; log) poll_file ;; container) poll_container ;; *) false ;; esac </dev/null &&
      say "$at" "$kind" "$name" "$container" "$owner"
  done
}
exec 4>&1
## The first round: each line of the input gets the position `new`.
logs=$(prefixed new | poll)
say ready "$(printf '%s' "$logs" | grep -c .)"
while [ -n "$logs" ] && [ "$left" -gt 0 ] && say tick ''; do
  sleep 1
  logs=$(printf '%s\n' "$logs" | poll)
  left=$((left - 1))
done
