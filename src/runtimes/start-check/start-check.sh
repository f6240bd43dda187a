## Guard: a member starts only as itself. Its service runs this as the user etcd before every start, also at a boot and
## after a crash. index.ts puts these variables above it: cluster, member, address, data, peer_address, others, ca, cert, key,
## etcdctl and left_out_key. The arguments, if there are any, are etcd's command.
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
refused=$data/member/refused

# etcd reports any other error better, such as a folder that it may not read.
is_wal_missing() {
  if listing=$(LC_ALL=C ls -- "$wal/" 2>&1); then
    ! printf '%s\n' "$listing" | grep -q '\.wal$'
  else
    case $listing in *'No such file'*) ;; *) false ;; esac
  fi
}

ask() { env -i "$etcdctl" --endpoints "$url" --cacert "$ca" --cert "$cert" --key "$key" --dial-timeout 3s --command-timeout "$@" 2>&1; }

# etcd refuses a revoked certificate by closing the connection after the handshake, and any other with an alert. A reset
# may hide that alert, so it shows nothing. One close may be a member that is just stopping.
is_revoked() {
  closes=0
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    case $answer in
      *'handshake failed'* | *'tls: '* | *'while dialing'*) return 1 ;;
      *'server preface: EOF'*) closes=$((closes + 1)) ;;
      *'reset by peer'* | *'broken pipe'*) ! is_closed_for_openssl || closes=$((closes + 1)) ;;
      # Before 3.5.10, etcdctl does not say how a connection has ended.
      *'TransientFailure"'* | *'connection closed'*) is_closed_for_openssl && is_closed_for_openssl; return ;;
      *) return 1 ;;
    esac
    [ "$closes" -lt 2 ] || return 0
    answer=$(ask 2s endpoint status)
  done
  return 1
}
is_closed_for_openssl() {
  timeout 3 openssl s_client -connect "${url#https://}" -CAfile "$ca" -partial_chain -verify_return_error \
    -cert "$cert" -cert_chain "$cert" -key "$key" -ign_eof </dev/null 2>/dev/null | grep -qx closed
}

# Prints how the member at `url` answers, and nothing if that shows nothing:
# - "left-out": It has a quorum, a restore has recorded in it that this member was left out, and it has not joined since.
# - "serves": It has a quorum, and no such record.
# - "revoked": It refuses this host's certificate as revoked.
ask_member() {
  if ! answer=$(ask 3s get "$left_out_key" --print-value-only); then
    case $answer in
      *'etcdserver: permission denied'* | *'etcdserver: user name'*) printf 'serves %s\n' "$url" ;;
      *) ! is_revoked || printf 'revoked %s\n' "$url" ;;
    esac
  elif ! printf '%s\n' "$answer" | grep -qxF "$cluster $member"; then
    printf 'serves %s\n' "$url"
  elif answer=$(ask 3s member list); then
    case $answer in *"://$peer_address,"*) printf 'serves %s\n' "$url" ;; *) printf 'left-out %s\n' "$url" ;; esac
  fi
}
find_answer() { printf '%s\n' "$answers" | grep -m 1 "^$1 "; }

# A refusal is kept, or this member would start as soon as the others are silent.
update_refusal() {
  etcdctl=$(command -v "$etcdctl" || command -v etcdctl)
  answers=$(for url in $others; do ask_member & done)
  # A member that cannot read its revocation list refuses everyone, so one that serves counts more.
  answer=$(find_answer left-out || find_answer serves || find_answer revoked)
  case $answer in
    serves*) rm -f -- "$refused" ;;
    ?*) printf '%s\n' "$answer" >"$refused" && { sync -- "$refused" "${refused%/*}" 2>/dev/null || sync; } ;;
    # The member that refused may accept the certificate again, but lack a quorum without this one.
    *) ! read_refusal || [ "$reason" = left-out ] || ! ask 3s endpoint status >/dev/null || rm -f -- "$refused" ;;
  esac
}
read_refusal() { refusal=$(cat -- "$refused" 2>/dev/null) && reason=${refusal% *} url=${refusal#* } && [ -n "$url" ]; }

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
  # A run of etcd-wizard has asked the members itself, and must not wait for those that it has stopped.
  if is_busy; then rm -f -- "$refused"; else update_refusal; fi
  if read_refusal; then
    if [ "$reason" = left-out ]; then reason='was restored or rescued without it'; else reason='rejects its certificate'; fi
    refuse "the cluster at $url $reason (recorded in $refused). If it is still a member, delete that file to ask again. Otherwise run this on the computer that manages the cluster to join again: etcd-wizard member add $cluster $member=$address"
  fi
fi
