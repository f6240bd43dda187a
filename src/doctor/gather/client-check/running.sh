## Looks at the running program, which may not have loaded what its files say. Input, a line each: the beginning of its process name,
## `any` if every such process counts, etcd's ports in hexadecimal, and its files.
## Prints `connected`, `stale` (its files are newer than its latest process), `idle` or `stopped`.
read -r name && read -r scope && read -r ports || exit 71
files=$(cat)
started() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }

pids= latest=0
for comm in $(grep -ls "^$name" /proc/[0-9]*/comm | head -n 200); do
  process=${comm%/comm}
  [ "$scope" = any ] || tr '\0' '\n' 2>/dev/null <"$process/cmdline" | grep -qF -e "$files" || continue
  start=$(started "${process##*/}")
  [ -n "$start" ] || continue
  pids="$pids ${process##*/}"
  [ "$start" -le "$latest" ] || latest=$start
done
[ -n "$pids" ] || { echo stopped; exit; }

list_connections() {
  for pid in $pids; do
    # shellcheck disable=SC2012 # Only the targets of the links are needed.
    { ls -l "/proc/$pid/fd" | sed -n 's/.*socket:\[\([0-9]*\)\]$/\1/p'; cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6"; } 2>/dev/null |
      awk -v ports=" $ports " 'NF == 1 { own[$1] = 1 } $4 == "01" && ($10 in own) && index(ports, " " substr($3, length($3) - 3) " ") { print $10 }'
  done
}
# The connection of a failing handshake is gone a moment later.
first=$(list_connections)
if [ -n "$first" ] && sleep 1 && list_connections | grep -qxF -e "$first"; then echo connected; exit; fi

# Ticks count from boot, in hundredths of a second.
since=$(($(date +%s) - ($(started self) - latest) / 100 + 1))
changed=$(printf '%s\n' "$files" | while IFS= read -r file; do stat -Lc %Y "$file" 2>/dev/null; done | sort -n | tail -n 1)
if [ "${changed:-0}" -gt "$since" ]; then echo stale; else echo idle; fi
