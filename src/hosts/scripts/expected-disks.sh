## `list_expected_disks CALLBACK`: calls `CALLBACK POINT UNIT` for each mount point of /etc/fstab, where UNIT is empty, and
## of the administrator's mount units. Needs `set -f`, `TAB` and `decode_blanks` (automounts.sh).

list_expected_disks() {
  ## The last line may lack its line break.
  [ ! -r /etc/fstab ] || while IFS=" $TAB" read -r source point rest || [ -n "$point" ]; do
    case $source:$point in '#'*) ;; *:/*) decode_blanks "$point"; "$1" "$decoded" '' ;; esac
  done </etc/fstab
  set +f; set -- "$1" /etc/systemd/system/*.mount; set -f
  for unit_file; do
    ## snapd writes a unit for each revision of each package.
    case $unit_file in */snap-*) continue ;; /*) [ -r "$unit_file" ] || continue ;; *) continue ;; esac
    while IFS="= $TAB" read -r setting point || [ -n "$point" ]; do
      case $setting:$point in Where:/*) "$1" "$point" "${unit_file##*/}" ;; esac
    done <"$unit_file"
  done
}
