## Restores the snapshot on standard input into a temporary member, and prints `hash REVISION JSON` for each revision that it has.
## $1 the folder to work in, $2 the real member's data directory, then the revisions. 0 stands for the latest, and comes first.
## The temporary member listens only on sockets in its own folder, which is deleted at the end.
##
## With authentication on, etcd reports checksums only to its user root. So the member trusts one self-signed certificate with
## that name, which is also its server certificate.
set -u
umask 077
LC_ALL=C; export LC_ALL
. ../../../hosts/scripts/find-tools.sh
## `member` is the process ID of the temporary etcd. `certificate` and `key` come from read-login.sh.
## find-tools.sh provides `plain` (run with a clean environment), `give` (hand files to the account that runs the
## programs) and `free` (free kB). A failure prints `@! REASON`, and exits with 70.
root=$1 data=$2 work=.etcd-wizard-check.$$ member=; shift 2
clean() {
  [ -z "$member" ] || { kill -KILL "$member"; wait "$member"; } 2>/dev/null
  cd -P .. && rm -rf -- "./$work"
}
fail() {
  printf '%s\n' "@! $1"
  [ ! -s log ] || tail -n 5 log >&2
  # On a full disk nothing could be logged.
  there=$(free .); [ "${there:-0}" -ge 1024 ] || echo 'No space left on device' >&2
  exit 70
}
## `fail_with STATUS REASON` exits with 75 instead if the program was killed, which says nothing about the snapshot.
fail_with() { [ "$1" -ne 137 ] || exit 75; fail "$2"; }
# If memory runs out, the kernel ends these programs before any other.
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
## enter.sh provides `enter` (change to a folder without following links of other accounts) and `fresh` (create a
## private folder, and change to it).
. ../../../hosts/scripts/enter.sh
enter "$root"
# Leftovers of a power cut.
## A work folder's name ends with the ID of its process. It is removed if that process is gone.
for left in ./.etcd-wizard-check.*; do
  if [ -d "$left" ] && [ ! -h "$left" ] && [ ! -d "/proc/${left##*.}" ]; then rm -rf -- "$left"; fi
done
fresh "$work"
trap clean EXIT
trap 'exit 143' HUP INT TERM PIPE
## `find_tools` sets `etcd`, `etcdctl` and `restore` to the programs. If it fails, `missing` has advice for the user.
find_tools "$data" || fail "$missing"
mkdir box && cat >box/file.db 2>log && printf '%s\n' "$certificate" >box/root.pem &&
  printf '%s\n' "$key" >box/root-key.pem && give box || fail 'the snapshot could not be stored there'
## `idle` is a command prefix for the lowest priority, so that the real member is not slowed down.
idle='nice -n 19'
! command -v ionice >/dev/null || idle="$idle ionice -c 3"
# Only the programs work in this folder.
within() { (cd box && plain "$@"); }
within $idle "$restore" snapshot restore file.db --data-dir data >log 2>&1 || fail_with $? 'etcd could not restore it'
rm box/file.db
## `launch=exec` makes `plain` replace the subshell with etcd, so that $! is the process ID of etcd itself.
# The address of a socket: a host and a port as its name, in this folder.
# In the place of the shell that starts it, so that its process is known.
## With the default timing, even a lone member takes up to a second to elect itself.
# shellcheck disable=SC2209 # The variable holds the word.
(cd box && launch=exec && plain $idle "$etcd" --data-dir data --listen-client-urls unixs://client:1 \
  --advertise-client-urls unixs://client:1 --listen-peer-urls unix://peer:1 --heartbeat-interval 10 --election-timeout 100 \
  --cert-file root.pem --key-file root-key.pem --trusted-ca-file root.pem --client-cert-auth) >log 2>&1 </dev/null &
member=$!
ask() { within "$etcdctl" --endpoints unixs://client:1 --cert root.pem --key root-key.pem --insecure-skip-tls-verify "$@"; }
## `need_member REASON` fails if the member has ended.
need_member() { kill -0 "$member" 2>/dev/null || { wait "$member"; ended=$? member=; fail_with "$ended" "$1"; }; }
## Once the socket exists, etcdctl waits on it. Before that, it would pause for a second. Not every sleep takes fractions.
until [ -S box/client:1 ] && ask endpoint status >/dev/null 2>&1; do
  need_member 'the restored member did not start'
  sleep 0.05 2>/dev/null || sleep 1
done
## Each checksum reads all data, so the latest revision is not asked for again by its number.
latest=
for revision in "$@"; do
  case $latest in *"\"revision\":$revision,"*) continue ;; esac
  said=$(ask --command-timeout 600s endpoint hashkv --rev "$revision" -w json) || {
    need_member 'the restored member stopped'
    continue
  }
  printf '%s\n' "hash $revision $said"
  [ "$revision" != 0 ] || latest=$said
done
exit 0
