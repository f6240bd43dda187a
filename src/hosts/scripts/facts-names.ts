/** Name lookups of the facts script by the host's own resolver. They use its `say`, `has`, `$within` and `$TAB`. */

/**
 * If /etc/hosts is asked for and cloud-init rewrites it at every boot, sets `hosts_template` and adds it to the files to report.
 * Its link status.json shows that it ran at this boot. It records its merged settings from version 23.2 on; before that only the header
 * of /etc/hosts shows them.
 */
export const HOSTS_TEMPLATE = `
hosts_template=
is_rewritten() {
  case $asked_files$NL in *"$NL/etc/hosts$NL"*) ;; *) return 1 ;; esac
  [ -h /run/cloud-init/status.json ] && [ ! -e /etc/cloud/cloud-init.disabled ] || return 1
  set -- /run/cloud-init/combined-cloud-config.json
  if [ -r "$1" ]; then grep -qiE '"manage_etc_hosts": *"?(true|template|yes|on|1)' "$1"
  else grep -qi "manage_etc_hosts. as True" /etc/hosts; fi
}
if is_rewritten 2>/dev/null; then
  IFS=" \\"'"
  for family in $distribution; do
    case $family in fedora | rhel | centos) family=redhat ;; esac
    [ -f "/etc/cloud/templates/hosts.$family.tmpl" ] || continue
    hosts_template=/etc/cloud/templates/hosts.$family.tmpl
    asked_files=$asked_files$NL$hosts_template
    say hoststemplate "$hosts_template"
    break
  done
  IFS=$NL
fi`;

/**
 * `resolve_in_dns NAME` prints the addresses that remain when cloud-init has dropped the name from /etc/hosts. A resolver on the host
 * itself (systemd-resolved, dnsmasq) answers from that file, so it proves nothing.
 */
const IN_DNS = `
resolve_in_dns() {
  set -- "$1" "^[^#]*[[:space:]]$1([[:space:]]|\\$)"
  grep -qiE "$2" /etc/hosts && ! grep -qiE "$2" "$hosts_template" || return 0
  ! grep -qE '^nameserver[[:space:]]+(127[.]|::1)' /etc/resolv.conf || return 0
  $within getent -s dns ahosts "$1" | while read -r address type rest; do
    case $type in STREAM*) say indns "$1" "$address" ;; esac
  done
} 2>/dev/null`;

/** `resolve NAME` prints addresses, `reverse ADDRESS` names. Without getent the hosts file comes first, then DNS. */
export const NAME_LOOKUPS = `${IN_DNS}
resolve() {
  if has getent; then
    $within getent ahosts "$1" 2>/dev/null | while read -r address type rest; do
      case $type in STREAM*) say address "$1" "$address" ;; esac
    done
    return
  fi
  IFS=" $TAB"
  while read -r address words; do
    for word in \${words%%#*}; do case $word$address in "$1#"*) ;; "$1$address") say address "$1" "$address" ;; esac; done
  done </etc/hosts
  has nslookup && $within nslookup "$1" 2>/dev/null | sed -n -e '1,/^Name/d' -e 's/^Address[^:]*: *\\([0-9a-fA-F.:]*\\).*/\\1/p' |
    while read -r address; do say address "$1" "$address"; done
}
reverse() {
  if has getent; then
    $within getent hosts "$1" 2>/dev/null | while read -r address rest; do
      for name in $rest; do say reverse "$1" "$name"; done
    done
    return
  fi
  IFS=" $TAB"
  while read -r address rest; do
    [ "$address" = "$1" ] && for name in \${rest%%#*}; do say reverse "$1" "$name"; done
  done </etc/hosts
  has nslookup && $within nslookup "$1" 2>/dev/null | sed -n 's/.*name = *//p' |
    while read -r name; do say reverse "$1" "$name"; done
}`;
