/** The first text of each verdict, followed by the log line of another fault. */
import { expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { FAMILIES } from './families.ts';
import { readTextCases } from './text-cases.ts';

const SECOND_FAULT = JSON.stringify({
  level: 'warn',
  msg: 'prober detected unhealthy status',
  error: 'dial tcp: lookup etcd9.lan on 10.9.9.9:53: no such host',
});

it.each(FAMILIES)('no cause of the family %s hides a second fault', (family) => {
  const cases = readTextCases(family);
  const hiding = cases
    .filter((each) => each === cases.find(({ verdict }) => verdict === each.verdict))
    .filter(({ text }) => {
      const { findings } = explainText(`${text}\n${SECOND_FAULT}`).diagnosis;
      return !findings.some(({ id, certainty }) => id === 'name-unknown' && certainty !== 'possible');
    });
  expect(hiding.map(({ title }) => title)).toEqual([]);
});
