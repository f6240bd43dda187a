/** The first evening from a Raspberry Pi without Node: the arm64 executable, emulated, sets up hosts of this machine's architecture. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { arm64Obstacle, labObstacle } from '../../scripts/prerequisites.mjs';
import { startWizard } from '../../src/wizard/reducer.ts';
import { listSequence } from '../../src/wizard/sequence.ts';
import { must } from '../setup/process.ts';
import { emulate, emulatedLibraries } from './emulator.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

const MINUTE = 60_000;
const root = fileURLToPath(new URL('../..', import.meta.url));
const executable = join(root, 'executables/linux-arm64/etcd-wizard');

describe.skipIf((labObstacle() ?? arm64Obstacle()) !== undefined)('the arm64 executable', () => {
  let lab: Lab;
  let env: Record<string, string>;
  const run = (...args: string[]) => lab.controller.exec(executable, args, { env, timeoutMs: 5 * MINUTE });

  beforeAll(async () => {
    await must(process.execPath, ['scripts/executables.mjs', 'arm64'], { cwd: root, timeoutMs: 5 * MINUTE });
    await emulate('arm64');
    // The processor of a Raspberry Pi 3.
    env = { QEMU_LD_PREFIX: await emulatedLibraries('arm64'), QEMU_CPU: 'cortex-a53' };
    lab = await Lab.start({ hosts: 3, etcd: 'none' });
  }, 10 * MINUTE);
  afterAll(async () => await lab?.stop());

  it(
    'leads from the first question to a healthy cluster',
    async () => {
      const screen = await Screen.shell(lab.controller, { env });
      try {
        await screen.type(executable);
        await screen.shows(/❯ New cluster/, 2 * MINUTE);
        await screen.press('Enter');
        for (const { id, title } of listSequence(startWizard({ takenNames: [], asksEssentialsOnly: true }))) {
          await screen.shows(new RegExp(title.replace('?', '\\?')), 2 * MINUTE);
          if (id === 'hosts') {
            await screen.paste('pi@10.77.0.11', 'pi@10.77.0.12', 'pi@10.77.0.13');
            await screen.shows(/pi1 .*● Debian[\s\S]*pi2 .*● Debian[\s\S]*pi3 .*● Debian[\s\S]*3 members/, 2 * MINUTE);
          }
          await screen.press('Enter');
        }
        await screen.shows(/homelab on pi1, pi2 and pi3[\s\S]*y apply/, 2 * MINUTE);
        await screen.press('y');
        await screen.shows(/✓ \S+ is healthy: /, 5 * MINUTE);
      } finally {
        await screen.close();
      }
    },
    20 * MINUTE,
  );

  it(
    'finds the cluster healthy and nothing left to do',
    async () => {
      expect((await run('health', 'homelab', '--once')).stdout).toContain('3 of 3 up');
      const replay = await run('replay', 'homelab', '--yes');
      expect(replay, replay.stderr).toMatchObject({ code: 0 });
      expect(replay.stdout + replay.stderr).toContain('nothing to do');
    },
    10 * MINUTE,
  );
});
