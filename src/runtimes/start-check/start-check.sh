## Guard: a member starts only as itself. Its service runs this as the user etcd before every start, also at a boot and
## after a crash. index.ts puts these variables above it: cluster, member, address, data, peer_address, others, ca, cert, key
## and etcdctl. The arguments, if there are any, are etcd's command.
## The doctor recognizes the refusals by their words: see doctor/checks/start-refused.ts.
refuse() { printf 'Start check: %s does not start: %s\n' "$member" "$1" >&2; exit 1; }

# etcd's own settings count, because a restore by hand may have changed them.
read_yaml() { sed -n "s/^$1: *[\"']\{0,1\}\([^\"' ]*\).*/\1/p" "$2" 2>/dev/null; }
configured=${ETCD_DATA_DIR-} wal=${ETCD_WAL_DIR-} list=${ETCD_CLIENT_CRL_FILE-}
for argument; do
  case $argument in
    --data-dir=*) configured=${argument#*=} ;;
    --wal-dir=*) wal=${argument#*=} ;;
    --client-crl-file=*) list=${argument#*=} ;;
    --config-file=*) configured=$(read_yaml data-dir "${argument#*=}") wal=$(read_yaml wal-dir "${argument#*=}") ;;
  esac
done
data=${configured:-$data}
wal=${wal:-$data/member/wal}
wal=${wal%/}
left_out=$data/member/left-out
refused=$data/member/refused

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

list_members() { env -i "$etcdctl" --endpoints "$@" --cacert "$ca" --cert "$cert" --key "$key" --dial-timeout 3s member list -w json 2>&1; }

# Prints how a member answers, and nothing if it is silent:
# - "later": A restore gives the cluster another ID. It is the later one if it does not list this member: members that are
#   restored one after another still list each other, and a member that only lags behind has the same ID.
# - "closed": It ends the connection after the handshake, without an alert. That is how etcd refuses a revoked certificate.
# - "open": any other answer.
ask_member() {
  if ! answer=$(list_members "$1" --command-timeout 3s); then
    # Debian's etcdctl 3.4 gives the reason only in its debug log.
    case $answer in *'TransientFailure"'*) answer=$(list_members "$1" --command-timeout 1s --debug) ;; esac
    case $answer in
      *'handshake failed'* | *'tls: '* | *'while dialing'*) ;;
      *'server preface'* | *'connection closed'* | *'reset by peer'* | *'broken pipe'* | *'transport is closing'*'TransientFailure"'*) printf 'closed %s\n' "$1" ;;
    esac
    return
  fi
  id=$(printf '%s\n' "$answer" | sed -n 's/.*"cluster_id":\([1-9][0-9]*\).*/\1/p')
  case $answer in *"://$peer_address\""*) id= ;; esac
  if [ -n "$id" ] && [ "$(printf '%016x' "$id")" != "$own_id" ]; then printf 'later %s\n' "$1"; else printf 'open %s\n' "$1"; fi
}
find_answer() { printf '%s\n' "$answers" | sed -n "s/^$1 //p" | head -n 1; }

. ../../hosts/scripts/is-busy.sh

# etcd would refuse every connection, and the other members would take that for their own revocation.
[ -z "$list" ] || { [ -r "$list" ] && [ -s "$list" ]; } ||
  refuse "its revocation list $list cannot be read. On the computer that manages the cluster, run: etcd-wizard replay $cluster"

if is_wal_missing; then
  # etcd-wizard creates this folder for a member's first start. etcd builds its log there, and renames it.
  [ -d "$wal.tmp" ] ||
    refuse "its write-ahead log is missing from $wal. Started empty, it could lose writes of the cluster. On the computer that manages the cluster, run: etcd-wizard plan $cluster"
else
  rmdir -- "$wal.tmp" 2>/dev/null
  successor=$(cat -- "$left_out" 2>/dev/null)
  # A run of etcd-wizard has asked the members itself, and must not wait for those that it has stopped.
  if is_busy; then
    rm -f -- "$refused"
  elif [ -z "$successor" ] && own_id=$(read_cluster_id) && [ -n "$own_id" ]; then
    etcdctl=$(command -v "$etcdctl" || command -v etcdctl)
    answers=$(for url in $others; do ask_member "$url" & done)
    successor=$(find_answer later) refuser=$(find_answer closed)
    # The answers are kept, or this member would start as soon as that one is silent.
    [ -z "$successor" ] || printf '%s\n' "$successor" >"$left_out"
    [ -z "$refuser" ] || printf '%s\n' "$refuser" >"$refused"
    # A member that cannot read its revocation list refuses everyone, so another member's answer counts more.
    [ -z "$(find_answer open)" ] || rm -f -- "$refused"
  fi
  [ -z "$successor" ] ||
    refuse "the cluster at $successor was restored or rescued without it (recorded in $left_out). To join again, run this on the computer that manages the cluster: etcd-wizard member add $cluster $member=$address"
  refuser=$(cat -- "$refused" 2>/dev/null)
  [ -z "$refuser" ] ||
    refuse "the cluster at $refuser rejects its certificate (recorded in $refused). If it was removed or left out, run this on the computer that manages the cluster to join again: etcd-wizard member add $cluster $member=$address"
fi
