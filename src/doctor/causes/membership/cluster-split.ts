import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { checkMembers } from '../../checks/membership.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { ADD_MEMBER, MOVE_DATA, REMOVE_MEMBER, REPLACE_WITH_PROFILE } from '../remedies.ts';
import { type Cause, type Check, DOWN, ifOthersHealthy } from '../types.ts';
import { IS_FORCED, PERMANENTLY_REMOVED } from './shared.ts';

/** The flag is meant for one start. If it stays in the settings, every restart drops the other members again. */
const detectLeftFlag: Check = inPastedText(({ lines }) => {
  const removed = lines.filter(({ raw }) => PERMANENTLY_REMOVED.test(raw));
  const flag = lines.find(({ raw, isProse }) => isProse !== true && IS_FORCED.test(raw));
  if (removed.length === 0 || flag === undefined) return [];
  return {
    title: t`--force-new-cluster is still set: each start of this member drops all others`,
    text: [quoteLine(flag), ...removed.slice(0, 1).map(quoteLine)],
    isDecisive: true,
    lines: removed,
    instructions: [
      t`Take --force-new-cluster out of the settings of this member now. It has the data: leave that as it is.`,
      ifOthersHealthy(
        t`The others were dropped for good under their old entries. Add them once more, one after another, each with an empty data directory (keep the old one) and --initial-cluster-state=existing.`,
      ),
    ],
    commands: [({ settings }) => settings, 'etcdctl member list -w table'],
  };
});

export const clusterSplit: Cause = {
  id: 'cluster-split',
  family: 'membership',
  title: t`A member has left the cluster and runs one of its own`,
  explanation: t`It was started with --force-new-cluster: it dropped the other members and became its own leader. Members that connect to it are told that they were removed, and stop. Only this member has the data that is written to it.`,
  checks: [checkMembers, detectLeftFlag],
  suggestedBy: { 'member-removed': 3 },
  leadsTo: [...DOWN, 'member-removed', 'cluster-id-mismatch'],
  instructions: [
    t`Stop it at once, because the other members do not get what clients write to it. Remove --force-new-cluster from its settings. Then start the others: they still form a cluster.`,
    ifOthersHealthy(
      t`Remove it from their cluster, move its data directory away (not deleted: it may hold writes that are wanted), and add it again.`,
    ),
  ],
  commands: [({ stop }) => stop, REMOVE_MEMBER, MOVE_DATA, ADD_MEMBER],
  approach: t`Stop client writes, find out which side has the current data, then rejoin the other side.`,
  remedies: {
    profile: {
      instructions: [
        t`Stop it at once, because the other members do not get what clients write to it. Start the others: they still form a cluster.`,
        ifOthersHealthy(
          t`Then put a new member in its place. Its data is moved aside: it may hold writes that are wanted.`,
        ),
      ],
      commands: [REPLACE_WITH_PROFILE],
    },
  },
};
