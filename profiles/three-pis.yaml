# yaml-language-server: $schema=./profile.schema.json
# The simplest cluster: three Raspberry Pis with Raspberry Pi OS, etcd from Debian's package, started by systemd.
# Fill in your own addresses, then run:
#   etcd-wizard plan ./three-pis.yaml       preview the changes
#   etcd-wizard replay ./three-pis.yaml     apply them after you confirm the plan
schemaVersion: 1
name: three-pis               # lowercase letters, digits and "-"

hosts:
  - name: pi1                 # member name
    address: 10.0.11.1        # static IP address that etcd listens on
    ssh: { user: pi }         # SSH login; defaults to your ~/.ssh/config
  - name: pi2
    address: 10.0.11.2
    ssh: { user: pi }
  - name: pi3
    address: 10.0.11.3
    ssh: { user: pi }

etcd:
  install: package            # from the distribution; default: the installed etcd, or else the package

# Everything else has a default: etcd as a standalone service (topology: external), members that connect by IP
# address, a dedicated CA, 20-year certificates with P-256 keys and one client certificate named root.
