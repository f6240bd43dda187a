## Shared by the scripts that start, stop and show a static pod member. They find etcd among the host's processes, which
## include those of containers. Arguments: $1 the manifest, $2 where the manifest waits while the member is stopped, $3
## the data directory, $4 the timeout in seconds. Exit codes: 70 a command failed, 71 no manifest, 72 etcd keeps
## exiting, 73 the start timed out, 74 the stop timed out.
## $argument is what member() of find-member.sh recognizes the process by. late() is true once the timeout has passed.
set -u
manifest=$1 waiting=$2 argument="--data-dir=$3" limit=$4
folder=${manifest%/*}
. ../find-member.sh
. ./kubelet-flag.sh
began=$(date +%s)
elapsed() { printf '%s\n' $(($(date +%s) - began)); }
late() { [ "$(elapsed)" -ge "$limit" ]; }
# A kubelet that runs only etcd has no API server. Without kubectl, nothing is known about it.
is_api_down() {
  kubeconfig=$(kubelet_flag kubeconfig)
  [ -n "$kubeconfig" ] && command -v kubectl >/dev/null || return
  ! kubectl --kubeconfig "$kubeconfig" --request-timeout 3s get --raw /readyz </dev/null >/dev/null 2>&1
}
## `out` stops the member: it takes the manifest out of the kubelet's folder, and waits until etcd has exited.
## The manifest moves to `$waiting`. If a file is there already, that file stays and the active manifest is deleted.
# A waiting manifest is newer than the active one.
out() {
  # An interrupted run may have moved the manifest and left etcd running.
  [ -e "$manifest" ] || [ -e "$waiting" ] || return 0
  # The member of another tool has no waiting place yet.
  # shellcheck disable=SC2174 # Only the last folder has to be private.
  mkdir -p -m 700 -- "${waiting%/*}"
  if [ -e "$waiting" ]; then rm -f -- "$manifest"; else mv -f -- "$manifest" "$waiting"; fi || exit 70
  # etcd needs up to 7 seconds to close its clients' watches.
  has_ended_by 12 && return
  # A kubelet that has not reached its API server since its own start stops no pod. Once restarted, it does not start this one again.
  if is_api_down && [ -n "$(member)" ]; then
    systemctl restart kubelet.service || exit 70
    signal TERM
    has_ended_by $(($(elapsed) + 30)) || signal KILL
  fi
  has_ended_by "$limit" || exit 74
}
## Sends the signal $1 to the member's process.
signal() { kill -s "$1" "$(member)" 2>/dev/null; }
## Waits until etcd has exited. Fails at the timeout, or earlier at the deadline in its argument:
# $1 seconds since the script began.
has_ended_by() {
  while [ -n "$(member)" ]; do
    if late || [ "$(elapsed)" -ge "$1" ]; then return 1; fi
    echo 'the kubelet stops etcd'
    sleep 1
  done
}
