#!/bin/sh
# shellcheck disable=SC2154 # Variables come from the file `settings`.
# Written by etcd-wizard. Has save.sh save the data of this host's member, then copies the newest snapshot out of the house, unless another
# host has done so. To do both at once: sudo @SNAPSHOTS_FOLDER@/copy.sh now
# A place for the copies is made only once: one that is missing later may be that of a disk that is not mounted.
set -u
umask 077
LC_ALL=C TZ=UTC0; export LC_ALL TZ
@FIXED_PATH@
cd @SNAPSHOTS_FOLDER@ || exit 1
## `how` is the mode: empty for the timer, `now` for a copy on request, `begin` for the setup, which creates the
## repository.
## `status` is the exit status of save.sh. `name` and `newest` are the newest verified copy and its time in epoch
## seconds.
## `state` is the previous result (ok, failed, unready or absent), and `work` a temporary folder.
here=$PWD secrets=@COPIES_FOLDER@ how=${1-} newest=0 name= state= work=
status=0
if [ "$how" != begin ]; then
  ./save.sh "$@"
  status=$?
  [ "$status" -eq 0 ] || [ -z "$how" ] || exit "$status"
fi
. ../../../hosts/scripts/is-busy.sh
[ -n "$how" ] || ! is_busy || exit "$status"
## Sets `every` (the interval in seconds), `folder` (of the snapshots), and the `copy_…` variables of the destination.
. ./settings
## `copies SECONDS ARGUMENT…` runs restic with a time limit. `explain STATUS FILE` prints why it has failed, beginning
## with $LATE after a timeout. `list_copies` prints the names of the copies, the oldest first.
. ./open-copies.sh
. ../../../hosts/scripts/to-number.sh
. ../../../hosts/scripts/is-read-only.sh
. ../../../hosts/scripts/block-devices.sh
. ../../../hosts/scripts/replace-file.sh
. ../schedule/disk-guard.sh

# Another run may be at work.
## Descriptor 9 holds the lock. `9>&-` below closes it for restic and its ssh, so that they cannot keep the lock.
exec 9>"$secrets/lock"
if ! command -v flock >/dev/null; then : # restic has locks of its own
elif [ "$how" = begin ]; then flock 9
else flock -n 9 || exit "$status"; fi
## `saved` and `file` are the time and the path of this host's latest snapshot, from the file `last`. `saved` is 0
## without one.
## The second line of `last` is `saved TIME BYTES PATH`. `report` below writes the two lines of the file `copied`.
saved=0 file=
{ { read -r _ && read -r _ saved _ file; } <last; } 2>/dev/null
state=$(sed -n 's/^copies: \([a-z]*\) .*/\1/p' copied 2>/dev/null)
{ { read -r _ && read -r _ newest name; } <copied; } 2>/dev/null
saved=$(to_number "$saved") newest=$(to_number "$newest")
find_disk "$folder" && [ -f "$file" ] || saved=0
# A copy from the future means that a clock is or was wrong. Waiting for that date would stop all copies until then.
now=$(date +%s)
future=$(((now > saved ? now : saved) + 3600))
[ "$newest" -le "$future" ] || newest=0 name=
# Once in each interval, by the first host that has saved.
is_due() { [ $((${1:-0} / every)) -lt $((saved / every)) ]; }
[ -n "$how" ] || is_due "$newest" || exit "$status"

trap '[ -z "$work" ] || rm -rf -- "$work"' EXIT
trap 'exit 1' HUP INT TERM
# Left by runs that were killed.
find "$secrets" -maxdepth 1 -name 'work.*' -mtime +1 -exec rm -rf -- {} +
work=$(mktemp -d "$secrets/work.XXXXXX") || exit 1
report() {
  {
    printf 'copies: %s %s %s\n' "$1" "$(date +%s)" "$2"
    [ -z "$name" ] || printf 'copied: %s %s\n' "$newest" "$name"
  } | replace_file "$here/copied" 644
  printf '%s\n' "$2" >&2
  [ -n "${INVOCATION_ID-}" ] || logger -t @SNAPSHOTS_UNIT@ -- "$2" 2>/dev/null
}
## A failure is reported as `unready` during the setup, and in timer runs until the setup has succeeded.
## `$how$state` tests both at once: a state alone means a timer run, whose `how` is empty.
fail() { if [ "$how$state" = unready ] || [ "$how" = begin ]; then report unready "$1"; else report failed "$1"; fi; exit 1; }
command -v restic >/dev/null || fail 'restic is not installed there'

