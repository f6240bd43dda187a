## Cuts the next shutdown of the etcd with the client port $1 and the data directory $3 short. A watcher in the background ends the
## process once it has closed that port and has written nothing for $2 seconds. The watcher gives up after a minute.
quiet=$2 database=$3/member/snap/db
## State 0A means that a socket listens, and the tenth column is its inode.
sockets=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
  awk -v port="$(printf ':%04X$' "$1")" '$2 ~ port && $4 == "0A" { print "socket:[" $10 "]" }')
[ -n "$sockets" ] || exit 0

## The arguments are the descriptors of the client port. The working folder is the process's `fd`, which is gone once the process
## has ended, even if its ID is reused.
end_when_closed() {
  polls=0
  while [ "$(stat -L -c %i "$@")" = "$inodes" ]; do
    polls=$((polls + 1))
    [ "$polls" -lt 3000 ] && sleep 0.02 || return
  done
  written=unknown
  while [ "$quiet" != 0 ]; do
    before=$written written=$(grep ^write_bytes ../io)
    [ "$written" != "$before" ] || break
    sleep "$quiet" || return
  done
  ## etcd does not handle SIGHUP, so it ends at once. Unlike SIGKILL, systemd counts it as a clean exit, and the doctor does not
  ## take it for a lack of memory.
  [ -e ../comm ] && kill -s HUP "${process#/proc/}"
}

## Another etcd may have the same port on another address. Only the member has this database open.
has_database() {
  for descriptor in ./*; do [ ! "$descriptor" -ef "$database" ] || return 0; done
  return 1
}

for process in /proc/[0-9]*; do
  { read -r comm <"$process/comm" && [ "$comm" = etcd ] && cd "$process/fd" && has_database; } 2>/dev/null || continue
  # shellcheck disable=SC2010,SC2046 # The names are numbers, and one ls is much faster than a readlink for each.
  set -- $(ls -l 2>/dev/null | grep -F -e "$sockets" | awk '{ print $(NF - 2) }')
  [ $# -gt 0 ] && inodes=$(stat -L -c %i "$@") || continue
  ## Without `exec`, the shell would keep copies of the streams, and the caller would wait for them.
  (exec </dev/null >/dev/null 2>&1; end_when_closed "$@") &
done
exit 0
