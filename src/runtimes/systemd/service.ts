/** A member run by systemd. */

import { fillScript } from '../../base/fill-script.ts';
import { t } from '../../base/language.ts';
import type { Layout } from '../layout.ts';
import { listFirstStartFolders } from '../start-check/index.ts';
import type { ServiceManager } from '../types.ts';
import startTemplate from './start.sh';

/**
 * A drop-in that makes systemd refuse to start or stop the member while a package is installed. A killed installation
 * leaves it behind.
 */
export const REFUSAL = '/run/systemd/system/etcd.service.d/etcd-wizard-installs.conf';

/** `start` blocks until the unit is active. With Type=notify etcd reports that once it has joined its cluster. */
const START = fillScript(startTemplate, { REFUSAL });
const STOP = 'exec systemctl stop -- "$1"';
const SHOW = 'exec systemctl show -p ActiveState -p SubState -p Result -p NRestarts -p ExecMainStatus -- "$1"';
const LOGS = 'exec journalctl --no-pager -o cat -n "$2" -u "$1"';

export function createSystemdManager(layout: Pick<Layout, 'serviceName' | 'dataDir' | 'walDir'>): ServiceManager {
  const unit = `${layout.serviceName}.service`;
  return {
    name: 'systemd',
    start: (verb, _seconds, isFirstStart) => ({
      script: START,
      args: [verb, unit, ...(isFirstStart ? listFirstStartFolders(layout) : [])],
      label: `systemctl ${verb} ${unit}`,
    }),
    stop: () => ({ script: STOP, args: [unit], label: `systemctl stop ${unit}` }),
    show: { script: SHOW, args: [unit], label: `systemctl show ${unit}` },
    formatState,
    logs: (count) => ({ script: LOGS, args: [unit, count], label: `journalctl -u ${unit}` }),
    definition: `systemctl --no-pager cat ${unit}`,
  };
}

function formatState(lines: string[]): string {
  const values = new Map(lines.map((line) => line.split('=', 2) as [string, string]));
  const restarts = values.get('NRestarts') ?? '0';
  return [
    `${values.get('ActiveState') ?? 'unknown'} (${values.get('SubState') ?? '?'})`,
    ...(values.get('Result') !== 'success' ? [t`result ${values.get('Result')}`] : []),
    ...(restarts !== '0' ? [t`${restarts} restarts`] : []),
  ].join(', ');
}
