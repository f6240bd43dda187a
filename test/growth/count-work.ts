/**
 * Counts how often each block of code runs, and what the built-in functions visit. Unlike a time, that does not depend on
 * the machine's load. The hooks give the test file a process of its own, in which no reader was compiled without counters.
 */
import { Session } from 'node:inspector/promises';
import { setFlagsFromString } from 'node:v8';
import { afterAll, beforeAll } from 'vitest';
import { watchBuiltIns } from './built-ins.ts';

/** By place: a script and an offset, a built-in function, or a regular expression. */
type Work = Map<string, number>;

const session = new Session();
beforeAll(async () => {
  // Optimized code does not count its calls, so a short function could be missing from a report.
  for (const flag of ['--no-opt', '--no-maglev']) setFlagsFromString(flag);
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
});
afterAll(() => session.disconnect());

const TEST_CODE = /^node:|^$|\/node_modules\/@?vite|\/growth\/(?:built-ins|count-work)/;

export async function countWork(run: () => unknown): Promise<Work> {
  const work: Work = new Map();
  // Reading the counters resets them.
  await session.post('Profiler.takePreciseCoverage');
  const restore = watchBuiltIns((place, amount) => work.set(place, (work.get(place) ?? 0) + amount));
  await Promise.try(run).finally(restore);
  const { result } = await session.post('Profiler.takePreciseCoverage');
  for (const { url, functions } of result.filter(({ url }) => !TEST_CODE.test(url)))
    for (const { functionName, ranges } of functions) {
      // V8 lists a block only if its count differs from that around it, so the busiest one stands for the function.
      const place = `${url.split('/').slice(-2).join('/')} ${functionName}@${ranges[0]?.startOffset}`;
      work.set(place, Math.max(...ranges.map(({ count }) => count)));
    }
  return work;
}

/** Linear work grows 10 times, n binary searches up to 25 times, and quadratic work 100 times. */
const MAX_GROWTH = 30;

/** The places whose work grows out of proportion from `rows` to ten times as many. A sum would hide them at this size. */
export async function findSuperlinear(prepare: (rows: number) => () => unknown, rows: number): Promise<string[]> {
  const [small, large] = [await countWork(prepare(rows)), await countWork(prepare(10 * rows))];
  // Less than this is no sign of quadratic work: a place may only run above some size, or for some names.
  const fewSteps = (10 * rows) ** 2 / 4;
  return [...large].flatMap(([place, steps]) => {
    const before = small.get(place) ?? 0;
    return steps > Math.max(MAX_GROWTH * before, fewSteps) ? `${place}: ${before}, then ${steps}` : [];
  });
}
