import { expect, it } from 'vitest';
import type { Evidence } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { detectFaultyRelease, doubtRelease, listSuspects } from '../../../src/doctor/rules/known-faults.ts';
import { broken } from './break.ts';

const log = (hour: number, message: string, host = 'pi1'): string =>
  `Mar 01 ${hour}:00:00 ${host} etcd[7]: 2025-03-01 ${hour}:00:00.000000 I | etcdmain: ${message}`;
const starts = (hour: number, release: string, host?: string): string => log(hour, `etcd Version: ${release}`, host);
/** A fault of 3.4.8. */
const FAULT = log(12, 'walpb: crc mismatch');
const read = (...rows: string[]): Evidence => explainText(rows.join('\n')).evidence;
const blame = (evidence: Evidence): string[] =>
  detectFaultyRelease(evidence).map(({ certainty, values }) => `${certainty} ${values?.release}`);

it.each([
  ['the last start before it', [starts(10, '3.3.25'), starts(11, '3.4.8'), FAULT], ['proved 3.4.8']],
  ['no earlier start', [starts(10, '3.4.8'), starts(11, '3.5.16'), FAULT], []],
  ['no later start', [starts(11, '3.4.8'), FAULT, starts(13, '3.5.16')], ['proved 3.4.8']],
  ['no start on another host', [starts(10, '3.4.8'), starts(11, '3.5.16', 'pi2'), FAULT], ['proved 3.4.8']],
  [
    'the affected one of other hosts',
    [starts(10, '3.5.16', 'pi2'), starts(11, '3.4.8', 'pi3'), FAULT],
    ['likely 3.4.8'],
  ],
])('the release of a line is that of %s', (_, rows, blamed) => {
  expect(blame(read(...rows))).toEqual(blamed);
});

it('the release of a line is the measured one if its log names none', async () => {
  const evidence = await broken(({ pi1 }) => {
    Object.assign(pi1.process ?? {}, { version: '3.4.8' });
    Object.assign(pi1.sample ?? {}, { version: '3.4.8' });
  });
  expect(blame({ ...evidence, lines: read(FAULT).lines })).toEqual(['proved 3.4.8']);
});

it.each([
  ['likely', 'no release is known', [FAULT]],
  ['proved', 'a sound release is named', [starts(10, '3.5.16', 'pi2'), FAULT]],
  ['proved', 'the fault of a release damages the data, too', [log(12, 'failed to recover v3 backend from snapshot')]],
])('damage is %s if %s', (certainty, _, rows) => {
  const evidence = read(...rows);
  const damage = { id: 'database-damaged', hosts: [], evidence: [], lines: evidence.lines };
  expect(listSuspects(damage, evidence).length > 0).toBe(certainty === 'likely');
  expect(doubtRelease({ ...damage, certainty: 'proved' }, evidence).certainty).toBe(certainty);
  expect(doubtRelease({ ...damage, certainty: 'possible' }, evidence).certainty).toBe('possible');
});
