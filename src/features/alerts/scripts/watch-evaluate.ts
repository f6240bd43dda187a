/** The awk program with which a host decides, from its checks of all members, which alerts begin and which are over. */

import { fillScript } from '../../../base/fill-script.ts';
import evaluateTemplate from './watch-evaluate.awk';

/**
 * The kinds of alerts. Each has the texts `say_KIND` and `next_KIND` in the script's settings. `space` and `full` are about the
 * database's quota, `fault` is a known bug of etcd, `frozen` a read-only disk. `copy` and `diskcopy` are failing copies of
 * snapshots, to a remote place and to a disk on the host.
 */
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
 * The hosts do not coordinate. Each draws the same conclusions from the same checks: the first healthy host sends the
 * alert, and the others record it as sent.
 *
 * Input lines, by their first word:
 * - `cause TEXT`: why this host's own member is unhealthy, if its log shows that. This line comes first.
 * - `member NAME RANK HAS_LEADER VERSION PERCENT STARTED ALARM EXPIRY`: one for each member, in the profile's order.
 *   RANK is 3 if it has been up for 15 minutes, and so knows what was sent before; 2 if it is up; 1 if only its host
 *   answers; 0 if nothing answers. PERCENT is how much of its quota the database uses.
 * - `own KIND NAME DETAIL`: a problem that this host finds on itself. All hosts find the same problem of kind `copy`.
 * - `fault MINOR FIRST FIXED SOURCE`: a range of etcd releases with a bug that damages data.
 * - `state KIND NAME LEVEL CALM NEED WRITER SINCE`: a problem that the previous run knew. It is reported once LEVEL
 *   is 3, and is over after NEED checks in a row without it. NEED doubles each time it returns, so that a flapping
 *   host is reported a few times a day at most.
 *
 * Output lines: the new `state` lines; `begin` and `over` for the messages that this host has to send; and `works`
 * (the cluster accepts writes) or `stands` (it does not), with the members that serve.
 */
export const EVALUATE_ALERTS = fillScript(evaluateTemplate, { ALERT_KINDS: ALERT_KINDS.join('|') });
