## Stops a member for a drill, and starts it again after a pause.
## Arguments: SECONDS, the number of STOP_ARGS, STOP_SCRIPT, STOP_ARGS..., START_SCRIPT, START_ARGS...
##
## The work runs in a session of its own, so the member comes back even if the SSH connection or etcd-wizard dies. Signals are
## caught, not ignored, because etcd would inherit an ignored signal.
## Prints `@stopped` and `@started`. Exits with 70 if the member could not be stopped, and 71 if it could not be started.
## In the job, `words` is the number of STOP_ARGS, which it shifts away to reach START_SCRIPT.
job='
trap : HUP INT TERM PIPE
seconds=$1 words=$2 stop=$3
shift 3
sh -c "$stop" sh "$@" >/dev/null 2>&1 && stopped=yes || stopped=
[ -z "$stopped" ] || { echo @stopped; sleep "$seconds"; }
shift "$words"
start=$1
shift
sh -c "$start" sh "$@" >/dev/null 2>&1 || exit 71
[ -n "$stopped" ] || exit 70
echo @started'
setsid sh -c "$job" sh "$@" </dev/null &
wait $!
