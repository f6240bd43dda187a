/** Makes a member's data from a snapshot, and exchanges it for the present data. */
import { ENTER } from './enter.ts';
import { FIND_TOOLS } from './etcd-tools.ts';

/**
 * $1 folder, $2 token, $3 SHA-256 of the snapshot, $4 its size in kB, $5 the data directory, then flags of etcd's tool. The snapshot comes on standard input.
 * The file `ready` with the token shows that the data is complete.
 */
export const RESTORE_DATA = `set -u
LC_ALL=C; export LC_ALL
${FIND_TOOLS}
work=$1 token=$2 sum=$3 size=$4 data=$5
shift 5
away() { cd -P .. && rm -rf -- "./\${work##*/}"; }
fail() { printf '%s\\n' "@! $1" >&2; [ -z "$made" ] || away; exit 70; }
made=
${ENTER}enter_or_create "\${work%/*}" 022 && rm -rf -- "./\${work##*/}" && fresh "\${work##*/}" || exit 70
made=yes
trap 'away; exit 143' HUP INT TERM PIPE
umask 077
there=$(free .)
# The file, the data that is made from it, and its new log.
needed=$((size * 2 + 131072))
[ "\${there:-0}" -gt "$needed" ] || fail "$((needed / 1024)) MiB are needed in \${work%/*} beside the present data, and $((\${there:-0} / 1024)) MiB are free"
find_tools "$data" || fail "$missing"
mkdir box && cat >box/file.db || fail 'the snapshot could not be stored'
is=$(sha256sum <box/file.db); [ "\${is%% *}" = "$sum" ] || fail 'the snapshot did not arrive whole'
give box
(cd box && plain "$restore" snapshot restore file.db --data-dir data "$@" 2>&1) || fail 'etcd could not restore it'
mv -- box/data . && rm -rf box
[ -d data/member/wal ] || fail 'etcd made no data from it'
sync
printf '%s\\n' "$token" >ready && sync`;

/** $1 the folder of the new data, $2 the data directory, $3 the folder of the log if it lies apart. Both may exist, but empty. */
export const PLACE_DATA = `set -u
work=$1 data=$2 log=$3
fail() { printf '%s\\n' "@! $1" >&2; exit 70; }
${ENTER}[ -d "$work" ] && enter "$work" && [ -O . ] && [ -e ready ] || fail 'the new data is not there'
# Of this folder from here on, also if its name leads elsewhere.
exec 4<.
new=/proc/self/fd/4
for folder in "$data" \${log:+"$log"}; do
  enter_or_create "$folder" 077 || fail "$folder cannot be made"
  [ ! -e member ] || fail "$folder is not empty"
  chown -h etcd:etcd . || fail 'the owner cannot be set'
done
chown -hR etcd:etcd "$new/data" || fail 'the owner cannot be set'
# Interrupted from here on, the data is made again.
rm -- "$new/ready"
if [ -n "$log" ]; then
  enter "$log"
  mv -- "$new/data/member/wal"/* . && rmdir -- "$new/data/member/wal" || fail "$log cannot be written to"
fi
enter "$data"
mv -- "$new/data/member" . || fail "$data cannot be written to"
enter "\${work%/*}"
rm -rf -- "./\${work##*/}"
sync`;
