/** Asks the hosts over SSH, without prompts and now and then only, how the work goes that they do by themselves. */

import { asWizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { unlessAborted } from '../base/parallel.ts';
import { COPIES, type HostTimer, NOTIFY, SNAPSHOTS } from '../etcd/host-timers.ts';
import type { TimerReport } from '../health/types.ts';
import type { Transport } from '../hosts/transport.ts';
import { findCopyFailure, findNewestCopy, readCopyResult } from '../plan/copy-failure.ts';
import { findSilence } from '../plan/silence.ts';
import { findSnapshotFailure, readHostSnapshot } from '../plan/snapshot-failure.ts';
import { readLastResult } from '../plan/timer-result.ts';
import type { Profile } from '../profile/schema.ts';
import type { SnapshotSettings } from '../profile/snapshots-schema.ts';

/** Milliseconds between two readings, shorter while something is wrong, and for the first one: a host that is off must not delay the first sample for long. */
const LIMITS = { interval: 10 * 60_000, retry: 60_000, first: 4000 };

/** @returns what the host's timer reported last; empty if there is none. @throws WizardError */
export async function readTimerResult(
  transport: Transport,
  { result }: Pick<HostTimer, 'result'>,
  ...more: string[]
): Promise<string> {
  // Every user may read it.
  const { stdout } = await transport.exec('cat -- "$@" 2>/dev/null || true', {
    args: [result, ...more],
    label: t`read what the host’s timer reported last`,
  });
  return stdout.toString();
}

type Connections = { open(name: string): Promise<Transport> };

export const createSnapshotCheck = (
  profile: Pick<Profile, 'hosts'>,
  settings: SnapshotSettings,
  connections: Connections,
  limits = LIMITS,
): (() => Promise<TimerReport>) =>
  createCheck(profile, connections, limits, {
    timer: SNAPSHOTS,
    findFailure: (result, now) => findSnapshotFailure(result, settings, now),
    findLast: (result) => readHostSnapshot(result)?.at,
    ...(settings.copies && {
      more: [COPIES.result],
      summarize: (results, now) => judgeCopies(results, settings, now, profile.hosts.length),
    }),
  });

/** Of all hosts together: one of them copies. */
function judgeCopies(
  results: ReadonlyMap<string, string>,
  settings: SnapshotSettings,
  now: number,
  hosts: number,
): Pick<TimerReport, 'copiedAt' | 'copyFailure'> {
  const copies = new Map(
    [...results].flatMap(([host, text]) => {
      const result = readCopyResult(text);
      return result === undefined ? [] : [[host, result] as const];
    }),
  );
  const copiedAt = findNewestCopy(copies.values());
  const copyFailure = results.size === 0 ? undefined : findCopyFailure(copies, settings, now, hosts);
  return { ...(copiedAt !== undefined && { copiedAt }), ...(copyFailure !== undefined && { copyFailure }) };
}

export const createNotifyCheck = (
  profile: Pick<Profile, 'hosts'>,
  connections: Connections,
  limits = LIMITS,
): (() => Promise<TimerReport>) =>
  createCheck(profile, connections, limits, {
    timer: NOTIFY,
    findFailure: findSilence,
    findLast(result) {
      const last = readLastResult(result);
      return last?.state === 'ok' ? last.at : undefined;
    },
  });

interface Work {
  timer: HostTimer;
  /** @returns why it does not go as it should */
  findFailure(result: string, now: number): string | undefined;
  /** @returns when it last worked, epoch milliseconds */
  findLast(result: string): number | undefined;
  /** Further files of results. */
  more?: string[];
  /** What all hosts have done together. */
  summarize?(results: ReadonlyMap<string, string>, now: number): Partial<TimerReport>;
}

function createCheck(
  { hosts }: Pick<Profile, 'hosts'>,
  connections: Connections,
  limits: typeof LIMITS,
  { timer, findFailure, findLast, more = [], summarize }: Work,
): () => Promise<TimerReport> {
  const results = new Map<string, string>();
  let problem: string | undefined;
  let begun = Number.NEGATIVE_INFINITY;
  const read = async (name: string) => {
    try {
      results.set(name, await readTimerResult(await connections.open(name), timer, ...more));
    } catch (thrown) {
      problem = asWizardError(thrown).message;
    }
  };
  let isWell = true;
  return async () => {
    const now = Date.now();
    if (now - begun > (isWell ? limits.interval : limits.retry)) {
      begun = now;
      const reading = Promise.all(hosts.map(({ name }) => read(name)));
      if (results.size === 0) await unlessAborted(reading, AbortSignal.timeout(limits.first)).catch(() => undefined); // the next sample has the rest
    }
    const failures = [...results].flatMap(([name, result]) => {
      const why = findFailure(result, now);
      return why === undefined ? [] : [[name, why] as const];
    });
    isWell = failures.length === 0 && results.size === hosts.length;
    const worked = [...results.values()].flatMap((result) => findLast(result) ?? []);
    return {
      ...summarize?.(results, now),
      failures: new Map(failures),
      ...(worked.length > 0 && { lastAt: Math.max(...worked) }),
      ...(results.size === 0 && problem !== undefined && { unknown: problem }),
    };
  };
}
