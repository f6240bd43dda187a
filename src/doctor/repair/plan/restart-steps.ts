/** The steps that change settings and restart members, in an order that keeps the quorum. */

import { t } from '../../../base/language.ts';
import { getQuorum } from '../../../etcd/members.ts';
import { evaluateQuorum } from '../../checks/quorum.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { findMembership } from '../../membership.ts';
import { CLIENT, getMemberList, getSettingValue, parseInitialCluster } from '../../queries.ts';
import type { Cluster, MemberChange, Registration } from './change.ts';
import { editSettings, type SettingEdits } from './edit-settings.ts';
import type { FileSteps } from './file-steps.ts';
import type { HostRecord } from './host-record.ts';
import { isLearner } from './present.ts';
import { updatePeerUrls, waitUntilHealthy } from './requests.ts';
import { withScheme } from './schemes.ts';
import { canRestart, checkReadable, checkRunning, listRestartCommands, listStartCommands } from './service-commands.ts';
import { asRoot, toWord } from './shell.ts';
import { type HostUndo, type Step, type Task, withFallback } from './task.ts';

/** Seconds. A large database on an SD card, or the kubelet, can take that long. */
export const START_WAIT = 120;
/** For a member that has been healthy; it covers an election. */
export const CHECK_WAIT = 20;

/** Only systemd has an exit code. A static pod should always run, and the kubelet waits up to five minutes between starts. */
export function hasCrashed({ process, notRunning, manager }: Partial<MemberEvidence>): boolean {
  if (process !== undefined || notRunning === undefined) return false;
  const hasFailed = Boolean(notRunning.exitCode) || /crashed|failed|auto-restart/.test(notRunning.said);
  return hasFailed || manager?.kind === 'static-pod';
}

/** A member that was stopped on purpose, and has no fault, is started only if the others need it for their quorum. */
export function listRestarted(changes: readonly MemberChange[], cluster: Cluster): MemberChange[] {
  if (changes.every(({ faults }) => faults.size === 0)) return [];
  const isNeeded = ({ member, settings, hasNewCa, faults }: MemberChange): boolean => {
    if (settings.size > 0 || hasNewCa) return true;
    return member.process === undefined && (faults.size > 0 || (hasCrashed(member) && canRestart(member)));
  };
  const voters = listVoters(changes, cluster);
  const up = voters.filter((each) => each.member.process !== undefined || isNeeded(each));
  const interrupts = changes.some((each) => each.registration || (isNeeded(each) && each.member.process !== undefined));
  const lacksQuorum = up.length - Number(interrupts) < getQuorum(voters.length);
  const isSpare = (each: MemberChange) =>
    lacksQuorum && voters.includes(each) && !up.includes(each) && canRestart(each.member);
  return changes.filter((each) => isNeeded(each) || isSpare(each));
}

export const listVoters = (changes: readonly MemberChange[], { evidence }: Cluster): MemberChange[] =>
  changes.filter(({ member }) => isLearner(evidence, member) !== true);

const isOut = ({ member, isCutOff }: MemberChange): boolean => isCutOff && member.sample?.healthy !== true;

/** The higher, the more certain it is that the member is part of a quorum. */
function rankHealth(change: MemberChange): number {
  if (change.member.process === undefined) return 0;
  if (isOut(change)) return 1;
  return change.member.sample?.healthy === true ? 3 : 2;
}

/** Members that are down come first, since they add to the quorum, unless that quorum would refuse them. */
export const compareTurns = (a: MemberChange, b: MemberChange): number =>
  Number(a.startsLast === true) - Number(b.startsLast === true) || rankHealth(a) - rankHealth(b);

export function countMembers({ evidence }: Cluster): number {
  const configured = evidence.members.map(
    (member) => new Set(parseInitialCluster(member).map(({ name }) => name)).size,
  );
  const { source, listed } = findMembership(evidence);
  const sizes = source === 'settings' ? configured : [listed.length];
  return getMemberList(evidence).length || Math.max(evidence.members.length, ...sizes);
}

