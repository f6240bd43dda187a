## Makes the new data from a copy of the member's own, in which all other members are removed. $1 its name, $2 its data directory, $3 the
## folder of its log if that lies apart, $4 the folder of etcd's programs if known, $5 the folder of the new data, $6 the token, $7 its peer
## URL. Input: the login of read-login.sh. The file `ready` with the token shows that the data is complete.
. ../file/read-login.sh
set -u
LC_ALL=C; export LC_ALL
. ../../../hosts/scripts/find-tools.sh
. ../../../hosts/scripts/enter.sh
. ../disk/lone-member.sh
name=$1 data=$2 wal=$3 programs=$4 work=$5 token=$6 url=$7 made=
away() { stop_member KILL; cd -P .. && rm -rf -- "./${work##*/}"; }
fail() {
  [ -z "$made" ] || { tail -n 3 log >&2; away; }
  printf '%s\n' "@! $1" >&2
  exit 70
}
# An interrupted run may have moved the data aside already. The names sort by time.
if [ ! -f "$data/member/snap/db" ]; then
  for each in "$2".before-*; do
    [ ! -f "$each/member/snap/db" ] || data=$each
  done
  [ -z "$wal" ] || [ ! -d "$wal${data#"$2"}" ] || wal=$wal${data#"$2"}
fi
enter_or_create "${work%/*}" 022 && rm -rf -- "./${work##*/}" && fresh "${work##*/}" || exit 70
made=yes
trap 'away; exit 143' HUP INT TERM PIPE
umask 077
: >log
find_tools "$2" || fail "$missing"
copy_data "$data" "$wal" || fail 'its data could not be copied, or keeps changing'
start_member "$name" || fail 'etcd could not start on a copy of its data'
id=$(ask member list) && ask member update "${id%%,*}" --peer-urls "$url" >log 2>&1 || fail 'etcd could not start on a copy of its data'
stop_member TERM
mv -- box/data . && rm -rf box log
sync
printf '%s\n' "$token" >ready && sync
