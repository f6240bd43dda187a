## An automount point (x-systemd.automount) mounts its disk at the first access. If the disk is unplugged, systemd holds
## every access for 90 seconds. So a script calls `read_mounts` first, and asks `is_unplugged` before it uses a path that
## may be on a disk. Needs `set -f`, `NL` and `has_line` (shell-helpers.sh).

unplugged=
## `read_mounts FILE`: sets `mount_table` to the content of a file like /proc/mounts, and `idle_points` to the automount
## points at which nothing is mounted.
read_mounts() {
  ## Not `read`, which takes single bytes: a host with containers has hundreds of lines.
  mount_file=$1 mount_table=$(cat "$1" 2>/dev/null) idle_points= outer_ifs=$IFS IFS=$NL
  for mount_row in $mount_table; do
    ## The system's own automount points hold none of our folders, and would cost every host the search for links.
    case $mount_row in *' /proc/'* | *' /boot '* | *' /efi '*) continue ;; *' autofs '*,direct[,\ ]*) ;; *) continue ;; esac
    decoded=${mount_row#* }; decoded=${decoded%% *}
    ## A mounted disk has a later line with the same point.
    case ${mount_table#*"$mount_row"} in *" $decoded "*) continue ;; esac
    decode_blanks "$decoded"
    idle_points=$idle_points$NL$decoded
  done
  IFS=$outer_ifs
}
## `decode_blanks TEXT`: sets `decoded`. /proc/mounts and /etc/fstab write a blank as \040.
decode_blanks() {
  decoded=$1
  while [ "$decoded" != "${decoded#*\\040}" ]; do decoded="${decoded%%\\040*} ${decoded#*\\040}"; done
}
## `follow_path PATH`: sets `reached` to the path with its links resolved; it need not exist. Fails at an automount point
## whose disk does not come up: `reached` is then that point, and `beyond` the rest of the path.
follow_path() {
  reached= beyond=$1 followed=0
  while [ -n "$beyond" ]; do
    beyond=${beyond#/}; step=${beyond%%/*}; beyond=${beyond#"$step"}
    case $step in '' | .) continue ;; ..) reached=${reached%/*}; continue ;; esac
    if [ -h "$reached/$step" ] && [ $((followed += 1)) -le 8 ]; then
      step=$(readlink -- "$reached/$step")
      case $step in /*) reached= ;; esac
      beyond=/$step$beyond
      continue
    fi
    reached=$reached/$step
    has_line "$idle_points" "$reached" || continue
    ! has_line "$unplugged" "$reached" || return 1
    timeout 3 ls -d -- "$reached/." >/dev/null 2>&1
    read_mounts "$mount_file"
    ! has_line "$idle_points" "$reached" || { unplugged=$unplugged$NL$reached; return 1; }
  done
}
is_unplugged() { [ -n "${idle_points-}" ] && ! follow_path "$1"; }
