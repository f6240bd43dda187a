import { Session } from 'node:inspector/promises';

/**
 * How many times more function calls four times the input takes: 4 for linear work, 16 for quadratic. Unlike a time, the count does not
 * depend on the machine's load or on garbage collection.
 */
export async function measureGrowth(run: (size: number) => unknown, size: number): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    const countCalls = async (count: number): Promise<number> => {
      // Reading the counters resets them.
      await session.post('Profiler.takePreciseCoverage');
      run(count);
      const { result } = await session.post('Profiler.takePreciseCoverage');
      return result.flatMap(({ functions }) => functions).reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
    };
    return (await countCalls(4 * size)) / (await countCalls(size));
  } finally {
    session.disconnect();
  }
}
