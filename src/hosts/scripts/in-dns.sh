## Part of the facts script, whose functions and variables it uses.
## `resolve_in_dns NAME` prints the addresses that remain when cloud-init has dropped the name from /etc/hosts. A resolver on the host
## itself (systemd-resolved, dnsmasq) answers from that file, so it proves nothing.

resolve_in_dns() {
  ## $2 becomes a pattern for the name's line. Only a name that is in /etc/hosts, but not in cloud-init's template for
  ## that file, is at risk. `$within` is a time limit.
  set -- "$1" "^[^#]*[[:space:]]$1([[:space:]]|\$)"
  grep -qiE "$2" /etc/hosts && ! grep -qiE "$2" "$hosts_template" || return 0
  ! grep -qE '^nameserver[[:space:]]+(127[.]|::1)' /etc/resolv.conf || return 0
  $within getent -s dns ahosts "$1" | while read -r address type rest; do
    case $type in STREAM*) say indns "$1" "$address" ;; esac
  done
} 2>/dev/null
