## Root never starts a program as root that another account may have put on the host.
## `root_only FILE`: true if no other account can replace the file. Sets `real`, its path without links.

root_only() {
  real=$(readlink -f -- "$1") && [ -n "$real" ] || return 1
  up=$real
  set -- /
  while [ -n "$up" ]; do set -- "$@" "$up"; up=${up%/*}; done
  # In a folder with the sticky bit, such as /tmp, root's files are safe.
  ## The file and each folder above it must belong to root, and be either sticky or not writable by group and others.
  modes=$(stat -c '%u %a' -- "$@") && [ ! -k "$real" ] && ! printf '%s\n' "$modes" | grep -q -v -E '^0 ([1357]...|[0-7]*[0145][0145])$'
}
