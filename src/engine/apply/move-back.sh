## Undoes move-aside.sh: moves $2 back to $1, and overwrites nothing. If $1 still exists, as a mount point does, the contents are moved
## into it.
set -eu
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../hosts/scripts/enter.sh
[ -e "$2" ] || exit 0
## `enter` (enter.sh) changes to a folder safely, even below folders of other accounts. Descriptor 4 holds the
## destination folder.
if [ ! -d "$1" ]; then
  enter "${1%/*}"
  exec 4<.
  enter "${2%/*}"
  exec mv -T "./${2##*/}" "/proc/self/fd/4/${1##*/}"
fi
enter "$1"
exec 4<.
enter "$2"
## Skips a pattern that matched nothing, and an entry that the destination already has.
for entry in ./* ./.[!.]* ./..?*; do
  [ ! -e "$entry" ] && [ ! -h "$entry" ] || [ -e "/proc/self/fd/4/$entry" ] || mv "$entry" /proc/self/fd/4/
done
