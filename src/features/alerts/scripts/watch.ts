/** The alert script, by which the hosts of a cluster monitor each other. */

import { fillScript } from '../../../base/fill-script.ts';
import { GRACE, NOTIFY } from '../../../etcd/host-timers.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import watchTemplate from './watch.sh';
import { CAUSE_VALUES } from './watch-cause.ts';
import { ALERT_KINDS, EVALUATE_ALERTS } from './watch-evaluate.ts';

/**
 * The script reads shell variables from `settings` in its folder, and the service's password, token or URL from
 * `secret`. It writes its result to `last`, which every user of the host can read. The timer starts it every two
 * minutes, and each run ends within one minute. With the argument `first` it only tests the alert service.
 */
export const WATCH_SCRIPT = fillScript(watchTemplate, {
  FIXED_PATH,
  NOTIFY_FOLDER: NOTIFY.folder,
  NOTIFY_MEMORY: NOTIFY.memory,
  NOTIFY_UNIT: NOTIFY.unit,
  ...CAUSE_VALUES,
  GRACE_SNAPSHOT: GRACE.snapshot,
  GRACE_COPY: GRACE.copy,
  EVALUATE_ALERTS: EVALUATE_ALERTS.trimEnd(),
  KIND_CASES: ALERT_KINDS.map((kind) => `      ${kind}) say=$say_${kind} next=$next_${kind} ;;`).join('\n'),
});
