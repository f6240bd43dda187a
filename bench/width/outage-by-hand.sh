#!/bin/bash
# The outage's baselines. Each logs in to all hosts beforehand, prepares what it can, and skips every check.
#   outage-by-hand.sh SSH_CONFIG restore SNAPSHOT NAME=ADDRESS…
#   outage-by-hand.sh SSH_CONFIG rescue NAME=ADDRESS
#   outage-by-hand.sh SSH_CONFIG restart ADDRESS [RELEASE]     RELEASE is an unpacked folder to switch to
set -euo pipefail
config=$1 task=$2
shift 2
sockets=$(mktemp -d)
close() { for socket in "$sockets"/*; do ssh -F "$config" -qS "$socket" -O exit host; done; rm -rf "$sockets"; }
trap close EXIT
on() { ssh -F "$config" -o ControlMaster=auto -o ControlPersist=60 -S "$sockets/%h" "$1" "sudo sh -ec '$2'"; }

# Runs a function for each NAME=ADDRESS in parallel.
for_all() {
  local work=$1 pids=()
  shift
  for host; do "$work" "${host%=*}" "${host#*=}" & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid"; done
}

data=/var/lib/etcd/homelab
# An administrator's unit has no start check. While this file exists, the check does not ask the other members.
skip_check='touch /run/etcd-wizard.lock'
restore_check='rm /run/etcd-wizard.lock'
# A killed member neither waits for its clients nor hands over the leadership.
kill='systemctl kill -s KILL etcd; systemctl stop etcd'
swap="$kill; mv $data $data.old; mv $data.new $data; systemctl start etcd; $restore_check; rm -r $data.old"
# With DURABLE set, a member stays disabled until its new data is on the disk, so that it survives a power cut.
[ -z "${DURABLE-}" ] || swap="systemctl disable -q --no-reload etcd; $kill; mv $data $data.old; mv $data.new $data; sync -f $data
  systemctl enable -q --now etcd; $restore_check; rm -r $data.old"
token=by-hand-$RANDOM

# Arguments: the name, the address, then the file and further flags.
format_restore() {
  echo "etcdutl snapshot restore ${*:3} --data-dir $data.new --name $1 --initial-cluster $members \
    --initial-cluster-token $token --initial-advertise-peer-urls https://$2:2380 \
    --bump-revision 1000000000 --mark-compacted >/dev/null 2>&1; chown -R etcd: $data.new; $skip_check"
}
list_members() { printf '%s\n' "$@" | sed 's|=\(.*\)|=https://\1:2380|' | paste -sd,; }

case $task in
  restore)
    snapshot=$1
    shift
    members=$(list_members "$@")
    prepare() { on "$2" "cat >/var/tmp/file.db; $(format_restore "$1" "$2" /var/tmp/file.db); sync" <"$snapshot"; }
    exchange() { on "$2" "$swap"; }
    for_all prepare "$@"
    for_all exchange "$@"
    ;;
  rescue)
    members=$(list_members "$1")
    # Without a quorum, the survivor's database does not change.
    on "${1#*=}" "$(format_restore "${1%=*}" "${1#*=}" $data/member/snap/db --skip-hash-check); $swap"
    ;;
  restart)
    # A leader hands over by itself when it stops.
    on "$1" "${2:+ln -sfn $2 /usr/local/lib/etcd-wizard/current;} $skip_check; systemctl restart etcd; $restore_check"
    ;;
esac
