/**
 * Carries out `defrag`: compacts the history, defragments one member at a time and clears the NOSPACE alarm, while
 * clients keep working. Any step may be interrupted, because the next run plans from the current state.
 */
import { WizardError, withResumeCommand } from '../../base/errors.ts';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { pause } from '../../base/parallel.ts';
import { performAction } from '../../engine/perform.ts';
import { findKnownFaults } from '../../etcd/known-faults.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changeCluster, transferLeadership, UnknownOutcomeError } from '../../health/change.ts';
import type { ClusterHealth, MemberHealth } from '../../health/types.ts';
import { askWithQuorum, type ClusterTarget, sampleCluster, waitForQuorum } from '../../health/wait.ts';
import type { Emit } from '../../plan/events.ts';
import type { Interaction } from '../../plan/interaction.ts';
import type { Action, Plan } from '../../plan/types.ts';
import { describeShortage, getNeededBytes } from './disk.ts';
import { chooseRevision, hasNoSpace, mayReclaimEnough, planSpace, type SpaceInput } from './plan.ts';

declare module '../../plan/events.ts' {
  interface FeatureEvents {
    /** Sizes of a member's database, in bytes. */
    defragmented: { host: string; before: number; after: number };
  }
}

export interface SpaceTarget extends ClusterTarget {
  /** The cluster's name, or its first endpoint. */
  cluster: string;
  /** Commands that messages recommend for this cluster. `again` repeats this run. */
  commands: SpaceInput['commands'] & { again: string };
  /** Reads the free space in a member's data directory. Resolves to undefined if its host cannot be asked. */
  readFreeBytes?(member: string): Promise<number | undefined>;
}

export interface SpaceRun {
  interaction: Pick<Interaction, 'acceptPlan'>;
  emit: Emit;
  signal: AbortSignal;
}

export interface SpaceResult {
  outcome: 'healthy' | 'nothing-to-do' | 'declined';
  summary: string[];
}

/** An election, after a leader has handed over, ends within seconds. */
const ELECTION_MS = 5000;
/** The TTL of the lease that serves as a test write. */
const LEASE_SECONDS = 5;
/** How long a member may take after its defragmentation to apply what was written meanwhile. */
const CATCH_UP_MS = 10 * 60_000;

/** No member has this id: etcd derives ids from a hash. */
const UNUSED_MEMBER_ID = '1';
/** Long enough for one commit of etcd's database, which happens every 100 ms. */
const COMMIT_MS = 300;

const isDefragmentation = ({ id }: Action): boolean => id.startsWith('defragment:');

/** @throws WizardError `quorum` without any member that answers */
export async function readSpacePlan(
  target: SpaceTarget,
  { emit, signal }: Pick<SpaceRun, 'emit' | 'signal'>,
): Promise<{ plan: Plan; revision: number }> {
  // The members get time to finish an election, during which all of them would look unavailable.
  const health = await waitForQuorum(target, { emit, signal, timeoutMs: ELECTION_MS }).catch((thrown: unknown) => {
    if (signal.aborted) throw thrown;
    return sampleCluster(target);
  });
  try {
    const { input, revision, isCompacted } = await askWithQuorum(target, async (client) => {
      const input = { ...target, health, revision: await client.revision() };
      const revision = chooseRevision(input);
      return { input, revision, isCompacted: await client.isCompacted(revision) };
    });
    // Hosts are only contacted if there is something to defragment.
    const draft = planSpace(input, isCompacted);
    const hosts = draft.actions.filter(isDefragmentation).map(({ host }) => host);
    if (hosts.length === 0) return { plan: draft, revision };
    const freeByHost = await Promise.all(
      hosts.map(async (host) => [host, await target.readFreeBytes?.(host)] as const),
    );
    return { plan: planSpace({ ...input, freeBytes: new Map(freeByHost) }, isCompacted), revision };
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    throw new WizardError('quorum', t`${target.cluster} has no quorum: ${health.quorum}.`, {
      why: t`Reclaiming space requires quorum. ${thrown.message}.`,
      next: [target.commands.health],
      cause: thrown,
    });
  }
}

