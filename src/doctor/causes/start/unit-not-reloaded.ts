/** Cause: a unit file was changed without "systemctl daemon-reload". */

import { t } from '../../../base/language.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

export const unitNotReloaded: Cause = {
  id: 'unit-not-reloaded',
  family: 'start',
  title: t`systemd still uses the old unit: its files changed after they were loaded`,
  explanation: t`systemd reads unit files at startup and when told to reload. A change has no effect until then, and applies only the next time etcd starts.`,
  patterns: [{ match: /etcd\S{0,20} changed on disk\. Run 'systemctl daemon-reload'/ }],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Reload systemd, then restart etcd one member at a time.`,
  commands: [({ reload }) => reload, ({ restart }) => restart],
};
