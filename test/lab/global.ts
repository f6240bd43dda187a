/** Before the lab's first test: says what is missing, removes what a crashed run left, and builds the command. */
import { labObstacle } from '../../scripts/prerequisites.mjs';
import { run } from '../setup/process.ts';
import { removeStale } from './stale.ts';

export async function setup(): Promise<void> {
  const obstacle = labObstacle();
  if (obstacle !== undefined) throw new Error(`the lab of real hosts cannot run here: ${obstacle}`);
  await removeStale();
  const built = await run(process.execPath, ['scripts/start.mjs', '--version']);
  // The harness's own test does without the command; the others will fail and say so.
  if (built.code !== 0) console.error(`lab: the command could not be built:\n${built.stderr}`);
}

export const teardown = removeStale;
