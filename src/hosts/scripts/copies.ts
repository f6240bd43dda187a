/** Copies of snapshots outside of the cluster, which restic encrypts. */
import { COPIES, SNAPSHOTS } from '../../etcd/host-timers.ts';
import { FIXED_PATH } from './path.ts';
import { IS_READ_ONLY } from './read-only.ts';
import { IS_BUSY } from './renewal.ts';
import { TO_NUMBER } from './to-number.ts';

/** By this tag only its own copies are listed and deleted. */
const TAG = 'etcd-wizard';

/**
 * `copies SECONDS WHAT…` runs restic on the repository `copy_repository`. `secrets` is a folder with `password`, and for SSH with `ssh-key`
 * and `known_hosts`, for S3 with `s3`: a line each for the key's id and the key. Without a cache, which a host's timer has no place for.
 */
const OPEN_COPIES = `ssh='ssh -F none -i ssh-key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes'
ssh="$ssh -o UserKnownHostsFile=known_hosts -o GlobalKnownHostsFile=none -o ConnectTimeout=20 -o ServerAliveInterval=15"
ssh="$ssh -o ServerAliveCountMax=4 -p $copy_port $copy_login -s sftp"
copies() {
  limit=$1
  shift
  (
    # restic splits the command for ssh at blanks, which a path may have.
    cd "$secrets" || exit 1
    export RESTIC_REPOSITORY="$copy_repository" RESTIC_PASSWORD_FILE=password RESTIC_PROGRESS_FPS=0.1 GOGC=20
    if [ -f s3 ]; then
      { read -r AWS_ACCESS_KEY_ID; read -r AWS_SECRET_ACCESS_KEY; } <s3
      export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    fi
    # Without a key restic would look for one elsewhere.
    case $copy_repository in
      s3:*) [ -n "\${AWS_SECRET_ACCESS_KEY-}" ] || { echo 'Fatal: the access key is missing' >&2; exit 1; } ;;
    esac
    set -- restic --no-cache -o sftp.command="$ssh" "$@"
    ! command -v nice >/dev/null || set -- nice -n 19 "$@"
    # macOS has no timeout.
    ! command -v timeout >/dev/null || set -- timeout "$limit" "$@"
    exec "$@"
  )
}
# explain STATUS FILE: why restic failed, from what it printed.
LATE='It did not answer in time'
explain() {
  # busybox's timeout has the status of the program that it ends.
  if [ "$1" = 124 ] || [ "$1" = 143 ] || grep -q 'signal terminated' "$2"; then
    said=$(sed -n 's/.* returned error, retrying after [^:]*: //p' "$2" | tail -n 1 | cut -c 1-300)
    printf '%s\\n' "$LATE\${said:+: $said}"
    return
  fi
  said=
  # restic does not always wait for what ssh says.
  ! grep -q 'sftp session' "$2" || said=$(cd "$secrets" && $ssh </dev/null 2>&1 >/dev/null | grep . | tail -n 1)
  [ -n "$said" ] || said=$(sed -n 's/^Fatal: //p' "$2" | head -n 1)
  [ -n "$said" ] || said=$(grep . "$2" | tail -n 1)
  case $said in *'wrong password'*) said="$said. Copies of before need theirs: --copy-password-file" ;; esac
  printf '%s\\n' "$said" | cut -c 1-300
}
# Names of all copies, the oldest first.
list_copies() {
  copies 120 snapshots --no-lock --json --tag ${TAG} >"$1/list" 2>"$1/errors" || return
  grep -o '"/[A-Za-z0-9_.-]*-[0-9]*T[0-9]*Z-r[0-9]*-[0-9a-f]*[.]db"' "$1/list" | tr -d '/"' |
    sed 's/.*-\\([0-9]*T[0-9]*Z\\)-r[^-]*-[^-]*$/\\1 &/' | sort | cut -d ' ' -f 2
}`;

/**
 * Reads the copies. Arguments: folder of secrets, repository, login and port for SSH, and the name of a copy, which is then printed. Without
 * a name it lists all. The caller sets PATH: it also runs on the user's computer.
 */
export const READ_COPIES = `set -u
umask 077
LC_ALL=C; export LC_ALL
secrets=$1 copy_repository=$2 copy_login=$3 copy_port=$4
command -v restic >/dev/null || { echo 'restic is not installed there' >&2; exit 1; }
[ -f "$secrets/password" ] || { echo 'The password of the copies is not there' >&2; exit 1; }
${OPEN_COPIES}
work=$(mktemp -d) || exit 1
trap 'rm -rf -- "$work"' EXIT
trap 'exit 1' HUP INT TERM
if [ -z "$5" ]; then list_copies "$work"
else copies 43200 dump --no-lock --tag ${TAG} --path "/$5" latest "/$5" 2>"$work/errors"
fi || { explain $? "$work/errors" >&2; exit 1; }
`;

