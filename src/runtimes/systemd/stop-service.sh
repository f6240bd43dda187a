## Stops the service $1, which is not ours, and disables it, so that a reboot does not start it again. Two slow steps
## are skipped. Debian's update-rc.d takes a second, and is needed only if systemd generated the unit from an init
## script. systemd's reload takes as long, and follows anyway once our own unit is written.
[ -e "/run/systemd/generator.late/${1%.service}.service" ] || export SYSTEMCTL_SKIP_SYSV=1
systemctl --no-reload disable --now -- "$1" && systemctl reset-failed -- "$1" 2>/dev/null; ! systemctl is-active --quiet -- "$1"
