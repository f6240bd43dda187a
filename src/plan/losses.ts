/**
 * Separates a plan's "losses" from its other findings. A loss is something that the plan takes away, such as data,
 * access or uptime. Both the plan screen and the plain-text plan use `splitPlan`, so each loss is shown only once,
 * beside the confirmation.
 */
import { t } from '../base/language.ts';
import { formatChange } from './applied/changes.ts';
import { isStatedBySteps } from './applied/stated.ts';
import { type PreflightFinding, warn } from './finding.ts';
import { selectFindings } from './groups.ts';
import type { Plan, SettingChange } from './types.ts';

/** Stands for every loss that has no rank of its own. */
const OTHERS = '*';

/** Finding ids, the most severe first. The nested lists only keep related ids on one line. */
const IDS_BY_SEVERITY = [
  // Advice on how to avoid the losses comes before them.
  'start-instead',
  // Data is lost.
  ...['cluster-ends', 'starts-empty', 'newer-data', 'last-writes', 'backup-ahead', 'snapshot-restore'],
  ...['keys-overwritten', 'separate-data', 'data-differs', 'data-unverified'],
  ...['log-unusable', 'data-unread', 'hosts-left-out', 'second-cluster', 'patroni-election', 'k3s-was-connected'],
  ...['take-over', 'former-member-stopped', 'left-over-data'],
  // Clients stay locked out.
  ...['faults-return', 'clients-need-ca', 'ca-dropped', 'http-closed', 'issuer-changed', 'rotation-clients'],
  ...['certificates-revoked', 'snapshot-revocations', 'client-removal', 'quota-too-small'],
  ...['kubernetes-refused', 'json-clients-refused', 'password-required', 'users-on'],
  OTHERS,
  // An outage ends by itself.
  ...['rotation-at-once', 'restart-outage', 'drill-outage', 'defragmentation-outage', 'drill-control-plane'],
  ...['client-restore', 'client-outage', 'client-restarts', 'reboot-programs', 'reboot-this-computer'],
  // Clients keep working.
  ...[
    'member-change',
    'replaces-healthy',
    'access-revoked',
    'upgrade',
    'history-deleted',
    'auto-compaction',
    'host-skipped',
  ],
];

const getRank = ({ id }: PreflightFinding): number =>
  IDS_BY_SEVERITY.indexOf(IDS_BY_SEVERITY.includes(id) ? id : OTHERS);

export interface PlanParts {
  /** The gravest first. */
  losses: PreflightFinding[];
  /** Changed settings that are no loss, and are not already evident from the plan's steps. */
  changes: SettingChange[];
  /** Findings that are no loss. */
  findings: PreflightFinding[];
}

/** @param withAccepted includes the warnings that the user has accepted with an earlier plan */
export function splitPlan(plan: Plan, withAccepted = false): PlanParts {
  const { changes = [] } = plan;
  const findings = selectFindings(plan.findings, withAccepted);
  // A plan that does nothing takes nothing away. If it is blocked, its changes explain why.
  if (plan.actions.length === 0) return { losses: [], changes, findings };
  const losses = [
    ...(plan.losses ?? []),
    ...findings.filter(({ isLoss }) => isLoss),
    ...changes.filter(({ loss }) => loss !== undefined).map(describeSettingLoss),
  ];
  return {
    losses: losses.toSorted((one, other) => getRank(one) - getRank(other)),
    changes: changes.filter((change) => change.loss === undefined && !isStatedBySteps(change, plan)),
    findings: findings.filter(({ isLoss }) => !isLoss),
  };
}

/**
 * Turns a changed setting into a warning. If a whole section is removed, such as the alerts, its old values are left
 * out.
 */
function describeSettingLoss(change: SettingChange): PreflightFinding {
  const isSectionRemoved = change.path.length === 1 && !change.to;
  const what = isSectionRemoved ? t`This plan ${change.loss}.` : formatChange(change);
  return warn('setting-changed', [], { what, why: '', isLoss: true });
}
