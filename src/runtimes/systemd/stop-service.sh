## Stops the service $1, which is not ours, and disables it, so that a reboot does not start it again. Debian's update-rc.d takes a second
## for an init script that systemd ignores beside a unit; only without one systemd makes the service from that script. Reading all units
## again takes as long, and follows once our own unit is written.
[ -e "/run/systemd/generator.late/${1%.service}.service" ] || export SYSTEMCTL_SKIP_SYSV=1
systemctl --no-reload disable --now -- "$1" && systemctl reset-failed -- "$1" 2>/dev/null; ! systemctl is-active --quiet -- "$1"
