## Stores the snapshot on standard input among this host's backups, and prints its path.
## $1 the cluster's backup folder, $2 the snapshot's name, $3 its SHA-256, $4 its size in kB, $5 a folder beside the data.
set -u
umask 077
LC_ALL=C; export LC_ALL
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../../hosts/scripts/enter.sh
name=$2 sum=$3 size=$4
has_disk() (
. ../../../hosts/scripts/find-disk.sh
  find_disk "$1"
)
## Enters $folder if it is fit for the snapshot. Its owner is checked as in host-backups.sh, which has to read the file back.
enter_fit() {
  has_disk "$folder" || fail "the disk for $folder is not mounted"
  ## A chosen folder is never created: it may stand for a disk that is mounted by hand.
  [ -d "$folder" ] || [ "$folder" = "$default" ] || [ "$folder" = "$beside" ] || fail "$folder does not exist"
  enter_or_create "$folder" 077 || fail "$folder cannot be made"
. ./check-owner.sh
  chmod 700 . 2>/dev/null
  [ "$(stat -c %a .)" = 700 ] || fail "other users can read $folder"
  # Removes the leftover of a power cut. The run's lock on this host keeps other writers out.
  rm -f ./.arriving && true >./.arriving && rm ./.arriving || fail "$folder cannot be written to"
  ## etcd may share the disk. It needs room for a defragmentation, and 128 MiB for its log.
  needed=$((size * 2 + 131072))
  free=$(df -Pk . | { read -r _; read -r _ _ _ free _; printf '%s\n' "$free"; })
  [ "${free:-0}" -gt "$needed" ] || fail "$folder has $((${free:-0} / 1024)) MiB free, and $((needed / 1024 + 1)) are needed"
}
## A full or missing disk for backups must not block a rescue.
default=@DEFAULT@/${1##*/} beside=$5
for folder in "$1" "$default" "$beside"; do (enter_fit) 2>/dev/null && break; done
enter_fit
trap 'rm -f ./.arriving' EXIT
trap 'exit 143' HUP INT TERM PIPE
cat >./.arriving || fail "$folder cannot be written to"
is=$(sha256sum <./.arriving)
[ "${is%% *}" = "$sum" ] || fail 'the snapshot did not arrive whole'
{ sync ./.arriving || sync; } 2>/dev/null && mv -f ./.arriving "./$name" && { sync . || sync; } 2>/dev/null ||
  fail "$folder cannot be written to"
printf '%s\n' "$folder/$name"
