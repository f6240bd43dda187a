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
import { orderRestarts } from '../../plan/plan.ts';
import { stopForAdopted } from '../../plan/preflight/adopted.ts';
import { checkConnections, checkPrivileges, checkReadAccess } from '../../plan/preflight/host.ts';
import type { Action } from '../../plan/types.ts';
import { checkUnfinishedRemoval, checkUnfinishedRestore } from '../../plan/unfinished.ts';
import { type ClusterView, type HostView, isRunning } from '../../plan/view.ts';
import { readHostSnapshot } from '../snapshots/schedule/failure.ts';

declare module '../../plan/types.ts' {
  interface FeatureActions {
    /** Tests a renewal: on a host with its own Vault login, on this computer with the CA. */
    'drill-renewal': Record<never, never>;
    /** Restores a snapshot into a temporary folder. `snapshot`: on the host; absent: a new one. */
    'drill-restore': { snapshot?: { path: string; bytes: number; at: number }; version: string };
    /** Stops the member while a client writes. */
    'drill-pause': { seconds: number };
  }
}

/** Long enough for an election, and for clients to fail over. */
const PAUSE_SECONDS = 10;

export const DRILL: OperationPlan = {
  replace(cluster) {
    const members = orderRestarts(cluster);
    const findings = flattenFindings([
      ...[checkConnections, checkPrivileges, checkReadAccess, checkUnfinishedRestore, checkUnfinishedRemoval].map(
        (check) => check(cluster),
      ),
      stopForAdopted(cluster, t`Their services may have other names until then.`),
      stopWithoutQuorum(cluster),
      describeOutage(cluster),
      noteControlPlane(cluster),
      noteMissingSnapshots(cluster),
    ]);
    const resolved = { versions: {}, ...cluster.input.state.resolved, token: cluster.token };
    if (findings.some(({ severity }) => severity === 'stop')) return { findings, actions: [], resolved };
    const steps = [
      // An interrupted drill may have left one.
      ...members.flatMap((view) => (isRunning(view) ? [] : [planStart(cluster, view, {})])),
      planRenewal(cluster),
      ...members.map((view) => planRestore(view)),
      ...members.map((view) => planPause(cluster, view)),
    ];
    // One after another, so that the members never have more to do than one of them can leave to the others.
    return {
      findings,
      resolved,
      actions: steps.flatMap((step, round) => step.map((action) => ({ ...action, round }))),
    };
  },
};

function planRenewal({ hosts, input: { profile } }: ClusterView): Action[] {
  const own = planAction('drill-renewal', 'controller', {
    column: 'ca',
    title: t`try out whether all certificates could be renewed`,
    why: t`Without that the cluster ends with the first of them. Nothing is replaced.`,
  });
  if (!profile.ca.vault?.renewOnHosts) return own;
  return hosts.flatMap(({ name }) =>
    planAction('drill-renewal', name, {
      column: 'ca',
      title: t`have the host log in to Vault, as for a renewal of its certificates`,
      why: t`Without that they end. Nothing is replaced.`,
    }),
  );
}

function planRestore({ name, facts, version = '' }: HostView): Action[] {
  const saved = readHostSnapshot(facts.files[SNAPSHOTS.result]?.content);
  return planAction('drill-restore', name, {
    title: saved
      ? t`restore its snapshot of ${formatMoment(new Date(saved.at))} into a throw-away member`
      : t`restore a snapshot of the present data into a throw-away member`,
    why: t`It gets a folder of its own${saved ? t`, and ${formatBytes(saved.bytes)} of data` : ''}, listens on no network, and is removed again.`,
    commands: [quoteAll(['etcdutl', 'snapshot', 'restore', saved?.path ?? 'SNAPSHOT', '--data-dir', 'TEMPORARY'])],
    ...(saved && { snapshot: saved }),
    version,
  });
}

function planPause({ hosts, input: { observed } }: ClusterView, { name }: HostView): Action[] {
  // A single one is missed from the first moment on.
  const seconds = hosts.length === 1 ? 0 : PAUSE_SECONDS;
  return planAction('drill-pause', name, {
    column: 'start',
    title:
      seconds === 0
        ? t`restart etcd while a client writes`
        : name === observed?.leader
          ? t`stop etcd, the leader, for ${seconds} s while a client writes`
          : t`stop etcd for ${seconds} s while a client writes`,
    why: t`It shows how long clients wait, and that the member comes back. Its host starts it again by itself, whatever becomes of this computer.`,
    seconds,
  });
}

/** One that is off is started first; one that runs without taking part is a fault. */
function stopWithoutQuorum({ hosts, state, input, profileArg }: ClusterView): Findings {
  const remedy = [t`See what is wrong:`, `etcd-wizard doctor ${profileArg}`];
  if (state !== 'running')
    return stop('drill-quorum', [], {
      what: t`${input.profile.name} takes no changes now, so no member can be stopped.`,
      why: t`A drill is for a cluster that works.`,
      remedy,
    });
  const apart = hosts.filter((view) => isRunning(view) && !input.observed?.serving.includes(view.name));
  return (
    apart.length > 0 &&
    stop('drill-quorum', apart, {
      what: t`${formatList(apart, t`does`, t`do`)} not take part in the cluster now.`,
      why: t`A drill stops each member in turn, and begins with all of them.`,
      remedy,
    })
  );
}

function describeOutage({ hosts, input: { profile }, profileArg }: ClusterView): Findings {
  if (profile.hosts.length === 2)
    return stop('drill-outage', hosts, {
      what: t`${profile.name} cannot bear to lose a member: of two both are needed.`,
      why: t`A drill stops each member in turn, and the whole cluster would be away each time.`,
      remedy: [
        t`With a third member one could fail unnoticed:`,
        `etcd-wizard member add ${profileArg} NAME --address IP`,
      ],
    });
  return (
    profile.hosts.length === 1 &&
    warn('drill-outage', hosts, {
      what: t`The cluster will be away for some seconds: its one member is restarted.`,
      why: t`What uses it meanwhile gets errors, or waits.`,
    })
  );
}

const noteControlPlane = ({ hosts, input: { profile } }: ClusterView): Findings =>
  profile.topology === 'stacked' &&
  note('drill-control-plane', hosts, {
    what: t`Kubernetes’ API server on each of these hosts is away while its etcd is stopped.`,
    why: t`It asks only the member beside it. Pods go on, and the API servers of the other hosts answer.`,
  });

const noteMissingSnapshots = ({ hosts, input: { profile }, profileArg }: ClusterView): Findings =>
  profile.snapshots === undefined &&
  note('drill-no-snapshots', hosts, {
    what: t`The hosts save no snapshots by themselves, so one of the present data is tried out.`,
    why: t`It shows that etcd could restore one, but there is none for a bad day.`,
    remedy: [t`To have the hosts save the data every day:`, `etcd-wizard snapshot schedule ${profileArg}`],
  });
