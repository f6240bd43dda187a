/** What the health pane costs while it polls five members every second. */
import { CLI } from '../test/lab/cli.ts';
import type { Lab } from '../test/lab/lab.ts';
import { sleep } from '../test/setup/process.ts';
import { Pty } from './pty.ts';
import { limitRow, type Row } from './report.ts';
import { withSetup } from './setup.ts';

/** V8 keeps compiling the pane's code for this long, because it runs only once a second. */
const WARM_UP_MS = 30_000;

export function openPane(lab: Lab, profile: string): Pty {
  const command = [process.execPath, CLI, 'health', profile, '--watch', '--interval', '1'];
  return new Pty(command, lab.controller.env(), ['ip', 'netns', 'exec', lab.ns]);
}

export const healthPane = (seconds: number): Promise<Row[]> =>
  withSetup({ hosts: 5 }, async ({ lab, wizard }) => {
    const profile = await lab.controller.profile();
    await wizard(['replay', profile, '--yes']);
    const pane = openPane(lab, profile);
    try {
      await pane.shows('5 of 5');
      await sleep(WARM_UP_MS);
      const { cpuPercent, bytesPerSecond, residentMb } = await pane.watch(seconds);
      return [
        limitRow('**health pane**, five members every second: CPU', cpuPercent, 3, '% of a core'),
        limitRow('… output', bytesPerSecond, 1000, 'B/s'),
        limitRow('… resident memory', residentMb, 90, 'MB'),
      ];
    } finally {
      await pane.close();
    }
  });
