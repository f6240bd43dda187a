## Reports what K3s has on this host, as lines of `KEY<tab>VALUE`. The arguments are the members' endpoints as HOST:PORT.
## k3s.ts fills in the placeholders DROP_IN and TOKEN_DROP_IN: the paths of the files that the wizard itself writes.
## The script prints no datastore URL, because that may have a password. The keys:
##   same, other        a file that sets this etcd, or another datastore
##   sqlite, embedded   K3s's own data on this host
##   ran                a sign that K3s has started before
##   agent, service     the file of an agent's service, or the name of a server's service
##   hastoken           a file of the user that sets a token; `configured` has its value
##   token, dropin      the token that a server has started with, and the one in the wizard's drop-in file
##   passwd             the server's password file
##   nodename, nodeid   the settings node-name and with-node-id
##   missing, closed    a missing tool, and a port of K3s without a firewall rule
##   cmdline            the file with a Raspberry Pi's kernel command line

say() { printf '%s\t%s\n' "$1" "$2"; }
## has PATTERN: searches `text`, which is the current file without comments, and later the firewall rules.
has() { printf '%s\n' "$text" | grep -qE -e "$1"; }
## setting NAME SHORT_FLAG VARIABLE: prints the last value in `text`, whether it is set in YAML, by a flag or by a variable.
## The value may be on the next line, because the installer writes each word of a command on a line of its own.
## The two `tr` calls drop quotes, backslashes and carriage returns, and turn = into a space, so that only words remain.
setting() {
  printf '%s\n' "$text" | tr -d "\"'\\\\\r" | tr -s '=\t ' '   ' | awk -v yaml="$1:" -v flags=" --$1 $2 $3 " '
    { for (i = 1; i <= NF; i++) { if (take) value = $i; take = $i == yaml || index(flags, " " $i " ") } }
    END { print value }'
}

config=/etc/rancher/k3s/config.yaml
data=/var/lib/rancher/k3s
for file in "$config" "$config".d/*.yaml "$config".d/*.yml /etc/rancher/k3s/k3s*.env /etc/default/k3s* /etc/sysconfig/k3s* \
  /etc/conf.d/k3s* /etc/init.d/k3s* /usr/lib/systemd/system/k3s*.service /etc/systemd/system/k3s*.service \
  /etc/systemd/system/k3s*.service.env /etc/systemd/system/k3s*.service.d/*.conf; do
  if [ ! -f "$file" ] || [ "$file" = @DROP_IN@ ] || [ "$file" = @TOKEN_DROP_IN@ ]; then continue; fi
  text=$(grep -v '^[[:space:]]*#' "$file")
  if has 'datastore-endpoint|K3S_DATASTORE_ENDPOINT'; then
    store=other
    for endpoint in "$@"; do
      case $text in *"//$endpoint"*) store=same ;; esac
    done
    say "$store" "$file"
  fi
  ## cluster-init selects the etcd that is built into K3s, which is another datastore.
  if has '^cluster-init: *true|--cluster-init'; then say other "$file"; fi
  if has '^token(-file)?:|--token|K3S_TOKEN'; then
    say hastoken "$file"
    say configured "$(setting token -t K3S_TOKEN)"
  fi
  if has '^with-node-id: *true|--with-node-id'; then say nodeid yes; fi
  if has 'node-name|K3S_NODE_NAME'; then say nodename "$(setting node-name '' K3S_NODE_NAME)"; fi
  folder=$(setting data-dir -d K3S_DATA_DIR)
  case $folder in /*) data=$folder ;; esac

  name=${file##*/} ran=
  case $file in
    *.service)
      started=$(systemctl show -p ExecMainStartTimestampMonotonic --value -- "$name" 2>/dev/null)
      [ "${started:-0}" = 0 ] || ran=yes
      ;;
    /etc/init.d/*) if [ -e "/run/openrc/started/$name" ] || [ -s "/var/log/$name.log" ]; then ran=yes; fi ;;
    *) continue ;;
  esac
  ## Finds the subcommand `agent`: on a line of its own, after k3s, or in the command_args of OpenRC.
  if has "(^|k3s|command_args=)[[:space:]\"']*agent([[:space:]\"']|\$)"; then
    ## Packages ship an agent's unit to servers, too.
    ## So a unit counts only if it has run, or is under /etc.
    case $ran$file in yes* | /etc/*) say agent "$file" ;; esac
  else
    say service "${name%.service}"
  fi
  [ -z "$ran" ] || say ran "$file"
done

## K3s writes the first of these files at its first start, wherever its data is.
for file in /etc/rancher/node/password "$data/server/token" "$data/agent/kubelet.kubeconfig"; do
  [ ! -f "$file" ] || say ran "$file"
done
[ ! -f "$data/server/db/state.db" ] || say sqlite "$data/server/db/state.db"
[ ! -d "$data/server/db/etcd/member/wal" ] || say embedded "$data/server/db/etcd"
[ ! -f "$data/server/token" ] || say token "$(head -n 1 "$data/server/token")"
[ ! -f "$data/server/cred/passwd" ] || say passwd "$data/server/cred/passwd"
[ ! -f @TOKEN_DROP_IN@ ] || say dropin "$(sed -n 's/^token: //p' @TOKEN_DROP_IN@)"
command -v curl >/dev/null || say missing curl
text=$({ nft list ruleset; iptables -S; ip6tables -S; } 2>/dev/null | grep -i accept)
## The ports of the API server, of Flannel (VXLAN) and of the kubelet.
for port in 6443 8472 10250; do
  has "dports? .*\\b$port\\b" || say closed "$port"
done
for file in /boot/firmware/current/cmdline.txt /boot/firmware/cmdline.txt /boot/cmdline.txt; do
  if [ -f "$file" ]; then
    say cmdline "$file"
    break
  fi
done
