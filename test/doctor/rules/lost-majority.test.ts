import { expect, it } from 'vitest';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { hasLostQuorum } from '../../../src/doctor/rules/lost-majority.ts';

const STARTED = '8e9e05c52164694d, started, a, http://a:2380, http://a:2379';
const WAITING = 'fd422379fda50e48, unstarted, , http://b:2380, ';
const STARTED_IN_V2 = '8e9e05c52164694d: name=a peerURLs=http://a:2380';
const STUCK = 'Error: context deadline exceeded';

it.each([
  [true, 'one of two is started', [STARTED, WAITING, STUCK]],
  [false, 'nothing times out', [STARTED, WAITING]],
  [false, 'two of three are started', [STARTED, STARTED, WAITING, STUCK]],
  [false, 'the list of v2 has a name for each', [STARTED_IN_V2, STARTED_IN_V2, STUCK]],
])('a member list shows a lost quorum: %s if %s', (isLost, _, rows) => {
  expect(hasLostQuorum(rows.flatMap((row) => parseLine(row, {}) ?? []))).toBe(isLost);
});
