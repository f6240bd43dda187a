## Functions that run etcd on a copy of a member's data, in the subfolder `box` of the current folder.
## With --force-new-cluster, etcd applies every entry that its log marks as committed, and needs no other member. It has no
## network, and only root of this machine can reach it.
##
## It needs `fail MESSAGE`, and `enter` of enter.sh, which changes to a folder without following other accounts' links.
## find-tools.sh sets `etcd`, `etcdctl` and `restore`, and has `give`, which hands files to the account that runs them.
## read-login.sh sets `certificate` and `key`: one pair that serves as the server's, the client's and the CA's.
## `member` is the process ID of the temporary etcd while it runs.
member=

# copy_data DATA WAL: only reads the original. WAL is empty if the log is in DATA.
copy_data() {
  mkdir -p box/data/member/snap box/data/member/wal || return
  # A member that runs without a quorum writes little, but a database that changes meanwhile is no copy.
  for _ in 1 2 3; do
    (enter "$1/member/snap" >&2 && tar -cf - .) | tar -xof - -C box/data/member/snap &&
      copy_log "${2:-$1/member/wal}" &&
      cmp -s "$1/member/snap/db" box/data/member/snap/db && return
    sleep 1
  done 2>log
  return 1
}

has_log() (set +f && set -- "$1"/*.wal && [ -e "$1" ])
copy_log() { ! has_log "$1" || (enter "$1" >&2 && set +f && tar -cf - ./*.wal) | tar -xof - -C box/data/member/wal; }

# Only the programs work in this folder.
## `within` runs a program in `box`, with a clean environment (`plain` of find-tools.sh). `ask` runs etcdctl against the
## temporary etcd. `client:1` and `peer:1` are the names of Unix sockets in `box`.
within() { (cd box && plain "$@"); }
ask() { within "$etcdctl" --endpoints unixs://client:1 --cert root.pem --key root-key.pem --insecure-skip-tls-verify "$@"; }

# restore_database: makes the data, with a new log, from the bare database box/file.db.
restore_database() {
  within "$restore" snapshot restore file.db --skip-hash-check --data-dir data --initial-cluster default=unix://peer:1 \
    --initial-advertise-peer-urls unix://peer:1 >log 2>&1
}

# explain_exit: prints why etcd has ended, from its exit status $1 and its output.
explain_exit() {
  if [ "$1" -eq 137 ]; then echo 'etcd was killed, probably for lack of memory'; return; fi
  grep -m 1 -E '"level":"(fatal|panic)"|^(panic|fatal error): | C \| ' log || printf 'etcd exited with status %s\n' "$1"
}

# start_member NAME: returns 1 if etcd cannot use the data, with the reason in $problem.
start_member() {
  # Another account wrote these files, and etcd would follow a link.
  [ -z "$(find box/data ! -type d ! -type f)" ] || fail 'its data directory contains links or special files'
  printf '%s\n' "$certificate" >box/root.pem && printf '%s\n' "$key" >box/root-key.pem && give box || fail 'its copy could not be stored'
  problem='no log files were found; if they are on another disk, mount it'
  has_log box/data/member/wal || return 1
  # Its log names the other members, and it would dial them.
  ## `alone` is a command prefix that takes the network away. If the programs run under a temporary account (`as` is
  ## set), `isolated` asks `plain` for that instead.
  alone='' isolated=yes
  [ -n "$as" ] || ! unshare -n true 2>/dev/null || alone='unshare -n'
  ## `launch=exec` makes `plain` replace the subshell, so that `member` is the ID of etcd itself. The quota is 64 GiB.
  # shellcheck disable=SC2209 # The variable holds the word.
  (cd box && launch=exec && plain $alone "$etcd" --name "$1" --data-dir data --force-new-cluster --quota-backend-bytes 68719476736 \
    --listen-client-urls unixs://client:1 --advertise-client-urls unixs://client:1 --listen-peer-urls unix://peer:1 \
    --cert-file root.pem --key-file root-key.pem --trusted-ca-file root.pem --client-cert-auth) >log 2>&1 </dev/null &
  member=$!
  # A read that needs a leader also waits for the log. Half an hour is enough for gigabytes on an SD card.
  deadline=$(($(date +%s) + 1800))
  problem='etcd did not finish reading the log in 30 minutes'
  until ask get etcd-wizard >/dev/null 2>&1; do
    if ! kill -0 "$member" 2>/dev/null; then
      wait "$member"
      problem=$(explain_exit "$?") member=
      return 1
    fi
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 1
  done
  # If the log has lost entries that the database has, etcd 3.4 and 3.5 start, but skip as many new ones.
  # Revoking lease 0, which cannot exist, goes through the log and changes nothing.
  for _ in 1 2 3; do
    ask lease revoke 0 2>&1 | grep -qE 'deadline exceeded|timed out' || return 0
  done
  problem='etcd accepted no writes, as when the end of the log is lost'
  return 1
}

# stop_member SIGNAL
stop_member() {
  [ -z "$member" ] || { kill "-$1" "$member"; wait "$member"; } 2>/dev/null
  member=
}
