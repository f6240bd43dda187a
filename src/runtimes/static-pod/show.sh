. ./common.sh
pid=$(member)
if [ -n "$pid" ]; then etcd="runs (process $pid)"; else etcd='does not run'; fi
printf '%s\n' "kubelet $(systemctl is-active kubelet.service), etcd $etcd"