/** A restarted member then finds no quorum that accepts it, so the first restarts cannot be awaited. */
const isSplit = (changes: readonly MemberChange[]): boolean =>
  changes.length > 2 && changes.filter(({ refusesPeers }) => refusesPeers).length >= changes.length / 2;

/** Until the members that start last have joined, the quorum needs all of the others. */
function lacksSpareMember(voters: readonly MemberChange[]): boolean {
  const early = voters.filter(({ startsLast }) => !startsLast);
  return early.length < voters.length && early.length <= getQuorum(voters.length);
}

/** The restart of a member that refuses an unhealthy peer cannot wait for that peer. */
export const mayRestartEarly = (changes: readonly MemberChange[]): boolean =>
  isSplit(changes) ||
  lacksSpareMember(changes) ||
  changes.some(
    (one) =>
      one.refusesPeers &&
      one.member.sample?.healthy === true &&
      changes.some(({ member }) => member.sample?.healthy === false),
  );

/** Whether there may be a quorum to lose. */
export const mayHaveQuorum = (changes: readonly MemberChange[], { evidence }: Cluster): boolean =>
  evaluateQuorum(evidence).hasQuorum ?? changes.filter(isOut).length < changes.length / 2;

interface RolloutInput {
  changes: readonly MemberChange[];
  restarted: readonly MemberChange[];
  records: ReadonlyMap<MemberChange, HostRecord>;
  files: FileSteps;
  cluster: Cluster;
}

export function listRestartSteps(input: RolloutInput): Step[] {
  const { changes } = input;
  if (changes.every(({ faults }) => faults.size === 0)) return [];
  const rollout = new Rollout(input);
  rollout.restartAll();
  rollout.addDeferred();
  for (const change of changes) if (change.registration) rollout.register(change, change.registration);
  rollout.confirm(({ faults }) => faults.size > 0);
  return rollout.steps;
}

class Rollout {
  readonly steps: Step[] = [];
  /** Without the members that stay stopped. */
  readonly #changes: readonly MemberChange[];
  readonly #voters: readonly MemberChange[];
  readonly #records: ReadonlyMap<MemberChange, HostRecord>;
  readonly #files: FileSteps;
  readonly #cluster: Cluster;
  /** Members that have yet to be restarted, in order. */
  readonly #pending: Set<MemberChange>;
  /** Members that no step has seen healthy since their last change. */
  readonly #unconfirmed: Set<MemberChange>;

