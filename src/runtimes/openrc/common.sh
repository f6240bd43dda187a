## Shared by the scripts that start, stop and show an OpenRC member. $1: the service. $2: the arguments by which its
## process is recognized, one on each line.
set -u
service=$1 argument=$2
. ../find-member.sh
## Prints OpenRC's state of the service. With --ifexists, a service without a script is no error.
state() {
  rc-service --ifexists -- "$service" status >/dev/null 2>&1
  case $? in 0) echo started ;; 3) echo stopped ;; 4) echo stopping ;; 8) echo starting ;; 16) echo inactive ;; 32) echo crashed ;; 64) echo 'without its supervisor' ;; *) echo unknown ;; esac
}
## Stops the service. If its supervisor has died, `stop` fails and OpenRC still counts it as started; `zap` resets that
## state once no etcd runs.
halt() {
  [ "$(state)" = stopped ] && return 0
  rc-service --quiet -- "$service" stop || { [ -z "$(member)" ] && rc-service --quiet -- "$service" zap; }
}
