/** Shared beginning of the scripts: environment and output functions (facts-lines.ts parses the output). */
export const SHELL_HELPERS = `
umask 077
LC_ALL=C; export LC_ALL
TAB='\t'
NL='
'
has() { command -v "$1" >/dev/null 2>&1; }
# say KEY FIELD...: prints a record; fields with a tab or a line break are empty.
say() {
  line=$1; shift
  for field in "$@"; do
    case $field in *"$TAB"* | *"$NL"*) field= ;; esac
    line=$line$TAB$field
  done
  printf '%s\\n' "$line"
}
# prefixed KEY: puts KEY before every line of the input.
prefixed() { sed "s/^/$1$TAB/"; }
# lines KEY TEXT: puts KEY before every line of the text that is not empty. Needs no process, but \`set -f\`.
lines() {
  [ -n "$2" ] || return 0
  OLD=$IFS; IFS=$NL
  printf "$1$TAB%s\\n" $2
  IFS=$OLD
}
`;

/** `hidden PATH`: true if a parent folder without access hides whether the path exists. */
export const HIDDEN = `
hidden() {
  up=$1
  while up=\${up%/*}; [ -n "$up" ]; do
    [ -d "$up" ] && { [ ! -x "$up" ]; return; }
  done
  return 1
}
`;

/**
 * `may_read DIR PATH`: whether the process of that /proc folder can itself read the file. Any user can name a program etcd and pass it
 * a foreign file as settings, which root must not read for it.
 */
export const MAY_READ = `
may_read() {
  asuser=$(sed -n 's/^Uid:[[:space:]]*\\([0-9]*\\).*/\\1/p' "$1/status" 2>/dev/null)
  asgroup=$(sed -n 's/^Gid:[[:space:]]*\\([0-9]*\\).*/\\1/p' "$1/status" 2>/dev/null)
  if [ "$(id -u)" != 0 ] || [ "$asuser" = 0 ]; then return 0; fi
  if setpriv --reuid="$asuser" --regid="$asgroup" --clear-groups true 2>/dev/null; then
    setpriv --reuid="$asuser" --regid="$asgroup" --clear-groups test -r "$2" 2>/dev/null ||
      setpriv --reuid="$asuser" --regid="$asgroup" --init-groups test -r "$2" 2>/dev/null
  else su -s /bin/sh "$(stat -c %U "$1" 2>/dev/null)" -c 'test -r "$0"' "$2" 2>/dev/null; fi
}
`;

/**
 * `placed INNER`: sets `place` to the host's path of a container's path. `mounts` has `INSIDE<tab>OUTSIDE` a line, the longest first;
 * `roots` the layers of its root folder, the uppermost first. Links are resolved within the container, so that they cannot lead to files of
 * the host that are not mounted into it.
 */
export const PLACED = `
outside() {
  OLD=$IFS; IFS=$NL
  for line in $mounts; do
    case $1/ in "\${line%%"$TAB"*}"/*) IFS=$OLD; place=\${line#*"$TAB"}\${1#"\${line%%"$TAB"*}"}; return ;; esac
  done
  place=
  for line in $roots; do
    place=$line$1
    if [ -e "$place" ] || [ -h "$place" ]; then break; fi
  done
  IFS=$OLD
}
placed() {
  inner= rest=$1 links=0
  while [ -n "$rest" ]; do
    rest=\${rest#/} part=\${rest%%/*}
    case $rest in */*) rest=/\${rest#*/} ;; *) rest= ;; esac
    case $part in '' | .) continue ;; ..) inner=\${inner%/*}; continue ;; esac
    outside "$inner/$part"
    if [ -h "$place" ] && [ $links -lt 40 ]; then
      links=$((links + 1)) to=$(readlink "$place")
      case $to in /*) inner= ;; esac
      rest=/$to$rest
    else inner=$inner/$part; fi
  done
  outside "\${inner:-/}"
}
`;

/**
 * `as_owner USER TOOL WORDS...`: runs a container tool with the privileges of that user, or of this session if USER is empty. For ten
 * seconds at most.
 */
export const AS_OWNER = `
as_owner() {
  owner=$1; shift
  limited=
  ! has timeout || limited='timeout 10'
  if [ -z "$owner" ]; then $limited "$@" </dev/null; return; fi
  ( cd / && unset XDG_RUNTIME_DIR DOCKER_HOST
    [ ! -S "/run/user/$(id -u "$owner")/docker.sock" ] || [ "$1" != docker ] || export DOCKER_HOST="unix:///run/user/$(id -u "$owner")/docker.sock"
    $limited su -s /bin/sh "$owner" -c 'XDG_RUNTIME_DIR=/run/user/$(id -u); [ -d "$XDG_RUNTIME_DIR" ] && export XDG_RUNTIME_DIR; exec "$0" "$@"' -- "$@" </dev/null )
}
`;
