/** Times keys that are pressed on a cluster's dashboard in the app. */
import { CLI } from '../../test/lab/cli.ts';
import { Pty } from '../pty.ts';
import type { Run } from '../report.ts';
import type { Setup } from '../setup.ts';

/** @param steps each key with a text that it brings to the screen for the first time */
export async function timeInDashboard(
  { lab, env }: Setup,
  steps: readonly [key: string, text: string][],
): Promise<Run> {
  const app = new Pty([process.execPath, CLI], lab.controller.env(env), ['ip', 'netns', 'exec', lab.ns]);
  try {
    // As in "3 of 3 up". A cluster near its quota is not shown as healthy.
    await app.shows(' up');
    await app.press('\r');
    await app.shows('follower');
    const began = performance.now();
    for (const [key, text] of steps) {
      await app.press(key);
      await app.shows(text);
    }
    return { elapsedMs: performance.now() - began };
  } finally {
    await app.close();
  }
}
