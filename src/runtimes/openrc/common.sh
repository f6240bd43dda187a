## $1 service, $2 arguments by which its process is recognized, a line for each. rc-service --ifexists reports nothing for a
## service without script. A service whose supervisor is gone counts as started until `zap` resets it.
set -u
service=$1 argument=$2
. ../find-member.sh
state() {
  rc-service --ifexists -- "$service" status >/dev/null 2>&1
  case $? in 0) echo started ;; 3) echo stopped ;; 4) echo stopping ;; 8) echo starting ;; 16) echo inactive ;; 32) echo crashed ;; 64) echo 'without its supervisor' ;; *) echo unknown ;; esac
}
halt() {
  [ "$(state)" = stopped ] && return 0
  rc-service --quiet -- "$service" stop || { [ -z "$(member)" ] && rc-service --quiet -- "$service" zap; }
}
