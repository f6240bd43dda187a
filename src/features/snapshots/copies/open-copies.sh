## Functions that run restic on the off-site copies, for copies.sh and read-copies.sh.
##
## `copies SECONDS ARGUMENT…` runs restic with a time limit on the repository `$copy_repository`. It uses no cache, because a
## host's timer has no place for one. `$secrets` is a folder with the file `password`. For SSH it also has `ssh-key` and
## `known_hosts`, and for S3 the file `s3`, with the key's ID and its secret on a line each.
## The including script sets these variables, and for SSH also `$copy_login` and `$copy_port`.
ssh='ssh -F none -i ssh-key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes'
ssh="$ssh -o UserKnownHostsFile=known_hosts -o GlobalKnownHostsFile=none -o ConnectTimeout=20 -o ServerAliveInterval=15"
ssh="$ssh -o ServerAliveCountMax=4 -p $copy_port $copy_login -s sftp"
copies() {
  limit=$1
  shift
  (
    # restic splits the command for ssh at blanks, which a path may have.
    cd "$secrets" || exit 1
    ## PROGRESS_FPS=0.1 prints the progress every ten seconds. GOGC=20 makes restic use less memory.
    export RESTIC_REPOSITORY="$copy_repository" RESTIC_PASSWORD_FILE=password RESTIC_PROGRESS_FPS=0.1 GOGC=20
    if [ -f s3 ]; then
      { read -r AWS_ACCESS_KEY_ID; read -r AWS_SECRET_ACCESS_KEY; } <s3
      export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    fi
    # Without a key restic would look for one elsewhere.
    case $copy_repository in
      s3:*) [ -n "${AWS_SECRET_ACCESS_KEY-}" ] || { echo 'Fatal: the access key is missing' >&2; exit 1; } ;;
    esac
    set -- restic --no-cache -o sftp.command="$ssh" "$@"
    ! command -v nice >/dev/null || set -- nice -n 19 "$@"
    # macOS has no timeout.
    ! command -v timeout >/dev/null || set -- timeout "$limit" "$@"
    exec "$@"
  )
}
# explain STATUS FILE: why restic failed, from what it printed.
## `LATE` begins the explanation of a timeout. In `explain`, `said` is the most useful line of restic's or ssh's output.
LATE='It did not answer in time'
explain() {
  # busybox's timeout has the status of the program that it ends.
  if [ "$1" = 124 ] || [ "$1" = 143 ] || grep -q 'signal terminated' "$2"; then
    said=$(sed -n 's/.* returned error, retrying after [^:]*: //p' "$2" | tail -n 1 | cut -c 1-300)
    printf '%s\n' "$LATE${said:+: $said}"
    return
  fi
  said=
  # restic does not always wait for what ssh says.
  ## So after a failed SFTP session, ssh runs once more by itself, to get its error message.
  ! grep -q 'sftp session' "$2" || said=$(cd "$secrets" && $ssh </dev/null 2>&1 >/dev/null | grep . | tail -n 1)
  [ -n "$said" ] || said=$(sed -n 's/^Fatal: //p' "$2" | head -n 1)
  [ -n "$said" ] || said=$(grep . "$2" | tail -n 1)
  case $said in *'wrong password'*) said="$said. Copies of before need theirs: --copy-password-file" ;; esac
  printf '%s\n' "$said" | cut -c 1-300
}
# Names of all copies, the oldest first.
## $1 is a folder for temporary files. The names are sorted by the timestamp in them.
list_copies() {
  copies 120 snapshots --no-lock --json --tag @TAG@ >"$1/list" 2>"$1/errors" || return
  ## The JSON has the path of each copy: "/NAME-TIMESTAMP-rREVISION-CHECKSUM.db".
  grep -o '"/[A-Za-z0-9_.-]*-[0-9]*T[0-9]*Z-r[0-9]*-[0-9a-f]*[.]db"' "$1/list" | tr -d '/"' |
    sed 's/.*-\([0-9]*T[0-9]*Z\)-r[^-]*-[^-]*$/\1 &/' | sort | cut -d ' ' -f 2
}