# list_storage FOLDER: names for what holds the folder. Partitions, subvolumes and datasets of one disk share a name.
list_storage() {
  find_disk "$1" && [ -d "$1" ] || return 1
  stat -L -c %d -- "$1"
  case $disk_type in zfs) printf '%s\n' "${disk_source%%/*}" ;; btrfs) printf '%s\n' "$disk_source" ;; esac
  block_devices "$1" "$disk_source" 2>/dev/null
}
# What lies on the system's disk, or on that of the snapshots, is no copy.
has_own_disk() {
  storage=$(list_storage "$1") || return 1
  for taken in $(list_storage /; list_storage "$folder"); do
    for each in $storage; do [ "$each" != "$taken" ] || return 1; done
  done
}
case $copy_to in
  /*)
    # A disk may be at one host only.
    if ! has_own_disk "$copy_to"; then
      ## A host that is known to have had the disk fails. Any other reports `absent`.
      case $how$state in
        begin* | absent | nowabsent | '' | now) report absent "There is no disk of its own at $copy_to"; exit "$status" ;;
      esac
      fail "There is no disk at $copy_to now. Mount it again"
    fi
    allow_writes "$copy_to"
    ! is_read_only "$copy_to" || fail "The disk at $copy_to is read-only. It may be broken" ;;
esac

# Asked for a place that is not there yet, restic may try again for minutes.
{ [ "$how" != begin ] && [ "$state" != absent ]; } || copies 120 init >/dev/null 2>"$work/errors" 9>&- || grep -q 'already exists\|already initialized' "$work/errors" ||
  fail "$copy_to cannot be used: $(explain $? "$work/errors")"
copies 120 cat config --no-lock >/dev/null 2>"$work/errors" 9>&- || {
  why=$(explain $? "$work/errors")
  # An empty place may be that of a disk that is not mounted.
  case $why in
    "$LATE"*) ;;
    *) ! grep -q 'Is there a repository' "$work/errors" ||
      fail "The copies are not in $copy_to. If they are gone for good, begin anew: sudo $here/copy.sh begin" ;;
  esac
  fail "$copy_to cannot be used: $why"
}
# seconds NAME: when its data was saved.
## A name is `CLUSTER-HOST-20250131T120000Z-rREVISION-CHECKSUM.db`.
seconds() {
  to_number "$(date -u -d "$(printf '%s\n' "$1" | sed 's/.*-\(....\)\(..\)\(..\)T\(..\)\(..\)\(..\)Z-r.*/\1-\2-\3 \4:\5:\6/')" +%s)"
}
# reads_back SECONDS NAME: the copy has the SHA-256 that save.sh put into the snapshot's name.
reads_back() {
  sum=$(copies "$1" dump --no-lock --tag @TAG@ --path "/$2" latest "/$2" 2>"$work/errors" 9>&- | sha256sum | cut -c 1-12)
  [ "${2##*-}" = "$sum.db" ]
}
. ./remove-stale-locks.sh
postpone() { report ok 'The first copy follows within two hours.'; exit "$status"; }

list_copies "$work" >"$work/names" 9>&- || fail "$copy_to cannot be read: $(explain $? "$work/errors")"
## `last` is the newest copy in the repository whose date is not in the future.
last=$(awk -F - -v future="$(date -u -d "@$future" +%Y%m%dT%H%M%SZ)" '$(NF - 2) <= future' "$work/names" | tail -n 1)
## `own` is the name of this host's latest snapshot. `patience` is the time limit for reading a copy back, in seconds.
own=${file##*/} patience=43200
[ "$how" != begin ] || patience=120
## No new copy is needed if this host has no snapshot, if its snapshot is copied already, or if no copy is due.
if [ -n "$last" ] && { [ "$saved" = 0 ] || [ "$last" = "$own" ] || { [ "$how" != now ] && ! is_due "$(seconds "$last")"; }; }; then
  # The run that made it may have ended before it could check it.
  if [ "$last" = "$name" ] || reads_back $patience "$last"; then
    name=$last newest=$(seconds "$last")
    report ok "$name is the newest copy."
    exit "$status"
  fi
fi
[ "$saved" != 0 ] || postpone
## The setup copies at most 16 MiB itself, and leaves a larger snapshot to the timer.
[ "$how" != begin ] || [ "$(stat -c %s -- "$file")" -le 16777216 ] || postpone

has_unlocked=
! remove_stale_locks 9>&- || has_unlocked=yes
copies 43200 backup --quiet --json --tag @TAG@ --tag "$own" --stdin --stdin-filename "$own" <"$file" >"$work/summary" 2>"$work/errors" 9>&- || {
  why=$(explain $? "$work/errors")
  [ "$how" != begin ] || ! grep -q 'already locked' "$work/errors" || postpone
  fail "The copy to $copy_to failed: $why"
}
reads_back 43200 "$own" || {
  why=$(explain 1 "$work/errors")
  # Else it would be offered for a restore, and push out a good one.
  id=$(sed -n 's/.*"snapshot_id":"\([0-9a-f]*\)".*/\1/p' "$work/summary")
  [ -z "$id" ] || copies 120 forget "$id" >/dev/null 2>&1 9>&-
  fail "The copy in $copy_to could not be read back: ${why:-its checksum is not that of $file}"
}
name=$own newest=$(seconds "$own")
. ../schedule/list-lasting.sh
## Each copy has its name as a tag.
set --
for lasting in $({ grep -vxF -e "$own" "$work/names"; printf '%s\n' "$own"; } | list_lasting); do set -- "$@" --keep-tag "$lasting"; done
# While another host is copying, the next copy deletes the old ones. Also after an unlock: that host may have begun just before it.
# restic sorts by date, so the tag protects the new copy if the clock is behind.
[ -n "$has_unlocked" ] ||
  copies 43200 forget --quiet --tag @TAG@ --group-by '' --keep-last "$copy_keep" --keep-tag "$own" "$@" --prune --max-unused 50% \
    >/dev/null 2>"$work/errors" 9>&- ||
  grep -q 'already locked' "$work/errors" || fail "Old copies in $copy_to could not be deleted: $(explain $? "$work/errors")"
report ok "Copied $own."
exit "$status"
