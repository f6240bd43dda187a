#!/bin/bash
# The baselines of ./upkeep.ts and ./renewal.ts: what an administrator would type, with the CA in the wizard's state folder.
#   upkeep-by-hand.sh JOB SSH_CONFIG "ADDRESS…" ARGUMENT ETCDCTL…
set -euo pipefail
job=$1 config=$2 argument=$4
read -ra addresses <<<"$3"
etcdctl=("${@:5}")
state=$XDG_STATE_HOME/etcd-wizard/homelab
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

as_root() { ssh -F "$config" "$1" "sudo sh -ec '$2'"; }
wait_until() { until "$@" >/dev/null 2>&1; do [ "$SECONDS" -lt 280 ] && sleep 0.1 || exit; done; }
wait_for_health() { wait_until "${etcdctl[@]}" endpoint health --cluster; }
on_all() {
  local pids=() address pid
  for address in "${addresses[@]}"; do "$1" "$address" & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid"; done
}

# Arguments: the file without its ending, the CA, the common name, the hosts.
issue() {
  [ -e "$work/ca.json" ] ||
    echo '{"signing": {"default": {"expiry": "43800h", "usages": ["signing", "server auth", "client auth"]}}}' >"$work/ca.json"
  echo "{\"CN\": \"$3\", \"key\": {\"algo\": \"ecdsa\", \"size\": 256}}" |
    cfssl gencert -loglevel=5 -ca="$state/$2.pem" -ca-key="$state/$2-key.pem" -config="$work/ca.json" -hostname="${4-}" - |
    cfssljson -bare "$1"
}

# Puts a member's certificates into a folder named after its address.
issue_member() {
  local name=pi${1: -1}
  mkdir "$work/$1"
  issue "$work/$1/server" ca "$name" "$name,$1,localhost,127.0.0.1"
  issue "$work/$1/peer" peer-ca "$name" "$name,$1"
  issue "$work/$1/client" ca "$name"
}

send_certificates() {
  tar -c -C "$work/$1" --exclude='*.csr' . | as_root "$1" 'umask 077; folder=$(mktemp -d); cd "$folder"; tar -x
    for file in *; do cat "$file" >"/etc/etcd/ssl/$file"; done; rm -r "$folder"'
}

# `download` leaves the archive in the home, where a later job finds it.
download() {
  curl -fsS -o etcd.tar.gz "$argument"
  curl -fsS "${argument%/*}/SHA256SUMS" | grep -q "^$(sha256sum etcd.tar.gz | cut -d' ' -f1) "
}
unpack() {
  as_root "$1" 'mkdir /opt/etcd; tar -xzo -C /opt/etcd --strip-components=1 --wildcards "*/etcd" "*/etcdctl" "*/etcdutl"' <etcd.tar.gz
}

case $job in
  # etcd 3.5 writes a Raft snapshot as soon as it starts with this count.
  snapshot-by-restart)
    for address in "${addresses[@]}"; do
      as_root "$address" 'systemctl set-environment ETCD_SNAPSHOT_COUNT=1; systemctl restart etcd
        systemctl unset-environment ETCD_SNAPSHOT_COUNT'
      wait_for_health
    done
    ;;
  # etcd 3.6 writes one after 10,000 entries.
  snapshot-by-requests)
    curl -fsS --parallel --parallel-max 250 --cacert root/ca.pem --cert root/root.pem --key root/root-key.pem -d '{}' \
      "https://${addresses[0]}:2379/v3/maintenance/alarm?[0-10000]" >/dev/null
    ;;
  # The argument is the URL of the archive.
  upgrade)
    download
    "${etcdctl[0]}" --endpoints "https://${addresses[0]}:2379" "${etcdctl[@]:3}" snapshot save "$work/before.db"
    "${etcdctl[0]%/*}/etcdutl" snapshot restore --data-dir "$work/test" "$work/before.db"
    on_all unpack
    for address in "${addresses[@]}"; do
      as_root "$address" 'ln -sf /opt/etcd/* /usr/local/bin/; systemctl restart etcd'
      wait_for_health
    done
    ;;
  # The argument is the new member's address.
  add)
    name=pi${argument: -1} first=${addresses[0]} files=$work/$argument
    unpack "$argument" & unpacking=$!
    issue_member "$argument"
    cp "$state/ca.pem" "$state/peer-ca.pem" "$files"
    as_root "$first" 'tar -cC /etc etcd/etcd.conf etcd/revoked.crl systemd/system/etcd.service' | tar -xC "$work"
    wait "$unpacking"
    "${etcdctl[@]}" member add "$name" --learner --peer-urls "https://$argument:2380" >"$work/added"
    sed -i "/^ETCD_INITIAL_CLUSTER\(_STATE\)\?=/d; s/$first/$argument/g" "$work/etcd/etcd.conf"
    grep ^ETCD_ "$work/added" >>"$work/etcd/etcd.conf"
    sed -i '/^ExecStartPre/d; s|^ExecStart=.*|ExecStart=/opt/etcd/etcd|' "$work/systemd/system/etcd.service"
    mv "$files" "$work/etcd/ssl"
    tar -cC "$work" etcd systemd/system/etcd.service | as_root "$argument" 'useradd --system etcd; tar -xC /etc
      chown -R etcd: /etc/etcd; install -d -o etcd -m 700 /var/lib/etcd/homelab; systemctl enable -q --now etcd'
    wait_until "${etcdctl[@]}" member promote "$(awk '/^Member/ { print $2 }' "$work/added")"
    wait_for_health
    ;;
  # The argument is the number of clients.
  renew)
    for address in "${addresses[@]}"; do issue_member "$address"; done
    for client in $(seq "$argument"); do issue "$work/app$client" ca "app$client"; done
    on_all send_certificates
    wait_for_health
    ;;
  *) exit 64 ;;
esac
