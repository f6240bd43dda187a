## Part of the facts script: reports the firewall that filters incoming connections. `firewall` is already set if
## firewalld runs. firewalld and ufw come first, because they manage the nftables or iptables rules themselves.
## `filtering` collects the nftables tables that drop or reject input.
## `uid` is the ID of the user that runs the script. `has`, `say` and `NL` are from shell-helpers.sh.

if [ -z "$firewall" ] && has ufw && [ -r /etc/ufw/ufw.conf ]; then
  while read -r line; do [ "$line" != ENABLED=yes ] || firewall=ufw; done </etc/ufw/ufw.conf
fi
uses_iptables=yes
if [ -z "$firewall" ] && [ "$uid" = 0 ] && has nft; then
  IFS=$NL uses_iptables= table= chain= filtering=
  ## Not the whole rule set, which has thousands of lines on a Kubernetes node.
  for line in $(nft list chains 2>/dev/null); do
    case $line in
      'table '*) table=${line#table } table=${table%%' {'*} ;;
      *'chain '*' {'*) chain=${line#*chain } chain=${chain%%' {'*} ;;
      *'type filter hook input '*)
        ## iptables' own chain is examined with iptables below. Other chains named INPUT, and those of kube-proxy and
        ## fail2ban, count only if their policy is not to accept.
        case "$table $chain" in
          ip*' filter INPUT') uses_iptables=yes; continue ;;
          *' INPUT' | *' kube-proxy '* | *' f2b-table '*) case $line in *'policy accept'*) continue ;; esac ;;
        esac
        ## A chain that accepts by default may still have rules that drop. `table` is, for example, "inet filter".
        case $line in *'policy accept'*) line=$(nft list chain "${table% *}" "${table#* }" "$chain" 2>/dev/null) ;; esac
        case $line in *drop* | *reject*) firewall=nftables filtering=$filtering$NL${table#* }; say firewallchain "$table $chain" ;; esac
        ;;
    esac
  done
  IFS=' '
  ## This file lists the tables of legacy iptables, which nft does not show.
  { read -r line </proc/net/ip_tables_names; } 2>/dev/null && uses_iptables=yes
fi
if [ -z "$firewall" ] && [ "$uid" = 0 ] && [ -n "$uses_iptables" ] && has iptables; then
  case $(iptables -S INPUT 2>/dev/null) in *' DROP'* | *' REJECT'*) firewall=iptables ;; esac
fi
case $firewall in
  firewalld)
    IFS=$NL
    ## Each zone is followed by indented lines such as "  interfaces: eth0". That is reported as "public eth0".
    for line in $(firewall-cmd --get-active-zones 2>/dev/null); do
      case $line in ' '*) say firewallzone "${zone-} ${line#*: }" ;; *) zone=${line%% *} ;; esac
    done
    IFS=' '
    ;;
  nftables)
    ## A rule for a table that the file does not define would keep all of it from loading.
    for path in /etc/nftables.conf /etc/sysconfig/nftables.conf /etc/nftables.nft; do
      [ -f "$path" ] || continue
      IFS=$NL
      for table in $filtering; do grep -Eq "^(add )?table( [a-z6]+)? $table( |\{|\$)" "$path" || continue 2; done
      say firewallfile "$path"
    done
    IFS=' '
    ;;
  iptables)
    for path in /etc/iptables/rules.v4 /etc/sysconfig/iptables /etc/iptables/iptables.rules /etc/iptables/rules-save; do
      [ ! -f "$path" ] || say firewallfile "$path"
    done
    ;;
esac
[ -z "$firewall" ] || say firewall "$firewall"
