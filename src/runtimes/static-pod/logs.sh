## Prints the logs of etcd's last two containers, since the newest may just have started. If the manifest has not led to
## a container, it prints the kubelet's errors about etcd's pod, and those that ended the kubelet itself. $1: the number
## of lines. $2: the manifest.
. ./kubelet-flag.sh
count=$1 manifest=$2

# Logs from before the manifest say nothing about its start. The manifest of a stopped member is elsewhere.
## placed: when the manifest was put in place, in epoch seconds. newest: the last two container logs since then.
placed=$(stat -c %Y -- "$manifest" 2>/dev/null) || placed=0
newest=$(find /var/log/pods/kube-system_etcd-*/etcd -name '*.log' -size +0 -newermt "@$placed" -exec ls -tr {} + 2>/dev/null | tail -n 2)
if [ -n "$newest" ]; then
  # An etcd with wrong flags prints its help, which would hide the error.
  cat -- $newest | tail -n 1000 | sed -e 's/^[^ ]* std[a-z]* [FP] //' -e '/^ /d' -e '/^[A-Z][A-Za-z ]*:$/d' -e '/^$/d' | tail -n "$count"
  exit
fi

# The kubelet repeats its long errors every few seconds.
node=$(kubelet_flag hostname-override)
pod=etcd-$(printf '%s\n' "${node:-$(uname -n)}" | tr '[:upper:]' '[:lower:]')
journalctl --no-pager -o cat -n 5000 --since "@$placed" -u kubelet.service | grep '^[EF][0-9]' |
  grep -F -e "pod=\"kube-system/$pod\"" -e "pod \"$pod\"" -e "pod \\\"$pod\\\"" -e "path=\"$manifest\"" -e '"command failed"' -e '"Failed to start ' |
  tail -n 4
