#!/bin/sh
# A stand-in for `k0s controller`. It supervises a real etcd with the files, arguments and log format of k0s's
# pkg/component/controller/etcd.go, and runs no Kubernetes. /root/initial has the arguments that a real controller gets when it joins.
set -eu
data=/var/lib/k0s
for word; do case $word in --data-dir=*) data=${word#*=} ;; esac; done
pki=$data/pki
address=$(sed -n 's/^ *peerAddress: //p' /etc/k0s/k0s.yaml)

# issue FILE NAME SANS OWNER: each start replaces the certificates that k0s's own CA has signed.
issue() {
  openssl genrsa -traditional -out "$1.key" 2048 2>/dev/null
  printf 'keyUsage=critical,digitalSignature,keyEncipherment\nextendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%s\n' "$3" >/run/extensions
  openssl req -new -key "$1.key" -subj "/CN=$2" |
    openssl x509 -req -CA "$pki/etcd/ca.crt" -CAkey "$pki/etcd/ca.key" -days 365 -extfile /run/extensions -out "$1.crt" 2>/dev/null
  chmod 640 "$1.key"
  chown "$4" "$1.key" "$1.crt"
}
mkdir -p "$data/etcd"
chmod 700 "$data/etcd"
chmod 751 "$pki"
chmod 711 "$pki/etcd"
chown -R etcd:0 "$data/etcd" "$pki/etcd"
issue "$pki/apiserver-etcd-client" apiserver-etcd-client DNS:localhost,IP:127.0.0.1 kube-apiserver
issue "$pki/etcd/server" etcd-server DNS:localhost,IP:127.0.0.1 etcd
issue "$pki/etcd/peer" "$address" "IP:$address" etcd

initial=$(cat /root/initial)
[ ! -e "$data/etcd/member/snap/db" ] || initial=
run_etcd() {
  setpriv --reuid=etcd --regid=0 --clear-groups "$data/bin/etcd" "--data-dir=$data/etcd" "--name=$(uname -n)" $initial \
    --listen-client-urls=https://127.0.0.1:2379 --advertise-client-urls=https://127.0.0.1:2379 \
    "--listen-peer-urls=https://$address:2380" "--initial-advertise-peer-urls=https://$address:2380" \
    --client-cert-auth=true "--trusted-ca-file=$pki/etcd/ca.crt" "--cert-file=$pki/etcd/server.crt" "--key-file=$pki/etcd/server.key" \
    --peer-client-cert-auth=true "--peer-trusted-ca-file=$pki/etcd/ca.crt" "--peer-cert-file=$pki/etcd/peer.crt" "--peer-key-file=$pki/etcd/peer.key" \
    --tls-min-version=TLS1.2 --log-level=info --enable-pprof=false
}
log() { sed -u "s/[\\\\\"]/\\\\&/g; s/.*/time=\"$(date '+%F %T')\" level=info msg=\"&\" component=etcd stream=stderr/"; }

cd "$data"
# Only its name, account and arguments are those of the API server.
setpriv --reuid=kube-apiserver --regid=0 --clear-groups "$data/bin/kube-apiserver" -c 'while sleep 1; do :; done' -- \
  --etcd-servers=https://127.0.0.1:2379 "--etcd-cafile=$pki/etcd/ca.crt" \
  "--etcd-certfile=$pki/apiserver-etcd-client.crt" "--etcd-keyfile=$pki/apiserver-etcd-client.key" &
api=$!
trap 'kill $api; pkill -x etcd || true; wait; exit 0' TERM
while :; do
  run_etcd 2>&1 | log &
  wait $!
  sleep 5 &
  wait $!
done
