/** A member run by OpenRC's supervise-daemon. */
import { t } from '../../base/language.ts';
import type { Layout } from '../../etcd/layout.ts';
import { FIND_MEMBER, type ServiceManager } from './service.ts';

/**
 * $1 service, $2 arguments by which its process is recognized, a line for each. rc-service --ifexists reports nothing for a
 * service without script. A service whose supervisor is gone counts as started until `zap` resets it.
 */
const COMMON = `set -u
service=$1 argument=$2
${FIND_MEMBER}
state() {
  rc-service --ifexists -- "$service" status >/dev/null 2>&1
  case $? in 0) echo started ;; 3) echo stopped ;; 4) echo stopping ;; 8) echo starting ;; 16) echo inactive ;; 32) echo crashed ;; 64) echo 'without its supervisor' ;; *) echo unknown ;; esac
}
halt() {
  [ "$(state)" = stopped ] && return 0
  rc-service --quiet -- "$service" stop || { [ -z "$(member)" ] && rc-service --quiet -- "$service" zap; }
}
`;

/**
 * $3 `start` or `restart`, $4 seconds, $5 the service script. etcd does not notify OpenRC when it is ready. With wrong settings it
 * ends within two seconds and its supervisor restarts it. Whether a running one joins its cluster is verified by dialling it.
 * Exits: 71 no script, 72 etcd keeps ending, 73 start timed out.
 */
const START = `${COMMON}
limit=$4
[ -x "$5" ] || exit 71
began=$(date +%s)
if [ "$3" = restart ] || [ "$(state)" != stopped ]; then halt || exit 70; fi
rc-service --quiet -- "$service" start || exit 70
seen= same=0 changes=0 absent=0
while :; do
  pid=$(member)
  if [ -n "$pid" ] && [ "$pid" = "$seen" ]; then
    same=$((same + 1))
    [ "$same" -lt 2 ] || exit 0
  elif [ -n "$pid" ]; then
    seen=$pid same=0 changes=$((changes + 1))
    [ "$changes" -lt 4 ] || exit 72
  else
    # It may end too soon to be seen, and is restarted every two seconds.
    absent=$((absent + 1))
    [ "$absent" -lt 6 ] || exit 72
  fi
  [ $(($(date +%s) - began)) -lt "$limit" ] || exit 73
  printf '%s\\n' "OpenRC: $(state), etcd $([ -n "$pid" ] && echo runs || echo 'does not run')"
  sleep 1
done`;

const STOP = `${COMMON}
halt`;

const SHOW = `${COMMON}
printf '%s\\n' "$(state), etcd $(pid=$(member); [ -n "$pid" ] && printf '%s\\n' "runs (process $pid)" || echo 'does not run')"`;

/** $1 log file, $2 number of lines. */
const LOGS = '[ ! -e "$1" ] || exec tail -n "$2" -- "$1"';

/** @throws RangeError for a layout without OpenRC */
export function getOpenrc({
  serviceName,
  confFile,
  dataDir,
  unitFile,
  openrc,
}: Pick<Layout, 'serviceName' | 'confFile' | 'dataDir' | 'unitFile' | 'openrc'>): ServiceManager {
  if (serviceName === undefined || unitFile === undefined || openrc === undefined)
    throw new RangeError('this layout has no OpenRC service');
  // It has its settings from the file, or all as flags.
  const service = [serviceName, `--config-file=${confFile}\n--data-dir=${dataDir}`];
  const label = t`inspect OpenRC`;
  return {
    name: 'OpenRC',
    start: (verb, seconds) => ({
      script: START,
      args: [...service, verb, seconds, unitFile],
      label: `rc-service ${serviceName} ${verb}`,
      graceMs: 90_000,
    }),
    stop: () => ({ script: STOP, args: service, label: `rc-service ${serviceName} stop` }),
    show: { script: SHOW, args: service, label },
    logs: (count) => ({ script: LOGS, args: [openrc.logFile, count], label }),
    reasons: {
      71: t`Its service script is gone.`,
      72: t`OpenRC starts etcd, but it ends again at once.`,
      73: t`OpenRC did not start it in time.`,
    },
    progress: /^OpenRC: /,
  };
}
