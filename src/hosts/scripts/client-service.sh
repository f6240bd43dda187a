## Arguments: the name of a service, and the instance to try first (Debian runs /etc/patroni/NAME.yml as patroni@NAME). Reports what
## manages it, its name, its user and that user's group.
. ./shell-helpers.sh

printf '@etcd-wizard-facts\n'
if [ -d /run/systemd/system ] && systemctl cat -- "$1.service" >/dev/null 2>&1; then
  name=$1
  case $(systemctl is-active -- "$1@$2.service" 2>/dev/null) in active | activating | failed) name=$1@$2 ;; esac
  user=$(systemctl show -p User -- "$name.service" | sed 's/^User=//')
  group=$(systemctl show -p Group -- "$name.service" | sed 's/^Group=//')
  say service systemd "$name" "$user" "${group:-$([ -z "$user" ] || id -gn -- "$user" 2>/dev/null)}"
elif has rc-service && [ -e "/etc/init.d/$1" ]; then
  # These are scripts, so they are searched and never run. A variable in the value leaves the account unknown.
  account=$(cat "/etc/init.d/$1" "/etc/conf.d/$1" 2>/dev/null | tr -d "\"'" |
    sed -n -E 's/^([^#]*[^#_a-z])?(command_user:?=|--user[ =])([^ }]+).*/\3/p' | tail -n 1)
  case $account in *:*) group=${account#*:} ;; *) group=$(id -gn -- "$account" 2>/dev/null) ;; esac
  say service openrc "$1" "${account%%:*}" "$group"
fi
say end ''
