/** Polls the results of a job that hosts run on a timer, over SSH and without prompts. */

import { asWizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { unlessAborted } from '../base/parallel.ts';
import type { HostTimer } from '../etcd/host-timers.ts';
import type { Transport } from '../hosts/transport.ts';
import { type JobFailure, readLastResult } from '../plan/timer-result.ts';
import type { Profile } from '../profile/schema.ts';

/**
 * In milliseconds. `interval`: between two readings of the hosts. `retry`: the same while something is wrong. `first`:
 * how long a health sample waits for the first results, so that a host that is off does not delay it for long.
 */
const LIMITS = { interval: 10 * 60_000, retry: 60_000, first: 4000 };

/** A damaged file may lack its last line break. */
const READ_FILES = `stat -c 'file: %Y %n' -- "$@" 2>/dev/null; for file; do cat -- "$file" 2>/dev/null; echo; done`;

/**
 * @returns a line `file: SECONDS PATH` for each file that exists, then what the host's timer reported last
 * @throws WizardError
 */
export async function readTimerResult(
  transport: Transport,
  { result }: Pick<HostTimer, 'result'>,
  ...moreFiles: string[]
): Promise<string> {
  // Every user may read these files, so no sudo is needed.
  const { stdout } = await transport.exec(READ_FILES, {
    args: [result, ...moreFiles],
    label: t`read the last result of the host’s timer`,
  });
  return stdout.toString();
}

export interface Connections {
  open(name: string): Promise<Transport>;
}

interface TimerCheck {
  timer: HostTimer;
  /** Further result files to read. */
  more?: string[];
  /** @returns why the job fails on a host */
  findFailure(result: string, now: number): JobFailure | undefined;
  /** @returns when the job last succeeded on that host, in epoch milliseconds */
  findLast(result: string): number | undefined;
}

export interface TimerReport {
  /** By member name: what its host reported. */
  results: ReadonlyMap<string, string>;
  /** By member name: why the job fails there. */
  failures: ReadonlyMap<string, JobFailure>;
  /** The members among `failures` whose hosts do not have the job at all. */
  missing: string[];
  /** The members whose hosts have the job, but no result that says whether it works. */
  silent: string[];
  /** When it last worked on any host, epoch milliseconds. */
  lastAt?: number;
  /** Set if no host could be read: the reason. */
  unknown?: string;
}

/** A job that fails on one host counts as failing, even if others lack it. */
export function rateFailures({ failures, missing }: TimerReport): JobFailure['code'] | undefined {
  if (failures.size === 0) return undefined;
  return failures.size === missing.length ? 'missing' : 'failing';
}

/**
 * @returns a function for each health sample. It reports the latest results, and reads the hosts again in the
 * background when that is due
 */
export function createTimerCheck(
  { hosts }: Pick<Profile, 'hosts'>,
  connections: Connections,
  { timer, findFailure, findLast, more: moreFiles = [] }: TimerCheck,
  limits = LIMITS,
): () => Promise<TimerReport> {
  const results = new Map<string, string>();
  let lastProblem: string | undefined;
  let lastReadAt = Number.NEGATIVE_INFINITY;
  const read = async (name: string) => {
    try {
      results.set(name, await readTimerResult(await connections.open(name), timer, ...moreFiles));
    } catch (thrown) {
      lastProblem = asWizardError(thrown).message;
    }
  };
  let isEveryHostFine = true;
  return async () => {
    const now = Date.now();
    if (now - lastReadAt > (isEveryHostFine ? limits.interval : limits.retry)) {
      lastReadAt = now;
      const reading = Promise.all(hosts.map(({ name }) => read(name)));
      // After the timeout the reading goes on in the background, and the next sample has its results.
      if (results.size === 0) await unlessAborted(reading, AbortSignal.timeout(limits.first)).catch(() => undefined);
    }
    const failures = new Map(
      [...results].flatMap(([name, result]) => {
        const failure = findFailure(result, now);
        return failure === undefined ? [] : [[name, failure] as const];
      }),
    );
    const names = hosts.map(({ name }) => name).filter((name) => results.has(name));
    const silent = names.filter((name) => !failures.has(name) && !readLastResult(results.get(name)));
    isEveryHostFine = failures.size === 0 && silent.length === 0 && results.size === hosts.length;
    const successTimes = [...results.values()].flatMap((result) => findLast(result) ?? []);
    return {
      results,
      failures,
      missing: names.filter((name) => failures.get(name)?.code === 'missing'),
      silent,
      ...(successTimes.length > 0 && { lastAt: Math.max(...successTimes) }),
      ...(results.size === 0 && lastProblem !== undefined && { unknown: lastProblem }),
    };
  };
}
