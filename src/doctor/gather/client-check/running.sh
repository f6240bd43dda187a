## Finds out whether a running program uses what its files say. Prints `connected`, `stale` (its files changed after it last loaded
## them), `idle` or `stopped`. Input, a line each:
## - the IDs of its main processes;
## - `new-workers` if a reload starts new child processes;
## - the message that it logs after a reload, if any;
## - etcd's ports, in hexadecimal;
## - its files, to the end.
read -r main_pids && read -r reload_sign && read -r reload_message && read -r ports || exit 71
files=$(cat)

## In hundredths of a second since the boot. The name before the other fields may contain spaces.
read_start() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }

list_children() { grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3 | head -n 200; }

## Prints the sockets of a process that are connected to one of etcd's ports.
list_connections() {
  # shellcheck disable=SC2012 # Only the targets of the links are needed.
  sockets=$(ls -l "/proc/$1/fd" 2>/dev/null | sed -n 's/.*socket:\[\([0-9]*\)\]$/\1/p' | tr '\n' ' ')
  cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6" 2>/dev/null | awk -v ports=" $ports " -v sockets=" $sockets" '{
    port = substr($3, length($3) - 3); is_established = $4 == "01"; socket = $10
    if (is_established && index(ports, " " port " ") && index(sockets, " " socket " ")) print socket
  }'
}
list_all_connections() { for pid in $main_pids $children; do list_connections "$pid"; done; }

running= children=
for pid in $main_pids; do
  [ -d "/proc/$pid" ] || continue
  running="$running $pid"
  children="$children $(list_children "$pid")"
done
[ -n "$running" ] || { echo stopped; exit; }

## The connection of a failing handshake is gone a moment later.
first=$(list_all_connections)
if [ -n "$first" ] && sleep 1 && list_all_connections | grep -qxF -e "$first"; then echo connected; exit; fi

## A master process outlasts its reloads, so its newest worker shows when it last loaded its files.
loaders=$running
[ "$reload_sign" != new-workers ] || loaders="$running $children"
latest=$(for pid in $loaders; do read_start "$pid"; done | sort -n | tail -n 1)
loaded_at=$(($(date +%s) - ($(read_start self) - ${latest:-0}) / 100 + 1))
changed_at=$(printf '%s\n' "$files" | while IFS= read -r file; do stat -Lc %Y "$file" 2>/dev/null; done | sort -n | tail -n 1)
[ "${changed_at:-0}" -gt "$loaded_at" ] || { echo idle; exit; }

has_logged_reload() {
  for pid in $running; do journalctl -q -o cat --since "@$changed_at" "_PID=$pid" 2>/dev/null; done | grep -qF -e "$reload_message"
}
if [ -n "$reload_message" ] && has_logged_reload; then echo idle; else echo stale; fi
