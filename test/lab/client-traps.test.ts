/**
 * Failing clients get a trap, and neither their repair nor its undo may do harm. Plain faults have to be repaired.
 * ETCD_WIZARD_TEST_SEED chooses the cases, and LAB_CASES their number.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { chooseSeed, createRandom } from '../doctor/measures/random.ts';
import { chooseCases, describeCase, describeOutcome, listFailures, type Outcome, runCase } from './client-traps/run.ts';
import { World } from './client-traps/world.ts';

const seed = chooseSeed(false);
const cases = chooseCases(createRandom(seed), Number(process.env.LAB_CASES ?? 6));

describe('no harm: clients', () => {
  let world: World;
  const outcomes: Outcome[] = [];
  const lines: string[] = [];
  beforeAll(async () => {
    world = await World.start(cases.some(({ given }) => given === 'profile'));
  }, 300_000);
  afterAll(async () => {
    const harmed = outcomes.filter(({ harm }) => harm.length > 0).length;
    const working = outcomes.filter(({ works }) => works).length;
    const total = `Seed ${seed}, ${outcomes.length} cases: ${harmed} harmed, ${working} with a working client`;
    process.stdout.write(`${[...lines, total].join('\n')}\n`);
    await world?.stop();
  });

  for (const [index, given] of cases.entries())
    it(`trap ${index + 1}, ${describeCase(given)}`, { timeout: 600_000 }, async () => {
      const outcome = await runCase(world, given);
      outcomes.push(outcome);
      lines.push(describeOutcome(given, outcome));
      expect(listFailures(given, outcome), outcome.transcript).toEqual([]);
    });
});
