/** The steps that change settings and restart members, in an order that keeps the quorum. */

import { t } from '../../../base/language.ts';
import { evaluateQuorum } from '../../checks/quorum.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { getMemberList, getSettingValue, parseInitialCluster } from '../../queries.ts';
import { describeService } from '../service.ts';
import { type Cluster, type MemberChange, NoStepsError } from './change.ts';
import { editSettings } from './edit-settings.ts';
import { updatePeerUrls, waitUntilHealthy } from './requests.ts';
import { type Registration, withScheme } from './schemes.ts';
import { asRoot, type HostStep } from './shell.ts';

const needsRestart = ({ member, settings, hasNewCa, faults }: MemberChange): boolean =>
  settings.size > 0 || hasNewCa || (member.process === undefined && faults.size > 0);

const isOut = ({ member, isCutOff }: MemberChange): boolean => isCutOff && member.sample?.healthy !== true;

/** The higher, the more certain it is that the member is part of a quorum. */
function rankHealth(change: MemberChange): number {
  if (change.member.process === undefined) return 0;
  if (isOut(change)) return 1;
  return change.member.sample?.healthy === true ? 3 : 2;
}

export function countMembers({ evidence }: Cluster): number {
  const configured = evidence.members.map(
    (member) => new Set(parseInitialCluster(member).map(({ name }) => name)).size,
  );
  return getMemberList(evidence).length || Math.max(evidence.members.length, ...configured);
}

/** @param moves the new entries of members that move to https */
export function listRestartSteps(
  changes: readonly MemberChange[],
  moves: ReadonlyMap<MemberChange, Registration>,
  cluster: Cluster,
): HostStep[] {
  const pending = new Set(changes.filter(needsRestart).toSorted((a, b) => rankHealth(a) - rankHealth(b)));
  const unconfirmed = new Set(
    changes.filter(({ member, faults }) => faults.size > 0 || member.sample?.healthy !== true),
  );
  const steps: HostStep[] = [];
  const confirm = (wanted: (change: MemberChange) => boolean): void => {
    for (const change of [...unconfirmed].filter((each) => !pending.has(each) && wanted(each))) {
      steps.push(waitUntilHealthy(change, cluster));
      unconfirmed.delete(change);
    }
  };
  const { hasQuorum } = evaluateQuorum(cluster.evidence);
  const canForm = (): boolean => hasQuorum === true || [...pending].filter(isOut).length < changes.length / 2;

  for (const change of pending) {
    // It may be part of a quorum, which the others then have to keep.
    if (change.member.process !== undefined && canForm()) confirm(() => true);
    pending.delete(change);
    steps.push(restart(change.member, editSettings(change.member, change.settings), canForm()));
    unconfirmed.add(change);
    if (canForm()) confirm((each) => each === change);
  }
  for (const [change, registration] of moves) {
    confirm((each) => each !== change || each.member.sample?.healthy !== true || needsRestart(each));
    const edits = editSettings(change.member, listHttpsSettings(change), change.settings);
    steps.push(updatePeerUrls(change, registration, cluster), restart(change.member, edits, true));
    unconfirmed.add(change);
  }
  confirm(({ faults }) => faults.size > 0);
  return steps;
}

/** etcd ignores the last two once it has data, but they have to agree if the member is ever rebuilt. */
function listHttpsSettings({ member }: MemberChange): Map<string, string> {
  const settings = new Map([['listen-peer-urls', withScheme(member, 'listen-peer-urls', 'https')]]);
  for (const flag of ['initial-advertise-peer-urls', 'initial-cluster']) {
    const value = getSettingValue(member, flag);
    if (value.includes('http://') && member.resources?.places[flag])
      settings.set(flag, value.replaceAll('http://', 'https://'));
  }
  return settings;
}

/** @param canStart enough members are repaired for a quorum, without which systemd would wait for etcd in vain */
function restart(
  member: MemberEvidence,
  { sentences, commands }: ReturnType<typeof editSettings>,
  canStart: boolean,
): HostStep {
  const { name, manager, process, settings, others } = member;
  if (settings.some(({ onDisk }) => onDisk !== undefined))
    throw new NoStepsError(t`The settings of ${name} have changed since it started.`);
  const step = { host: name, text: [...sentences, t`Restart etcd.`].join(' ') };
  if (manager?.kind === 'static-pod' && others === undefined)
    return { ...step, commands: restartPod(member, commands) };

  const service = describeService(member);
  if (service.restart === '' || manager?.kind === 'static-pod')
    throw new NoStepsError(t`${name} needs a restart, but no service that starts it was found.`);
  if (manager?.kind !== 'systemd')
    return { ...step, commands: [...commands, service.restart.replace(/^sudo (?!-)/, asRoot(member, ''))] };
  const actions = [
    ...(commands.length > 0 ? ['daemon-reload'] : []),
    // After many failed starts, systemd refuses another.
    ...(process === undefined ? [`reset-failed ${service.unit}`] : []),
    `restart ${canStart ? '' : '--no-block '}${service.unit}`,
  ];
  return { ...step, commands: [...commands, ...actions.map((action) => asRoot(member, `systemctl ${action}`))] };
}

/** The kubelet replaces the pod if its manifest changes, and restarts it if etcd exits. */
function restartPod(member: MemberEvidence, edits: readonly string[]): string[] {
  // This ends the kubelet's delay of up to five minutes between failed starts. Other pods keep running.
  const endBackoff = asRoot(member, 'systemctl restart kubelet');
  if (edits.length === 0 && member.process === undefined) return [endBackoff];
  const wait = asRoot(member, 'timeout 120 sh -c "while kill -0 $old 2>/dev/null; do sleep 1; done"');
  const stop = edits.length > 0 ? edits : [`([ -z "$old" ] || ${asRoot(member, 'kill $old')})`];
  return ['old=$(pgrep -x etcd || true)', ...stop, wait, ...(edits.length > 0 ? [] : [endBackoff])];
}
