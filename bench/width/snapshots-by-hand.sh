#!/bin/bash
# The baselines of a snapshot. Each leaves by-hand.db.
#   snapshots-by-hand.sh save ETCDCTL…      saves and restores it
#   snapshots-by-hand.sh compare ETCDCTL…   also starts the restored member, and compares its checksum with the cluster's
#   snapshots-by-hand.sh kit ETCDCTL…       saves and restores it, then encrypts it with the profile and the keys
set -euo pipefail
task=$1
shift
work=$(mktemp -d -p /var/tmp)
member=
trap '[ -z "$member" ] || kill -KILL "$member"; rm -rf "$work"' EXIT
read_hash() { "$@" --command-timeout 60s endpoint hashkv -w json | grep -o '"hash":[0-9]*'; }

[ "$task" != compare ] || expected=$(read_hash "$@")
"$@" snapshot save by-hand.db
etcdutl snapshot restore by-hand.db --data-dir "$work/data"

case $task in
  compare)
    cd "$work"
    etcd --data-dir data --heartbeat-interval 10 --election-timeout 100 --listen-peer-urls unix://peer:1 \
      --listen-client-urls unix://client:1 --advertise-client-urls unix://client:1 2>log &
    member=$!
    until [ -S client:1 ]; do kill -0 "$member" && sleep 0.01 || exit; done
    [ "$(read_hash etcdctl --endpoints unix://client:1)" = "$expected" ]
    ;;
  kit)
    # age reads a passphrase only from a terminal.
    printf '%s\n' "$ETCD_WIZARD_PASSPHRASE" "$ETCD_WIZARD_PASSPHRASE" |
      script -qec 'tar -c .config/etcd-wizard .local/state/etcd-wizard by-hand.db | age -p -o by-hand.age' /dev/null
    sync by-hand.age
    ;;
esac
