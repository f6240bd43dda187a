## Reports what K3s has on this host. Arguments: the members' endpoints as HOST:PORT.
## Of the user's settings it prints no values, because a datastore's URL may have a password.

config=/etc/rancher/k3s/config.yaml
data=/var/lib/rancher/k3s
for file in "$config" "$config".d/*.yaml "$config".d/*.yml /etc/rancher/k3s/k3s.env \
  /etc/systemd/system/k3s.service /etc/systemd/system/k3s.service.env /etc/init.d/k3s; do
  if [ ! -f "$file" ] || [ "$file" = @DROP_IN@ ]; then continue; fi
  text=$(grep -v '^[[:space:]]*#' "$file")
  case $text in
    *datastore-endpoint* | *K3S_DATASTORE_ENDPOINT*)
      store=other
      for endpoint in "$@"; do
        case $text in *"//$endpoint"*) store=same ;; esac
      done
      printf '%s\t%s\n' "$store" "$file"
      ;;
  esac
  if printf '%s\n' "$text" | grep -qE '^cluster-init: *true|--cluster-init'; then printf 'other\t%s\n' "$file"; fi
  if printf '%s\n' "$text" | grep -qE '^token(-file)?:|--token|K3S_TOKEN'; then printf 'hastoken\t%s\n' "$file"; fi
  folder=$(printf '%s\n' "$text" | sed -n "s/^data-dir: *[\"']*\([^\"' ]*\).*/\1/p")
  data=${folder:-$data}
done

[ ! -f "$data/server/db/state.db" ] || printf 'sqlite\t%s\n' "$data/server/db/state.db"
[ ! -d "$data/server/db/etcd/member/wal" ] || printf 'embedded\t%s\n' "$data/server/db/etcd"
if [ -f "$data/server/token" ]; then
  printf 'token\t%s\n' "$(head -n 1 "$data/server/token")"
elif [ -f @TOKEN_DROP_IN@ ]; then
  printf 'token\t%s\n' "$(sed -n 's/^token: "\(.*\)"$/\1/p' @TOKEN_DROP_IN@)"
fi
for file in /boot/firmware/cmdline.txt /boot/cmdline.txt; do
  if [ -f "$file" ]; then
    printf 'cmdline\t%s\n' "$file"
    break
  fi
done
