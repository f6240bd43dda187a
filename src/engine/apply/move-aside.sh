## Moves $1 to $2, and never deletes or overwrites anything. Of a mount point only the contents are moved.
## If $1 does not exist, the script succeeds without a change.
## Both parent folders may belong to other accounts, so the script enters each with `enter` (enter.sh), which follows no
## symlink of theirs. It keeps the target folder open as descriptor 4.
## If space is short, it prints "@! FREE NEEDED" in KiB.
set -eu
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../hosts/scripts/enter.sh
. ../../hosts/scripts/backup-disk.sh
## `from` and `to` are the last parts of the two paths, for use inside their parent folders.
from=./${1##*/} to=${2##*/}
[ -e "$1" ] || exit 0
[ ! -e "$2" ] || fail "$2 is there already"
check_backup_disk "$2" >&2 || exit 1
## 077 is the umask for the folders that have to be created.
enter_or_create "${2%/*}" 077 || exit 1
exec 4<.
device=$(stat -c %d .)
free=$(df -Pk . | { read -r head; read -r source size used free rest; printf '%s\n' "$free"; })
enter "${1%/*}"
# On another file system it is copied, and half a copy helps nobody.
if [ "$(stat -c %d "$from")" != "$device" ]; then
  needed=$(du -sk "$from" | cut -f 1)
  [ "${free:-0}" -gt "$needed" ] || fail "@! $free $needed"
fi
## `mounted PATH` succeeds for a mount point. It accepts only a folder, for this reason:
# Files of an overlay may have another device than their folder and are mounted nowhere.
mounted() { [ -d "$1" ] && [ ! -h "$1" ] && [ "$(stat -c %d "$1")" != "$(stat -c %d .)" ]; }
## The usual case ends here. For a mount point, `fresh` (enter.sh) creates and enters the target folder, and the entries
## follow one by one.
mounted "$from" || exec mv -T "$from" "/proc/self/fd/4/$to"
enter "${2%/*}"
fresh "$to"
exec 4<.
enter "$1"
## lost+found and .etcd-wizard.disk, the wizard's marker file of a data disk, belong to the disk and stay on it.
for entry in ./* ./.[!.]* ./..?*; do
  case $entry in ./lost+found | ./.etcd-wizard.disk) continue ;; esac
  ## A pattern without a match stays as it is and names nothing, so it is skipped. A dangling symlink is moved.
  [ ! -e "$entry" ] && [ ! -h "$entry" ] || mv "$entry" /proc/self/fd/4/
done
