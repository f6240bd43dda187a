## Moves the data that restore-data.sh has prepared into the data directory, while the member is stopped.
## $1 the folder of the new data, $2 the data directory, $3 the folder of the write-ahead log if that is a separate one. $2 and
## $3 may exist, but must have no member's data. $4 the owner of the data, by default etcd:etcd.
set -u
work=$1 data=$2 log=$3 owner=${4:-etcd:etcd}
## "@!" marks the error line for the caller.
fail() { printf '%s\n' "@! $1" >&2; exit 70; }
## `enter FOLDER` is a cd that refuses the links of other accounts. `enter_or_create FOLDER UMASK` also creates it.
. ../../../hosts/scripts/enter.sh
## The folder must belong to this user, and have the file `ready`, which marks a complete restore.
[ -d "$work" ] && enter "$work" && [ -O . ] && [ -e ready ] || fail 'the new data is not there'
# Of this folder from here on, also if its name leads elsewhere.
## The folder is held open, and `new` refers to it, so that replacing its path with a link has no effect.
exec 4<.
new=/proc/self/fd/4
for folder in "$data" ${log:+"$log"}; do
  enter_or_create "$folder" 077 || fail "$folder cannot be made"
  [ ! -e member ] || fail "$folder is not empty"
  chown -h -- "$owner" . || fail 'the owner cannot be set'
done
# The token arrives with the data, and shows a later run that this host is done.
cat <"$new/ready" >"$new/mark" && mv -T -- "$new/mark" "$new/data/member/restored" || fail 'the new data cannot be marked'
chown -hR -- "$owner" "$new/data" || fail 'the owner cannot be set'
# Interrupted from here on, the data is made again.
## Without `ready`, the next run restores the snapshot again instead of using data that is half moved.
rm -- "$new/ready"
if [ -n "$log" ]; then
  enter "$log"
  mv -- "$new/data/member/wal"/* . && rmdir -- "$new/data/member/wal" || fail "$log cannot be written to"
fi
enter "$data"
mv -- "$new/data/member" . || fail "$data cannot be written to"
enter "${work%/*}"
rm -rf -- "./${work##*/}"
## The configuration, which marks the swap as done, follows only once the data is on the disk.
sync -f -- "$data" ${log:+"$log"} 2>/dev/null || sync
