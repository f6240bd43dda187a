## Part of the facts script, whose functions and variables it uses.
## Addresses, and the leases of DHCP clients that do not mark them in the kernel.

# --- addresses and leases
if has ip; then lines ip "$(ip -o addr 2>/dev/null)"; elif has ifconfig; then ifconfig 2>/dev/null | prefixed ifconfig; fi
set +f
for path in /run/systemd/netif/leases/*; do [ -e "$path" ] && say lease index "${path##*/}"; done
for path in /run/udhcpc.*.pid /var/run/udhcpc.*.pid /run/dhclient.*.pid /run/dhcpcd/*.pid /run/dhcpcd-*.pid; do
  [ -e "$path" ] || continue
  path=${path##*/}; path=${path%.pid}
  case $path in pid) continue ;; udhcpc.* | dhclient.*) path=${path#*.} ;; dhcpcd-*) path=${path#dhcpcd-} ;; esac
  say lease name "${path%-[46]}"
done
set -f
