## Part of the facts script: reports the host's IP addresses, and the DHCP leases of clients that do not mark an address
## as dynamic.
## To save a process, the same call of `ip` also looks up the IPv4 routes, and leaves them in `found` for
## facts-hardware-sources.sh. BusyBox's `ip` has no -batch, so there a second call lists the addresses.
## facts.sh sets `asked_routes`: the destinations to look up, one on each line. NL (a line break) and the functions
## `has`, `say`, `lines` and `prefixed` are from shell-helpers.sh.

# --- addresses and leases
## `batch` has the commands for `ip`. Output lines that begin with an interface number ("2:") are addresses, and go to
## `own`.
IFS=$NL batch=addr found= own=
## IPv6 destinations, which have a colon, are left to facts-hardware-sources.sh.
for address in $asked_routes; do
  case $address in *:*) ;; *) batch="$batch${NL}route get $address" ;; esac
done
if has ip; then
  for line in $(printf '%s\n' "$batch" | ip -o -force -batch - 2>/dev/null); do
    case ${line%% *} in *:) own=$own$NL$line ;; *) found=$found$NL$line ;; esac
  done
  lines ip "${own:-$(ip -o addr 2>/dev/null)}"
elif has ifconfig; then ifconfig 2>/dev/null | prefixed ifconfig; fi
## Turns on file name patterns, for the loops. systemd-networkd names a lease after the number of its interface.
set +f
for path in /run/systemd/netif/leases/*; do [ -e "$path" ] && say lease index "${path##*/}"; done
## Other DHCP clients have the name of the interface in their PID file: udhcpc.eth0.pid, dhclient.eth0.pid,
## dhcpcd/eth0-4.pid or dhcpcd-eth0.pid. The suffix -4 or -6 is the IP version.
for path in /run/udhcpc.*.pid /var/run/udhcpc.*.pid /run/dhclient.*.pid /run/dhcpcd/*.pid /run/dhcpcd-*.pid; do
  [ -e "$path" ] || continue
  path=${path##*/}; path=${path%.pid}
  case $path in pid) continue ;; udhcpc.* | dhclient.*) path=${path#*.} ;; dhcpcd-*) path=${path#dhcpcd-} ;; esac
  say lease name "${path%-[46]}"
done
set -f
