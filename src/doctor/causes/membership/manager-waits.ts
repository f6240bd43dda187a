import { t } from '../../../base/language.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { type Cause, type Check, DOWN, type Pattern } from '../types.ts';

const LOOK_AT_ALL = t`On each control plane see whether etcd-manager runs, and read the end of its log there. A host that is missing often has no volume: see in the cloud whether the volumes for etcd are attached, each in the zone of its host.`;
const KEEP = t`Keep all volumes: they have the data.`;

const KINDS = [
  {
    match: /etcd has 0 members registered; must issue restore-backup/,
    title: t`etcd-manager found no member with data, and waits for a backup to restore`,
    instructions: [
      t`First see whether the old volumes still exist and are attached: with them, nothing has to be restored.`,
      t`Only if they are gone: etcd-manager-ctl lists the backups in the cluster’s store, and tells etcd-manager which one to take. Both clusters (main and events) need it. Then start etcd-manager again on all control planes.`,
    ],
    commands: [({ log }) => log()],
  },
  {
    match:
      /insufficient peers (?:in our gossip group|to (?:expand|remove|lift))|don't have sufficient peers|can't expand cluster - don't have quorum/,
    title: t`Too few control planes run etcd-manager, so it does not touch the cluster`,
    instructions: [
      t`Start the missing control planes: more than half of them must run etcd-manager and reach each other (ports 3994 to 3997, 2380 and 2381).`,
      LOOK_AT_ALL,
      KEEP,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  },
  {
    match: /etcd has unhealthy members/,
    title: t`A member of etcd does not work, and etcd-manager has no other host that could take its place`,
    instructions: [
      t`Find the control plane whose etcd does not answer: etcd-manager’s log names the members ("unable to reach member") and the hosts that run it (peers). Get etcd to run there; etcd-manager does the rest.`,
      LOOK_AT_ALL,
      KEEP,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  },
] satisfies Pattern[];

/** etcd-manager (kOps) changes a cluster only while enough hosts run it. */
const detectWaitingManager: Check = ({ lines }) => {
  for (const { match, ...remedy } of KINDS) {
    const said = lines.filter(({ raw }) => match.test(raw));
    const [line] = said;
    if (line !== undefined) return { ...remedy, text: quoteLine(line), lines: lines.filter(isOfLoop) };
  }
  return [];
};

const isOfLoop = ({ raw }: { raw: string }): boolean =>
  KINDS.some(({ match }) => match.test(raw)) || /etcd cluster reconciliation loop/.test(raw);

export const managerWaits: Cause = {
  id: 'manager-waits',
  family: 'membership',
  title: t`etcd-manager waits for more control planes`,
  explanation: t`On clusters of kOps etcd-manager starts etcd, adds members and replaces them. It does so only while more than half of the control planes run it, and takes a member out only if another host is ready to take its place.`,
  checks: [detectWaitingManager],
  leadsTo: DOWN,
  instructions: t`See which control planes run etcd-manager.`,
  commands: [({ status }) => status],
};
