## Part of the facts script, whose functions and variables it uses.
## The source address for each destination in $asked_routes. `found` has the routes to all IPv4 addresses: with fifty members every host is
## asked for fifty. BusyBox has no such `ip`, and IPv6 addresses may come back in another form, so these are asked one at a time. Without a
## source address a route may block the destination.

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
