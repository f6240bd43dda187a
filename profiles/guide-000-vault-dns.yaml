# yaml-language-server: $schema=./profile.schema.json
# Three Pis in three zones, each on its own network, with Debian packages and systemd. All URLs use DNS names.
# Certificates come from a HashiCorp Vault PKI with one role and one user per host.
# Required DNS records (shown for a MikroTik router):
#   /ip/dns/static/add name=etcd.master.az1.k8s.cluster.home address=10.0.11.1      repeat for az2 and az3
schemaVersion: 1
name: k8s-cluster-home
topology: external
runtime: systemd
addressing: dns               # members advertise and connect by name; each must resolve on every host

hosts:
  - name: etcd-az1
    address: 10.0.11.1        # etcd can only listen on an IP address
    dnsNames: [etcd.master.az1.k8s.cluster.home]   # the first name is used in URLs
    zone: az1
  - name: etcd-az2
    address: 10.0.21.1
    dnsNames: [etcd.master.az2.k8s.cluster.home]
    zone: az2
  - name: etcd-az3
    address: 10.0.31.1
    dnsNames: [etcd.master.az3.k8s.cluster.home]
    zone: az3

etcd:
  install: package
  token: etcd.k8s.cluster.home

ca:
  source: vault
  vault:
    address: http://vault.home:8200
    plainHttp: true           # the guide's Vault uses plain HTTP: anyone sniffing that network can read the passwords
    auth: userpass            # passwords come from a prompt or the environment, never from this file
    username: "k8s-{host}"    # {host} expands to the member or client name (root): one user each
    mount: k8s_pki_intermediate_ca
    roles:                    # one role per host, so no host can obtain another's certificate
      server: "{host}"
      peer: "{host}"
      client: "{host}"

certificates:
  clients:
    - commonName: root
