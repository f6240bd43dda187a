#!/bin/sh
# shellcheck disable=SC2154 # Variables come from the file `settings`.
# Written by etcd-wizard. Saves the data of this host's member when it is time. A snapshot gets its name once it is verified, and only
# then are the oldest ones deleted, unless it cannot be written beside them. To save one at once: sudo @SNAPSHOTS_FOLDER@/save.sh now
set -u
@FIXED_PATH@
umask 077
LC_ALL=C; export LC_ALL
cd @SNAPSHOTS_FOLDER@ || exit 1
## `state` is the folder of this script and of its result file.
state=$PWD
## Sets `folder` and `prefix` (of the snapshots), `every`, `offset`, `keep`, and the member's `data` directory,
## `endpoint`, `ca`, `cert` and `key`.
. ./settings
. ../../../hosts/scripts/enter.sh
. ../../../hosts/scripts/find-tools.sh
. ../../../hosts/scripts/replace-file.sh
. ./disk-guard.sh
## From find-tools.sh: `find_tools` sets $etcdctl, $restore (reads snapshot files), $as (not empty if they run under another
## account) or $missing (the error). `plain` runs them, `give` hands a folder to their account, and `free` prints free kB.
## $how: `first` during setup, `now` by hand, empty from the timer. $work: the temporary folder. $unread: why etcd cannot read the
## new snapshot. $saved, $bytes, $file: time, size and path of the newest good snapshot, read from the result file `last`.
## $said always holds the output of the latest command. $is_new: not empty until a run has succeeded since the setup.
## $pruned and $pruned_count: the names and the number of the snapshots that this run has deleted early.
how=${1-} work= unread= saved= bytes= file= said= is_new= pruned= pruned_count=0
{ { read -r said _ && read -r _ saved bytes file; } <last; } 2>/dev/null
[ "$how" != first ] && [ "$said" != unready ] || is_new=yes
has_disk=yes
find_disk "$folder" || has_disk=
## The setup keeps the `saved` line. It counts only while this same folder is missing.
[ -z "$is_new" ] || { [ "${file%/*}" = "$folder" ] && { [ -z "$has_disk" ] || [ ! -d "$folder" ]; }; } || file=
if [ -z "$file" ] && [ -n "$has_disk" ]; then
  # Set up again: the names, which only this script gives, sort by time.
  ## Without a result file, earlier snapshots may still exist. The empty loop leaves the newest one in `file`.
  for file in "$folder/$prefix"-*T*Z-r*-*.db; do :; done
  if [ -f "$file" ]; then saved=$(stat -c %Y -- "$file") bytes=$(stat -c %s -- "$file"); else file=; fi
fi
trap '[ -z "$work" ] || { cd -P .. && rm -rf -- "./$work"; }' EXIT
trap 'exit 1' HUP INT TERM

# report STATE TEXT: for etcd-wizard and for the journal.
report() {
  set -- "$1" "${pruned:+Deleted early to make room: $pruned. }$2"
  {
    printf '%s %s %s\n' "$1" "$(date +%s)" "$2"
    [ -z "$file" ] || printf 'saved %s %s %s\n' "$saved" "$bytes" "$file"
    [ -z "$pruned" ] || printf 'pruned: %s\n' "$pruned_count"
  } | replace_file "$state/last" 644
  printf '%s\n' "$2" >&2
  [ -n "${INVOCATION_ID-}" ] || logger -t @SNAPSHOTS_UNIT@ -- "$2" 2>/dev/null
}
fail() { if [ -n "$is_new" ]; then report unready "$1"; else report failed "$1"; fi; exit 1; }
## The last error line of the program that `within` ran.
why() { grep . errors | tail -n 1 | cut -c 1-300; }
. ../../../hosts/scripts/is-busy.sh

[ -n "$how" ] || ! is_busy || exit 0
[ -n "$has_disk" ] || fail "The disk for $folder is not mounted at $disk"
if [ -z "$how" ] && [ "$said" = ok ]; then
  now=$(date +%s)
## Time is cut into periods of $every seconds, shifted by $offset. Nothing is due if this period already has a snapshot.
  [ ! -f "$file" ] || [ $(((now + offset) / every)) -ne $(((saved + offset) / every)) ] || exit 0
