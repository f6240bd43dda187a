# yaml-language-server: $schema=./profile.schema.json
# etcd outside the control plane, run by the kubelet as static pods in kubeadm's layout: certificates in
# /etc/kubernetes/pki/etcd, the manifest in /etc/kubernetes/manifests. The CA key never leaves this computer.
schemaVersion: 1
name: kubeadm-etcd
topology: external
runtime: static-pod           # the kubelet starts etcd; requires the kubelet and a container runtime
addressing: ip

hosts:
  - name: infra0
    address: 10.0.0.6
    ssh: { user: ubuntu }
  - name: infra1
    address: 10.0.0.7
    ssh: { user: ubuntu }
  - name: infra2
    address: 10.0.0.8
    ssh: { user: ubuntu }

etcd:
  install: present            # the kubelet handles the image
  version: "3.6.16"           # registry.k8s.io/etcd:3.6.16-0; kubeadm config images list shows kubeadm's default
  dataDir: /var/lib/etcd

ca:
  source: self-signed
  peers: same                 # kubeadm has one CA for clients and peers

certificates:
  directory: /etc/kubernetes/pki
  keyAlgorithm: rsa-2048      # same as kubeadm
  validityDays: 365
  clients:
    - commonName: kube-apiserver-etcd-client
    - commonName: kube-etcd-healthcheck-client

consumers: [etcdctl, kubeadm]
