## If `is_etcd` is true, keeps the package from starting its default member, and a preset from enabling it at boot: by a runtime mask,
## which ends with a reboot, or under OpenRC by Debian's policy-rc.d. A mask in /run does not count beside a unit in /etc, which a member
## has: systemd then refuses the package's restart, for which apt would wait with its lock held, and the member restarts once all is
## installed.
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
