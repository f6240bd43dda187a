/** Copies of snapshots outside of the cluster, which restic encrypts. */
import { COPIES, SNAPSHOTS } from '../../etcd/host-timers.ts';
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
export const READ_COPIES_ON_HOST = `PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin; export PATH
TMPDIR=/run; export TMPDIR
${READ_COPIES}`;

/**
 * Started by the timer in place of `save.sh`, which it runs first. Its last result stays in `copied`, which every user of the host can read:
 * - `copies:`, then `ok`, `failed`, `unready` until `begin` has succeeded, or `absent` on a host without the disk; seconds since 1970, and a
 *   sentence
 * - `copied:`, the time of the newest data that was copied by any host, and its name
 */
export const COPY_SCRIPT = `#!/bin/sh
# Written by etcd-wizard. Has save.sh save the data of this host's member, then copies the newest snapshot out of the house, unless another
# host has done so. To do both at once: sudo ${SNAPSHOTS.folder}/copy.sh now
# Only "copy.sh begin" makes a place for the copies: one that is missing later may be that of a disk that is not mounted.
set -u
umask 077
LC_ALL=C TZ=UTC0; export LC_ALL TZ
PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin; export PATH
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
    [ -w "$copy_to" ] || fail "The disk at $copy_to is read-only. It may be broken" ;;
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
  date -u -d "$(printf '%s\\n' "$1" | sed 's/.*-\\(....\\)\\(..\\)\\(..\\)T\\(..\\)\\(..\\)\\(..\\)Z-r.*/\\1-\\2-\\3 \\4:\\5:\\6/')" +%s
}
list_copies "$work" >"$work/names" 9>&- || fail "$copy_to cannot be read: $(explain $? "$work/errors")"
last=$(tail -n 1 "$work/names")
if [ -n "$last" ]; then name=$last newest=$(seconds "$last"); fi
own=\${file##*/}
if [ "$saved" = 0 ] || grep -qxF -- "$own" "$work/names" || { [ "$how" != now ] && ! is_due "$newest"; }; then
  report ok "\${name:-Nothing} is the newest copy."
  exit "$status"
fi
if [ "$how" = begin ] && [ "$(stat -c %s -- "$file")" -gt 16777216 ]; then
  report ok 'The first copy follows within two hours.'
  exit "$status"
fi

# Locks of runs that were killed. Those of others at work stay.
copies 120 unlock >/dev/null 2>&1 9>&-
copies 43200 backup --quiet --tag ${TAG} --stdin --stdin-filename "$own" <"$file" >/dev/null 2>"$work/errors" 9>&- ||
  fail "The copy to $copy_to failed: $(explain $? "$work/errors")"
name=$own newest=$(seconds "$own")
# Another host may be copying: the next copy deletes the old ones, then.
copies 43200 forget --quiet --tag ${TAG} --group-by '' --keep-last "$copy_keep" --prune --max-unused 50% >/dev/null 2>"$work/errors" 9>&- ||
  grep -q 'already locked' "$work/errors" || fail "Old copies in $copy_to could not be deleted: $(explain $? "$work/errors")"
report ok "Copied $own."
exit "$status"
`;
