## Starts a static pod member: moves its manifest into the kubelet's folder, and waits until the same etcd process is
## seen twice in a row. With wrong settings, etcd exits within a second. The caller verifies that it joins its cluster.
## $5 is `start` or `restart`, and the folders for a first start follow. common.sh describes the other arguments and the exit codes.
## From common.sh: $manifest, its $folder, and $waiting, where the manifest is kept while the member is stopped. `out`
## stops the member, `member` prints its process ID, and `late` is true once the timeout has passed.
## From offline-kubelet.sh: `take_offline` restarts the kubelet without its API server, and `bring_online` undoes that.
. ./common.sh
. ./offline-kubelet.sh
. ../start-check/allow-first-start.sh
(shift 5; allow_first_start "$@") || exit

## A change to the kubelet's unit, such as a new drop-in (kubelet.ts), takes effect only when the kubelet restarts.
if [ "$(systemctl show -p NeedDaemonReload -- kubelet.service)" != NeedDaemonReload=no ]; then
  systemctl daemon-reload && systemctl restart kubelet.service || exit 70
fi
if ! systemctl -q is-active kubelet.service; then
  systemctl reset-failed kubelet.service 2>/dev/null
  systemctl start kubelet.service || exit 70
fi
## The manifest arrives as a dot file ($staged) first. The kubelet ignores those, so it never sees half a manifest.
install_manifest() {
  [ -e "$waiting" ] || return 0
  # Logs of containers that start from now on are newer.
  touch -- "$waiting"
  mv -f -- "$waiting" "$staged" && mv -f -- "$staged" "$manifest" || exit 70
  sync -- "$manifest" "$folder" 2>/dev/null || sync
}
staged=$folder/.etcd-wizard.manifest
if [ "$5" = restart ]; then
  # An interrupted restart must not leave the member stopped. Under sudo, the interruption arrives as a broken pipe.
  trap 'install_manifest; exit 143' HUP INT TERM PIPE
  out
fi
# No signal may end the script between the two moves.
trap '' HUP INT TERM PIPE
install_manifest
trap - HUP INT TERM PIPE
[ -e "$manifest" ] || exit 71
# The kubelet numbers the logs of its attempts and keeps the last two. It pauses 10 seconds after the first, and longer each time.
## Prints the number of the latest attempt since the manifest was installed, such as 2 for .../etcd/2.log.
attempt() {
  find /var/log/pods/kube-system_etcd-*/etcd -name '*.log' -newer "$manifest" 2>/dev/null |
    sed 's/.*\/\([0-9]*\)[^/]*$/\1/' | sort -n | tail -n 1
}
## True if the kubelet may be hanging on an API server that is down, and a restart without it can help.
is_blocked() { is_api_down && can_go_offline && [ -z "$(member)" ]; }
finish() {
  bring_online
  exit "$1"
}
## seen: the last process ID. changes: how many different IDs were seen. number: the kubelet's current attempt. first:
## its first attempt. ended: polls without a process during a later attempt. next_check: when to test the API server
## again, in seconds since the start.
seen= changes=0 first= ended=0 next_check=$(($(elapsed) + 3))
while :; do
  pid=$(member) number=$(attempt)
  first=${first:-$number}
  if [ -n "$pid" ] && [ "$pid" = "$seen" ]; then
    finish 0
  elif [ -n "$pid" ]; then
    seen=$pid changes=$((changes + 1)) ended=0
    [ "$changes" -lt 4 ] || finish 72
  elif [ "${number:-0}" -gt "${first:-0}" ]; then
    # A container has a log before it has a process.
    ended=$((ended + 1))
    [ "$ended" -lt 3 ] || finish 72
  elif [ -z "$is_offline" ] && [ "$(elapsed)" -ge "$next_check" ]; then
    if is_blocked && take_offline; then echo 'the API server is not ready: restarting the kubelet without it'; fi
    next_check=$(($(elapsed) + 5))
  fi
  ! late || finish 73
  printf '%s\n' "kubelet: $(systemctl is-active kubelet.service), etcd $([ -n "$seen" ] && echo 'was started' || echo 'has not been started yet')"
  sleep 1
done
