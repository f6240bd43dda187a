## What supervise-daemon runs in etcd's place: OpenRC has no hook before a respawn, and does not rotate logs. It must
## work without cron and logrotate, which Alpine may lack. files.ts sets `log`. The arguments are etcd's command.
# shellcheck disable=SC2154 # files.ts puts the variables above this script.
# The supervisor appends to the open file, so the log is copied and emptied.
limit_log() {
  [ "$(stat -c %s -- "$log" 2>/dev/null || echo 0)" -gt @LOG_LIMIT@ ] || return 0
  tail -c $((2 * @LOG_LIMIT@)) -- "$log" >"$log.old"
  : >"$log"
}
limit_log
. ../start-check/start-check.sh
# etcd keeps this process ID.
while sleep 5 && kill -0 $$; do limit_log; done >/dev/null 2>&1 &
exec "$@"
