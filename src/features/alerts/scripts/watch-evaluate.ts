/** The awk program by which the alert script decides what to report. */

import { fillScript } from '../../../base/fill-script.ts';
import evaluateTemplate from './watch-evaluate.awk';

/** Each has the texts `say_KIND` and `next_KIND` in the script's settings. */
export const ALERT_KINDS = [
  'down',
  'isolated',
  'quorum',
  'space',
  'full',
  'corrupt',
  'expiry',
  'fault',
  'disk',
  'frozen',
  'snapshot',
  'copy',
  'diskcopy',
  'renewal',
] as const;
export type AlertKind = (typeof ALERT_KINDS)[number];

/**
 * Every host draws the same conclusions from what it sees, so they need not talk to each other: the first healthy host sends the alert, and
 * all others note that it did. Input, by the first word of a line:
 * - `cause TEXT`: why this host's own member is unhealthy, if its log shows that. Comes first
 * - `member NAME RANK HAS_LEADER VERSION PERCENT STARTED ALARM EXPIRY`, in the order of the profile. Rank 3: up for a quarter of an hour, and so
 *   aware of what was sent before; 2: up; 1: its host answers; 0: silent
 * - `own KIND NAME DETAIL`: a problem that this host finds on itself; of kind `copy` all hosts find the same
 * - `fault MINOR FIRST FIXED SOURCE`: releases of etcd with a grave fault
 * - `state KIND NAME LEVEL CALM NEED WRITER SINCE`: what was known before. A problem is reported once its level is 3, and over after NEED
 *   quiet checks in a row, which double with each return, so that a flapping host is reported a few times a day at most
 *
 * Output: new lines of state; `begin` and `over` with what this host has to send; and `works` or `stands` with the members that serve.
 */
export const EVALUATE_ALERTS = fillScript(evaluateTemplate, { ALERT_KINDS: ALERT_KINDS.join('|') });
