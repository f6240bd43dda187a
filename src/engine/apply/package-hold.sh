## While etcd's package is installed (`is_etcd`), keeps it from starting its default member or enabling it at boot. `hold` has three
## ways:
## - The host has the member's unit in /etc, which wins over a mask in /run: a drop-in makes systemd refuse the package's restart. apt
##   would wait for that restart with its lock held. The plan restarts the member once everything is installed.
## - Any other host with systemd: a runtime mask, which ends with a reboot.
## - Debian with OpenRC: a policy-rc.d.
## `refusal` is the path of the drop-in, filled in by package.ts. `release` undoes `hold`.
## The installer that includes this file sets `is_etcd`. A policy-rc.d forbids an action by exiting with 101.
policy=/usr/sbin/policy-rc.d refusal=@REFUSAL@
hold() {
  if [ -d /run/systemd/system ] && [ -e /etc/systemd/system/etcd.service ]; then
    mkdir -p "${refusal%/*}" && printf '[Unit]\nRefuseManualStart=yes\nRefuseManualStop=yes\n' >"$refusal" && systemctl daemon-reload
  elif [ -d /run/systemd/system ]; then systemctl mask --runtime etcd.service >/dev/null 2>&1
  elif [ -x /usr/bin/dpkg ] && [ ! -e "$policy" ]; then
    printf '#!/bin/sh\n# Written by etcd-wizard while it installs etcd.\n[ "$1" != etcd ] || exit 101\n' >"$policy" && chmod 755 "$policy"
  fi
}
release() {
  if [ -e "$refusal" ]; then rm -f "$refusal"; systemctl daemon-reload
  elif [ -d /run/systemd/system ]; then systemctl unmask --runtime etcd.service >/dev/null 2>&1
  elif grep -q 'Written by etcd-wizard' "$policy" 2>/dev/null; then rm -f "$policy"; fi
}
if [ "$is_etcd" = true ]; then
  hold
  trap release EXIT
fi
