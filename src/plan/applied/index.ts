/** Plans with the knowledge of what was applied before: shows old and new settings, and keeps an outdated computer from undoing them. */
import { t } from '../../base/language.ts';
import {
  copyFields,
  type Difference,
  keepOverlapping,
  listDifferences,
  withoutOverlapping,
} from '../../profile/differences.ts';
import { ownFields } from '../../profile/owned-fields.ts';
import type { Profile } from '../../profile/schema.ts';
import { planAction } from '../action.ts';
import type { PlanInput } from '../input.ts';
import type { OperationPlan } from '../operation.ts';
import { planCluster } from '../plan.ts';
import { listRevoked } from '../revocation.ts';
import { withoutAbsentHosts } from '../skipped-hosts.ts';
import type { Action, Plan } from '../types.ts';
import { buildClusterView, type ClusterView, tryInspect } from '../view.ts';
import { describeChanges, type LossContext } from './changes.ts';
import { applyOwnEdit, type History } from './history.ts';
import { canKeep, isFirstSetup, planKeepingSettings, withNote } from './keep-settings.ts';
import { checkAuthorities, listUnseen, readSettings, type Settings, stopForProfile } from './outdated.ts';
import { dropsClientHost, isAccess } from './pending-edits.ts';
import type { FoundRecord } from './record.ts';

declare module '../types.ts' {
  interface FeatureActions {
    'record-settings': Record<never, never>;
  }
  interface Plan {
    /** What the members' next record is made of. Absent if the run changes no settings or certificates. */
    applied?: Applied;
  }
}

export interface Applied {
  before: FoundRecord | undefined;
  /** In effect after the run. */
  profile: Profile;
  /** The record needs an update, even if nothing else does. */
  isChanged: boolean;
  /** This computer has not pulled everything in it. */
  isBehind: boolean;
}

const isStopped = ({ findings }: Plan): boolean => findings.some(({ severity }) => severity === 'stop');

export function planWithHistory(
  whole: PlanInput,
  operation: OperationPlan | undefined,
  history: History | undefined,
): Plan {
  const input = withoutAbsentHosts(whole);
  const plan = planHosts(input, operation, history);
  // If lost data is the only fault, the fix stops with the ways to recover.
  const isOnlyLoss = whole.allowed.repairs && whole.unreachable.length === 0 && plan.actions.length === 0;
  return plan.skipped && isOnlyLoss && !isStopped(plan) ? planHosts(whole, operation, history) : plan;
}

function planHosts(input: PlanInput, operation: OperationPlan | undefined, history: History | undefined): Plan {
  if (history === undefined) return planCluster(input, operation);
  const { wanted, saved, seen, waiting = [] } = history;
  const cluster = buildClusterView(input);
  const replay = `etcd-wizard replay ${cluster.profileArg}`;
  if (operation?.replace && history.edit === undefined) return withNote(planCluster(input, operation), waiting, replay);
  const settings = readSettings(cluster, wanted);
  const { record, recorded, baseline } = settings;
  const unasked = listDifferences(applyOwnEdit(baseline, history), wanted);
  const unseen = saved ? keepOverlapping(unasked, listUnseen(cluster, settings, saved, seen)) : [];
  const isBehind = unseen.length > 0;
  const kept = isBehind || operation?.replace ? unasked : withoutOwn(unasked, input, settings, history);
  const next = isBehind ? `etcd-wizard profile pull ${cluster.profileArg}` : replay;
  const plan = planKeepingSettings(input, operation, { baseline, differences: kept, next });
  const context = createLossContext(cluster, history, record);

  // Other findings would only be consequences, with advice that undoes more.
  const newerCa = record && checkAuthorities(cluster, record);
  if (newerCa) return { ...plan, actions: [], findings: [newerCa] };
  // An operation that takes no field from an outdated profile undoes nothing. A renewal can do without its fields.
  const needsProfile = history.owns !== undefined && input.allowed.renews === undefined;
  if (record && isBehind && (needsProfile || isStopped(plan)))
    return {
      ...plan,
      actions: [],
      findings: [stopForProfile(cluster, record, seen)],
      changes: describeChanges(unseen, context),
    };

  // One member's word must not reach the others through a run that does not show it.
  const isTrusted = kept.length === 0 || record === undefined || record.isAgreed || record.serial === seen?.serial;
  const keptInRecord = keepOverlapping(listDifferences(recorded ?? baseline, wanted), kept).map(({ path }) => path);
  const profile = kept.length > 0 ? copyFields(wanted, recorded ?? baseline, keptInRecord) : wanted;
  const shown = withoutOverlapping(listDifferences(baseline, wanted), kept);
  const isChanged = record !== undefined && keepOverlapping(shown, listDifferences(record.profile, profile)).length > 0;
  return {
    ...withNote(plan, [...waiting, ...kept], next),
    ...(shown.length > 0 && !isStopped(plan) && { changes: describeChanges(shown, context) }),
    ...(isTrusted && { applied: { before: record, profile, isChanged, isBehind } }),
  };
}

function withoutOwn(
  differences: readonly Difference[],
  input: PlanInput,
  { baseline, recorded }: Settings,
  { wanted, owns, taken = [] }: History,
): Difference[] {
  if (isFirstSetup(input)) return [];
  // A renewal writes only certificates, so it cannot finish what another run has begun.
  const others = input.allowed.renews ? differences : withoutOverlapping(differences, taken);
  return others.filter((each) => {
    if (isPausedLimit(each, input, recorded, wanted)) return false;
    if (owns?.(each) || isAccess(each, baseline, wanted) || dropsClientHost(each)) return false;
    // Any other operation stops for a setting that it cannot keep, but a restore cannot wait for a replay.
    return input.allowed.newToken === undefined || canKeep(each);
  });
}

/** An upgrade from 3.4 turns the clients' limits off for a while. Its rollback or its next run has to turn them on again. */
function isPausedLimit(
  difference: Difference,
  input: PlanInput,
  recorded: Profile | undefined,
  wanted: Profile,
): boolean {
  const { allowed, observed } = input;
  if (observed?.users || !ownFields('certificates.clients.*.access')(difference)) return false;
  if (recorded === undefined) return Boolean(allowed.savesSnapshot || allowed.undoesUpgrade || allowed.packages);
  if (allowed.repairs || allowed.renews) return false;
  return keepOverlapping(listDifferences(recorded, wanted), [difference]).length === 0;
}

function createLossContext(
  cluster: ClusterView,
  { wanted, backups }: History,
  record: FoundRecord | undefined,
): LossContext {
  const { input, profileArg } = cluster;
  const isValid = (name: string) => {
    const revoked = listRevoked(cluster);
    const known = [
      tryInspect(input, input.state.clients[name] ?? '') ?? [],
      record?.clients.filter(({ client }) => client === name) ?? [],
    ].flat();
    if (known.length === 0) return revoked.every(({ client }) => client !== name);
    return known.some(({ serial }) => revoked.every((each) => each.serial !== serial));
  };
  return { profile: wanted, profileArg, backups, isValid };
}

/** For settings that change no file by themselves, such as a removed client or the validity of future certificates. */
export const planRecord = (): Action[] =>
  planAction('record-settings', 'controller', {
    title: t`record the new settings on the members`,
    why: t`Nothing else changes there.`,
  });
