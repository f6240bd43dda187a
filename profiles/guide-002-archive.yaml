# yaml-language-server: $schema=./profile.schema.json
# etcd from a release archive, run by systemd as a dedicated user, with its data on a separate file system.
# The guide starts with a plain HTTP cluster and deletes the data to move to TLS. This profile describes the TLS cluster
# and deletes nothing. If a host still runs the HTTP cluster, the run stops and leaves it untouched.
schemaVersion: 1
name: k8s-etcd
topology: external
runtime: systemd
addressing: ip

hosts:
  - name: master1
    address: 10.0.1.204
  - name: master2
    address: 10.0.1.67
  - name: master3
    address: 10.0.1.236

etcd:
  install: archive
  version: "3.4.9"            # quoted to keep it a string
  archives:
    # Without sha256, the checksum is read from SHA256SUMS next to the archive and recorded here. This computer downloads each
    # archive once and sends it to the hosts, so they need no internet access. To upgrade, list the next version's archives.
    - arch: amd64
      url: https://github.com/etcd-io/etcd/releases/download/v3.4.9/etcd-v3.4.9-linux-amd64.tar.gz
    - arch: arm64
      url: https://github.com/etcd-io/etcd/releases/download/v3.4.9/etcd-v3.4.9-linux-arm64.tar.gz
  dataDir: /data/etcd/k8s-etcd
  token: ea8cfe2bfe85b7e6c66fe190f9225838

certificates:
  keyAlgorithm: ecdsa-p256    # same as cfssl in the guide
  validityDays: 1825          # 43800 hours
  clients:
    - commonName: root
