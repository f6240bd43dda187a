## Restores the snapshot on standard input into a new folder, while the member still runs. place-data.sh puts the result in place.
## $1 the folder, $2 the new cluster token, $3 the snapshot's SHA-256, $4 its size in kB, $5 the member's data directory, then
## the flags for `snapshot restore`. At the end it writes the token to the file `ready`, which shows that the data is complete.
set -u
LC_ALL=C; export LC_ALL
## From find-tools.sh: `find_tools` sets $restore to the program that restores, or $missing to the reason why there is none.
## `plain` runs a program under the account chosen for it, `give` hands a folder to that account, and `free` prints free kB.
. ../../../hosts/scripts/find-tools.sh
work=$1 token=$2 sum=$3 size=$4 data=$5
shift 5
## `away` deletes the new folder from inside. $made is set once it exists. "@!" marks the error line for the caller.
away() { cd -P .. && rm -rf -- "./${work##*/}"; }
fail() { printf '%s\n' "@! $1" >&2; [ -z "$made" ] || away; exit 70; }
made=
. ../../../hosts/scripts/enter.sh
## From enter.sh: enters the parent folder, creating it with umask 022. `fresh` creates a private folder and enters it.
enter_or_create "${work%/*}" 022 && rm -rf -- "./${work##*/}" && fresh "${work##*/}" || exit 70
made=yes
trap 'away; exit 143' HUP INT TERM PIPE
umask 077
## $there and $needed are in kB. 131072 kB are 128 MiB for the write-ahead log.
there=$(free .)
# The file, the data that is made from it, and its new log.
needed=$((size * 2 + 131072))
[ "${there:-0}" -gt "$needed" ] || fail "$((needed / 1024)) MiB are needed in ${work%/*} beside the present data, and $((${there:-0} / 1024)) MiB are free"
# An etcd on a pod's host may be any release, so it comes last.
find_tools "$data" || { only_pod=; find_tools "$data"; } || fail "$missing"
## `box` is the program's working folder.
mkdir box && cat >box/file.db || fail 'the snapshot could not be stored'
is=$(sha256sum <box/file.db); [ "${is%% *}" = "$sum" ] || fail 'the snapshot did not arrive whole'
give box
(cd box && plain "$restore" snapshot restore file.db --data-dir data "$@" 2>&1) || fail 'etcd could not restore it'
mv -- box/data . && rm -rf box
[ -d data/member/wal ] || fail 'etcd made no data from it'
sync
printf '%s\n' "$token" >ready && sync
