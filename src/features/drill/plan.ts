/** Plans a drill: test renewal and restore, then stop each member in turn. Pure. */

import { formatBytes, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { SNAPSHOTS } from '../../etcd/host-timers.ts';
import { formatMoment } from '../../etcd/snapshot-file.ts';
import { planAction } from '../../plan/action.ts';
import { type Findings, flattenFindings, note, stop, warn } from '../../plan/finding.ts';
import { planStart } from '../../plan/host-actions.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { estimateOutage } from '../../plan/outage.ts';
import { orderRestarts } from '../../plan/plan.ts';
import { stopForAdopted } from '../../plan/preflight/adopted.ts';
import { checkConnections, checkPrivileges, checkReadAccess } from '../../plan/preflight/host.ts';
import type { Action } from '../../plan/types.ts';
import { checkUnfinishedRemoval, checkUnfinishedRestore } from '../../plan/unfinished.ts';
import { type ClusterView, type HostView, isRunning } from '../../plan/view.ts';
import { renewsOnHosts } from '../../profile/authority.ts';
import { readHostSnapshot } from '../snapshots/schedule/failure.ts';

declare module '../../plan/types.ts' {
  interface FeatureActions {
    /** Tests a renewal. A host that renews for itself tests its Vault login; otherwise this computer tests the CA. */
    'drill-renewal': Record<never, never>;
    /** Restores a snapshot into a temporary folder. `snapshot` is the host's last backup; without it, a new one is taken. */
    'drill-restore': { snapshot?: { path: string; bytes: number; at: number }; version: string };
    /** Stops the member while a client writes. */
    'drill-pause': { seconds: number };
  }
}

/** Long enough for an election, and for clients to fail over. */
const PAUSE_SECONDS = 10;

export const DRILL: OperationPlan = {
  // These actions replace the usual plan, which would make the hosts match the profile.
  replace(cluster) {
    const members = orderRestarts(cluster);
    const findings = flattenFindings([
      ...[checkConnections, checkPrivileges, checkReadAccess, checkUnfinishedRestore, checkUnfinishedRemoval].map(
        (check) => check(cluster),
      ),
      // An adopted cluster is blocked until its profile has been applied once.
      stopForAdopted(cluster, t`Until then, their services may have different names.`),
      stopWithoutQuorum(cluster),
      describeOutage(cluster),
      noteControlPlane(cluster),
    ]);
    const resolved = { versions: {}, ...cluster.input.state.resolved, token: cluster.token };
    if (findings.some(({ severity }) => severity === 'stop')) return { findings, actions: [], resolved };
    const steps = [
      // An interrupted drill may have left a member stopped.
      ...members.flatMap((view) => (isRunning(view) ? [] : [planStart(cluster, view, {})])),
      planRenewal(cluster),
      members.flatMap((view) => planRestore(view)),
      ...members.map((view) => planPause(cluster, view)),
    ];
    // Each step gets its own round, so that only one member is down at a time. The hosts of one round work side by side.
    return {
      findings,
      resolved,
      actions: steps.flatMap((step, round) => step.map((action) => ({ ...action, round }))),
    };
  },
};

function planRenewal({ hosts, input: { profile } }: ClusterView): Action[] {
  // "controller" is this computer.
  const localTest = planAction('drill-renewal', 'controller', {
    column: 'renewal',
    title: t`test whether all certificates can be renewed`,
    why: t`Without renewal, the cluster fails when the first one expires. Nothing is replaced.`,
  });
  if (!renewsOnHosts(profile)) return localTest;
  return hosts.flatMap(({ name }) =>
    planAction('drill-renewal', name, {
      column: 'renewal',
      title: t`log in to Vault from the host, as a certificate renewal would`,
      why: t`Without this login, its certificates expire. Nothing is replaced.`,
    }),
  );
}

function planRestore({ name, facts, version = '' }: HostView): Action[] {
  const lastBackup = readHostSnapshot(facts.files[SNAPSHOTS.result]?.content);
  return planAction('drill-restore', name, {
    column: 'restore',
    title: lastBackup
      ? t`restore its snapshot from ${formatMoment(new Date(lastBackup.at))} into a temporary member`
      : t`restore a snapshot of the current data into a temporary member`,
    why: t`It gets its own directory${lastBackup ? t`, with ${formatBytes(lastBackup.bytes)} of data` : ''}, does not listen on the network and is removed afterward.`,
    commands: [quoteAll(['etcdutl', 'snapshot', 'restore', lastBackup?.path ?? 'SNAPSHOT', '--data-dir', 'TEMPORARY'])],
    ...(lastBackup && { snapshot: lastBackup }),
    version,
  });
}

function describePause(seconds: number, isLeader: boolean): string {
  if (seconds === 0) return t`restart etcd while a client is writing`;
  return isLeader
    ? t`stop etcd (the leader) for ${seconds} s while a client is writing`
    : t`stop etcd for ${seconds} s while a client is writing`;
}

function planPause({ hosts, input: { observed } }: ClusterView, { name }: HostView): Action[] {
  // A single member is only restarted: there is no failover to wait for, and a pause would prolong the outage.
  const seconds = hosts.length === 1 ? 0 : PAUSE_SECONDS;
  return planAction('drill-pause', name, {
    column: 'failover',
    title: describePause(seconds, name === observed?.leader),
    why: t`This measures how long clients wait and verifies that the member recovers. The host restarts it automatically, even if this computer goes offline.`,
    seconds,
    starts: [name],
  });
}

/** A stopped member does not block the drill, which starts it first. A running member that does not serve blocks it. */
function stopWithoutQuorum({ hosts, state, input, profileArg }: ClusterView): Findings {
  const remedy = [t`Diagnose the problem:`, `etcd-wizard doctor ${profileArg}`];
  if (state !== 'running')
    return stop('drill-quorum', [], {
      what: t`${input.profile.name} is not accepting writes, so no member can be stopped.`,
      why: t`A drill requires a working cluster.`,
      remedy,
    });
  const isolatedMembers = hosts.filter((view) => isRunning(view) && !input.observed?.serving.includes(view.name));
  return (
    isolatedMembers.length > 0 &&
    stop('drill-quorum', isolatedMembers, {
      what: t`${formatList(isolatedMembers, t`does`, t`do`)} not currently participate in the cluster.`,
      why: t`A drill stops each member in turn, so all of them must be up first.`,
      remedy,
    })
  );
}

function describeOutage({ hosts, input: { profile }, profileArg }: ClusterView): Findings {
  if (profile.hosts.length === 2)
    return stop('drill-outage', hosts, {
      what: t`${profile.name} cannot tolerate a failure: both members are needed for quorum.`,
      why: t`A drill stops each member in turn, which would take the whole cluster down each time.`,
      remedy: [
        t`Add a third member to tolerate one failure:`,
        `etcd-wizard member add ${profileArg} NAME --address IP`,
      ],
    });
  return (
    profile.hosts.length === 1 &&
    warn('drill-outage', hosts, {
      what: t`The cluster will be unavailable for ${estimateOutage({ hosts })} while its only member restarts.`,
      why: t`Clients get errors or have to wait during that time.`,
      isLoss: true,
    })
  );
}

const noteControlPlane = ({ hosts, input: { profile } }: ClusterView): Findings =>
  profile.topology === 'stacked' &&
  note('drill-control-plane', hosts, {
    what: t`The Kubernetes API server on each of these hosts is unavailable while its etcd is stopped.`,
    why: t`It uses only the local member. Pods keep running, and the API servers on the other hosts stay available.`,
    isLoss: true,
  });