/** Stages in memory, so that it also works on a host whose disk is full or read-only. */
export const READ_COPIES_ON_HOST = `${FIXED_PATH}
TMPDIR=/run; export TMPDIR
${READ_COPIES}`;

/** A running restic renews its lock every five minutes; the rest allows for clocks that differ. */
const STALE_LOCK_S = 2 * 60 * 60;

/**
 * `remove_stale_locks` succeeds if it removed the locks of runs that were killed. `restic unlock` alone would also remove the live lock of
 * another host with the same host name, so it runs only if every lock is old.
 */
const REMOVE_STALE_LOCKS = `remove_stale_locks() {
  locks=$(copies 120 list locks --no-lock 2>/dev/null | grep -x '[0-9a-f]*') || return
  for lock in $locks; do
    set -- $(copies 120 cat lock "$lock" --no-lock 2>/dev/null |
      sed -n 's/Z"/+00:00"/; s/.*"time": *"\\([0-9-]*\\)T\\([0-9:]*\\)[.0-9]*\\([+-]\\)\\([0-9][0-9]\\):\\([0-9][0-9]\\)".*/\\1 \\2 \\3 \\4 \\5/p')
    [ $# = 5 ] && at=$(date -u -d "$1 $2" +%s) || return
    offset=$((\${4#0} * 3600 + \${5#0} * 60))
    [ "$3" = + ] || offset=$((-offset))
    [ $(($(date +%s) - at + offset)) -gt ${STALE_LOCK_S} ] || return
  done
  copies 120 unlock >/dev/null 2>&1
}`;

/**
 * Started by the timer in place of `save.sh`, which it runs first. Its last result stays in `copied`, which every user of the host can read:
 * - `copies:`, then `ok`, `failed`, `unready` until `begin` has succeeded, or `absent` on a host without the disk; seconds since 1970, and a
 *   sentence
 * - `copied:`, the time and name of the newest copy, by any host, that this host has read back
 */
