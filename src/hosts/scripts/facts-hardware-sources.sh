## Part of the facts script: reports the source address from which this host would dial each destination in
## $asked_routes.
## 1. `found` already has the IPv4 routes, from one call of `ip` in facts-hardware-addresses.sh.
## 2. The others are looked up one by one: all of them on BusyBox, and IPv6 addresses, which `ip` may print in another
## form.
## 3. For a destination that still has no source address, a route that blocks it is reported.

## `reached` lists the destinations whose source address has been reported.
IFS=$NL reached=' '
# [local] ADDRESS ... src SOURCE ...
for route in $found; do
  case $route in [a-z]*) route=${route#* } ;; esac
  case $route in *' src '*) source=${route#*' src '} reached="$reached${route%% *} "; say source "${route%% *}" "${source%% *}" ;; esac
done
for address in $asked_routes; do
  case $address in *:*) family=-6 ;; *) [ -z "$found" ] || continue; family=-4 ;; esac
  route=$(ip "$family" route get "$address" 2>/dev/null)
  case $route in *' src '*) route=${route#*' src '} reached="$reached$address "; say source "$address" "${route%%[!0-9a-fA-F.:]*}" ;; esac
done
for address in $asked_routes; do
  case $reached in *" $address "*) continue ;; esac
  case $address in *:*) family=-6 ;; *) family=-4 ;; esac
  for route in $(ip "$family" route show to match "$address" 2>/dev/null); do
    case $route in 'unreachable '* | 'blackhole '* | 'prohibit '*) say blocked "$address" "$route" ;; esac
  done
done
