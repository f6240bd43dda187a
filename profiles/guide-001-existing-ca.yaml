# yaml-language-server: $schema=./profile.schema.json
# Like guide-001-static-pods.yaml, but with an existing CA where kubeadm expects it: ca.crt and ca.key in
# /etc/kubernetes/pki/etcd on the first host. The key is read from there only while signing, and is never
# copied to another host or to this computer's disk.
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
  source: existing
  dedicated: true             # signs only for this etcd; for a shared CA, omit this and read the plan's warning
  existing:
    host: infra0
    certFile: /etc/kubernetes/pki/etcd/ca.crt
    keyFile: /etc/kubernetes/pki/etcd/ca.key

certificates:
  directory: /etc/kubernetes/pki
  keyAlgorithm: rsa-2048      # same as kubeadm
  validityDays: 365
  clients:
    - commonName: kube-apiserver-etcd-client
    - commonName: kube-etcd-healthcheck-client

consumers: [etcdctl, kubeadm]
