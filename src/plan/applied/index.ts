/**
 * Decides which settings a run applies, and plans it. The main terms (see the glossary in docs/architecture.md):
 * - The record is the file on each member with the last applied settings. The effective settings are those in use now.
 * - An operation owns the fields that it takes from the profile. The user's other edits wait for a replay, the run that
 *   applies the whole profile, unless they are needed now.
 * - Unseen changes were applied from another computer or file, and are missing in the run's profile.
 *
 * `engine/scope.ts` has already taken the waiting edits out of the wanted profile. What still differs from the effective settings
 * is handled here:
 * 1. The operation's own edit is applied.
 * 2. If the profile would undo unseen changes, a run that takes fields from it stops. Any other run keeps all other settings.
 * 3. Otherwise the run also applies what `mustApply` selects: mainly its owned fields and the needed edits.
 * 4. The rest are kept settings, which `keep-settings.ts` leaves as the hosts have them.
 */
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
import { isRaisedDefault } from '../../profile/validity.ts';
import { planAction } from '../action.ts';
import { isRenewal, isRepair, isRestore, isUpgrade } from '../allowed.ts';
import { isBlocked } from '../finding.ts';
import type { PlanInput } from '../input.ts';
import type { OperationPlan } from '../operation.ts';
import { planCluster } from '../plan.ts';
import { withoutAbsentHosts } from '../skipped-hosts.ts';
import type { Action, Plan } from '../types.ts';
import { buildClusterView, type ClusterView } from '../view.ts';
import { describeChanges, matchesField } from './changes.ts';
import { applyOwnEdit, type History } from './history.ts';
import { canKeep, isFirstSetup, noteUnappliedFields, planKeepingSettings } from './keep-settings.ts';
import {
  checkAuthorities,
  formatPull,
  listUnseenChanges,
  readSettings,
  type Settings,
  stopForProfile,
} from './outdated.ts';
import { changesOnlyAccess, dropsClientHost } from './pending-edits.ts';
import { type FoundRecord, type ReplacedValue, readSerial } from './record.ts';
import { listReplacedValues, listUndoingChanges } from './replaced-values.ts';

declare module '../types.ts' {
  interface FeatureActions {
    'record-settings': Record<never, never>;
  }
  interface Plan {
    /** The content of the members' next record. Absent if the run must not write one. */
    nextRecord?: NextRecord;
  }
}

export interface NextRecord {
  /** The record that the members have now. */
  previousRecord: FoundRecord | undefined;
  /** The settings that are in effect after the run. */
  profile: Profile;
  replaced: ReplacedValue[];
  /** The run changes a recorded setting, so the record needs an update even if no other file does. */
  changesSettings: boolean;
  /** The last record that this computer knows has not reached every member. */
  hasMissedHosts: boolean;
  /** The profile lacks unseen changes, so this computer must not mark the record as seen. */
  isProfileOutdated: boolean;
}

/** Plans a run. An urgent one, such as a repair, leaves out the hosts that are unreachable or have lost their data. */
export function planWithHistory(
  inputOfAllHosts: PlanInput,
  operation: OperationPlan | undefined,
  history: History | undefined,
): Plan {
  const plan = planInScope(withoutAbsentHosts(inputOfAllHosts), operation, history);
  if (!plan.skipped || !isRepair(inputOfAllHosts)) return plan;
  // If the skipped hosts answer and the others need nothing, lost data is the only fault. The run is then planned
  // again with all hosts, because that plan stops with a finding that lists the ways to recover.
  const isLostDataTheOnlyFault =
    inputOfAllHosts.unreachable.length === 0 && plan.actions.length === 0 && !isBlocked(plan);
  return isLostDataTheOnlyFault ? planInScope(inputOfAllHosts, operation, history) : plan;
}

