## Prints the state of the kubelet, and whether etcd runs. common.sh describes the arguments.
. ./common.sh
pid=$(member)
if [ -n "$pid" ]; then etcd="runs (process $pid)"; else etcd='does not run'; fi
printf '%s\n' "kubelet $(systemctl is-active kubelet.service), etcd $etcd"
