/** The released versions of the command, built from the project's own history. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireNetwork } from '../setup/apt.ts';
import { once } from '../setup/cache.ts';
import { must, run } from '../setup/process.ts';

export const VERSION_1_0 = 'cf997bfa';
export const VERSION_1_1 = '6eda1390';
export const VERSION_1_2 = '9c78cbe7';
export const VERSION_1_3 = 'f9a41ad6';
export const VERSION_1_4 = '53b894f8';
export const VERSION_1_5 = '27814d65';
export const VERSION_1_6 = 'cb621e9b';
export const VERSION_1_7 = 'f07bf974';
export const VERSION_2_0 = 'b2427efa';

export const RELEASES = [
  '616d8f1',
  '34db9607',
  '40685530',
  VERSION_1_0,
  VERSION_1_1,
  VERSION_1_2,
  VERSION_1_3,
  VERSION_1_4,
  VERSION_1_5,
  VERSION_1_6,
  VERSION_1_7,
  VERSION_2_0,
] as const;
export type ReleaseCommit = (typeof RELEASES)[number];

const root = fileURLToPath(new URL('../..', import.meta.url));

/** @returns the path of its `cli.js`; undefined in a checkout without history. Later calls find it in the cache. */
export async function findRelease(commit: ReleaseCommit): Promise<string | undefined> {
  if ((await run('git', ['cat-file', '-e', commit], { cwd: root })).code !== 0) return undefined;
  const built = await once('release', commit, async (folder) => {
    requireNetwork(`the packages of release ${commit}`);
    await must('sh', ['-c', 'git archive "$0" | tar -x -C "$1"', commit, folder], { cwd: root });
    await must('npm', ['ci', '--ignore-scripts'], { cwd: folder, timeoutMs: 600_000 });
    const build = () => must(process.execPath, ['scripts/build.mjs'], { cwd: folder, timeoutMs: 600_000 });
    await build().catch((error: Error) => {
      // An early release's build needs a new ed25519 key, and its ssh2 makes a malformed one about once in 200 times.
      if (!error.message.includes('Malformed OpenSSH private key')) throw error;
      return build();
    });
    await rm(join(folder, 'node_modules'), { recursive: true });
  });
  return join(built, 'dist/cli.js');
}