export const describeNothing = ({ cluster }: SpaceTarget): string =>
  t`No member of ${cluster} has much space to reclaim.`;

/** @throws WizardError `preflight` if a finding stops the plan, `quorum`, `interrupted` */
export async function freeSpace(target: SpaceTarget, run: SpaceRun): Promise<SpaceResult> {
  const { emit, signal, interaction } = run;
  const { plan, revision } = await readSpacePlan(target, run);
  const blockingFinding = plan.findings.find(({ severity }) => severity === 'stop');
  if (plan.actions.length === 0 && blockingFinding === undefined)
    return { outcome: 'nothing-to-do', summary: [describeNothing(target)] };
  emit({ type: 'plan', plan });
  if (blockingFinding)
    throw new WizardError('preflight', blockingFinding.what, {
      why: blockingFinding.why,
      next: [...blockingFinding.remedy, t`Then run this again:`, target.commands.again],
    });
  if (!(await interaction.acceptPlan(plan, false))) return { outcome: 'declined', summary: [t`Nothing was changed.`] };
  const before = await sampleCluster(target);
  const reclaimer = new SpaceReclaimer(target, run, revision);
  try {
    await reclaimer.carryOut(plan);
  } catch (thrown) {
    if (!signal.aborted) throw withResumeCommand(thrown, target.commands.again);
    throw new WizardError('interrupted', t`Interrupted. Completed steps remain in effect.`, {
      why: t`A defragmentation in progress keeps running, and the member responds again when it finishes.`,
      next: [t`To resume:`, target.commands.again],
      cause: thrown,
    });
  }
  return { outcome: 'healthy', summary: describeGain(before, await sampleCluster(target)) };
}

class SpaceReclaimer {
  readonly #target: SpaceTarget;
  readonly #run: SpaceRun;
  /** 0 for no compaction. */
  readonly #compactRevision: number;

  constructor(target: SpaceTarget, run: SpaceRun, revision: number) {
    this.#target = target;
    this.#run = run;
    this.#compactRevision = revision;
  }

