## Part of the facts script: reports the running time service, whether it is synchronized, and its unit. If none runs,
## it reports the unit of an installed one. facts-report.sh has set `timekeeper` and `timepid` from the list of
## processes.
## The unit is looked up separately, because Debian's ntpsec and openntpd both run as ntpd.

synchronised=
## `synchronised` becomes yes, no, or `earlier` if a service has set the clock and then stopped. Empty means unknown.
case $timekeeper in
  systemd-timesyncd) [ -e /run/systemd/timesync/synchronized ] && synchronised=yes || synchronised=no ;;
  chronyd) has chronyc && case $(chronyc -n tracking 2>/dev/null) in *'Leap status'*Normal*) synchronised=yes ;; *'Leap status'*) synchronised=no ;; esac ;;
  ## systemd removes this file when the service stops. DietPi, which starts the service only at boot and then daily, puts it back.
  '') [ ! -e /run/systemd/timesync/synchronized ] || synchronised=earlier ;;
esac
timeunit=
if [ -d /run/systemd/system ]; then
  ## A line is `NUMBER:CONTROLLERS:PATH`, and the path of a service ends with its unit, as in /system.slice/ntp.service.
  [ -z "$timepid" ] || while IFS=: read -r number controllers group; do
    group=${group##*/}
    case $group in *.service) timeunit=${group%.service} ;; esac
  done <"/proc/$timepid/cgroup" 2>/dev/null
  ## `found` and `ending` are what comes before and after a service's name in the path of its file.
  found=/lib/systemd/system/ ending=.service
else
  found=/etc/init.d/ ending=
fi
IFS=' '
## Without a unit so far, the first installed service is taken. If a time service runs, it must be one that OpenRC has
## started.
for name in systemd-timesyncd chronyd chrony ntpsec openntpd ntpd-rs ntpd ntp; do
  [ -z "$timeunit" ] && [ -e "$found$name$ending" ] || continue
  [ -z "$timekeeper" ] || [ -e "/run/openrc/started/$name" ] || continue
  timeunit=$name
done
IFS=$NL
say timekeeper "$timekeeper" "$synchronised" "$timeunit"
