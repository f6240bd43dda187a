/** What the health pane costs while it polls five members every second. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CLI } from '../test/lab/cli.ts';
import type { Lab } from '../test/lab/lab.ts';
import { sleep } from '../test/setup/process.ts';
import { findPrevious, previousFactorRow } from './previous.ts';
import { Pty } from './pty.ts';
import { limitRow, median, type Row } from './report.ts';
import { withSetup } from './setup.ts';

/** V8 keeps compiling the pane's code for this long, because it runs only once a second. */
const WARM_UP_MS = 30_000;

/** Built by scripts/bench.mjs, beside the bundle of this file. */
const BARE_PANE = fileURLToPath(new URL('bare-pane.cjs', import.meta.url));

const open = (lab: Lab, ...args: string[]): Pty =>
  new Pty([process.execPath, ...args], lab.controller.env(), ['ip', 'netns', 'exec', lab.ns]);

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
    const watch = ['health', profile, '--watch', '--interval', '1'];
    const state = join(lab.controller.home, '.local/state/etcd-wizard/homelab');
    const urls = lab.hosts.map(({ address }) => `https://${address}:2379`);
    const [present, previous, bare] = await Promise.all([
      measurePane(open(lab, CLI, ...watch), seconds),
      measurePane(open(lab, released, ...watch), seconds),
      measurePane(open(lab, BARE_PANE, state, ...urls), seconds),
    ]);
    return [
      limitRow('**health pane**, five members every second: CPU', present.cpuPercent, 3, '% of a core'),
      previousFactorRow(present.cpuPercent / previous.cpuPercent),
      limitRow('… output', present.bytesPerSecond, 1000, 'B/s'),
      limitRow('… resident memory', present.residentMb, 90, 'MB'),
      previousFactorRow(present.residentMb / previous.residentMb),
      { what: '… floor: Node, one line of Ink and five TLS connections', measured: `${bare.residentMb.toFixed(0)} MB` },
    ];
  });
