# yaml-language-server: $schema=./profile.schema.json
# etcd for kubeadm on dedicated hosts: certificates in /etc/etcd/ssl, systemd with the environment file
# /etc/etcd/etcd.conf. Uses an existing CA (ca.pem, ca-key.pem and its chain, in the current directory), whose key
# can have a passphrase. To run etcd inside the control plane, see guide-003-stacked.yaml.
schemaVersion: 1
name: masters
topology: external
runtime: systemd
addressing: ip

hosts:
  - name: master01
    address: 192.168.100.200
  - name: master02
    address: 192.168.100.201
  - name: master03
    address: 192.168.100.202

etcd:
  dataDir: /var/lib/etcd/masters
  token: etcd-cluster

ca:
  source: existing
  existing:
    certFile: ca.pem
    keyFile: ca-key.pem
    chainFile: ca-chain.pem   # omit for a self-signed CA
  dedicated: true             # this CA signs only for this etcd

certificates:
  directory: /etc/etcd/ssl
  keyAlgorithm: ecdsa-p256
  validityDays: 1825          # 43800 hours
  clients:
    - commonName: client

consumers: [etcdctl, kubeadm]
