/** Plans with the knowledge of what was applied before: shows old and new settings, and keeps an outdated computer from undoing them. */
import { t } from '../../base/language.ts';
import {
  copyFields,
  type Difference,
  type FieldPath,
  keepOverlapping,
  listDifferences,
} from '../../profile/differences.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import { planAction } from '../action.ts';
import type { PlanInput } from '../input.ts';
import type { OperationPlan } from '../operation.ts';
import { planCluster } from '../plan.ts';
import { listRevoked } from '../revocation.ts';
import { withoutAbsentHosts } from '../skipped-hosts.ts';
import type { Action, Plan } from '../types.ts';
import { buildClusterView, type ClusterView, tryInspect } from '../view.ts';
import { describeChanges, type LossContext } from './changes.ts';
import { planKeepingSettings, planMemberChange } from './keep-settings.ts';
import { checkAuthorities, listUnseen, readSettings, stopForProfile } from './outdated.ts';
import type { FoundRecord, SeenRecord } from './record.ts';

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

export interface History {
  /** With all hosts, also those that this run leaves out. */
  wanted: Profile;
  /** Before the operation's own edit. Absent if the user chose this version of the profile: by its path, or with a flag. */
  saved: Profile | undefined;
  /** The operation's own edit. */
  edit?: ((file: ProfileFile) => ProfileFile) | undefined;
  /** In a run by path: the saved profile of the same cluster, which does not learn of this run. */
  bypassed?: Profile | undefined;
  seen: SeenRecord | undefined;
  backups?: readonly number[] | undefined;
}

/** The only settings that a member change, or a renewal, puts into effect. */
const MEMBER_FIELDS: FieldPath[] = [
  ['hosts'],
  ['consumers'],
  ['addressing'],
  ['notify'],
  ['certificates', 'keyAlgorithm'],
];
const RENEWAL_FIELDS: FieldPath[] = ['extraSans', 'keyAlgorithm', 'validityDays'].map((key) => ['certificates', key]);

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
  if (history === undefined || operation?.replace) return planCluster(input, operation);
  const { wanted, saved, seen } = history;
  const { renews, repairs, revokes, postpones } = input.allowed;
  const cluster = buildClusterView(input);
  const settings = readSettings(cluster, wanted);
  const { record, recorded, baseline } = settings;
  const differences = listDifferences(baseline, wanted);
  const asked = applyEdit(baseline, history);
  const unasked = listDifferences(asked, wanted);
  const unseen = saved ? keepOverlapping(unasked, listUnseen(cluster, settings, saved, seen)) : [];
  const isBehind = unseen.length > 0;
  // With all hosts, a fix also finishes the replay that this computer has begun.
  const finishesReplay = Boolean(input.state.operations?.length) && input.skipped === undefined;
  let keeps = false;
  if (repairs) keeps = isBehind || !finishesReplay;
  else if (renews) keeps = isBehind || differences.some(removesName);
  else if (revokes) keeps = unasked.length > 0;
  const next = `etcd-wizard ${isBehind ? 'profile pull' : 'replay'} ${cluster.profileArg}`;
  let plan: Plan;
  if (keeps) plan = planKeepingSettings(cluster, operation, { baseline, differences: unasked, next });
  else if (postpones) plan = planMemberChange(input, operation, { baseline, differences: unasked, next });
  else plan = planCluster(input, operation);
  const context = createLossContext(cluster, history, record);

  // Other findings would only be consequences, with advice that undoes more.
  const newerCa = record && checkAuthorities(cluster, record);
  if (newerCa) return { ...plan, actions: [], findings: [newerCa] };
  if (record && isBehind && (!keeps || isStopped(plan)))
    return {
      ...plan,
      actions: [],
      findings: [stopForProfile(cluster, record, seen)],
      changes: describeChanges(unseen, context),
    };

  let fields: FieldPath[] | undefined;
  if (keeps) fields = listDifferences(baseline, asked).map(({ path }) => path);
  else if (renews) fields = RENEWAL_FIELDS;
  else if (postpones) fields = MEMBER_FIELDS;
  // One member's word must not reach the others through a run that does not show it.
  const isTrusted = record === undefined || record.isAgreed || record.serial === seen?.serial;
  const profile = fields ? copyFields(recorded ?? baseline, wanted, fields) : wanted;
  const shown = fields ? listDifferences(baseline, copyFields(baseline, wanted, fields)) : differences;
  const isChanged = record !== undefined && keepOverlapping(shown, listDifferences(record.profile, profile)).length > 0;
  return {
    ...plan,
    ...(shown.length > 0 && !isStopped(plan) && { changes: describeChanges(shown, context) }),
    ...((isTrusted || !fields) && { applied: { before: record, profile, isChanged, isBehind } }),
  };
}

/** What the command alone would make of the settings in effect. */
function applyEdit(baseline: Profile, { edit }: History): Profile {
  if (edit === undefined) return baseline;
  try {
    const parsed = parseProfile(edit(baseline));
    return parsed.ok ? parsed.profile : baseline;
  } catch {
    // The edit does not fit what runs, as when it removes a member that has already left.
    return baseline;
  }
}

function removesName({ path, from, to }: Difference): boolean {
  if (!Array.isArray(from) || !['extraSans', 'dnsNames'].includes(path.at(-1) ?? '')) return false;
  return from.some((name) => !Array.isArray(to) || !to.includes(name));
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
