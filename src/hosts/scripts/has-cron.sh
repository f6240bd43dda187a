## `has_cron`: true if the host can run scheduled jobs, because it has systemd or a running cron daemon.
has_cron() {
  [ ! -d /run/systemd/system ] || return 0
  for process in /proc/[0-9]*; do
    { read -r comm <"$process/comm"; } 2>/dev/null || continue
    case $comm in cron | crond | fcron) return 0 ;; esac
  done
  return 1
}
