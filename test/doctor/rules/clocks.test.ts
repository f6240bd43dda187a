import { expect, it } from 'vitest';
import { collectClocks, formatDuration, getHostClockError, getHostTime } from '../../../src/doctor/rules/clocks.ts';
import { broken, redial } from './break.ts';
import { HOUR, NOW } from './cluster.ts';

/** Without SSH, and with these dates in the answers; the other members give none. */
const answering = (dates: Record<string, number>) =>
  broken(
    ({ evidence }) => {
      evidence.dials.reverse();
      for (const dial of evidence.dials) delete dial.serverDate;
      for (const [to, serverDate] of Object.entries(dates)) redial(evidence, { to, answered: true }, { serverDate });
    },
    { name: '', network: true },
  );

it('takes each member’s clock from the date of its own answer', async () => {
  const clocks = collectClocks(await answering({ pi1: NOW, pi2: NOW + HOUR }));
  expect(clocks.map(({ host, skewMs }) => [host, skewMs])).toEqual([
    ['', 0],
    ['pi1', 0],
    ['pi2', HOUR],
  ]);
});

it('counts this computer’s clock once, and an unknown clock as right', async () => {
  const evidence = await answering({ pi1: NOW + HOUR, pi2: NOW + HOUR });
  expect(['controller', 'pi1', 'pi3'].map((host) => getHostClockError(evidence, host))).toEqual([-HOUR, 0, 0]);
  expect(['controller', 'pi3'].map((host) => getHostTime(evidence, host))).toEqual([NOW, NOW]);
});

it.each([
  [119.94, '119.9 s'],
  [120, '2 min'],
  [7199, '120 min'],
  [7200, '2 h'],
  [9000, '3 h'],
  [172_799, '48 h'],
  [172_800, '2 days'],
  [-216_000, '3 days'],
])('writes %d seconds as %s', (seconds, text) => {
  expect(formatDuration(seconds * 1000)).toBe(text);
});
