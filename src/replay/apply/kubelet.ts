/**
 * A member that the kubelet runs as a static pod. Moving its manifest into the kubelet's folder starts it, moving the manifest out
 * stops it. Meanwhile the manifest waits beside that folder.
 */
import { t } from '../../base/language.ts';
import type { Layout } from '../../etcd/layout.ts';
import { FIND_MEMBER, type ServiceManager } from './service.ts';

/**
 * $1 manifest, $2 its waiting place, $3 data directory, $4 seconds. The host sees processes of containers. Exits: 71 no manifest, 72 etcd keeps ending, 73 start timed out, 74 stop timed out.
 */
const COMMON = `set -u
manifest=$1 waiting=$2 argument="--data-dir=$3" limit=$4
folder=\${manifest%/*}
${FIND_MEMBER}
began=$(date +%s)
late() { [ $(($(date +%s) - began)) -ge "$limit" ]; }
# A waiting manifest is newer than the active one.
out() {
  [ -e "$manifest" ] || return 0
  # The member of another tool has no waiting place yet.
  mkdir -p -m 700 -- "\${waiting%/*}"
  if [ -e "$waiting" ]; then rm -f -- "$manifest"; else mv -f -- "$manifest" "$waiting"; fi || exit 70
  while [ -n "$(member)" ]; do
    ! late || exit 74
    echo 'the kubelet stops etcd'
    sleep 1
  done
}
`;

/**
 * The kubelet ignores dot files, so it never sees an incomplete manifest. An etcd with wrong settings ends within a second. Whether a
 * running one joins its cluster is verified by dialling it.
 */
const START = `${COMMON}
if [ "$(systemctl show -p NeedDaemonReload -- kubelet.service)" != NeedDaemonReload=no ]; then
  systemctl daemon-reload && systemctl restart kubelet.service || exit 70
fi
if ! systemctl -q is-active kubelet.service; then
  systemctl reset-failed kubelet.service 2>/dev/null
  systemctl start kubelet.service || exit 70
fi
[ "$5" != restart ] || out
if [ -e "$waiting" ]; then
  # Logs of containers that start from now on are newer.
  touch -- "$waiting"
  mv -f -- "$waiting" "$folder/.etcd-wizard.manifest" && mv -f -- "$folder/.etcd-wizard.manifest" "$manifest" || exit 70
  sync -- "$manifest" "$folder" 2>/dev/null || sync
fi
[ -e "$manifest" ] || exit 71
# The kubelet numbers the logs of its attempts and keeps the last two. It pauses 10 seconds after the first, and longer each time.
attempt() {
  find /var/log/pods/kube-system_etcd-*/etcd -name '*.log' -newer "$manifest" 2>/dev/null |
    sed 's/.*\\/\\([0-9]*\\)[^/]*$/\\1/' | sort -n | tail -n 1
}
seen= changes=0 first= ended=0
while :; do
  pid=$(member) number=$(attempt)
  first=\${first:-$number}
  if [ -n "$pid" ] && [ "$pid" = "$seen" ]; then
    exit 0
  elif [ -n "$pid" ]; then
    seen=$pid changes=$((changes + 1)) ended=0
    [ "$changes" -lt 4 ] || exit 72
  elif [ "\${number:-0}" -gt "\${first:-0}" ]; then
    # A container has a log before it has a process.
    ended=$((ended + 1))
    [ "$ended" -lt 3 ] || exit 72
  fi
  ! late || exit 73
  printf '%s\\n' "kubelet: $(systemctl is-active kubelet.service), etcd $([ -n "$seen" ] && echo 'was started' || echo 'has not been started yet')"
  sleep 1
done`;

const STOP = `${COMMON}out`;

const SHOW = `${COMMON}
printf '%s\\n' "kubelet $(systemctl is-active kubelet.service), etcd $(pid=$(member); [ -n "$pid" ] && printf '%s\\n' "runs (process $pid)" || echo 'does not run')"`;

/**
 * Logs of the last two containers, since the newest may just have started, without the runtime's time stamps; else the kubelet's own
 * log. $1 is the number of lines.
 */
const LOGS = `newest=$(ls -tr /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | tail -n 2)
# An etcd with wrong flags prints its help, which would hide the error.
if [ -n "$newest" ]; then
  cat -- $newest | tail -n 1000 | sed -e 's/^[^ ]* std[a-z]* [FP] //' -e '/^ /d' -e '/^[A-Z][A-Za-z ]*:$/d' -e '/^$/d' | tail -n "$1"
else exec journalctl --no-pager -o cat -n "$1" -u kubelet.service; fi`;
const KUBELET_LOGS = 'exec journalctl --no-pager -o cat -n "$1" -u kubelet.service';

/** @throws RangeError for a layout without a kubelet */
export function getKubelet({
  confFile,
  waitingFile,
  dataDir,
}: Pick<Layout, 'confFile' | 'waitingFile' | 'dataDir'>): ServiceManager {
  if (waitingFile === undefined) throw new RangeError('this layout has no static pod');
  const pod = [confFile, waitingFile, dataDir];
  const label = t`inspect the kubelet`;
  const graceMs = 10_000;
  return {
    name: 'kubelet',
    start: (verb, seconds) => ({
      script: START,
      args: [...pod, seconds, verb],
      label: t`put the manifest in place`,
      graceMs,
    }),
    stop: (seconds) => ({ script: STOP, args: [...pod, seconds], label: t`take the manifest out`, graceMs }),
    show: { script: SHOW, args: [...pod, '0'], label },
    logs: (count) => ({ script: LOGS, args: [count], label }),
    ownLog: { script: KUBELET_LOGS, args: ['20'], label },
    reasons: {
      71: t`Its manifest is gone.`,
      72: t`The kubelet starts etcd, but it ends again at once.`,
      73: t`The kubelet did not start it in time: perhaps its image could not be fetched.`,
      74: t`The kubelet did not stop it in time.`,
    },
    progress: /kubelet/,
  };
}
