/** Cause: a host of a saved cluster was reinstalled, so its member and data are gone. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { describeProblem, type Recovery } from '../../../plan/recovery.ts';
import { findLostHosts } from '../../checks/lost-hosts.ts';
import { REPLACE_WITH_PROFILE, RESCUE, RESTORE_WITH_PROFILE } from '../remedies.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, ifOthersHealthy, ifQuorumLost, type Remedy } from '../types.ts';

/**
 * The remedy for each state of the other members. `none`: all hosts are affected. `down`: they are stopped, but may form a
 * quorum again.
 */
const REMEDIES: Record<Recovery['others'] | 'down', Remedy> = {
  quorum: {
    instructions: ifOthersHealthy(t`Replace the member: it rejoins and copies the data from the other members.`),
    commands: [REPLACE_WITH_PROFILE],
  },
  'no-quorum': {
    instructions: ifQuorumLost(t`Rescue the cluster: it is rebuilt from the data of a remaining member.`),
    commands: [RESCUE],
  },
  none: {
    instructions: t`No member has any data left. Restore a snapshot, or start empty: uninstall the cluster, then replay its profile.`,
    commands: [RESTORE_WITH_PROFILE, ifQuorumLost('etcd-wizard uninstall PROFILE')],
  },
  down: { instructions: t`Bring the other members back up first, then check again.` },
};

const detectBlankHosts: Check = (evidence) => {
  const hosts = evidence.members.flatMap(({ name, isReinstalled }) => (isReinstalled ? name : []));
  if (hosts.length === 0) return [];
  const lost = findLostHosts(evidence);
  return {
    hosts,
    title: describeProblem({ problem: 'reinstalled', hosts }),
    text: t`The cluster’s configuration, certificates and data are missing on ${formatList(hosts)}.`,
    ...REMEDIES[lost?.problem === 'reinstalled' ? lost.others : 'down'],
  };
};

/** Finds unhealthy members whose SSH host key has changed. They cannot be inspected until the user confirms the key. */
const detectChangedKeys: Check = ({ members }) => {
  const hosts = members.flatMap(({ name, hasNewHostKey, sample }) => (hasNewHostKey && !sample?.healthy ? name : []));
  if (hosts.length === 0) return [];
  return {
    hosts,
    certainty: 'likely',
    title: t`The SSH host key has changed, as it does after a reinstall`,
    text: t`${formatList(hosts)} could not be inspected, because a new host key is not confirmed.`,
    instructions: t`Run this check again in a terminal. It shows the old and new host keys for you to confirm.`,
  };
};

export const hostReinstalled: Cause = {
  id: 'host-reinstalled',
  family: 'machine',
  title: t`A host was reinstalled, so its member is gone`,
  explanation: t`A fresh install has no etcd data. The member cannot simply start again under its old identity: it has forgotten its votes, so the cluster could lose committed writes. It must rejoin as a new member, or all members must be restored from a snapshot.`,
  checks: [detectBlankHosts, detectChangedKeys],
  leadsTo: [...DOWNTIME_EFFECTS, 'peer-unreachable', 'majority-lost'],
  ...REMEDIES.quorum,
};
