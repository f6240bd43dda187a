## `has_cron`: true if the host can run scheduled jobs, because it has systemd or a running cron daemon.
has_cron() {
  [ ! -d /run/systemd/system ] || return 0
  for process in /proc/[0-9]*; do
    { read -r comm <"$process/comm"; } 2>/dev/null || continue
    case $comm in cron | crond | fcron) return 0 ;; esac
  done
  return 1
}
## `explain_cron` prints how to start one on this distribution. Its service is the one in /etc/init.d, or that of its usual package.
explain_cron() (
  install= service=
  for each in cron crond cronie dcron fcron; do [ ! -e "/etc/init.d/$each" ] || service=$each; done
  if [ -n "$service" ]; then :
  elif command -v apt-get >/dev/null; then install='apt-get install cron && ' service=cron
  elif command -v apk >/dev/null; then install='apk add busybox-openrc && ' service=crond
  else echo 'Install and start a cron daemon'; exit; fi
  printf '%s\n' "Run as root: ${install}rc-update add $service default && rc-service $service start"
)
