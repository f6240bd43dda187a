# yaml-language-server: $schema=./profile.schema.json
# etcd on the control plane hosts, as kubeadm runs it: one static pod per host, with certificates in
# /etc/kubernetes/pki/etcd. Losing a host also loses its member. etcd starts before kubeadm, on hosts with the
# kubelet, kubeadm and a container runtime but no Kubernetes yet. For the next steps, run
# "etcd-wizard handoff kubeadm masters-stacked". To run etcd outside the control plane, see guide-003-external.yaml.
schemaVersion: 1
name: masters-stacked
topology: stacked
runtime: static-pod
addressing: ip

hosts:
  - name: master01
    address: 192.168.100.200
  - name: master02
    address: 192.168.100.201
  - name: master03
    address: 192.168.100.202

etcd:
  install: present            # the kubelet handles the image
  version: "3.6.16"           # registry.k8s.io/etcd:3.6.16-0; kubeadm config images list shows kubeadm's default

certificates:
  directory: /etc/kubernetes/pki
  keyAlgorithm: rsa-2048      # same as kubeadm
  validityDays: 365
  clients:
    - commonName: kube-apiserver-etcd-client
    - commonName: kube-etcd-healthcheck-client

consumers: [etcdctl, kubeadm]
