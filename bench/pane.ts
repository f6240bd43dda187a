/** What the health pane costs while it polls five members every second. */
import { CLI } from '../test/lab/cli.ts';
import type { Lab } from '../test/lab/lab.ts';
import { sleep } from '../test/setup/process.ts';
import { findPrevious, previousFactorRow } from './previous.ts';
import { Pty } from './pty.ts';
import { limitRow, median, type Row } from './report.ts';
import { withSetup } from './setup.ts';

/** V8 keeps compiling the pane's code for this long, because it runs only once a second. */
const WARM_UP_MS = 30_000;

export function openPane(lab: Lab, profile: string, cli = CLI): Pty {
  const command = [process.execPath, cli, 'health', profile, '--watch', '--interval', '1'];
  return new Pty(command, lab.controller.env(), ['ip', 'netns', 'exec', lab.ns]);
}

/** Memory rises and falls with garbage collection, so it is read every few seconds. */
const STEP_SECONDS = 5;

async function measurePane(pane: Pty, seconds: number) {
  const steps: Awaited<ReturnType<Pty['watch']>>[] = [];
  try {
    await pane.shows('5 of 5');
    await sleep(WARM_UP_MS);
    while (steps.length < seconds / STEP_SECONDS) steps.push(await pane.watch(STEP_SECONDS));
  } finally {
    await pane.close();
  }
  const average = (values: number[]) => values.reduce((sum, each) => sum + each, 0) / values.length;
  return {
    cpuPercent: average(steps.map((step) => step.cpuPercent)),
    bytesPerSecond: average(steps.map((step) => step.bytesPerSecond)),
    residentMb: median(steps.map((step) => step.residentMb)),
  };
}

export const healthPane = (seconds: number): Promise<Row[]> =>
  withSetup({ hosts: 5 }, async ({ lab, wizard }) => {
    const released = await findPrevious();
    const profile = await lab.controller.profile({ snapshots: {} });
    await wizard(['replay', profile, '--yes']);
    const [present, previous] = await Promise.all([
      measurePane(openPane(lab, profile), seconds),
      measurePane(openPane(lab, profile, released), seconds),
    ]);
    return [
      limitRow('**health pane**, five members every second: CPU', present.cpuPercent, 3, '% of a core'),
      previousFactorRow(present.cpuPercent / previous.cpuPercent),
      limitRow('… output', present.bytesPerSecond, 1000, 'B/s'),
      limitRow('… resident memory', present.residentMb, 90, 'MB'),
      previousFactorRow(present.residentMb / previous.residentMb),
    ];
  });
