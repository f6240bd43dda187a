## Part of the facts script: reports the file systems of the folders in `asked_mounts`, and where disks are mounted and
## expected. It also takes the paths below an unplugged automount disk out of the questions, so that they count as absent.

. ./find-folder.sh
. ./expected-disks.sh
IFS=$NL
## `find_plugged_folder PATH`: like `find_folder`, but stays above an unplugged disk.
find_plugged_folder() {
  if is_unplugged "$1"; then find_folder "${reached%/*}/"; absent=/${reached##*/}$beyond; else find_folder "$1"; fi
}
set --
for path in $asked_mounts; do
  ## Sets `found` to the nearest folder that exists, and `absent` to the rest of the path.
  find_plugged_folder "$path"
  say mount "$path" "$found" "$absent"
  set -- "$@" "$found"
done
## Only mount points leave the host, since the options may have a password.
report_expected_disk() {
  point=$1
  ## A mount point may be a link. Only those on the way to an asked path are followed: a dead network mount would hang.
  case $asked_mounts$NL in *"$NL${point%/}"[/"$NL"]*) find_plugged_folder "$point"; point=$found$absent ;; esac
  if [ -n "$2" ]; then say mountunit "$point" "$2"; else say fstab "$point"; fi
}
[ $# -eq 0 ] || list_expected_disks report_expected_disk
cd /
if [ $# -gt 0 ]; then
  ## The fields: block size, total blocks, blocks available to users, type of the file system, path.
  stat -f -c "fs$TAB%S$TAB%b$TAB%a$TAB%T$TAB%n" -- "$@" 2>/dev/null
. ./sd-cards.sh
. ./is-read-only.sh
  # The mount options follow. A failing fsync is the other sign of a read-only disk.
  complaint=$(sync -- "$@" 2>&1)
  [ -z "$complaint" ] || for found in "$@"; do ! is_read_only "$found" || say readonly "$found"; done
  lines idle "$idle_points"
  for line in $mount_table; do
    IFS=' '; set -- $line; IFS=$NL
    source=$1 point=$2 type=$3 access=${4%%,*}
    case ,$4, in *,emergency_ro,*) access=ro ;; esac
    ## An automount point is listed as autofs even while its disk is missing.
    case $type in autofs | proc | sysfs | cgroup* | devpts | mqueue | debugfs | tracefs | securityfs | pstore | bpf | nsfs) continue ;; esac
    say mounted "$point" "$type" "$source" "$access"
  done
fi

## `has_wal FOLDER`. A log that lies apart from the data is in its folder itself.
has_wal() {
  set +f; set -- "$1"/member/wal/*.wal "$1"/*.wal; set -f
  [ -e "$1" ] || [ -e "$2" ]
}
## The profile may have given up a folder that the member's configuration still names.
for path in $asked_configurations; do
  [ -f "$path" ] && [ -r "$path" ] && while read -r line; do
    case $line in '#'*) continue ;; *_DATA_DIR=* | *_WAL_DIR=* | *data-dir[=:]* | *wal-dir[=:]*) ;; *) continue ;; esac
    line=/${line#*/}; line=${line%[\"\']}
    has_line "$asked_dataDirs" "$line" || is_unplugged "$line" || ! has_wal "$line" || say formerwal "$line"
  done <"$path"
done

for path in $asked_dataDirs; do is_unplugged "$path"; done
keep_plugged() { kept=; for path in $1; do is_unplugged "$path" || kept=$kept$NL$path; done; }
if [ -n "$unplugged" ]; then
  keep_plugged "$asked_files"; asked_files=$kept
  keep_plugged "$asked_secrets"; asked_secrets=$kept
  keep_plugged "$asked_paths"; asked_paths=$kept
  keep_plugged "$asked_dataDirs"; asked_dataDirs=$kept
  keep_plugged "$asked_programs"; asked_programs=$kept
  keep_plugged "$asked_replaced"; asked_replaced=$kept
fi
