## Prints each Patroni configuration, and what runs with it. Arguments: the members' endpoints as HOST:PORT.

say() { printf '%s %s\t%s\n' "$1" "$file" "$2"; }
setting() { sed -n "s/^$1: *[\"']*\([^\"' ]*\).*/\1/p" "$file" | tr -d '\r' | head -n 1; }

for file in /etc/patroni/*.yml /etc/patroni/*.yaml /etc/patroni.yml /etc/patroni.yaml; do
  if [ ! -f "$file" ] || ! grep -q '^scope:' "$file"; then continue; fi
  printf 'config\t%s\n' "$file"
  say ca "$(grep -o -m 1 '/etc/patroni/etcd-[a-z0-9-]*/ca\.pem' "$file")"
  say scope "$(setting scope)"
  say name "$(setting name)"
  for endpoint in "$@"; do
    if grep -qwF -e "$endpoint" "$file"; then say endpoint "$endpoint"; fi
  done
  data=$(setting ' *data_dir')
  for process in /proc/[0-9]*; do
    { read -r comm <"$process/comm"; } 2>/dev/null || continue
    case $comm in
      patroni | python*) if tr '\0' '\n' <"$process/cmdline" | grep -qxF -e "$file"; then say running yes; fi ;;
      postgres | postmaster) if [ "$process/cwd" -ef "$data" ]; then say postgres yes; fi ;;
    esac
  done
  [ -f "$data/PG_VERSION" ] || continue
  if [ ! -e "$data/standby.signal" ] && [ ! -e "$data/recovery.conf" ]; then say primary yes; fi
  ## Every promotion starts a timeline. A node has WAL files only of those that it has reached.
  newest=
  for wal in "$data"/pg_wal/????????????????????????; do newest=${wal##*/}; done
  say timeline "${newest%????????????????}"
done