  async carryOut({ actions }: Plan): Promise<void> {
    const [compaction] = actions.filter(({ id }) => id === 'compact');
    if (compaction)
      await performAction(compaction, this.#run, () =>
        this.#changeThrough(compaction.host, (client) => this.#compact(client)),
      );
    const pendingActions = actions.filter(isDefragmentation);
    let health: ClusterHealth | undefined;
    while (pendingActions.length > 0) {
      health ??= await this.#waitForAllMembers(ELECTION_MS);
      const { leader } = health;
      // The leader goes last. It is looked up in each round, because leadership may move.
      const next = pendingActions.find(({ host }) => host !== leader) ?? pendingActions[0];
      if (next === undefined) break;
      pendingActions.splice(pendingActions.indexOf(next), 1);
      health = await this.#defragment(next, health);
    }
    const [disarm] = actions.filter(({ id }) => id === 'disarm');
    if (disarm) await performAction(disarm, this.#run, () => this.#clearAlarm(disarm));
  }

  /** @returns the latest health, with which the next member begins */
  async #defragment(action: Action, latestHealth: ClusterHealth): Promise<ClusterHealth> {
    const { emit } = this.#run;
    const { host } = action;
    let health = latestHealth;
    await performAction(action, this.#run, async () => {
      // Each member compacts at its own pace, so this waits until this one has finished.
      if (this.#compactRevision > 0) {
        await this.#changeThrough(host, (client) => this.#compact(client));
        health = await this.#waitForAllMembers(ELECTION_MS);
      }
      const member = health.members.find(({ name }) => name === host);
      // A returned text is the reason for skipping.
      if (member === undefined || !mayReclaimEnough(health, member)) return t`too little space to reclaim`;
      await this.#assertDiskSpace(member, health);
      if (health.leader === host) await this.#moveLeadership(member, health);
      await this.#waitForAllMembers(ELECTION_MS);
      await this.#sendDefragment(member);
      health = await this.#waitForAllMembers(CATCH_UP_MS);
      const after = health.members.find(({ name }) => name === host);
      const bytes = { before: member.sample.dbBytes ?? 0, after: after?.sample.dbBytes ?? 0 };
      emit({ type: 'defragmented', host, ...bytes });
      return undefined;
    });
    return health;
  }

  /** @throws WizardError `remote` */
  async #assertDiskSpace(member: MemberHealth, health: ClusterHealth): Promise<void> {
    const free = await this.#target.readFreeBytes?.(member.name);
    if (free === undefined || free >= getNeededBytes(member)) return;
    const refreshedMember = hasNoSpace(health) ? await this.#refreshUsedBytes(member) : member;
    if (free >= getNeededBytes(refreshedMember)) return;
    const { what, why, remedy } = describeShortage(refreshedMember, free);
    const next = [...remedy, t`Then run this again:`, this.#target.commands.again];
    throw new WizardError('remote', what, { host: member.name, partial: true, why, next });
  }

  /**
   * Makes a member report how much of its database is in use after a compaction. etcd 3.4 counts compacted pages as
   * free only two commits later, and a full database takes no writes. But alarms are stored in it too, so raising and
   * clearing a NOSPACE alarm for an unused member ID causes those commits, and has no other effect.
   */
  async #refreshUsedBytes(member: MemberHealth): Promise<MemberHealth> {
    await this.#changeThrough(member.name, async (client) => {
      await client.raiseNoSpace(UNUSED_MEMBER_ID);
      await pause(COMMIT_MS);
      await client.clearNoSpace(UNUSED_MEMBER_ID);
      await pause(COMMIT_MS);
    });
    const { members } = await this.#waitForAllMembers(ELECTION_MS);
    return members.find(({ name }) => name === member.name) ?? member;
  }

  /**
   * If the answer is lost, the member keeps defragmenting. A retry therefore checks first whether its database has
   * shrunk.
   */
  async #sendDefragment(member: MemberHealth): Promise<void> {
    const {
      name,
      sample: { dbBytes: before = 0 },
    } = member;
    let sentRequests = 0;
    const rewrite = async (client: EndpointClient) => {
      if (sentRequests > 0 && (await client.status()).dbBytes < before) return;
      // There is no third attempt, because the defragmentation itself may be what kills the member, e.g. for lack of
      // memory.
      if (sentRequests === 2) throw new EndpointError('etcd', 'etcd', t`defragmentation was interrupted twice`);
      sentRequests += 1;
      await client.defragment();
    };
    await this.#changeThrough(name, rewrite, CATCH_UP_MS).catch((thrown: unknown) => {
      throw /no space left|quota exceeded/i.test(String(thrown)) ? this.#createDiskError(member, thrown) : thrown;
    });
  }

  #createDiskError(member: MemberHealth, cause: unknown): WizardError {
    const { name, sample } = member;
    const mayCrash = findKnownFaults(sample.version ?? '').some(({ id }) => id === 'failed-defragmentation');
    const restart = t`Restart etcd on ${name} now: this version crashes on the next write. The restart also deletes the temporary file (member/snap/db.tmp.*).`;
    return new WizardError('remote', t`${name} ran out of disk space while defragmenting. Its data is unchanged.`, {
      host: name,
      partial: true,
      next: [
        ...(mayCrash ? [restart] : []),
        t`Make sure that ${formatBytes(getNeededBytes(member))} is free in its data directory before you run this again:`,
        this.#target.commands.again,
      ],
      cause,
    });
  }

  /** Only the leader renews leases. While it is being defragmented, leases such as Patroni's would expire. */
  async #moveLeadership({ sample: { memberId: from } }: MemberHealth, { members }: ClusterHealth): Promise<void> {
    const to = members.find(({ role }) => role === 'follower')?.sample.memberId;
    if (from && to) await transferLeadership(this.#target, { from, to }, this.#run.signal);
  }

  async #clearAlarm({ host }: Action): Promise<undefined> {
    const { members } = await this.#waitForAllMembers(ELECTION_MS);
    await this.#changeThrough(host, async (client) => {
      for (const { memberId, kind } of await client.alarms())
        if (kind === 'NOSPACE') await client.clearNoSpace(memberId);
    });
    // A lease serves as a test write through each member. One whose database is still full raises the alarm again.
    for (const { name } of members.filter(({ role }) => role !== 'learner'))
      await this.#changeThrough(name, async (client) =>
        client.revokeLease(await client.grantLease(LEASE_SECONDS)),
      ).catch((thrown: unknown) => {
        throw /space exceeded/.test(String(thrown)) ? this.#createFullError(name) : thrown;
      });
    return undefined;
  }

  #createFullError(host: string): WizardError {
    const { usage, again } = this.#target.commands;
    return new WizardError('remote', t`The database of ${host} is still full: the current keys alone fill it.`, {
      partial: true,
      why: t`Old revisions have been deleted and unused space reclaimed.`,
      next: [
        t`Check which keys use the space, and delete those you do not need:`,
        usage,
        t`Or let the database grow: raise quota-backend-bytes (recommended maximum: 8 GiB) and restart the members. Then run this again:`,
        again,
      ],
    });
  }

  async #compact(client: EndpointClient): Promise<undefined> {
    if (this.#compactRevision > 0) await client.compact(this.#compactRevision);
    return undefined;
  }

  /** All members must be serving before one is defragmented, and again afterwards. */
  #waitForAllMembers(timeoutMs: number): Promise<ClusterHealth> {
    const { emit, signal } = this.#run;
    return waitForQuorum(this.#target, { emit, signal, timeoutMs });
  }

  /** Makes a change through one member. @throws WizardError `remote` */
  async #changeThrough<T>(name: string, attempt: (client: EndpointClient) => Promise<T>, retryMs?: number): Promise<T> {
    const { emit, signal } = this.#run;
    const { members, commands } = this.#target;
    const target = { ...this.#target, members: members.filter((each) => each.name === name) };
    const onRetry = (reason: string) => emit({ type: 'waiting', host: name, reason });
    try {
      return await changeCluster(target, attempt, { signal, retryMs, onRetry });
    } catch (thrown) {
      if (!(thrown instanceof EndpointError)) throw thrown;
      const what =
        thrown instanceof UnknownOutcomeError
          ? t`${name} did not confirm the change: ${thrown.message}.`
          : t`The operation failed on ${name}: ${thrown.message}.`;
      throw new WizardError('remote', what, {
        host: name,
        partial: true,
        next: [t`Check the cluster’s health, then run this again:`, commands.health, commands.again],
        cause: thrown,
      });
    }
  }
}

function describeGain(before: ClusterHealth, after: ClusterHealth): string[] {
  const hasAlarm = ({ members }: ClusterHealth) => members.some(({ sample }) => sample.alarms.length > 0);
  const getSize = ({ members }: ClusterHealth) => members.reduce((sum, { sample }) => sum + (sample.dbBytes ?? 0), 0);
  // A member that did not answer both times would distort the total.
  const isComparable = [before, after].every(({ members }) => members.every(({ sample }) => sample.dbBytes));
  const gain = isComparable ? getSize(before) - getSize(after) : 0;
  return [
    gain > 0 ? t`Reclaimed ${formatBytes(gain)} of disk space.` : t`Database cleanup finished.`,
    ...after.members.map(({ name, sample: { dbBytes: bytes = 0 } }) => {
      const { dbBytes: earlier = 0 } = before.members.find((each) => each.name === name)?.sample ?? {};
      return bytes < earlier
        ? t`${name}: ${formatBytes(earlier)} before, ${formatBytes(bytes)} now.`
        : t`${name}: ${formatBytes(bytes)}, unchanged.`;
    }),
    ...(hasAlarm(before) && !hasAlarm(after) ? [t`etcd is accepting writes again.`] : []),
  ];
}
