/** Cause: kOps's etcd-manager waits, because too few control plane nodes run it or no member has data. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Pattern } from '../types.ts';

const CHECK_ALL_NODES = t`On each control plane node, check that etcd-manager is running and read the end of its log. A missing host often has no volume: check with your cloud provider that each etcd volume is attached and in its host’s zone.`;
const KEEP_VOLUMES = t`Keep all volumes: they hold the data.`;

const WAIT_REASONS = [
  {
    match: /etcd has 0 members registered; must issue restore-backup/,
    title: t`etcd-manager found no member with data and is waiting for a backup to restore`,
    instructions: [
      t`First check whether the old volumes still exist and are attached: if so, no restore is needed.`,
      t`Only if they are gone: use etcd-manager-ctl to list the backups in the cluster’s store and select one to restore. Do this for both clusters (main and events). Then restart etcd-manager on all control plane nodes.`,
    ],
    commands: [({ log }) => log()],
  },
  {
    match: anyOf([
      /insufficient peers (?:in our gossip group|to (?:expand|remove|lift))/,
      /don't have sufficient peers/,
      /can't expand cluster - don't have quorum/,
    ]),
    title: t`etcd-manager is running on too few control plane nodes to change the cluster`,
    instructions: [
      t`Start the missing control plane nodes: more than half must run etcd-manager and reach each other (ports 3994 to 3997, 2380 and 2381).`,
      CHECK_ALL_NODES,
      KEEP_VOLUMES,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  },
  {
    match: /etcd has unhealthy members/,
    title: t`An etcd member has failed, and etcd-manager has no host to replace it with`,
    instructions: [
      t`Find the control plane node where etcd is not responding: etcd-manager logs the members ("unable to reach member") and the hosts it runs on (peers). Get etcd running on that node; etcd-manager does the rest.`,
      CHECK_ALL_NODES,
      KEEP_VOLUMES,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  },
] satisfies Pattern[];

/** Reports the first of `WAIT_REASONS` that the log shows. */
const detectWaitingManager: Check = ({ lines }) => {
  for (const { match, ...remedy } of WAIT_REASONS) {
    const matchingLines = lines.filter(({ raw }) => match.test(raw));
    const [line] = matchingLines;
    if (line !== undefined) return { ...remedy, text: quoteLine(line), lines: lines.filter(isAboutWaiting) };
  }
  return [];
};

const isAboutWaiting = ({ raw }: { raw: string }): boolean =>
  WAIT_REASONS.some(({ match }) => match.test(raw)) || /etcd cluster reconciliation loop/.test(raw);

export const managerWaits: Cause = {
  id: 'manager-waits',
  family: 'membership',
  title: t`etcd-manager is waiting for more control plane nodes`,
  explanation: t`On kOps clusters, etcd-manager starts etcd and adds and replaces members. It acts only while it is running on more than half of the control plane nodes, and removes a member only if another host is ready to replace it.`,
  checks: [detectWaitingManager],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Check which control plane nodes run etcd-manager.`,
  commands: [({ status }) => status],
};
