/** Cause: etcd was killed for lack of memory, or its database is too large for the memory. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';

const MEMORY = /\b(?:memory|ram|rss|swap\w*|oom)\b/i;
const LARGE_GB = 2;

/** The user mentions memory, and a pasted table of "etcdctl endpoint status" shows a large database. */
const detectLargeDatabase: Check = inPastedText(({ lines }) => {
  const isAboutMemory = lines.some(({ isProse, raw }) => isProse === true && MEMORY.test(raw));
  const row = lines.find(({ raw }) => Number(/\|\s+([\d.]+) GB\s+\|/.exec(raw)?.[1]) >= LARGE_GB);
  if (!isAboutMemory || row === undefined) return [];
  const size = /\|\s+([\d.]+ GB)\s+\|/.exec(row.raw)?.[1] ?? '';
  return {
    title: t`The database is ${size}, and etcd needs at least that much memory`,
    text: quoteLine(row),
    lines: [row],
    instructions: [
      t`Check what fills it: old revisions or a large number of keys. Set --auto-compaction-retention (such as 1h) and wait for it to run.`,
      t`Then defragment one member at a time, leader last: only this reclaims the space. Each member stops responding while it runs.`,
    ],
    commands: [
      'etcdctl get / --prefix --keys-only | cut -d/ -f1-4 | sort | uniq -c | sort -n | tail',
      'etcdctl --command-timeout=10m --endpoints=https://ADDRESS:2379 defrag',
    ],
  };
});

export const outOfMemory: Cause = {
  id: 'out-of-memory',
  family: 'machine',
  title: t`etcd ran out of memory and was killed by the kernel or a limit`,
  explanation: t`etcd maps its whole database into memory and needs more while defragmenting or sending snapshots. The kernel kills the largest process when memory runs out; a cgroup does so when it reaches its limit.`,
  patterns: [
    {
      match: anyCaseOf([
        'Out of memory',
        /oom[-_]kill/,
        'killed as a result of limit of',
        'Exited (137)',
        'OOMKilled',
        'oom_reaper',
        "Failed with result 'oom",
        'Memory cgroup out of memory',
        'cannot allocate memory',
        'runtime: out of memory',
        /fatal error: (?:out of memory|(?:failed to|cannot|runtime: cannot) (?:reserve|allocate|map) .{0,60}(?:memory|arena|heap|address space))/,
        /memory\.(?:max|limit)/,
        'status=9/KILL',
        /etcd\S* (?:exited|terminated|died|ended)\b.{0,40}signal: killed/,
        /exit(?:ed)? (?:with )?(?:code|status):? 137/,
      ]),
    },
  ],
  checks: [detectLargeDatabase],
  rankAfterEvent: { busy: 2, repeats: 3 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Add memory or raise the limit (MemoryMax, the pod’s limit); 2 GB is the minimum alongside Kubernetes. Defragment the database if it is large.`,
  commands: ['free -m', ({ select }) => select('MemoryMax', 'LimitAS'), 'dmesg -T | grep -i oom'],
  fixedBy: 'replay',
  unitDirectives: /^(?:Memory(?:Max|High|Limit)|LimitAS)$/,
  remedies: {
    pod: {
      instructions: t`Raise the pod’s memory limit (resources.limits.memory in the chart’s values); defragment the database if it is large.`,
      commands: [({ status }) => status],
    },
    container: {
      instructions: t`Raise the container’s memory limit (--memory, or mem_limit in a compose file) or add memory to the host; defragment the database if it is large.`,
      commands: [({ settings }) => settings],
    },
  },
};
