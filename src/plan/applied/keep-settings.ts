/** Plans a fix, a revocation, a renewal or a member change without applying the settings in which the profile differs. */

import { formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { SNAPSHOTS } from '../../etcd/host-timers.ts';
import type { Difference } from '../../profile/differences.ts';
import type { Profile } from '../../profile/schema.ts';
import { USER_WARNINGS } from '../cut-off-clients.ts';
import { note, stop } from '../finding.ts';
import type { JobPlan } from '../host-jobs.ts';
import type { PlanInput } from '../input.ts';
import type { OperationPlan } from '../operation.ts';
import { planCluster } from '../plan.ts';
import { checkNextStarts } from '../safety/next-start.ts';
import type { Action, ActionOf, Plan } from '../types.ts';
import { buildClusterView, type ClusterView } from '../view.ts';
import { listSignedNames } from './baseline.ts';

/** Settings that are in no member's files, or that `withPresentSettings` keeps. */
const SEPARABLE =
  /^(?:snapshots|notify|consumers|certificates\.(?!directory)|ca\.(?:dedicated|vault|existing)|etcd\.(?:extraArgs|token)|hosts\..+\.(?:zone|dnsNames)$)/;

/** Takes only values that the members' own files and certificates confirm, because nobody is asked. */
function withPresentSettings(cluster: ClusterView, baseline: Profile): Profile {
  const { profile } = cluster.input;
  const { extraArgs, token } = baseline.etcd;
  const { extraSans, keyAlgorithm } = baseline.certificates;
  const hosts = profile.hosts.map((host) => {
    const view = cluster.hosts.find(({ name }) => name === host.name);
    const allowed = [...host.dnsNames, ...((view && listSignedNames(cluster, view)) ?? [])];
    const { dnsNames } = baseline.hosts.find(({ name }) => name === host.name) ?? host;
    return dnsNames.every((name) => allowed.includes(name)) ? { ...host, dnsNames } : host;
  });
  const hasToken = cluster.hosts.every(({ current }) => current?.ETCD_INITIAL_CLUSTER_TOKEN === token);
  return {
    ...profile,
    hosts,
    etcd: { ...profile.etcd, extraArgs, ...(hasToken && { token }) },
    certificates: { ...profile.certificates, extraSans, keyAlgorithm },
  };
}

const isStart = (action: Action): action is ActionOf<'start' | 'restart'> =>
  action.kind === 'start' || (action.kind === 'restart' && !action.wasRunning);

interface Pending {
  baseline: Profile;
  differences: readonly Difference[];
  /** The command that deals with the differences. */
  next: string;
}

const describePending = (fields: readonly string[], next: string) => ({
  what: t`The profile also differs in ${formatSome(fields)}.`,
  remedy: [next],
});

/** A member change rewrites every member's configuration, jobs and outdated certificates, which would apply other edits, too. */
export function planMemberChange(
  input: PlanInput,
  operation: OperationPlan | undefined,
  { baseline, differences, next }: Pending,
): Plan {
  const fields = differences
    .map(({ path }) => path.join('.'))
    .filter((field) => /^(?:certificates\.extraSans|etcd\.extraArgs|snapshots)/.test(field));
  if (fields.length === 0) return planCluster(input, operation);
  const profile = {
    ...input.profile,
    etcd: { ...input.profile.etcd, extraArgs: baseline.etcd.extraArgs },
    certificates: { ...input.profile.certificates, extraSans: baseline.certificates.extraSans },
  };
  const keepsBackups = fields.some((field) => field.startsWith('snapshots'));
  const jobs = input.jobs?.map((job): JobPlan => {
    if (job.timer !== SNAPSHOTS || !keepsBackups) return job;
    // A new member has no backups to lose, and should not go without any.
    return { ...job, plan: (cluster, view) => (view.name === input.allowed.joining ? job.plan(cluster, view) : []) };
  });
  const plan = planCluster({ ...input, profile, jobs }, operation);
  const left = note('settings-differ', [], {
    ...describePending(fields, next),
    why: t`This run leaves that as it is.`,
  });
  return { ...plan, findings: [...plan.findings, left] };
}

export function planKeepingSettings(
  cluster: ClusterView,
  operation: OperationPlan | undefined,
  { baseline, differences, next }: Pending,
): Plan {
  const { input } = cluster;
  const fields = differences.map(({ path }) => path.join('.'));
  const differs = (start: string) => fields.some((field) => `${field}.`.startsWith(`${start}.`));
  // Backups and alerts are never what the doctor repairs.
  const jobs = input.jobs?.filter(({ changesMember }) => changesMember && !differs('ca') && !differs('certificates'));
  const kept = { ...input, jobs, profile: withPresentSettings(cluster, baseline) };
  const plan = planCluster(kept, operation);
  if (fields.length === 0) return plan;

  let actions = plan.actions.filter((action) => {
    if (action.kind === 'users') return !differs('certificates.clients');
    if (action.kind !== 'issue-client') return true;
    const field = `certificates.clients.${action.leaf.commonName}`;
    return !fields.includes(field) && !differs(`${field}.anonymous`);
  });
  let findings = plan.findings.filter(({ id }) => !USER_WARNINGS.includes(id));
  const text = describePending(fields, next);
  if (
    input.allowed.renews === undefined &&
    actions.length > 0 &&
    !plan.unfinished &&
    !fields.every((field) => SEPARABLE.test(field))
  ) {
    if (input.allowed.revokes) {
      const why = t`The revocation would have to apply that, too.`;
      return { ...plan, actions: [], findings: [stop('settings-differ', [], { ...text, why })] };
    }
    // A member's files cannot be written without those settings, but it can start with the ones that it has.
    actions = actions.filter(isStart).map((action) => ({ ...action, version: undefined }));
    findings = input.skipped ?? [];
    const why = t`This fix would have to apply that, too.`;
    if (actions.length === 0) return { ...plan, actions, findings: [stop('settings-differ', [], { ...text, why })] };
  }
  const left = note('settings-differ', [], { ...text, why: t`This run leaves that as it is.` });
  const reduced = { ...plan, actions, findings: [...findings, left], keepsSettings: true as const };
  // The members may now start from files that this run does not write.
  return checkNextStarts(buildClusterView(kept), reduced, { followsProfile: !input.allowed.renews });
}
