/** What the health pane has seen of a cluster: latencies, and the changes between samples. */
import { t } from '../../src/base/language.ts';
import { isOutOfContact, listOverSsh } from '../../src/health/contact.ts';
import type { ClusterHealth, MemberHealth } from '../../src/health/types.ts';

/** In milliseconds; undefined for a failed sample. */
type Latency = number | undefined;

export interface HealthEvent {
  /** Epoch milliseconds. */
  at: number;
  severity: 'ok' | 'note' | 'warn' | 'bad';
  text: string;
}
type Change = Omit<HealthEvent, 'at'>;

/** As many values as the widest graph shows. */
const MAX_VALUES = 300;
const MAX_EVENTS = 50;
/** Time that one column of the trend covers. A graph that scrolls with every sample would flood a slow link. */
const PERIOD_MS = 5000;

export class HealthHistory {
  /** By member name: every sample, the latest last. */
  readonly latencies = new Map<string, Latency[]>();
  /** By member name: the worst sample of each period, the latest last. */
  readonly trends = new Map<string, { at: number; latency: Latency }[]>();
  /** The latest first. */
  events: HealthEvent[] = [];
  /** By member name: the samples since the trend's last value. */
  readonly #latenciesOfPeriod = new Map<string, Latency[]>();
  /** The last sample in which this computer could reach the cluster. */
  #lastWithContact: ClusterHealth | undefined;
  #hasContact = true;

  add(health: ClusterHealth, at: number): void {
    for (const member of health.members) this.#addLatency(member, at);
    const changes = this.#findChanges(health);
    // A warning that comes and goes is listed once, so that it does not push out the other events.
    const earlier = this.events.filter(
      (event) => event.severity !== 'warn' || !changes.some(({ text }) => isSameWarning(text, event.text)),
    );
    this.events = [...changes.map((change) => ({ ...change, at })), ...earlier].slice(0, MAX_EVENTS);
  }

  /**
   * Lists what changed since the last sample with contact, and remembers this sample. What happened while this
   * computer had no contact is unknown, so such samples are not compared.
   */
  #findChanges(health: ClusterHealth): Change[] {
    const before = this.#lastWithContact;
    const hadContact = this.#hasContact;
    const unreachableNames = listMembersOutOfContact(before, health);
    this.#hasContact = unreachableNames.length === 0;
    if (!this.#hasContact) {
      const text = t`This computer lost contact with ${unreachableNames.join(', ')}`;
      return hadContact && before ? [{ severity: 'bad', text }] : [];
    }
    this.#lastWithContact = health;
    const changes = before ? listChanges(before, health) : [];
    if (hadContact) return changes;
    // Frozen members look like lost contact at first, but then accept a new connection. Contact was never lost, so that
    // event, which is the latest, is removed.
    if (health.members.every(({ sample }) => sample.failure === 'silent')) {
      if (before) this.events = this.events.slice(1);
      return changes;
    }
    if (health.up > 0 && listOverSsh(health.members).length >= health.up)
      return [...changes, { severity: 'warn', text: t`This computer has contact over SSH only` }];
    return [...changes, { severity: 'ok', text: t`This computer has contact again` }];
  }

  #addLatency({ name, sample: { latencyMs } }: MemberHealth, at: number): void {
    this.latencies.set(name, [...(this.latencies.get(name) ?? []), latencyMs].slice(-MAX_VALUES));
    const pending = [...(this.#latenciesOfPeriod.get(name) ?? []), latencyMs];
    const trend = this.trends.get(name) ?? [];
    const isNewPeriod = Math.floor(at / PERIOD_MS) !== Math.floor((trend.at(-1)?.at ?? 0) / PERIOD_MS);
    this.#latenciesOfPeriod.set(name, isNewPeriod ? [] : pending);
    if (!isNewPeriod) return;
    const latency = pending.every((each) => each !== undefined) ? Math.max(...pending) : undefined;
    this.trends.set(name, [...trend, { at, latency }].slice(-MAX_VALUES));
  }
}

/** The members that were up (all, if none was), provided that none of them can be reached now. Otherwise empty. */
function listMembersOutOfContact(before: ClusterHealth | undefined, after: ClusterHealth): string[] {
  const wereUp = after.members.filter(({ name }) => before?.members.some((each) => each.name === name && each.up));
  const expected = wereUp.length > 0 ? wereUp : after.members;
  const isSilent = after.state === 'unknown' && expected.every((member) => isOutOfContact(member, after));
  return isSilent ? expected.map(({ name }) => name) : [];
}

/** Ignores numbers, because the measurements in a warning change with every sample. */
function isSameWarning(one: string, other: string): boolean {
  const measurements = /(?<![\w.])[\d.]+/g;
  return one.replace(measurements, '') === other.replace(measurements, '');
}

const listNewWarnings = (before: readonly string[], after: readonly string[]): string[] =>
  after.filter((text) => !before.some((each) => isSameWarning(each, text)));

/** A cluster that only answers over SSH has not recovered: a firewall may still turn its clients away. */
const isHealthyWithoutSsh = ({ state, members }: ClusterHealth): boolean =>
  state === 'healthy' && listOverSsh(members).length === 0;

function listChanges(before: ClusterHealth, after: ClusterHealth): Change[] {
  const changes: Change[] = [];
  if (after.state === 'no-quorum' && before.state !== 'no-quorum')
    changes.push({ severity: 'bad', text: t`The cluster lost quorum` });
  if (isHealthyWithoutSsh(after) && !isHealthyWithoutSsh(before))
    changes.push({ severity: 'ok', text: t`The cluster is healthy again` });
  // While every check failed, the leader was unknown rather than absent.
  if (after.leader !== undefined && after.leader !== before.leader && before.state !== 'unknown')
    changes.push({ severity: 'note', text: t`${after.leader} became the leader` });
  for (const text of listNewWarnings(before.remarks, after.remarks)) changes.push({ severity: 'warn', text });
  for (const { name } of before.members)
    if (!after.members.some((each) => each.name === name))
      changes.push({ severity: 'note', text: t`${name} left the cluster` });
  return [...changes, ...after.members.flatMap((member) => listMemberChanges(before, member))];
}

function describeFailure(name: string, { failure, failedAt }: MemberHealth['sample']): string {
  if (failure === 'silent' || failure === 'timeout') return t`${name} stopped responding`;
  return failedAt === 'tls' ? t`New connections to ${name} fail` : t`${name} went down`;
}

function listMemberChanges({ members }: ClusterHealth, { name, up, sample, remarks }: MemberHealth): Change[] {
  const before = members.find((each) => each.name === name);
  if (before === undefined) return [{ severity: 'note', text: t`${name} joined the cluster` }];
  if (!up) return before.up ? [{ severity: 'bad', text: describeFailure(name, sample) }] : [];
  if (!before.up && sample.viaSsh) return [{ severity: 'warn', text: t`${name} answers over SSH only` }];
  if (!before.up) return [{ severity: 'ok', text: t`${name} is up again` }];
  const changes = listNewWarnings(before.remarks, remarks).map(
    (text): Change => ({ severity: 'warn', text: `${name}: ${text}` }),
  );
  if (sample.version && before.sample.version && sample.version !== before.sample.version)
    changes.push({ severity: 'note', text: t`${name} now runs etcd ${sample.version}` });
  return changes;
}
