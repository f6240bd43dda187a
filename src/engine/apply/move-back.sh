## Into the folder that is still there (a mount point), else as a whole. Overwrites nothing.
set -eu
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../hosts/scripts/enter.sh
[ -e "$2" ] || exit 0
if [ ! -d "$1" ]; then
  enter "${1%/*}"
  exec 4<.
  enter "${2%/*}"
  exec mv -T "./${2##*/}" "/proc/self/fd/4/${1##*/}"
fi
enter "$1"
exec 4<.
enter "$2"
for entry in ./* ./.[!.]*; do
  [ ! -e "$entry" ] && [ ! -h "$entry" ] || [ -e "/proc/self/fd/4/$entry" ] || mv "$entry" /proc/self/fd/4/
done