/** Plans the run with only those settings that its operation may apply. */
function planInScope(input: PlanInput, operation: OperationPlan | undefined, history: History | undefined): Plan {
  if (history === undefined) return planCluster(input, operation);
  const { wantedProfile, profileByPath, waitingEdits = [] } = history;
  const cluster = buildClusterView(input);
  const replayCommand = `etcd-wizard replay ${cluster.profileArg}`;
  // An operation that replaces the whole plan and does not edit the profile, such as a restart, applies no setting.
  if (operation?.replace && history.ownEdit === undefined)
    return noteUnappliedFields(planCluster(input, operation), waitingEdits, replayCommand);

  const settings = readSettings(cluster, wantedProfile);
  const { record, effectiveSettings } = settings;
  const { unseenChanges, keptSettings } = decideScope(input, { cluster, operation, settings, history });
  const isProfileOutdated = unseenChanges.length > 0;
  const canPull = isProfileOutdated && !profileByPath;
  const nextCommand = canPull ? formatPull(cluster.profileArg, history.repository) : replayCommand;
  const plan = planKeepingSettings(input, operation, { effectiveSettings, keptSettings, nextCommand });
  const lossContext = { backups: history.backupCounts };

  // An outdated CA or profile is reported alone. Other findings would only be its consequences, with advice that undoes more.
  const outdatedCa = record && checkAuthorities(cluster, record);
  if (outdatedCa) return { ...plan, actions: [], findings: [outdatedCa] };
  // An outdated profile stops only a run that takes fields from it, or that is blocked anyway. A renewal owns fields,
  // but can do without them.
  const takesFields = history.owns !== undefined && !isRenewal(input);
  if (record && isProfileOutdated && (takesFields || isBlocked(plan))) {
    const findings = [stopForProfile(cluster, record, history)];
    return { ...plan, actions: [], findings, changes: describeChanges(unseenChanges, lossContext) };
  }

  const appliedChanges = withoutOverlapping(listDifferences(effectiveSettings, wantedProfile), keptSettings);
  const showsChanges = appliedChanges.length > 0 && !isBlocked(plan);
  const nextRecord = buildNextRecord(input, settings, history, { keptSettings, appliedChanges, isProfileOutdated });
  return {
    ...noteUnappliedFields(plan, [...waitingEdits, ...keptSettings], nextCommand),
    ...(showsChanges && { changes: describeChanges(appliedChanges, lossContext) }),
    ...(nextRecord && { nextRecord }),
  };
}

interface ScopeInput {
  cluster: ClusterView;
  operation: OperationPlan | undefined;
  settings: Settings;
  history: History;
}

interface Scope {
  /** Changes from another computer or file that the wanted profile would undo. */
  unseenChanges: Difference[];
  /** The differences from the wanted profile that this run does not apply. */
  keptSettings: Difference[];
}

function decideScope(input: PlanInput, { cluster, operation, settings, history }: ScopeInput): Scope {
  const { wantedProfile, undoNewer } = history;
  // These are the differences beyond the operation's own edit.
  const differences = listDifferences(applyOwnEdit(settings.effectiveSettings, history), wantedProfile);
  const unseenChanges = undoNewer ? [] : keepOverlapping(differences, listNewerChanges(cluster, settings, history));
  // Nothing beyond that edit is applied from an outdated profile, or by an operation that replaces the whole plan.
  if (unseenChanges.length > 0 || operation?.replace) return { unseenChanges, keptSettings: differences };
  if (isFirstSetup(input)) return { unseenChanges, keptSettings: [] };
  return { unseenChanges, keptSettings: differences.filter((each) => !mustApply(each, input, settings, history)) };
}

const takesAccessAway = (change: Difference): boolean =>
  dropsClientHost(change) || (matchesField('certificates.clients.*', change) && change.to === undefined);

/** The changes to the cluster that the profile lacks. */
function listNewerChanges(cluster: ClusterView, settings: Settings, history: History): Difference[] {
  const { savedProfile, profileByPath, seenRecord } = history;
  const { record } = settings;
  if (savedProfile) return listUnseenChanges(cluster, settings, savedProfile, seenRecord);
  if (!profileByPath || !record) return [];
  const context = { backups: history.backupCounts };
  return listUndoingChanges(
    record,
    profileByPath,
    (change) => takesAccessAway(change) || describeChanges([change], context)[0]?.loss !== undefined,
  );
}

