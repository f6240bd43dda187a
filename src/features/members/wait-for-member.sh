## Gives a host its old address back temporarily, with routes to the other members' old addresses (reunite.ts).
##
## $1 the file that records how to undo the changes, $2 the network device, $3 the host's old address or nothing, $4 the source
## address for connections to the peers, then `OLD,PRESENT` for each peer. With neither $3 nor peers, it only undoes earlier
## changes.
##
## While the host has its old address, it dials its peers from there, because its certificate names that address. The
## kernel removes the address after an hour, and with it the routes that use it. A failure leaves nothing behind.
## On a failure it prints `@denied` (addresses cannot be changed), `@apart` (a peer is behind a router) or `@taken`
## (another device has the old address).
file=$1 device=$2 own=$3 source=$4
shift 4
## With nodad, an IPv6 address is usable at once, without waiting for duplicate address detection.
case $source in *:*) bits=128 flags=nodad ;; *) bits=32 flags= ;; esac
## Undoes the changes. Each line of the file has the arguments of one `ip` command.
restore() {
  [ -f "$file" ] || return 0
  while read -r line; do ip $line 2>/dev/null; done <"$file"
  rm -f -- "$file"
}
fail() { printf '%s\n' "$1"; restore; exit 1; }
command -v ip >/dev/null || fail @denied
command -v ping >/dev/null || ping() { busybox ping "$@"; }
## `had` is not empty if an earlier run has added the old address. The test for another device is then skipped.
had=$(grep -sxF "address del $own/$bits dev $device" "$file")
restore
## Without an old address and without peers, there is nothing to add.
[ -n "$own$*" ] || exit 0
for peer in "$@"; do
  case $(ip route get "${peer#*,}" 2>/dev/null) in *' via '*) fail @apart ;; esac
done
if [ -n "$own" ] && [ -z "$had" ]; then
  # Another device may have it by now, elsewhere or on this network. That one answers ARP even if it drops pings.
  ping -c 1 -W 1 "$own" >/dev/null 2>&1 && fail @taken
  ## This temporary route sends the next ping to the local network. An lladdr in the neighbour table is an answer.
  ip route replace "$own/$bits" dev "$device" || fail @denied
  ping -c 1 -W 1 "$own" >/dev/null 2>&1
  neighbour=$(ip neigh show "$own" dev "$device")
  ip route del "$own/$bits" dev "$device"
  case $neighbour in *lladdr*) fail @taken ;; esac
fi
umask 077
if [ -n "$own" ]; then
  printf '%s\n' "address del $own/$bits dev $device" >"$file"
  ## If `ip` refuses the lifetime or the flags, the address is added without them, and then does not expire.
  ip address add "$own/$bits" dev "$device" valid_lft 3600 preferred_lft 3600 $flags 2>/dev/null ||
    ip address add "$own/$bits" dev "$device" || fail @denied
fi
for peer in "$@"; do
  ## A route to the peer's old address, and also to its present one if this host uses its own old address.
  for address in "${peer%,*}" ${own:+"${peer#*,}"}; do
    printf '%s\n' "route del $address/$bits dev $device" >>"$file"
    ip route replace "$address/$bits" dev "$device" src "$source" || fail @denied
  done
done
