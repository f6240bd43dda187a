## Takes a snapshot from a copy of a member's data directory, for read-disk.ts.
##
## $1 the member's name, $2 its data directory, $3 the folder of its write-ahead log if that is a separate one, $4 the folder of
## etcd's programs if known, $5 the size in kB of an uploaded directory to use instead, then the folders that it may work in.
##
## Standard input has the certificate and key for read-login.sh. With $5, a tar archive of `member/` follows. Without $5, the
## line `send` follows if the snapshot is wanted.
## Standard output is the snapshot alone. Standard error has `@status JSON`, `@hash 0 JSON`, and on a failure `@! REASON`.
## The 0 is the revision that the hash was asked for, and means the latest.
## With `@without-log REASON`, the log was unusable, and the output is the database without a checksum.
## Exits: 72 there is no data, 73 there is no room for a copy.
##
## From lone-member.sh: `copy_data`, `start_member`, `stop_member`, `within` (runs a program in the subfolder `box`,
## which has the copy) and `ask` (runs etcdctl against the temporary etcd). From enter.sh: `enter` and `fresh`, which
## change to a folder and to a new one safely. From find-tools.sh: `free` (kB available in a folder) and `find_tools`,
## which sets `restore` to etcdutl or etcdctl, or else `missing` to advice for the user.
. ../file/read-login.sh
set -u
umask 077
LC_ALL=C; export LC_ALL
. ../../../hosts/scripts/find-tools.sh
. ../../../hosts/scripts/enter.sh
. ./lone-member.sh
name=$1 data=$2 wal=$3 programs=$4 uploaded=$5 work=.etcd-wizard-disk.$$; shift 5
# fail REASON [STATUS]
fail() {
  [ ! -s log ] || tail -n 3 log >&2
  printf '%s\n' "@! $1" >&2
  exit "${2:-70}"
}
# A power cut can damage the log and spare the database. A restored copy of it gets a new log.
log_problem=
## Replaces the copy with a restore of its database alone. `problem` is why `start_member` has failed.
drop_log() {
  stop_member KILL
  log_problem=$problem
  # etcd 3.4 does not replace the socket of a killed member.
  within sh -c 'mv data/member/snap/db file.db && rm -rf data client:1 peer:1' && restore_database
}
cd /
[ -n "$uploaded" ] || [ -f "$data/member/snap/db" ] || exit 72
find_tools "$data" || fail "$missing"
size=${uploaded:-$(du -skc -- "$data/member" ${wal:+"$wal"} | sed -n '$s/[^0-9].*//p')}
# The copy, the snapshot, and the next file of its log.
## Sizes are in kB. `root` becomes the first folder with enough free space (`there`).
needed=$((size * 2 + 131072)) root=
for folder in "$@"; do
  there=$(free "$folder")
  if [ -d "$folder" ] && [ -w "$folder" ] && [ "${there:-0}" -gt "$needed" ]; then root=$folder; break; fi
done
## After the shift above, $1 is the first of the folders.
[ -n "$root" ] || fail "a copy of its data needs $((needed / 1024)) MiB free in $1" 73
enter "$root"
# Leftovers of a power cut.
## A work folder's name ends with the ID of its process. It is removed if that process is gone.
for left in ./.etcd-wizard-disk.*; do
  if [ -d "$left" ] && [ ! -h "$left" ] && [ ! -d "/proc/${left##*.}" ]; then rm -rf -- "$left"; fi
done
fresh "$work"
trap 'stop_member KILL; cd -P .. && rm -rf -- "./$work"' EXIT
trap 'exit 143' HUP INT TERM PIPE
if [ -n "$uploaded" ]; then mkdir -p box/data && tar -xof - -C box/data 2>log || fail 'the data did not arrive whole'
else copy_data "$data" "$wal" || fail 'its data could not be copied, or keeps changing'; fi
start_member "$name" || { drop_log && start_member "$name"; } || fail 'etcd could not start on a copy of its data'
status=$(ask endpoint status -w json) || fail 'etcd could not start on a copy of its data'
printf '%s\n' "@status $status" >&2
[ -n "$uploaded" ] || { read -r answer && [ "$answer" = send ]; } || exit 0
if [ -n "$log_problem" ]; then
  # Unlike the restored copy, the database has the member list that identifies its cluster.
  printf '%s\n' "@without-log $log_problem" >&2
else
  said=$(ask --command-timeout 600s endpoint hashkv -w json) && printf '%s\n' "@hash 0 $said" >&2
  ask --command-timeout 3h snapshot save file.db >log 2>&1
fi && [ ! -h box/file.db ] || fail 'etcd could not save a snapshot of it'
cat box/file.db