fi

# has_cron: something starts this script every hour.
. ../../../hosts/scripts/has-cron.sh
check_cron() { [ -z "$how" ] || has_cron || fail "No cron runs here, so nothing would be saved later. $(explain_cron)"; }
[ -z "$is_new" ] || check_cron

allow_writes "$folder"
# On the system's disk the folder is made only once: it may stand for a disk that was mounted by hand.
if { [ -n "$is_new" ] && [ -z "$file" ]; } || { [ "$disk" != / ] && [ "$disk_type" != tmpfs ] && [ ! -d "$folder" ]; }; then
  ## The subshell has a `fail` of its own, so that the reason is captured and reported only once.
  said=$(fail() { printf '%s\n' "$1"; exit 1; }; enter_or_create "$folder" 077 2>&1) || fail "$folder cannot be made: $said"
fi
[ -d "$folder" ] || fail "$folder is not there. Mount its disk, or make it again: sudo mkdir -p -m 700 $folder"
# Another account may own a parent folder, so its path is not used from here on.
enter "$folder"
[ "$(stat -c %a .)" = 700 ] || chmod 700 . 2>/dev/null
[ "$(stat -c %a .)" = 700 ] ||
  fail "Other users can read $folder, and snapshots have all secrets of the cluster. Use a file system with owners, such as ext4"
# On a network's disk root's files may belong to nobody, or to a number that only the server knows.
owner=$(stat -c %u .)
## 65534 is nobody. Any other owner is refused only if it is an account of this host.
case $owner in
  "$(id -u)" | 65534) ;;
  *)
    ! grep -q "^[^:]*:[^:]*:$owner:" /etc/passwd ||
      fail "$(stat -c %U .) can read $folder, and snapshots have all secrets of the cluster. Give it to root: sudo chown root: $folder" ;;
esac

# Leftovers of a power cut. Another run may be at work.
## A work folder's name ends with the ID of its process. If that is still this script, the other run does the work.
for left in "./.$prefix".*; do
  [ -d "$left" ] || continue
  case $({ tr '\0' ' ' <"/proc/${left##*.}/cmdline"; } 2>/dev/null) in *"${0##*/}"*) exit 0 ;; esac
  rm -rf -- "$left"
done
said=$(mkdir -- "./.$prefix.$$" 2>&1) && cd -P -- "./.$prefix.$$" || fail "$folder cannot be written to: $said"
work=.$prefix.$$

