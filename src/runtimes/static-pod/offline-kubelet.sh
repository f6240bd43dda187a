## Before a node's kubelet starts a static pod, it updates the pod's mirror in the API server. Without etcd, each such request hangs for
## 34 seconds, and the kubelet repeats them. A kubelet that has not reached the API server since its own start sends none, as after a boot.
##
## So the kubelet is restarted with a closed port as its proxy, and again without it once etcd runs. Its containers keep running. A
## transient unit does both, so the second restart needs neither this script nor its connection. A reboot empties /run.
## unit: that transient unit. override: the path, without suffix, of its files: the drop-in (.conf), the proxy settings
## (.env) and the script that undoes both (.sh). common.sh sets $argument, the --data-dir flag that identifies the
## member's process, and $limit, the timeout in seconds. `kubelet_flag` prints a flag of the running kubelet.
unit=etcd-wizard-offline-kubelet.service
override=/run/systemd/system/kubelet.service.d/zz-etcd-wizard-offline
is_offline=

# Go uses no proxy for loopback addresses. A restarted kubelet that reaches the hanging API server is slower still.
can_go_offline() { ! grep -qsE 'server: "?https://(127\.|localhost|\[::1\])' "$(kubelet_flag kubeconfig)"; }

take_offline() {
  # An interrupted run may have left the unit running.
  systemctl stop "$unit" 2>/dev/null
  ## The unit ends 5 seconds after a process with $argument appears, or at the timeout. ExecStopPost then brings the
  ## kubelet back online.
  # An EnvironmentFile overrides the host's own proxy settings, wherever they are.
  # The way back is a script, because a reload of systemd 252 garbles the punctuation in a transient unit's commands.
  systemd-run --quiet --collect --unit "$unit" --description 'Kubelet without its API server, until etcd runs' \
    --setenv "argument=$argument" \
    --property "RuntimeMaxSec=$limit" --property "ExecStopPost=/bin/sh $override.sh" \
    /bin/sh -ec "mkdir -p ${override%/*}
      echo 'rm -f $override.*; systemctl daemon-reload; systemctl restart kubelet.service' >$override.sh
      { echo HTTPS_PROXY=127.0.0.1:1; echo NO_PROXY=; echo no_proxy=; } >$override.env
      { echo '[Service]'; echo 'EnvironmentFile=-$override.env'; } >$override.conf
      systemctl daemon-reload
      systemctl restart kubelet.service
      until grep -qszxF -e \"\$argument\" /proc/[0-9]*/cmdline; do sleep 1; done
      sleep 5" || return
  is_offline=yes
}

bring_online() { [ -z "$is_offline" ] || systemctl stop "$unit" 2>/dev/null; }
