## Arguments: the name of a service, and the instance to try first (Debian runs /etc/patroni/NAME.yml as patroni@NAME). Reports what
## manages it, its name, its user and that user's group.
. ./shell-helpers.sh

printf '@etcd-wizard-facts\n'
if [ -d /run/systemd/system ] && systemctl cat -- "$1.service" >/dev/null 2>&1; then
  name=$1
  case $(systemctl is-active -- "$1@$2.service" 2>/dev/null) in active | activating | failed) name=$1@$2 ;; esac
  user=$(systemctl show -p User -- "$name.service" | sed 's/^User=//')
  say service systemd "$name" "$user" "$([ -z "$user" ] || id -gn -- "$user" 2>/dev/null)"
elif has rc-service && [ -e "/etc/init.d/$1" ]; then say service openrc "$1"
fi
say end ''
