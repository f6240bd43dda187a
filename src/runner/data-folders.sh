## $1 the data directory, $2 the folder of the write-ahead log, then each folder whose disk counts. Prints a line for each problem
## that this account can see. Writes nothing.
@IS_READ_ONLY@
## A path is known to be gone only if the nearest folder above it that exists may be entered.
is_gone() {
  above=$1
  until [ -e "$above" ] || [ -z "$above" ]; do
    [ ! -L "$above" ] || return 1
    above=${above%/*}
  done
  [ "$above" != "$1" ] && [ -x "${above:-/}" ]
}
## Only etcd may enter its data directory. On these file systems, two links still show that "member" is not in it.
has_no_subfolder() {
  case $(stat -f -c %T "$1") in ext2/ext3 | xfs | f2fs | tmpfs | zfs) [ "$(stat -L -c %h "$1")" = 2 ] ;; *) return 1 ;; esac
}
has_no_log() {
  [ -r "$1" ] && set -- "$1"/*.wal && [ ! -e "$1" ]
}
{
  if is_gone "$1/member/snap/db" || has_no_subfolder "$1"; then
    printf 'deleted %s\n' "$1"
  elif is_gone "$2" || has_no_log "$2"; then
    printf 'deleted %s\n' "$2"
  fi
  shift 2
  for folder; do
    ! is_read_only "$folder" || printf 'read-only %s\n' "$folder"
    ## A parent stands in for a folder that this account may not reach, unless something is mounted below that parent.
    seen=$folder
    until [ -d "$seen" ]; do
      seen=${seen%/*}
      if [ -z "$seen" ] || grep -qF -- " $seen/" /proc/mounts; then continue 2; fi
    done
    ## Free blocks, their size, and free and total inodes.
    printf 'free %s %s\n' "$(stat -f -c '%a %S %d %c' "$seen")" "$folder"
  done
} 2>/dev/null
