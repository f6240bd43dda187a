## Starts the member's OpenRC service, and waits until the same etcd process is seen three times in a row. etcd does not
## notify OpenRC when it is ready; with wrong settings it exits within two seconds and is restarted. The caller verifies
## that it joins its cluster. Arguments after those of common.sh: $3 `start` or `restart`, $4 the timeout in seconds, $5
## the service script, then the folders for a first start.
## Exit codes: 70 rc-service failed, 71 no script, 72 etcd keeps exiting, 73 timeout.
## Defines `service`, and `state` (the OpenRC state), `halt` (stops it) and `member` (the etcd process ID).
. ./common.sh
. ../start-check/allow-first-start.sh

limit=$4
[ -x "$5" ] || exit 71
began=$(date +%s)
if [ "$3" = restart ] || [ "$(state)" != stopped ]; then halt || exit 70; fi
(shift 5; allow_first_start "$@") || exit
rc-service --quiet -- "$service" start || exit 70
## seen: the last process ID. same: polls since that ID appeared. changes: how many different IDs were seen; four mean
## that etcd keeps exiting. absent: polls without a process.
seen= same=0 changes=0 absent=0
while :; do
  pid=$(member)
  if [ -n "$pid" ] && [ "$pid" = "$seen" ]; then
    same=$((same + 1))
    [ "$same" -lt 2 ] || exit 0
  elif [ -n "$pid" ]; then
    seen=$pid same=0 changes=$((changes + 1))
    [ "$changes" -lt 4 ] || exit 72
  else
    # It may end too soon to be seen, and is restarted every two seconds.
    absent=$((absent + 1))
    [ "$absent" -lt 6 ] || exit 72
  fi
  [ $(($(date +%s) - began)) -lt "$limit" ] || exit 73
  printf '%s\n' "OpenRC: $(state), etcd $([ -n "$pid" ] && echo runs || echo 'does not run')"
  sleep 1
done
