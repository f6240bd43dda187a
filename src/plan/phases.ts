/** The phases of a run, in the words that its plan and its progress table share. */
import { t } from '../base/language.ts';
import { LAST_ROUND } from './host-jobs.ts';
import { isReboot } from './rounds.ts';
import type { Action, Phase, Plan } from './types.ts';

/** In chronological order. */
export const PHASE_NAMES: Record<Phase, string> = {
  vault: t`set up Vault`,
  connect: t`connect`,
  renewal: t`test renewal`,
  certificates: t`generate certificates`,
  leave: t`leave`,
  stop: t`stop`,
  install: t`install`,
  restore: t`restore`,
  remove: t`remove`,
  compact: t`compact`,
  defragment: t`defragment`,
  apply: t`apply`,
  distribute: t`distribute`,
  join: t`join`,
  start: t`start`,
  restart: t`restart etcd`,
  reboot: t`reboot`,
  failover: t`test failover`,
  users: t`set up users`,
  schedule: t`schedule`,
  clients: t`configure clients`,
  verify: t`verify`,
};

export const PHASES = Object.keys(PHASE_NAMES) as Phase[];

const PHASE_OF: Partial<Record<Action['kind'], Phase>> = {
  'mint-ca': 'certificates',
  'rotate-ca': 'certificates',
  'adopt-ca': 'certificates',
  'issue-client': 'certificates',
  'import-client': 'certificates',
  request: 'certificates',
  'member-remove': 'leave',
  'stop-foreign': 'stop',
  'install-package': 'install',
  'send-archive': 'install',
  'pull-image': 'install',
  'switch-etcd': 'install',
  'ensure-user': 'install',
  'snapshot-restore': 'restore',
  'snapshot-place': 'restore',
  files: 'distribute',
  'member-add': 'join',
  'member-promote': 'join',
  start: 'start',
  users: 'users',
  'client-files': 'clients',
};

/** The phase under which an action is shown. */
export function getPhase(plan: Plan, action: Action): Phase {
  const hasAction = (kind: Action['kind']) => plan.actions.some((each) => each.kind === kind);
  if (isReboot(action)) return 'reboot';
  if (action.kind === 'restart') return action.wasRunning ? 'restart' : 'start';
  const usualPhase = action.column ?? PHASE_OF[action.kind];
  // An uninstall has only two phases.
  if (plan.isUninstall) return usualPhase === 'stop' ? 'stop' : 'remove';
  // The last round of a plan deals with timers. Plain shell commands do not count, since they also remove timers.
  const setsUpTimer = action.kind !== 'mend' && (action.round === LAST_ROUND || action.kind === 'install-tools');
  if (usualPhase === undefined && setsUpTimer) return 'schedule';
  // In a restore, actions without a phase of their own belong to the restore.
  if (hasAction('snapshot-place')) return usualPhase ?? 'restore';
  // Everything that prepares a new member is shown as one phase.
  const addsMembers = plan.state === 'new' || hasAction('member-add');
  const isPreparation = usualPhase === undefined || usualPhase === 'stop' || usualPhase === 'install';
  if (addsMembers && isPreparation) return 'distribute';
  return usualPhase ?? (hasAction('member-remove') ? 'leave' : 'apply');
}

/**
 * Whether the run ends with a verification of the cluster. It does not after an uninstall, while certificates wait for
 * an external CA, or if more steps are still to be planned.
 */
export const isVerified = ({
  isUninstall,
  waiting: missingCertificates,
  isPreliminary: hasUnplannedSteps,
}: Plan): boolean => !(isUninstall || missingCertificates || hasUnplannedSteps);

export const VERIFICATION = t`test every TLS connection, a write and a read`;

export const issuesCertificates = (action: Action): boolean =>
  action.kind === 'files' &&
  action.files.some(({ content, change }) => content.kind === 'certificate' && change !== 'mode');
