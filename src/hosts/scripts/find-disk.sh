## Finds a folder's disk on the host itself. It follows `listMissingDisks` in etcd/data-disk.ts.

TAB='	'
NL='
'
has_line() { case $NL$1$NL in *"$NL$2$NL"*) return 0 ;; esac; return 1; }
. ./automounts.sh
. ./expected-disks.sh
is_sandboxed() { [ -n "${INVOCATION_ID-}" ] && [ -e /proc/1/ns/mnt ] && [ ! /proc/self/ns/mnt -ef /proc/1/ns/mnt ]; }

# find_disk FOLDER: fails if the folder belongs on a disk that is not mounted.
## Sets `disk` to the deepest mount point above the folder, and `disk_source` and `disk_type` to what is mounted there.
find_disk() {
  disk=/ disk_source= disk_type=
  set -f
  ## systemd's sandbox adds mounts of its own.
  if is_sandboxed; then read_mounts /proc/1/mounts; else read_mounts /proc/mounts; fi
  if follow_path "$1"; then
    asked_folder=$1 real_folder=$reached
    while IFS=' ' read -r mount_source mount_point mount_type _; do
      decode_blanks "$mount_point"
      case $mount_type:$real_folder/ in autofs:*) continue ;; *:"${decoded%/}"/*) ;; *) continue ;; esac
      [ ${#decoded} -lt ${#disk} ] || disk=$decoded disk_source=$mount_source disk_type=$mount_type
    done <"$mount_file"
    list_expected_disks expect_disk
  else disk=$reached; fi
  set +f
  [ "$disk" = / ] || [ -n "$disk_type" ]
}
expect_disk() {
  reached=${1%/}
  ## A mount point may be a link. Only those on the way to the folder are followed: a dead network mount would hang.
  case $asked_folder/ in "$reached"/*) follow_path "$reached" ;; esac
  case $real_folder/ in "$reached"/*) [ ${#reached} -le ${#disk} ] || disk=$reached disk_source= disk_type= ;; esac
}
