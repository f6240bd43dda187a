## `may_read DIR PATH`: whether the process of that /proc folder can itself read the file. Any user can name a program etcd and pass it
## a foreign file as settings, which root must not read for it.

may_read() {
  asuser=$(sed -n 's/^Uid:[[:space:]]*\([0-9]*\).*/\1/p' "$1/status" 2>/dev/null)
  asgroup=$(sed -n 's/^Gid:[[:space:]]*\([0-9]*\).*/\1/p' "$1/status" 2>/dev/null)
  if [ "$(id -u)" != 0 ] || [ "$asuser" = 0 ]; then return 0; fi
  if setpriv --reuid="$asuser" --regid="$asgroup" --clear-groups true 2>/dev/null; then
    setpriv --reuid="$asuser" --regid="$asgroup" --clear-groups test -r "$2" 2>/dev/null ||
      setpriv --reuid="$asuser" --regid="$asgroup" --init-groups test -r "$2" 2>/dev/null
  else su -s /bin/sh "$(stat -c %U "$1" 2>/dev/null)" -c 'test -r "$0"' "$2" 2>/dev/null; fi
}
