## Logs of the last two containers, since the newest may just have started, without the runtime's time stamps; else the kubelet's own
## log. $1 is the number of lines.
newest=$(ls -tr /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | tail -n 2)
# An etcd with wrong flags prints its help, which would hide the error.
if [ -n "$newest" ]; then
  cat -- $newest | tail -n 1000 | sed -e 's/^[^ ]* std[a-z]* [FP] //' -e '/^ /d' -e '/^[A-Z][A-Za-z ]*:$/d' -e '/^$/d' | tail -n "$1"
else exec journalctl --no-pager -o cat -n "$1" -u kubelet.service; fi
