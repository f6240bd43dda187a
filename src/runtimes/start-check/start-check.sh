## Guard: a member starts only as itself. Its service runs this as the user etcd before every start, also at a boot and
## after a crash. index.ts puts these variables above it: cluster, member, address, data, peer_address, others, ca, cert, key
## and etcdctl. The arguments, if there are any, are etcd's command.
## The doctor recognizes the refusals by their words: see doctor/checks/start-refused.ts.
refuse() { printf 'Start check: %s does not start: %s\n' "$member" "$1" >&2; exit 1; }

# etcd's own settings count, because a restore by hand may have changed them.
read_yaml() { sed -n "s/^$1: *[\"']\{0,1\}\([^\"' ]*\).*/\1/p" "$2" 2>/dev/null; }
configured=${ETCD_DATA_DIR-} wal=${ETCD_WAL_DIR-}
for argument; do
  case $argument in
    --data-dir=*) configured=${argument#*=} ;;
    --wal-dir=*) wal=${argument#*=} ;;
    --config-file=*) configured=$(read_yaml data-dir "${argument#*=}") wal=$(read_yaml wal-dir "${argument#*=}") ;;
  esac
done
data=${configured:-$data}
wal=${wal:-$data/member/wal}
wal=${wal%/}
left_out=$data/member/left-out

# etcd reports any other error better, such as a folder that it may not read.
is_wal_missing() {
  if listing=$(LC_ALL=C ls -- "$wal/" 2>&1); then
    ! printf '%s\n' "$listing" | grep -q '\.wal$'
  else
    case $listing in *'No such file'*) ;; *) false ;; esac
  fi
}

# A log file's second record starts at byte 24. Its tenth varint is the cluster ID.
read_cluster_id() {
  set -- "$wal"/*.wal
  finished=0 value=0 bits=0
  for byte in $(od -An -v -tu1 -j24 -N48 "$1" 2>/dev/null); do
    value=$((value | (byte & 127) << bits)) bits=$((bits + 7))
    [ "$byte" -lt 128 ] || continue
    [ "$finished" != 8 ] || [ "$value" = 16 ] || return
    [ "$finished" != 9 ] || { printf '%08x%08x' $((value >> 32 & 0xffffffff)) $((value & 0xffffffff)); return; }
    finished=$((finished + 1)) value=0 bits=0
  done
}

# A restore gives the cluster another ID. It is the later one if it does not list this member: members that are restored
# one after another still list each other, and a member that only lags behind has the same ID.
is_later_cluster() {
  answer=$(env -i "$etcdctl" --endpoints "$1" --cacert "$ca" --cert "$cert" --key "$key" \
    --dial-timeout 3s --command-timeout 3s member list -w json 2>/dev/null) || return
  id=$(printf '%s\n' "$answer" | sed -n 's/.*"cluster_id":\([1-9][0-9]*\).*/\1/p')
  [ -n "$id" ] && [ "$(printf '%016x' "$id")" != "$own_id" ] || return
  case $answer in *"://$peer_address\""*) false ;; esac
}

. ../../hosts/scripts/is-busy.sh

if is_wal_missing; then
  # etcd-wizard creates this folder for a member's first start. etcd builds its log there, and renames it.
  [ -d "$wal.tmp" ] ||
    refuse "its write-ahead log is missing from $wal. Started empty, it could lose writes of the cluster. On the computer that manages the cluster, run: etcd-wizard plan $cluster"
else
  rmdir -- "$wal.tmp" 2>/dev/null
  successor=$(cat -- "$left_out" 2>/dev/null)
  # A run of etcd-wizard has asked the members itself, and must not wait for those that it has stopped.
  if [ -z "$successor" ] && ! is_busy && own_id=$(read_cluster_id) && [ -n "$own_id" ]; then
    etcdctl=$(command -v "$etcdctl" || command -v etcdctl)
    successor=$(for url in $others; do is_later_cluster "$url" && printf '%s\n' "$url" & done | head -n 1)
    # The answer is kept, or this member would start as soon as that one is silent.
    [ -z "$successor" ] || printf '%s\n' "$successor" >"$left_out"
  fi
  [ -z "$successor" ] ||
    refuse "the cluster at $successor was restored or rescued without it (recorded in $left_out). To join again, run this on the computer that manages the cluster: etcd-wizard member add $cluster $member=$address"
fi