export const COPY_SCRIPT = `#!/bin/sh
# Written by etcd-wizard. Has save.sh save the data of this host's member, then copies the newest snapshot out of the house, unless another
# host has done so. To do both at once: sudo ${SNAPSHOTS.folder}/copy.sh now
# Only "copy.sh begin" makes a place for the copies: one that is missing later may be that of a disk that is not mounted.
set -u
umask 077
LC_ALL=C TZ=UTC0; export LC_ALL TZ
${FIXED_PATH}
cd ${SNAPSHOTS.folder} || exit 1
here=$PWD secrets=${COPIES.folder} how=\${1-} newest=0 name= state= work=
status=0
if [ "$how" != begin ]; then
  ./save.sh "$@"
  status=$?
  [ "$status" -eq 0 ] || [ -z "$how" ] || exit "$status"
fi
${IS_BUSY}
[ -n "$how" ] || ! is_busy || exit "$status"
. ./settings
${OPEN_COPIES}
${TO_NUMBER}
${IS_READ_ONLY}

# Another run may be at work.
exec 9>"$secrets/lock"
if ! command -v flock >/dev/null; then : # restic has locks of its own
elif [ "$how" = begin ]; then flock 9
else flock -n 9 || exit "$status"; fi
saved=0 file=
{ { read -r _ && read -r _ saved _ file; } <last; } 2>/dev/null
state=$(sed -n 's/^copies: \\([a-z]*\\) .*/\\1/p' copied 2>/dev/null)
{ { read -r _ && read -r _ newest name; } <copied; } 2>/dev/null
saved=$(to_number "$saved") newest=$(to_number "$newest")
[ -f "$file" ] || saved=0
# Once in each interval, by the first host that has saved.
is_due() { [ $((\${1:-0} / every)) -lt $((saved / every)) ]; }
[ -n "$how" ] || is_due "$newest" || exit "$status"

trap '[ -z "$work" ] || rm -rf -- "$work"' EXIT
trap 'exit 1' HUP INT TERM
# Left by runs that were killed.
find "$secrets" -maxdepth 1 -name 'work.*' -mtime +1 -exec rm -rf -- {} +
work=$(mktemp -d "$secrets/work.XXXXXX") || exit 1
report() {
  {
    printf 'copies: %s %s %s\\n' "$1" "$(date +%s)" "$2"
    [ -z "$name" ] || printf 'copied: %s %s\\n' "$newest" "$name"
  } >copied.new && chmod 644 copied.new && mv -f copied.new copied
  printf '%s\\n' "$2" >&2
  [ -n "\${INVOCATION_ID-}" ] || logger -t ${SNAPSHOTS.unit} -- "$2" 2>/dev/null
}
fail() { if [ "$how$state" = unready ] || [ "$how" = begin ]; then report unready "$1"; else report failed "$1"; fi; exit 1; }
command -v restic >/dev/null || fail 'restic is not installed there'

case $copy_to in
  /*)
    # A disk may be at one host only. What lies on the disk of the snapshots is no copy.
    if [ ! -d "$copy_to" ] || [ "$(stat -c %d -- "$copy_to")" = "$(stat -c %d -- "$folder")" ]; then
      case $how$state in
        begin* | absent | nowabsent) report absent "There is no disk of its own at $copy_to"; exit "$status" ;;
      esac
      fail "There is no disk at $copy_to now. Mount it again"
    fi
    ! is_read_only "$copy_to" || fail "The disk at $copy_to is read-only. It may be broken" ;;
esac

# Asked for a place that is not there yet, restic may try again for minutes.
[ "$how" != begin ] || copies 120 init >/dev/null 2>"$work/errors" 9>&- || grep -q 'already exists\\|already initialized' "$work/errors" ||
  fail "$copy_to cannot be used: $(explain $? "$work/errors")"
copies 120 cat config --no-lock >/dev/null 2>"$work/errors" 9>&- || {
  why=$(explain $? "$work/errors")
  # An empty place may be that of a disk that is not mounted.
  case $why in
    "$LATE"*) ;;
    *) ! grep -q 'Is there a repository' "$work/errors" ||
      fail "The copies are not in $copy_to. If they are gone for good, begin anew: sudo $here/copy.sh begin" ;;
  esac
  fail "$copy_to cannot be used: $why"
}
# seconds NAME: when its data was saved.
seconds() {
  to_number "$(date -u -d "$(printf '%s\\n' "$1" | sed 's/.*-\\(....\\)\\(..\\)\\(..\\)T\\(..\\)\\(..\\)\\(..\\)Z-r.*/\\1-\\2-\\3 \\4:\\5:\\6/')" +%s)"
}
# reads_back SECONDS NAME: the copy has the SHA-256 that save.sh put into the snapshot's name.
reads_back() {
  sum=$(copies "$1" dump --no-lock --tag ${TAG} --path "/$2" latest "/$2" 2>"$work/errors" 9>&- | sha256sum | cut -c 1-12)
  [ "\${2##*-}" = "$sum.db" ]
}
${REMOVE_STALE_LOCKS}
postpone() { report ok 'The first copy follows within two hours.'; exit "$status"; }

list_copies "$work" >"$work/names" 9>&- || fail "$copy_to cannot be read: $(explain $? "$work/errors")"
last=$(tail -n 1 "$work/names") own=\${file##*/} patience=43200
[ "$how" != begin ] || patience=120
if [ -n "$last" ] && { [ "$saved" = 0 ] || [ "$last" = "$own" ] || { [ "$how" != now ] && ! is_due "$(seconds "$last")"; }; }; then
  # The run that made it may have ended before it could check it.
  if [ "$last" = "$name" ] || reads_back $patience "$last"; then
    name=$last newest=$(seconds "$last")
    report ok "$name is the newest copy."
    exit "$status"
  fi
fi
[ "$saved" != 0 ] || postpone
[ "$how" != begin ] || [ "$(stat -c %s -- "$file")" -le 16777216 ] || postpone

has_unlocked=
! remove_stale_locks 9>&- || has_unlocked=yes
copies 43200 backup --quiet --json --tag ${TAG} --stdin --stdin-filename "$own" <"$file" >"$work/summary" 2>"$work/errors" 9>&- || {
  why=$(explain $? "$work/errors")
  [ "$how" != begin ] || ! grep -q 'already locked' "$work/errors" || postpone
  fail "The copy to $copy_to failed: $why"
}
reads_back 43200 "$own" || {
  why=$(explain 1 "$work/errors")
  # Else it would be offered for a restore, and push out a good one.
  id=$(sed -n 's/.*"snapshot_id":"\\([0-9a-f]*\\)".*/\\1/p' "$work/summary")
  [ -z "$id" ] || copies 120 forget "$id" >/dev/null 2>&1 9>&-
  fail "The copy in $copy_to could not be read back: \${why:-its checksum is not that of $file}"
}
name=$own newest=$(seconds "$own")
# While another host is copying, the next copy deletes the old ones. Also after an unlock: that host may have begun just before it.
[ -n "$has_unlocked" ] ||
  copies 43200 forget --quiet --tag ${TAG} --group-by '' --keep-last "$copy_keep" --prune --max-unused 50% >/dev/null 2>"$work/errors" 9>&- ||
  grep -q 'already locked' "$work/errors" || fail "Old copies in $copy_to could not be deleted: $(explain $? "$work/errors")"
report ok "Copied $own."
exit "$status"
`;
