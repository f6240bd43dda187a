## Part of the facts script, whose functions and variables it uses.
## `resolve NAME` prints the records `address NAME ADDRESS`, and `reverse ADDRESS` the records `reverse ADDRESS NAME`.
## Without getent, both report the hosts file first, then DNS.
## `say` prints a record, `has` tests for a program, and `$within` is a time limit for a command.
. ./in-dns.sh
resolve() {
  if has getent; then
    ## getent lists each address once for each socket type, so only the STREAM line is taken.
    $within getent ahosts "$1" 2>/dev/null | while read -r address type rest; do
      case $type in STREAM*) say address "$1" "$address" ;; esac
    done
    return
  fi
  IFS=" $TAB"
  while read -r address words; do
    ## Reports the address if one of the line's names is NAME. `address` is appended to both sides of the comparison,
    ## so that the first pattern can skip a comment line, whose first word begins with #.
    for word in ${words%%#*}; do case $word$address in "$1#"*) ;; "$1$address") say address "$1" "$address" ;; esac; done
  done </etc/hosts
  ## The addresses above the first "Name" line are those of the DNS server, and are dropped.
  has nslookup && $within nslookup "$1" 2>/dev/null | sed -n -e '1,/^Name/d' -e 's/^Address[^:]*: *\([0-9a-fA-F.:]*\).*/\1/p' |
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
    [ "$address" = "$1" ] && for name in ${rest%%#*}; do say reverse "$1" "$name"; done
  done </etc/hosts
  has nslookup && $within nslookup "$1" 2>/dev/null | sed -n 's/.*name = *//p' |
    while read -r name; do say reverse "$1" "$name"; done
}
## `start_lookups`: starts every lookup that was asked for in the background. The caller waits for them.
start_lookups() {
  IFS=$NL
  for name in $asked_names; do IFS=' '; resolve "$name" & done
  IFS=$NL
  ## `hosts_template` is set if cloud-init rewrites /etc/hosts at boot. Then the names are also looked up in DNS alone.
  for name in ${hosts_template:+$asked_names}; do IFS=' '; resolve_in_dns "$name" & done
  IFS=$NL
  for address in $asked_reverse; do IFS=' '; reverse "$address" & done
}
