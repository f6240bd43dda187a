## Stops a member, and starts it again after a time. $1 seconds, $2 number of the words that follow the script that stops it, $3 that
## script, its words, then the script that starts it, and its words.
##
## The host does all of it in a session of its own: the member comes back also if the connection ends, or who opened it. Signals are
## caught, not ignored, since etcd would inherit that. Prints `@stopped` and `@started`. Exits: 70 it was not stopped, 71 not started.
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
