#!/bin/sh
# Written by etcd-wizard, which replaces this file when the cluster changes.
# Updates the control plane on this host. Each argument is a step that is safe to repeat:
#   endpoints  gives the API server and kubeadm etcd's current endpoints
#   restart    restarts the control plane and the kubelet
#   address    points kubectl, the kubelet, kube-proxy and kubeadm to the profile's shared address
@FIXED_PATH@
set -eu
umask 077
endpoints=@ENDPOINTS@
address=@ADDRESS@
backups=/var/backups/etcd-wizard/@CLUSTER@/$(date -u +%Y%m%dT%H%M%SZ)
manifest=manifests/kube-apiserver.yaml
cd /etc/kubernetes

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

read_flag() { sed -n "s/^ *- --$1=//p" "$manifest"; }

## ask ARGS: kubectl against `server`, which is this host's own API server.
ask() { kubectl --kubeconfig admin.conf --request-timeout 20s --server "https://$server" "$@"; }

retry() {
  deadline=$(($(date +%s) + 300))
  until "$@" >/dev/null 2>&1; do
    [ "$(date +%s)" -lt "$deadline" ] || fail 'The API server is not ready. Its log is in /var/log/pods/kube-system_kube-apiserver-*.'
    sleep 2
  done
}

has_ended() { for pid; do [ ! -e "/proc/$pid" ] || return 1; done; }

## wait_for_restart PID...: waits until these processes have ended and the API server is ready.
# The old API server goes on responding while it shuts down.
wait_for_restart() {
  printf 'Waiting for the API server. This can take a few minutes.\n'
  retry has_ended "$@"
  retry ask get --raw /readyz
}

## edit_file FILE SED_SCRIPT: backs the file up and replaces it atomically.
# The kubelet would start a temporary file in its manifests folder.
edit_file() {
  cp -p "$1" "$backups/"
  cp -p "$1" .edited
  sed "$2" "$1" >.edited
  sync .edited
  mv .edited "$1"
}

## edit_config_map NAMESPACE NAME AWK_RULES: the rules must set `found`. A missing ConfigMap is skipped.
edit_config_map() {
  saved=$backups/$2-before-$step.yaml
  ask get configmap --namespace "$1" "$2" --ignore-not-found --output yaml >"$saved"
  [ -s "$saved" ] || return 0
  edited=$(awk -v endpoints="$endpoints" -v address="$address" "$3"' { print } END { exit !found }' "$saved") ||
    fail "The ConfigMap $2 in $1 has an unexpected format. Update the $step there with kubectl edit."
  printf '%s\n' "$edited" | ask replace --validate=false --filename -
}

update_endpoints() {
  old=
  if [ "$(read_flag etcd-servers)" != "$endpoints" ]; then
    old=$(pgrep -x kube-apiserver) || true
    edit_file "$manifest" "s|--etcd-servers=.*|--etcd-servers=$endpoints|"
  fi
  wait_for_restart $old
  ## Replaces the items of the endpoint lists. `listing` is true inside such a list.
  edit_config_map kube-system kubeadm-config '
    listing && $1 == "-" { next }
    { listing = /^ +(endpoints|httpEndpoints):$/ }
    listing {
      found = 1
      print
      sub(/[^ ]+$/, "- ")
      count = split(endpoints, urls, ",")
      for (i = 1; i <= count; i++) print $0 urls[i]
      next
    }'
}

restart() {
  old=$(pgrep -f '^kube-(apiserver|controller-manager|scheduler) ') || true
  kill $old 2>/dev/null || true
  systemctl restart kubelet
  wait_for_restart $old
}

update_address() {
  [ -n "$address" ] || fail 'The profile has no shared address.'
  retry ask get --raw /readyz
  (server=$address && ask get --raw /version >/dev/null) ||
    fail "The address was not changed. $address must lead to an API server whose certificate includes it."
  edit_config_map kube-system kubeadm-config '
    /^    controlPlaneEndpoint:/ { next }
    /^    kind: ClusterConfiguration$/ { found = 1; print "    controlPlaneEndpoint: \"" address "\"" }'
  set_server='$1 == "server:" { found = sub(/https:.*/, "https://" address) }'
  edit_config_map kube-public cluster-info "$set_server"
  edit_config_map kube-system kube-proxy "$set_server"
  ask delete pods --namespace kube-system --selector k8s-app=kube-proxy --wait=false
  set_server="s|server: .*|server: https://$address|"
  grep -qF "https://$server" kubelet.conf || edit_file kubelet.conf "$set_server"
  systemctl restart kubelet
  # By admin.conf, etcd-wizard knows that this step is done, so it comes last.
  for file in super-admin.conf admin.conf; do
    [ ! -e "$file" ] || edit_file "$file" "$set_server"
  done
}

[ $# -gt 0 ] || fail 'Name a step: endpoints, restart or address.'
command -v kubectl >/dev/null || fail 'Install kubectl on this host, then try again.'
# The shared address may be down, so requests go to this host's own API server.
server=$(read_flag advertise-address)
case $server in *:*) server="[$server]" ;; esac
server=$server:$(read_flag secure-port)
. ../../../hosts/scripts/backup-disk.sh
check_backup_disk "$backups" >&2 || exit 1
mkdir -p "$backups"
for step; do
  case $step in
    endpoints) update_endpoints ;;
    restart) restart ;;
    address) update_address ;;
    *) fail "Unknown step: $step" ;;
  esac
done
rmdir "$backups" 2>/dev/null || printf 'The previous settings are in %s\n' "$backups"
printf 'The control plane on this host is ready.\n'
