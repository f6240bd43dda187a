## Changes the users of a small database in a temporary etcd, for set-users.ts.
## $1 the folder to work in, which is deleted at the end, $2 the member's data directory. The further arguments are commands
## of etcdctl, each as the number of its words and then the words.
##
## Standard input has the certificate and key for read-login.sh, then a line with the password for each `user passwd`, an empty
## line, and the database. Standard output is the changed database alone. A failure prints `@! REASON`.
. ../file/read-login.sh
passwords=$(read_pem)
set -u
umask 077
LC_ALL=C; export LC_ALL
. ../../../hosts/scripts/find-tools.sh
. ../../../hosts/scripts/enter.sh
. ../disk/lone-member.sh
work=$1 data=$2 made=
shift 2
fail() {
  [ -z "$made" ] || [ ! -s log ] || tail -n 3 log >&2
  printf '%s\n' "@! $1" >&2
  exit 70
}
enter_or_create "${work%/*}" 022 && rm -rf -- "./${work##*/}" && fresh "${work##*/}" || exit 70
made=yes
trap 'stop_member KILL; cd -P .. && rm -rf -- "./${work##*/}"' EXIT
trap 'exit 143' HUP INT TERM PIPE
# An etcd on a pod's host may be any release, so it comes last.
find_tools "$data" || { only_pod=; find_tools "$data"; } || fail "$missing"
mkdir box && cat >box/file.db && give box || fail 'the users could not be stored'
restore_database || fail 'etcd could not read them'
start_member default || fail "$problem"
ask_first() {
  count=$1 total=$(($# - 1))
  shift
  for word; do
    [ "$#" -lt $((total + count)) ] || break
    set -- "$@" "$word"
  done
  shift "$total"
  ask --command-timeout 60s "$@"
}
## printf is built into the shell, so no process has a password as an argument.
printf '%s\n' "$passwords" | while [ "$#" -gt 0 ]; do
  password=
  [ "$2 $3" != 'user passwd' ] || IFS= read -r password
  printf '%s\n' "$password" | ask_first "$@" >log 2>&1 || exit 1
  shift $(($1 + 1))
done || fail 'etcd refused a change'
ask snapshot save users.db >log 2>&1 && [ ! -h box/users.db ] || fail 'etcd could not save them'
cat box/users.db
