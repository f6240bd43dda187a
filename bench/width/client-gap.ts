/** The longest time for which a real client gets no answer while a command runs. */
import { fileURLToPath } from 'node:url';
import { start, waitFor } from '../../test/setup/process.ts';
import { median, type Row, type Run, ratioRow, timeRow } from '../report.ts';
import type { FilledCluster } from './filled-cluster.ts';

const CLIENT = fileURLToPath(new URL('../../bench/width/client.mts', import.meta.url));
/** The client's first requests wait for its connections. */
const WARM_UP_MS = 300;

export interface Gap extends Run {
  /** The part of the gap until the last refused connection. The rest is etcd's start and its election. */
  closedMs: number;
}

export async function measureGap(
  { lab }: FilledCluster,
  verb: 'put' | 'get',
  work: () => Promise<unknown>,
  hosts = lab.hosts,
) {
  const endpoints = hosts.map(({ address }) => `https://${address}:2379`);
  const command = lab.controller.command(process.execPath, [CLIENT, verb, ...endpoints]);
  const client = start(...command, { cwd: lab.controller.home, timeoutMs: 300_000 });
  const listTimes = (event: string) =>
    [...client.output().matchAll(new RegExp(`^${event} (\\d+)\n`, 'gm'))].map(([, time]) => Number(time));
  try {
    await client.until(/started/);
    await new Promise((resolve) => setTimeout(resolve, WARM_UP_MS));
    const began = Date.now();
    await work();
    const ended = Date.now();
    await waitFor('an answer to the client', async () => listTimes('ok').some((time) => time > ended));
    const times = [began, ...listTimes('ok').filter((time) => time > began)];
    const gaps = times.slice(1).map((to, index) => ({ from: times[index] ?? to, to }));
    const { from, to } = gaps.reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
    const closedUntil = listTimes('closed').findLast((time) => time > from && time < to) ?? from;
    return { elapsedMs: to - from, closedMs: closedUntil - from } satisfies Gap;
  } finally {
    client.child.kill();
    await client.done;
  }
}

export interface Gaps {
  wizard: readonly Gap[];
  script: readonly Gap[];
  durable?: readonly Gap[];
}

export const gapRows = (what: string, { wizard, script }: Gaps): Row[] => [
  timeRow(`baseline: ${what} by hand, longest gap`, script),
  timeRow(`**${what}**, longest gap`, wizard),
  ratioRow('… against the by-hand script', wizard, script, 1.25),
];

/** An election takes a random time, so this row compares what comes before it. */
export function closedRow({ wizard, script, durable }: Gaps): Row {
  const format = (gaps: readonly Gap[]) => `${median(gaps.map(({ closedMs }) => closedMs)).toFixed(0)} ms`;
  const measured = `${format(wizard)}; by hand ${format(script)}${durable ? `, or ${format(durable)} with that script` : ''}`;
  return { what: '… until etcd listens again', measured };
}
