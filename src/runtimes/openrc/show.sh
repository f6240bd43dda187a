## Prints the state of the OpenRC service, and whether etcd runs. common.sh describes the arguments.
. ./common.sh
pid=$(member)
if [ -n "$pid" ]; then etcd="runs (process $pid)"; else etcd='does not run'; fi
printf '%s\n' "$(state), etcd $etcd"
