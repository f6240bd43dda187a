import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';
import { findLogged, PAUSE, STALLS } from './shared.ts';

/** The user mentions a pause of the virtual machine. */
const detectReportedPause: Check = inPastedText(({ lines }) => {
  const stall = findLogged(lines, STALLS);
  const said = lines.find(({ raw, program }) => program !== 'etcd' && PAUSE.test(raw));
  if (stall === undefined || said === undefined) return [];
  return { text: [quoteLine(said), quoteLine(stall)], lines: [stall] };
});

export const hostPaused: Cause = {
  id: 'host-paused',
  family: 'machine',
  title: t`The host stood still for some seconds, and the other members took its etcd for dead`,
  explanation: t`A hypervisor stops a virtual machine while it takes a snapshot with memory, moves it to another machine, or has too little processor time for it. Nothing runs in it meanwhile; afterwards its clock jumps, leases have expired, and the cluster has another leader. etcd is all right.`,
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
    t`Compare the time of these lines with the jobs of the hypervisor: backups, snapshots, live migration. Take snapshots without memory, of one member after another, and not of all at the same time.`,
    t`If there was no such job, the machine has too little processor time: see "st" (steal) in the output of vmstat, and give it reserved processors.`,
  ],
  commands: ['sudo journalctl -k --no-pager | grep -iE "clocksource|lockup|stall" | tail', 'vmstat 1 5'],
};
