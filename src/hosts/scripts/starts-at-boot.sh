## `starts_at_boot NAME`: true if the next boot starts that unit (`etcd.service`, `NAME.timer`) or OpenRC service. By the links on the disk:
## systemd's own answer (UnitFileState) is from its last reload, which a change may have done without.

starts_at_boot() {
  if [ -d /run/systemd/system ]; then
    for target in multi-user default timers; do
      for link in "/etc/systemd/system/$target.target.wants/$1" "/etc/systemd/system/$target.target.requires/$1"; do
        [ ! -h "$link" ] || return 0
      done
    done
  else
    for level in default boot sysinit; do [ ! -e "/etc/runlevels/$level/${1%.service}" ] || return 0; done
  fi
  return 1
}
