#!/bin/bash
# The benchmark's baseline: the script that an administrator would write for an etcd cluster with TLS. It uses cfssl and logs in three
# times per host, to copy, to install and to start. It replaces the etcd that the package has started, and checks only the final health.
#   by-hand.sh prepared|healthy SSH_CONFIG ETCDCTL NAME=ADDRESS…
# With ARCHIVE_URL, it downloads and verifies that release once, and installs it on each host instead. With SUDO_PASSWORD, it answers sudo.
set -euo pipefail
until=$1 config=$2 etcdctl=$3
shift 3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
ssh() { command ssh -F "$config" "$@"; }
scp() { command scp -q -F "$config" "$@"; }

# Arguments: the address, a script.
as_root() { ssh "$1" "sudo -S -p '' sh -ec '$2'" <<<"${SUDO_PASSWORD-}"; }

if [ -n "${ARCHIVE_URL-}" ]; then
  archive=${ARCHIVE_URL##*/}
  top=${archive%.tar.gz}
  curl -fsS -O "$ARCHIVE_URL" -O "${ARCHIVE_URL%/*}/SHA256SUMS"
  sha256sum --check --ignore-missing --quiet SHA256SUMS
  program=/usr/local/bin/etcd
  prepare="tar -xzof $archive -C /usr/local/bin --strip-components=1 $top/etcd $top/etcdctl $top/etcdutl
rm $archive
useradd --system etcd
install -d -o etcd -m 700 /var/lib/etcd"
else
  program=/usr/bin/etcd
  prepare='systemctl stop etcd
rm -rf /var/lib/etcd/default /var/lib/etcd/default.etcd'
fi

cat >ca-config.json <<'END'
{"signing": {"default": {"expiry": "43800h"}, "profiles": {
  "server": {"expiry": "43800h", "usages": ["signing", "key encipherment", "server auth", "client auth"]},
  "client": {"expiry": "43800h", "usages": ["signing", "key encipherment", "client auth"]},
  "peer": {"expiry": "43800h", "usages": ["signing", "key encipherment", "server auth", "client auth"]}}}}
END
echo '{"CN": "etcd", "key": {"algo": "ecdsa", "size": 256}}' >ca-csr.json
cfssl gencert -loglevel=5 -initca ca-csr.json | cfssljson -bare ca
echo '{"CN": "client", "key": {"algo": "ecdsa", "size": 256}}' >client.json
cfssl gencert -loglevel=5 -ca=ca.pem -ca-key=ca-key.pem -config=ca-config.json -profile=client client.json | cfssljson -bare client

initial= endpoints=
for host in "$@"; do
  initial+="${initial:+,}${host%=*}=https://${host#*=}:2380"
  endpoints+="${endpoints:+,}https://${host#*=}:2379"
done

cat >etcd.service <<END
[Unit]
Description=Etcd Server
After=network-online.target
[Service]
Type=notify
User=etcd
EnvironmentFile=/etc/etcd/etcd.conf
ExecStart=$program
Restart=always
RestartSec=5s
LimitNOFILE=65536
[Install]
WantedBy=multi-user.target
END

for host in "$@"; do
  name=${host%=*} address=${host#*=}
  for kind in server peer; do
    echo "{\"CN\": \"$name\", \"hosts\": [\"$name\", \"$address\", \"localhost\", \"127.0.0.1\"], \"key\": {\"algo\": \"ecdsa\", \"size\": 256}}" >$kind.json
    cfssl gencert -loglevel=5 -ca=ca.pem -ca-key=ca-key.pem -config=ca-config.json -profile=$kind $kind.json | cfssljson -bare $kind
  done
  cat >etcd.conf <<END
ETCD_NAME=$name
ETCD_DATA_DIR=/var/lib/etcd/default.etcd
ETCD_LISTEN_PEER_URLS=https://$address:2380
ETCD_LISTEN_CLIENT_URLS=https://$address:2379,https://127.0.0.1:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$address:2380
ETCD_INITIAL_CLUSTER=$initial
ETCD_INITIAL_CLUSTER_STATE=new
ETCD_INITIAL_CLUSTER_TOKEN=etcd-cluster
ETCD_ADVERTISE_CLIENT_URLS=https://$address:2379
ETCD_CERT_FILE=/etc/etcd/ssl/server.pem
ETCD_KEY_FILE=/etc/etcd/ssl/server-key.pem
ETCD_CLIENT_CERT_AUTH=true
ETCD_TRUSTED_CA_FILE=/etc/etcd/ssl/ca.pem
ETCD_PEER_CERT_FILE=/etc/etcd/ssl/peer.pem
ETCD_PEER_KEY_FILE=/etc/etcd/ssl/peer-key.pem
ETCD_PEER_CLIENT_CERT_AUTH=true
ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/ssl/ca.pem
END
  scp ca.pem server.pem server-key.pem peer.pem peer-key.pem etcd.conf etcd.service ${archive:+"$archive"} "$address:"
  as_root "$address" "$prepare
mkdir -p /etc/etcd/ssl
mv ./*.pem /etc/etcd/ssl/
mv etcd.conf /etc/etcd/
mv etcd.service /etc/systemd/system/
chown -R etcd: /etc/etcd
chmod 600 /etc/etcd/ssl/*-key.pem
systemctl enable -q etcd"
done
[ "$until" = healthy ] || exit 0

# Without --no-block, the first member would wait for the second forever.
for host in "$@"; do as_root "${host#*=}" 'systemctl start --no-block etcd'; done
until "$etcdctl" --endpoints="$endpoints" --cacert=ca.pem --cert=client.pem --key=client-key.pem endpoint health >/dev/null 2>&1; do sleep 0.1; done