/** Whether the run applies this difference between the effective settings and the wanted profile. */
function mustApply(difference: Difference, input: PlanInput, settings: Settings, history: History): boolean {
  const { wantedProfile, owns, neededEdits = [] } = history;
  if (owns?.(difference)) return true;
  // A renewal writes only certificates, so it cannot finish what another run has begun.
  const isNeeded = keepOverlapping([difference], neededEdits).length > 0;
  if (isNeeded && !isRenewal(input)) return true;
  if (isPausedLimit(difference, input, settings.recordedSettings, wantedProfile)) return true;
  // Every run follows a new way to reach the same CA, release or client, and the removal of a client's host.
  if (changesOnlyAccess(difference, settings.effectiveSettings, wantedProfile)) return true;
  if (dropsClientHost(difference)) return true;
  if (isRaisedDefault(difference, settings.effectiveSettings, wantedProfile)) return true;
  // Any other operation stops for a setting that it cannot keep, but a restore cannot wait for a replay.
  return isRestore(input) && !canKeep(difference);
}

/** A client's limits are the key prefixes that it may access. They need etcd's authentication. */
const isClientLimit = ownFields('certificates.clients.*.access');

/**
 * An upgrade from 3.4 turns the clients' limits off for a while. That looks like a difference from the profile, but is no setting to
 * keep: the rollback or the next run has to turn the limits on again.
 */
function isPausedLimit(
  difference: Difference,
  input: PlanInput,
  recordedSettings: Profile | undefined,
  wantedProfile: Profile,
): boolean {
  const { allowed, observed } = input;
  const mayHaveAuthentication = (observed?.users ?? observed?.usersProblem) !== undefined;
  if (mayHaveAuthentication || !isClientLimit(difference)) return false;
  if (recordedSettings === undefined) {
    // Without a record, only an upgrade or its rollback can assume that the limits were on before.
    // Outside an upgrade, `packages` is set only when the hosts go back to their earlier etcd.
    const isRollback = allowed.undoesUpgrade === true || allowed.packages !== undefined;
    return isUpgrade(input) || isRollback;
  }
  if (isRepair(input) || isRenewal(input)) return false;
  // The limit was on before if the record has it as the profile does.
  return keepOverlapping(listDifferences(recordedSettings, wantedProfile), [difference]).length === 0;
}

interface Outcome {
  keptSettings: readonly Difference[];
  appliedChanges: readonly Difference[];
  isProfileOutdated: boolean;
}

/**
 * The next record has the wanted profile, except that kept settings keep their old values.
 * @returns undefined if the old values would come from an untrusted record: one that only a minority has, and that this
 *   computer has not seen. Otherwise a single member could spread its values to the others without the user's review.
 */
function buildNextRecord(
  { facts }: PlanInput,
  { record, recordedSettings, effectiveSettings }: Settings,
  { wantedProfile, profileByPath, seenRecord }: History,
  { keptSettings, appliedChanges, isProfileOutdated }: Outcome,
): NextRecord | undefined {
  let profile = wantedProfile;
  if (keptSettings.length > 0) {
    const isRecordTrusted = record === undefined || record.isAgreed || record.serial === seenRecord?.serial;
    if (!isRecordTrusted) return undefined;
    const oldSettings = recordedSettings ?? effectiveSettings;
    const keptFields = keepOverlapping(listDifferences(oldSettings, wantedProfile), keptSettings);
    profile = copyFields(
      wantedProfile,
      oldSettings,
      keptFields.map(({ path }) => path),
    );
  }
  const changesToRecord = record ? listDifferences(record.profile, profile) : [];
  const changesSettings = keepOverlapping(appliedChanges, changesToRecord).length > 0;
  const replaced = listReplacedValues(record, profile, profileByPath);
  const hasMissedHosts = seenRecord !== undefined && facts.some((each) => readSerial(each) < seenRecord.serial);
  return { previousRecord: record, profile, replaced, changesSettings, hasMissedHosts, isProfileOutdated };
}

/** The only action of a replay whose changes touch no other file, such as the validity of future certificates. */
export const planRecord = (): Action[] =>
  planAction('record-settings', 'controller', {
    title: t`record the new settings on the members`,
    why: t`Nothing else changes there.`,
  });
