/**
 * Stops a plan that has a hazard (a step that would make the cluster unavailable), before anything is changed. Pure.
 */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getQuorum } from '../../etcd/members.ts';
import { flattenFindings, type PreflightFinding, stop } from '../finding.ts';
import { checkPeerSources } from '../preflight/peer-source.ts';
import { isStart } from '../rounds.ts';
import type { Plan } from '../types.ts';
import { type ClusterView, getReplayCommand } from '../view.ts';
import { findHazard, type Hazard, listVoters } from './find-hazard.ts';
import { checkNextStarts } from './next-start.ts';

export function refuseIfUnsafe(cluster: ClusterView, plan: Plan): Plan {
  const hazard = findHazard(cluster, plan);
  if (hazard === undefined) return plan;
  const stops = explain(cluster, plan, hazard);
  const others = plan.findings.filter(({ id }) => stops.every((each) => each.id !== id));
  return { ...plan, findings: [...stops, ...others], actions: [] };
}

const HARM = {
  quorum: t`The cluster would lose quorum.`,
  certificate: t`Clients would reject the member’s certificate.`,
  version: t`The member’s etcd is older than the cluster.`,
};

/** Turns a hazard into blocking findings. If the state of the hosts does not explain it, it is reported as a bug. */
function explain(cluster: ClusterView, plan: Plan, { kind, action, members }: Hazard): PreflightFinding[] {
  const { actions } = plan;
  // The preflight check of source addresses has the explanation. Its warnings become blocking here.
  if (kind === 'isolated')
    return flattenFindings(checkPeerSources(cluster)).map((each) => ({ ...each, severity: 'stop' }));
  const { host, title } = action;
  const voters = listVoters(members);
  const otherVoters = voters.filter(({ name }) => name !== host);
  const membersDown = otherVoters.filter(({ isUp }) => !isUp);
  const membersStayingDown = membersDown.filter(
    ({ name }) => !actions.some((each) => each.host === name && isStart(each)),
  );
  // A member that has lost its voters serves without a majority (etcd/raft-snapshot.ts).
  const lacksMajority = voters.filter(({ isUp }) => isUp).length < getQuorum(voters.length);
  if (kind === 'quorum' && isStart(action) && (membersStayingDown.length > 0 || lacksMajority))
    return [
      stop('restart-loses-quorum', [host, ...membersStayingDown], {
        what: t`${host} cannot be restarted now: the cluster would lose quorum.`,
        why: t`Not serving requests: ${formatList(membersDown)}. Without ${host}, ${otherVoters.length - membersDown.length} of ${voters.length} would remain; quorum needs ${getQuorum(voters.length)}.`,
        // In a repair that skips hosts, the advice is to bring those hosts back. The doctor would only offer the same
        // repair again.
        remedy: cluster.input.skipped?.flatMap(({ remedy }) => remedy) ?? [
          t`Bring up the other members first:`,
          `etcd-wizard doctor ${cluster.profileArg}`,
        ],
      }),
    ];
  // A member whose certificate is gone cannot come back, which the model sees only as a lost quorum.
  const { findings } = checkNextStarts(cluster, plan, { followsProfile: true });
  const failingStarts = findings.filter(({ severity }) => severity === 'stop');
  if (failingStarts.length > 0) return failingStarts;
  return [
    stop('unsafe-plan', [host], {
      what: t`This plan has an unsafe step on ${host}: ${title}.`,
      why: `${HARM[kind]} ${t`This is a bug in etcd-wizard, not a problem with your hosts.`}`,
      remedy:
        cluster.command === getReplayCommand(cluster)
          ? [t`Please report it. If you made several changes to the profile, applying one at a time may help.`]
          : [
              t`Please report it. If other changes are pending, applying them first may help:`,
              getReplayCommand(cluster),
            ],
    }),
  ];
}
