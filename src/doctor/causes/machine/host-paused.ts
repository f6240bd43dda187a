/** Cause: a virtual machine was paused for seconds, so its member seemed down. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';
import { findLogged, PAUSE, STALLS } from './shared.ts';

/** The user mentions a pause of the virtual machine. */
const detectReportedPause: Check = inPastedText(({ lines }) => {
  const stall = findLogged(lines, STALLS);
  const pauseMention = lines.find(({ raw, program }) => program !== 'etcd' && PAUSE.test(raw));
  if (stall === undefined || pauseMention === undefined) return [];
  return { text: [quoteLine(pauseMention), quoteLine(stall)], lines: [stall] };
});

export const hostPaused: Cause = {
  id: 'host-paused',
  family: 'machine',
  title: t`The host froze for several seconds, so the other members considered its etcd down`,
  explanation: t`A hypervisor pauses a virtual machine while taking a memory snapshot or migrating it, or when short of CPU time. Nothing runs during the pause; afterward, the clock jumps, leases have expired and the cluster has a new leader. etcd itself is fine.`,
  patterns: [
    {
      match: anyCaseOf([
        /System clock wrong by (?:[2-9]|\d\d+)\.\d+ seconds/,
        'Forward time jump detected',
        "Marking clocksource 'tsc' as unstable because the skew is too large",
        /soft lockup - CPU#\d+ stuck for/,
        /rcu_\w+ (?:self-)?detected (?:expedited )?stalls?/,
      ]),
    },
  ],
  checks: [detectReportedPause],
  leadsTo: ['member-down', 'clock-wrong', 'slow-disk'],
  instructions: [
    t`Compare these lines’ timestamps with the hypervisor’s jobs: backups, snapshots, live migration. Take snapshots without memory, one member at a time, not all at once.`,
    t`If there was no such job, the machine is short of CPU time: check "st" (steal) in vmstat and reserve CPUs for it.`,
  ],
  commands: ['sudo journalctl -k --no-pager | grep -iE "clocksource|lockup|stall" | tail', 'vmstat 1 5'],
};
