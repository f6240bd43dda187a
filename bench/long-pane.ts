/** Whether the health pane grows while it stays open for an hour, with a tunnel, restarts and a changing profile. */
import { appendFile } from 'node:fs/promises';
import { openPane } from './pane.ts';
import { factorRow, median, type Row } from './report.ts';
import { withSetup } from './setup.ts';

const PERIODS = 6;
const PERIOD_MINUTES = 10;
const MAX_GROWTH = 1.05;

export const longPane = (): Promise<Row[]> =>
  withSetup({}, async ({ lab, wizard }) => {
    const profile = await lab.controller.profile();
    await wizard(['replay', profile, '--yes']);
    // The pane reaches this member only through SSH.
    await lab.host(2).sh(`ip rule add to ${lab.address} sport 2379 blackhole`);
    const pane = openPane(lab, profile);
    const medians: number[] = [];
    try {
      await pane.shows('3 of 3');
      for (let period = 0; period < PERIODS; period += 1) {
        const samples: number[] = [];
        for (let minute = 0; minute < PERIOD_MINUTES; minute += 1) {
          // After a change of the profile, the pane opens all its connections again.
          if (minute % 2 === 0) await appendFile(profile, '\n');
          if (minute % 5 === 1) await lab.host(period % 3).sh('systemctl restart etcd');
          const { residentMb, bytesPerSecond } = await pane.watch(60);
          if (bytesPerSecond === 0) throw new Error('the pane has stopped drawing');
          samples.push(residentMb);
        }
        medians.push(median(samples));
      }
    } finally {
      await pane.close();
    }
    // The first period includes V8's warm-up.
    const [, second = Number.NaN] = medians;
    return [
      {
        what: `**health pane for an hour**: resident memory, median of every ${PERIOD_MINUTES} minutes`,
        measured: `${medians.map(Math.round).join(', ')} MB`,
      },
      factorRow('… the last against the second', (medians.at(-1) ?? Number.NaN) / second, MAX_GROWTH),
    ];
  });
