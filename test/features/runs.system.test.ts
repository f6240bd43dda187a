/**
 * Whole runs on the fake cluster: what they show, and all that they do to hosts and members. Each feature lists its own in `runs.ts`.
 * After a change: npx vitest run test/features/runs -u
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster, type Runs } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
/** They repeat the plan, so only the runs of `replay` keep them. */
const PROGRESS = /^✓ (?:connected|checked|done) .*\n/gm;

for (const feature of readdirSync(import.meta.dirname)) {
  if (!existsSync(join(import.meta.dirname, feature, 'runs.ts'))) continue;
  const { runs }: { runs: Runs } = await import(`./${feature}/runs.ts`);
  it.each(Object.entries(runs(cluster)))('%s', async (name, steps) => {
    const shown: string[] = [];
    for (const step of steps) {
      const text = typeof step === 'string' ? await cluster.show(step) : await step();
      if (typeof text === 'string') shown.push(feature === 'replay' ? text : text.replaceAll(PROGRESS, ''));
    }
    const transcript = shown.join('\n').replaceAll(/(--bump-revision) \d+/g, '$1 BUMP');
    await expect(transcript).toMatchFileSnapshot(`${feature}/runs/${name.replaceAll(' ', '-')}.txt`);
  });
}
