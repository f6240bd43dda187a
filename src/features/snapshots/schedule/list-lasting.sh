## `list_lasting` reads the names of snapshots, the oldest first, and prints those that retention must spare, two on a line.
## A name is `CLUSTER-HOST-TIME-rREVISION-CHECKSUM.db`.
##
## `list_drops` prints `SIZE BEFORE AFTER` for each place where the revision goes down.
list_drops() (
  before= high=0
  while read -r after; do
    low=${after%-*} && low=${low##*-r}
    ## The shell would take a leading zero for octal, and cannot count with 19 digits.
    case $low in '' | *[!0-9]* | 0?* | ???????????????????*) continue ;; esac
    [ "$low" -ge "$high" ] || printf '%s %s %s\n' $((high - low)) "$before" "$after"
    before=$after high=$low
  done
)
# Where the revision goes down, the snapshot before may be the last one with the data. The one after it stays as well: it shows
# the drop when the new data has outgrown the old. The latest drop and the two largest count, so the disk cannot fill up.
list_lasting() (
  drops=$(list_drops)
  { printf '%s\n' "$drops" | tail -n 1; printf '%s\n' "$drops" | sort -n | tail -n 2; } | cut -d ' ' -f 2-
)