  constructor({ changes, restarted, records, files, cluster }: RolloutInput) {
    const staysStopped = (each: MemberChange) =>
      !each.member.process && !restarted.includes(each) && canRestart(each.member);
    this.#changes = changes.filter((each) => !staysStopped(each));
    this.#voters = listVoters(changes, cluster);
    this.#records = records;
    this.#files = files;
    this.#cluster = cluster;
    this.#pending = new Set(restarted.toSorted(compareTurns));
    this.#unconfirmed = new Set(
      this.#changes.filter(({ member, faults }) => faults.size > 0 || member.sample?.healthy !== true),
    );
  }

  restartAll(): void {
    const { hasQuorum } = evaluateQuorum(this.#cluster.evidence);
    for (const change of this.#pending) {
      const { member, settings } = change;
      // It may be part of a quorum, which the others then have to keep.
      const mayServe = member.process !== undefined && this.#canForm();
      if (mayServe) this.confirm((each) => !this.#mayBeRefused(each));
      this.#pending.delete(change);
      this.steps.push(...this.#files.install('restart', change));
      this.#restart(change, editSettings(member, settings), {
        checks: mayServe ? this.#checkOthers(change) : [],
        hasServed: mayServe && !isOut(change) && hasQuorum !== false,
      });
    }
  }

  addDeferred(): void {
    const steps = this.#changes.flatMap((change) => this.#files.install('deferred', change));
    if (steps.length === 0) return;
    this.confirm(() => true);
    this.steps.push(...steps);
    for (const change of this.#changes) {
      if (!change.installations.some(({ isDeferred }) => isDeferred)) continue;
      change.awaitsCertificate = false;
      this.#unconfirmed.add(change);
    }
  }

  /** Changes the member's entry in the member list, and for https also its listener. */
  register(change: MemberChange, registration: Registration): void {
    const { member, settings } = change;
    const { peerUrls, previousUrls, isToHttps } = registration;
    const others = this.#changes.filter((each) => each !== change && (isToHttps || !each.registration));
    this.confirm((each) => others.includes(each) || (each === change && (isToHttps || others.length === 0)));
    // Only the others can be asked once they dial a URL at which the member does not listen.
    const through = others[0] ?? change;
    const update = updatePeerUrls(isToHttps ? change : through, { ...registration, peerUrls }, this.#cluster);
    const revert = updatePeerUrls(through, { ...registration, peerUrls: previousUrls }, this.#cluster);
    const text = t`Change the peer URL of ${member.name} to ${peerUrls.join(',')}.`;
    if (isToHttps) {
      const edits = editSettings(member, listHttpsSettings(change), settings);
      const options = {
        checks: this.#checkOthers(change),
        hasServed: true,
        update: { task: update, revert, registration },
      };
      this.#restart(change, { ...edits, sentences: [text, ...edits.sentences] }, options);
      return;
    }
    const { before, undo } = this.#getRecord(change).guard({});
    const tasks = [{ host: member.name, commands: before }, update];
    this.steps.push({ host: member.name, text, tasks, undo: [{ ...undo, registration }] });
    this.#unconfirmed.add(change);
  }

  confirm(isWanted: (change: MemberChange) => boolean): void {
    for (const change of [...this.#unconfirmed].filter((each) => !this.#pending.has(each) && isWanted(each))) {
      const { name } = change.member;
      const task = waitUntilHealthy(change, START_WAIT, this.#cluster);
      const text = task
        ? t`Wait until ${name} is healthy.`
        : t`Check with your own client that ${name} is healthy; none was found.`;
      this.steps.push({ host: task?.host ?? CLIENT, text, tasks: task ? [task] : [] });
      this.#unconfirmed.delete(change);
    }
  }

  #canForm(): boolean {
    const isAbsent = (each: MemberChange): boolean => this.#pending.has(each) || !this.#changes.includes(each);
    const pending = this.#voters.filter(isAbsent);
    const { length } = this.#voters;
    const isExcluding = (change: MemberChange): boolean => change.refusesPeers === true || isOut(change);
    if (pending.some(({ refusesPeers }) => refusesPeers)) return pending.filter(isExcluding).length < length / 2;
    if (evaluateQuorum(this.#cluster.evidence).hasQuorum) return true;
    return pending.filter(isOut).length < length / 2;
  }

  /**
   * A member that the leader refuses cannot serve, even if most members accept it. Any member may be the leader by then.
   * @param restarting it is no longer pending
   */
  #mayBeRefused(change: MemberChange, restarting?: MemberChange): boolean {
    return [...this.#pending, restarting].some((other) => other !== change && other?.refusesPeers);
  }

  /** The refusal is not certain. If the member does return, the next restart then costs no quorum. */
  #allowTime(change: MemberChange): Task[] {
    if (!isSplit(this.#voters) || !mayHaveQuorum(this.#voters, this.#cluster)) return [];
    // The old process may still answer at first.
    return [{ host: change.member.name, commands: ['sleep 3', this.#tryWaiting(change)] }];
  }

  /** A command for the member's host that does not fail. */
  #tryWaiting(change: MemberChange): string {
    const wait = waitUntilHealthy(change, CHECK_WAIT, this.#cluster);
    return wait?.host === change.member.name ? `{ ${wait.commands} || true; }` : `sleep ${CHECK_WAIT}`;
  }

  #getRecord(change: MemberChange): HostRecord {
    const record = this.#records.get(change);
    if (record === undefined) throw new Error(`no record for ${change.member.name}`);
    return record;
  }

  /** A restart may be pasted long after the steps before it, so it checks again that the other members are up. */
  #checkOthers(restarting: MemberChange): Task[] {
    return this.#changes.flatMap((change): Task | [] => {
      const { member } = change;
      if (change === restarting) return [];
      const message = toWord(t`etcd on ${member.name} has stopped since the diagnosis. Run the doctor again.`);
      const demand = (check: string) => `{ ${asRoot(member, check)} || { echo ${message}; false; }; }`;
      if (!this.#pending.has(change)) {
        if (!this.#unconfirmed.has(change) || !this.#mayBeRefused(change, restarting))
          return waitUntilHealthy(change, CHECK_WAIT, this.#cluster) ?? [];
        return { host: member.name, commands: [this.#tryWaiting(change), demand(checkRunning(member))] };
      }
      // Its new files and settings are not in effect yet, so a request would prove nothing.
      if (member.process === undefined || rankHealth(change) < 2) return [];
      if (member.process.restarts && member.sample?.healthy !== true) return [];
      return { host: member.name, commands: [demand(`test -d /proc/${member.process.pid}`)] };
    });
  }

  #restart(change: MemberChange, edits: SettingEdits, { checks, hasServed, update }: RestartOptions): void {
    const { member } = change;
    const host = member.name;
    const canStart = this.#canForm() && !(isOut(change) && this.#mayBeRefused(change));
    const record = this.#getRecord(change);
    const { before, after, putBack: restore, undo } = record.guard({ replaced: edits.paths });
    record.markRestarted();
    const changes = edits.commands.length > 0 ? [...edits.commands, ...after] : [];
    const wait = canStart ? waitUntilHealthy(change, START_WAIT, this.#cluster) : undefined;
    const isStart = member.process === undefined && changes.length === 0;
    const commands = isStart ? listStartCommands(member) : listRestartCommands(member, changes, canStart);
    const start: Task[] = [{ host, commands }, ...(wait ? [wait] : [])];
    if (!canStart) start.push(...this.#allowTime(change));
    const putBack = [
      ...(update ? [update.revert] : []),
      restore,
      { host, commands: listRestartCommands(member, [], hasServed) },
    ];
    const report = {
      host,
      commands: [`echo ${toWord(t`${host} did not return, so its previous files were put back.`)}`],
    };
    const tasks = [
      ...checks,
      { host, commands: [...checkReadable(change), ...before] },
      ...(update ? [update.task] : []),
      ...(hasServed ? withFallback(start, [...putBack, report]) : start),
    ];
    const sentences = [...edits.sentences, describeStart(change, wait !== undefined)];
    const loaded: HostUndo = { ...undo, isLoaded: true, ...(update && { registration: update.registration }) };
    if (member.manager?.kind === 'static-pod' && changes.length > 0) loaded.editsManifest = true;
    this.steps.push({ host, text: sentences.join(' '), tasks, undo: [loaded], restarts: true });
    this.#unconfirmed.add(change);
    if (wait) this.#unconfirmed.delete(change);
    else if (canStart) this.confirm((each) => each === change);
  }
}

function describeStart({ member }: MemberChange, isAwaited: boolean): string {
  if (member.process === undefined) return isAwaited ? t`Start etcd, and wait until it is healthy.` : t`Start etcd.`;
  return isAwaited ? t`Restart etcd, and wait until it is healthy.` : t`Restart etcd.`;
}

interface RestartOptions {
  /** Come before any change. */
  checks: Task[];
  /** Its files are put back if it does not return. */
  hasServed: boolean;
  /** A change to the member list that has to precede the restart. */
  update?: { task: Task; revert: Task; registration: Registration };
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