. ./list-lasting.sh
## prune KB ACTION: runs ACTION on the oldest snapshots, so that $keep remain besides the lasting ones. On etcd's disk it goes on
## until KB are free, but spares the latest. $room is the free kB; it is counted, because some file systems show freed space late.
prune() {
  goal=$1 action=$2
  day='[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]' time='[0-9][0-9][0-9][0-9][0-9][0-9]'
  set -- "../$prefix"-${day}T${time}Z-r*-*.db
  surplus=$(($# - keep))
  # If the clock is behind, the latest snapshot has the earliest date.
  latest=${file##*/}
  [ -f "../$latest" ] || for old; do latest=${old##*/}; done
  lasting=$({ printf '%s\n' "$@" | cut -c 4- | grep -vxF -e "$latest"; printf '%s\n' "$latest"; } | list_lasting)
  for old; do
    [ "$surplus" -gt 0 ] || { [ -n "$is_shared" ] && [ "$room" -lt "$goal" ]; } || break
    [ "${old##*/}" != "$latest" ] || continue
    case $lasting in
      *"${old##*/}"*) ;;
      *) freed=$(stat -c %s -- "$old") && "$action" "$old" && room=$((room + freed / 1024)) ;;
    esac
    surplus=$((surplus - 1))
  done
}
delete() {
  rm -f -- "$1" || return
  [ "$surplus" -gt 0 ] || pruned=${pruned:+$pruned, }${1##*/} pruned_count=$((pruned_count + 1))
}

## Tells `find_tools` that the programs must reach the running member, which rules out those from an image.
needs_network=yes
find_tools "${data-}" || fail "$missing"
mkdir box || fail "$folder cannot be written to"
if [ -n "$as" ]; then
  # The program's account cannot read the originals.
  cat "$ca" >box/ca && cat "$cert" >box/cert && cat "$key" >box/key && give box || fail "$folder cannot be written to"
  ca=ca cert=cert key=key
fi
idle='nice -n 19'
! command -v ionice >/dev/null || idle="$idle ionice -c 3"
# Only the programs work in this folder.
within() { (cd box && plain $idle "$@") 2>errors; }
ask() { within "$etcdctl" --endpoints "$endpoint" --cacert "$ca" --cert "$cert" --key "$key" "$@"; }
said=$(ask --command-timeout 60s endpoint status -w json) || fail "The member at $endpoint does not answer: $(why)"
size=$(printf '%s\n' "$said" | sed -n 's/.*"dbSize":\([0-9]*\).*/\1/p')
# A read with a majority: afterwards this member has every change that was acknowledged before.
ask --command-timeout 60s get etcd-wizard --keys-only >/dev/null || fail "The cluster does not answer: $(why)"
## Subvolumes of btrfs have one source, and datasets of ZFS one pool. A data directory that cannot be seen counts as shared.
pool() { df -Pk -- "$1" 2>/dev/null | sed -n '$ { s/ .*//; s|^\([^/][^/]*\)/.*|\1|; p; }'; }
is_shared=yes
[ ! -d "${data-}" ] || [ "$(stat -L -c %d -- "$data")" = "$(stat -c %d ..)" ] || [ "$(pool "$data")" = "$(pool ..)" ] || is_shared=
## In kB. $writing must be free while the file is written, and $reserve on etcd's disk after the run. Both are met if $needed are
## free before it.
writing=$((size / 1024 + 131072))
reserve=0 needed=$writing
if [ -n "$is_shared" ]; then
  # etcd stops when its disk is full. Its log takes 512 MiB, and a defragmentation the size of the database.
  reserve=$((size / 1024 + 524288))
  ## The new snapshot can replace the latest one, so only its growth counts.
  [ -f "../${file##*/}" ] && growth=$((size - bytes)) || growth=$size
  needed=$((reserve + (growth > 0 ? growth / 1024 : 0)))
fi
room=$(free ..)
room=${room:-0}
# Guard: nothing is deleted unless that makes enough room for the new snapshot. The subshell only counts.
(prune "$needed" :; [ "$room" -ge "$needed" ]) ||
  fail "$folder has $((room / 1024)) MiB free, and $((needed / 1024 + 1)) are needed. Free up space, or put the snapshots on another disk"
if [ "$how" = first ] && [ "$size" -gt 16777216 ]; then
  # All hosts are set up at once, and would keep the disks of all members busy.
  report ok 'The first snapshot follows within two hours.'
  exit 0
fi

[ "$room" -ge "$writing" ] || prune "$writing" delete
room=$((room - size / 1024))
stamp=$(date -u +%Y%m%dT%H%M%SZ) now=$(date +%s)
ask snapshot save db >/dev/null || fail "The member did not send its data: $(why)"
said=$(within "$restore" snapshot status db -w json) || unread=$(why)
mv -- box/db . && [ -f db ] && [ ! -h db ] && chown -h 0:0 db || fail 'The data did not arrive whole'
## etcd appends a SHA-256 of 32 bytes to the database, whose size is a multiple of 512.
size=$(($(wc -c <db)))
sum=$(head -c $((size - 32)) db | sha256sum)
[ $((size % 512)) -eq 32 ] && [ "${sum%% *}" = "$(tail -c 32 db | od -An -v -tx1 | tr -d ' \n')" ] ||
  fail 'The data did not arrive whole'
[ -z "$unread" ] || fail "etcd cannot read what was saved: $unread"
revision=$(printf '%s\n' "$said" | sed -n 's/.*"revision":\([0-9]*\).*/\1/p')
sum=$(sha256sum <db | cut -c 1-12)
name=$prefix-$stamp-r${revision:-0}-$sum.db
chmod 600 db && flush db && mv -- db "../$name" && flush .. || fail "$folder cannot be written to"
saved=$now bytes=$size file=$folder/$name
prune "$reserve" delete
check_cron
report ok "Saved revision ${revision:-0}."
