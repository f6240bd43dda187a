## Finds out whether a running program uses what its files say, and prints one word:
## - `stopped`: none of its main processes exists.
## - `connected`: it has a lasting connection to etcd.
## - `stale`: it has no such connection, and its files changed after it last loaded them.
## - `idle`: it has no such connection, but it has loaded its present files.
##
## The input has one line for each of these:
## - the IDs of its main processes;
## - `new-workers` if a reload starts new child processes;
## - the message that it logs after a reload, if any;
## - etcd's ports, in hexadecimal as in /proc/net/tcp.
## All further lines are the paths of its files.
read -r main_pids && read -r reload_sign && read -r reload_message && read -r ports || exit 71
## The four lines above are in $main_pids, $reload_sign, $reload_message and $ports. Exit code 71: incomplete input.
files=$(cat)

## Prints the largest of the numbers on standard input.
largest() { sort -n | tail -n 1; }

## Prints when the process $1 started, in hundredths of a second since the boot. That is the 20th field after the
## process's name, which is cut off first because it may contain spaces.
read_start() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }

## Prints the IDs of the children of the process $1, taken from the paths /proc/ID/status.
list_children() { grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3 | head -n 200; }

## Prints the inodes of the sockets that connect the process $1 to one of etcd's ports. The kernel's tables list the
## connections of the whole network namespace, so the process's file descriptors tell which ones are its own.
list_connections() {
  # shellcheck disable=SC2012 # Only the targets of the links are needed.
  sockets=$(ls -l "/proc/$1/fd" 2>/dev/null | sed -n 's/.*socket:\[\([0-9]*\)\]$/\1/p' | tr '\n' ' ')
  cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6" 2>/dev/null | awk -v ports=" $ports " -v sockets=" $sockets" '{
    remote_port = substr($3, length($3) - 3)
    is_established = $4 == "01"
    inode = $10
    if (is_established && index(ports, " " remote_port " ") && index(sockets, " " inode " ")) print inode
  }'
}

list_all_connections() {
  for pid in $main_pids $children; do list_connections "$pid"; done
}

## A failing handshake also opens a connection, so one counts only if it is still there a second later.
has_lasting_connection() {
  earlier=$(list_all_connections)
  [ -n "$earlier" ] || return 1
  sleep 1 && list_all_connections | grep -qxF -e "$earlier"
}

## Prints when the program last loaded its files, in seconds since 1970. A master process outlasts its reloads, so its
## newest worker shows the time of the last one.
find_load_time() {
  loaders=$running
  if [ "$reload_sign" = new-workers ]; then loaders="$running $children"; fi
  newest_start=$(for pid in $loaders; do read_start "$pid"; done | largest)
  ## The process that reads /proc/self has just started, so its start is the present time.
  now=$(read_start self)
  age_seconds=$(((now - ${newest_start:-0}) / 100))
  ## The extra second makes up for rounding.
  printf '%s\n' "$(($(date +%s) - age_seconds + 1))"
}

## Prints when the latest of its files changed, in seconds since 1970.
find_change_time() {
  printf '%s\n' "$files" | while IFS= read -r file; do stat -Lc %Y "$file" 2>/dev/null; done | largest
}

## Succeeds if the program has logged a reload since the time $1. Some programs reload without starting a process.
has_logged_reload() {
  [ -n "$reload_message" ] || return 1
  for pid in $running; do
    journalctl -q -o cat --since "@$1" "_PID=$pid" 2>/dev/null
  done | grep -qF -e "$reload_message"
}

## $running lists the main processes that exist, and $children their child processes.
running=
children=
for pid in $main_pids; do
  [ -d "/proc/$pid" ] || continue
  running="$running $pid"
  children="$children $(list_children "$pid")"
done

if [ -z "$running" ]; then
  echo stopped
  exit
fi
if has_lasting_connection; then
  echo connected
  exit
fi

loaded_at=$(find_load_time)
changed_at=$(find_change_time)
if [ "${changed_at:-0}" -gt "$loaded_at" ] && ! has_logged_reload "$changed_at"; then
  echo stale
else
  echo idle
fi
