## $1 manifest, $2 its waiting place, $3 data directory, $4 seconds. The host sees processes of containers. Exits: 71 no manifest, 72 etcd keeps ending, 73 start timed out, 74 stop timed out.
set -u
manifest=$1 waiting=$2 argument="--data-dir=$3" limit=$4
folder=${manifest%/*}
. ../find-member.sh
began=$(date +%s)
late() { [ $(($(date +%s) - began)) -ge "$limit" ]; }
# A waiting manifest is newer than the active one.
out() {
  [ -e "$manifest" ] || return 0
  # The member of another tool has no waiting place yet.
  # shellcheck disable=SC2174 # Only the last folder has to be private.
  mkdir -p -m 700 -- "${waiting%/*}"
  if [ -e "$waiting" ]; then rm -f -- "$manifest"; else mv -f -- "$manifest" "$waiting"; fi || exit 70
  while [ -n "$(member)" ]; do
    ! late || exit 74
    echo 'the kubelet stops etcd'
    sleep 1
  done
}
