# yaml-language-server: $schema=./profile.schema.json
# External etcd for K3s on three Raspberry Pi 3 boards with Alpine Linux: OpenRC, /etc/etcd/conf.yml, 10-year certificates
# and one name (etcd.edge.home) that resolves to all members.
schemaVersion: 1
name: k3s-edge
topology: external
runtime: openrc
addressing: dns

hosts:
  - name: x-k3s-m-1
    address: 192.168.7.11
    dnsNames: [x-k3s-m-1.edge.home]
  - name: x-k3s-m-2
    address: 192.168.7.12
    dnsNames: [x-k3s-m-2.edge.home]
  - name: x-k3s-m-3
    address: 192.168.7.13
    dnsNames: [x-k3s-m-3.edge.home]

etcd:
  install: archive
  version: "3.5.2"
  archives:
    - arch: arm64
      url: https://github.com/etcd-io/etcd/releases/download/v3.5.2/etcd-v3.5.2-linux-arm64.tar.gz

certificates:
  keyAlgorithm: rsa-2048
  validityDays: 3650          # 10 years
  extraSans: [etcd.edge.home]   # clients connect to this name, so it must be in every server certificate
  clients:
    - commonName: client

consumers: [etcdctl, k3s]
