## Prints logind's inhibitor locks as `a(ssssuu) COUNT`, and for each `"WHAT" "WHO" "WHY" "MODE" UID PID`.
## Unlike the table of `systemd-inhibit --list`, that is the same in every version, and with elogind.
busctl call org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager ListInhibitors && exit

## Where logind does not run, as without D-Bus or under OpenRC, no program can hold a lock.
! systemctl is-active --quiet systemd-logind.service 2>/dev/null || exit 1
echo 'a(ssssuu) 0'
