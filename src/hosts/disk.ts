/** Measures how fast a host's disk flushes writes, which etcd's writes and elections wait for. */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import BOOT from './scripts/boot.sh';
import { scriptThenInput } from './scripts/boot.ts';
import DISK_SCRIPT from './scripts/disk.sh';
import type { Transport } from './transport.ts';

export interface FsyncTimes {
  /** Median and 99th percentile of one small flushed write, milliseconds. */
  p50Ms: number;
  p99Ms: number;
  samples: number;
}

export interface MeasureOptions {
  /** Default true; false for a folder that needs no root. */
  privileged?: boolean;
  signal?: AbortSignal;
}

/**
 * Writes 2300 bytes (the usual size of etcd's WAL writes by its documentation) up to 40 times to a temporary file in the folder's file
 * system, each followed by fdatasync, for about two seconds at most.
 * @param folder the data directory; if it is missing, its nearest existing ancestor is used
 * @throws WizardError `remote` if nothing could be measured
 */
export async function measureFsync(
  transport: Transport,
  folder: string,
  options: MeasureOptions = {},
): Promise<FsyncTimes> {
  const { privileged = true, signal } = options;
  const label = t`benchmark the disk`;
  const { code, stdout, stderr } = await transport.exec(BOOT, {
    input: scriptThenInput(DISK_SCRIPT),
    args: [folder],
    privileged,
    signal,
    timeoutMs: 60_000,
    label,
  });
  const times = parseTimes(`${stdout}${stderr}`);
  const getPercentile = (share: number) => times[Math.min(times.length - 1, Math.ceil(share * times.length) - 1)];
  const [p50Ms, p99Ms] = [getPercentile(0.5), getPercentile(0.99)];
  if (code !== 0 || p50Ms === undefined || p99Ms === undefined) {
    const evidence = stderr.toString().split('\n').filter(Boolean).slice(-5);
    throw new WizardError('remote', t`Could not benchmark the disk for ${folder}`, {
      host: transport.host,
      step: label,
      why: evidence.at(-1),
      evidence,
    });
  }
  return { p50Ms, p99Ms, samples: times.length };
}

/** @returns milliseconds of each write, ascending; if only the mean is known, the mean for each write */
function parseTimes(text: string): number[] {
  const individualTimes = [...text.matchAll(/copied, (\d+(?:\.\d+)?(?:e-?\d+)?) s/g)].map(
    ([, seconds]) => Number(seconds) * 1000,
  );
  if (individualTimes.length > 0) return individualTimes.sort((a, b) => a - b);
  // If dd reports no times, disk.sh prints two totals instead: for writes with a flush, and for writes without.
  // Each line has dd's conv options, the total in hundredths of a second, and the number of writes.
  const [flushed, unflushed] = [...text.matchAll(/^notrunc\S* (\d+) (\d+)$/gm)].map(([, hundredths, count]) => ({
    count: Number(count),
    mean: (Number(hundredths) * 10) / Number(count),
  }));
  // The difference removes the time for starting dd. Below the clock's resolution it counts as 0.1 ms.
  return flushed && unflushed && flushed.count > 0 && unflushed.count > 0
    ? Array(flushed.count).fill(Math.max(flushed.mean - unflushed.mean, 0.1))
    : [];
}
