import { expect, it } from 'vitest';
import { formatSummary } from '../../src/engine/summary.ts';
import type { Proof } from '../../src/health/verify-cluster.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { formatOutcome } from './outcome.ts';

/** @param text `WHAT FROM TO OUTCOME DETAIL…` */
function toResult(text: string) {
  const [what, from, to, outcome, ...detail] = text.split(' ');
  return { what, from, to, outcome, detail: detail.join(' ') || undefined };
}
const member = (version?: string, daysLeft?: number, role = 'follower') => ({ role, daysLeft, sample: { version } });
const forbid = (from: string, to: string) => `handshake ${from} ${to} unchecked no forwarding to ${to} port 2379`;

it.each<[string, health: object, results: string[], routes: object, readOnly: boolean]>([
  [
    'all that was proved',
    { leader: 'pi1', members: [member('3.5.9', 40), member('3.6.1', 30, 'learner'), member('3.6.1')] },
    [
      'handshake controller pi1 ok',
      'handshake pi2 pi1 ok',
      'peer pi2 pi1 ok',
      'peer pi3 pi1 failed',
      'write controller pi1 ok',
    ],
    { pi1: 'directly', pi2: 'through pi@pi2:22' },
    false,
  ],
  [
    'what could not be checked, once for each reason',
    { members: [member()] },
    [
      'handshake controller pi1 ok',
      ...[forbid('pi3', 'pi1'), forbid('pi3', 'pi2'), forbid('pi1', 'pi2'), forbid('pi1', 'pi3'), forbid('pi1', 'pi3')],
      'handshake pi2 pi3 unchecked',
    ],
    {},
    true,
  ],
])('the summary names %s', (_, health, results, routes, readOnly) => {
  const proof = { health: { state: 'healthy', quorum: '3 of 3', ...health }, results: results.map(toResult), routes };
  expect(formatOutcome(formatSummary(profileOf(), proof as Proof, readOnly))).toMatchSnapshot();
});
