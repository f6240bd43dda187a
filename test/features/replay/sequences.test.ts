/** Random commands from two computers. See "Two computers" in docs/testing.md. */
import { randomInt } from 'node:crypto';
import { expect, it } from 'vitest';
import { setUpSequences } from './sequences.ts';

const count = Number(process.env.ETCD_WIZARD_TEST_SEQUENCES ?? 0);
const seed = Number(process.env.ETCD_WIZARD_TEST_SEED ?? (count > 0 ? randomInt(1_000_000) : 1));
const seeds = Array.from({ length: count || 2 }, (_, index) => seed + index);
const runSequence = setUpSequences();

it.each(seeds)('changes only what was asked for or shown, and stops no current profile (seed %i)', async (each) => {
  expect(await runSequence(each)).toEqual([]);
});
