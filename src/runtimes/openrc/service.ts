/** A member run by OpenRC's supervise-daemon. */
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { Layout } from '../layout.ts';
import { listFirstStartFolders } from '../start-check/index.ts';
import type { ServiceManager } from '../types.ts';
import SHOW from './show.sh';
import START from './start.sh';
import STOP from './stop.sh';

/** $1 log file, $2 number of lines. */
const LOGS = '[ ! -e "$1" ] || exec tail -n "$2" -- "$1"';

/** @throws RangeError for a layout without OpenRC */
export function createOpenrcManager({
  serviceName,
  confFile,
  dataDir,
  walDir,
  unitFile,
  openrc,
}: Pick<Layout, 'serviceName' | 'confFile' | 'dataDir' | 'walDir' | 'unitFile' | 'openrc'>): ServiceManager {
  if (serviceName === undefined || unitFile === undefined || openrc === undefined)
    throw new RangeError('this layout has no OpenRC service');
  // Its process is recognized by either argument: the configuration file, or the data directory if all settings are flags.
  const commonArgs = [serviceName, `--config-file=${confFile}\n--data-dir=${dataDir}`];
  const label = t`inspect OpenRC`;
  return {
    name: 'OpenRC',
    start: (verb, seconds, isFirstStart) => ({
      script: START,
      args: [
        ...commonArgs,
        verb,
        seconds,
        unitFile,
        ...(isFirstStart ? listFirstStartFolders({ dataDir, walDir }) : []),
      ],
      label: `rc-service ${serviceName} ${verb}`,
      graceMs: 90_000,
    }),
    stop: () => ({ script: STOP, args: commonArgs, label: `rc-service ${serviceName} stop` }),
    show: { script: SHOW, args: commonArgs, label },
    logs: (count) => ({ script: LOGS, args: [openrc.logFile, count], label }),
    definition: quoteAll(['tail', '-n', '+1', unitFile, openrc.settingsFile, confFile]),
    // By exit code of start.sh.
    reasons: {
      71: t`Its service script is missing.`,
      72: t`OpenRC starts etcd, but it exits immediately.`,
      73: t`OpenRC did not start it in time.`,
    },
    progress: /^OpenRC: /,
  };
}
