## Describes each Patroni instance on this host, for patroni-instances.ts. The arguments are every HOST:PORT that leads to a
## member.
## Prints `config<tab>FILE` for each configuration file, then lines of `KEY FILE<tab>VALUE` about it.

## `say KEY VALUE` prints such a line. `setting NAME` prints the first value of that YAML key, without quotes.
say() { printf '%s %s\t%s\n' "$1" "$file" "$2"; }
setting() { sed -n "s/^$1: *[\"']*\([^\"' ]*\).*/\1/p" "$file" | tr -d '\r' | head -n 1; }

for file in /etc/patroni/*.yml /etc/patroni/*.yaml /etc/patroni.yml /etc/patroni.yaml; do
  if [ ! -f "$file" ] || ! grep -q '^scope:' "$file"; then continue; fi
  printf 'config\t%s\n' "$file"
  say ca "$(grep -o -m 1 '/etc/patroni/etcd-[a-z0-9-]*/ca\.pem' "$file")"
  say scope "$(setting scope)"
  say name "$(setting name)"
  ## `store` is the etcd3 section without comments. `words` has its words, one a line, and URLs without their scheme.
  store=$(awk '/^[A-Za-z]/ { on = /^etcd3:/ } on { sub(/(^|[ \t])#.*/, ""); print }' "$file")
  words=$(printf '%s\n' "$store" | tr -s " \t\r,\"'{}][" '\n' | sed 's|^https*://||; s|/$||')
  for endpoint in "$@"; do
    ## Without a port, Patroni uses 2379.
    if printf '%s\n' "$store" | grep -qwF -e "$endpoint" || printf '%s\n' "$words" | grep -qxF -e "${endpoint%:2379}"; then
      say endpoint "$endpoint"
    fi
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
  ## A WAL file's name has 24 hex digits, of which the first 8 are the timeline.
  say timeline "${newest%????????????????}"
done
