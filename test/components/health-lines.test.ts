import { describe, expect, test } from 'vitest';
import { type HealthView, renderHealthBody, renderHealthTitle } from '../../components/screens/health-lines.ts';
import { fakeHealth, fakeMember } from '../terminal/fixtures/health.ts';
import { joinRows } from './draw.tsx';

describe('the health pane', () => {
  const view = (
    more: Partial<HealthView> = {},
    health = fakeHealth([fakeMember('pi1'), fakeMember('pi2', { role: 'leader' }), fakeMember('pi3')]),
  ): HealthView => ({
    title: 'homelab',
    health,
    history: new Map(),
    paused: false,
    time: '14:02:31',
    chosen: 0,
    cells: 80,
    ...more,
  });

  const bodyOf = renderHealthBody;

  test('shows state, quorum, leader, term and time in its header', () => {
    expect(joinRows(renderHealthTitle(view()))).toBe(
      'homelab  ● healthy   3 of 3 up, 1 may fail      leader pi2   term 4   14:02:31',
    );
    expect(renderHealthTitle(view({ cells: 60 }))).toHaveLength(2);
  });

  test('shows when precautions last worked', () => {
    const health = fakeHealth([fakeMember('pi1')], { lastWorkedLines: ['It last saved.', 'It last copied.'] });
    const text = joinRows(bodyOf(view({}, health))).replaceAll(/\s+/g, ' ');
    expect(text).toContain('It last saved. It last copied.');
    expect(joinRows(bodyOf(view()))).not.toContain('last');
  });

  test('explains why a member is down', () => {
    const down = fakeMember(
      'pi3',
      { up: false, role: 'unknown' },
      {
        reachable: false,
        error: 'certificate is for 10.0.20.31, not 10.0.31.1',
        // The time until a refusal is not a latency.
        latencyMs: 76.7,
        raftIndex: undefined,
        dbBytes: undefined,
      },
    );
    const text = joinRows(
      bodyOf(view({}, fakeHealth([fakeMember('pi1'), down], { state: 'no-quorum', leader: undefined }))),
    );
    expect(text).toMatch(/pi3 +✗ down +–/);
    expect(text).not.toContain('76.7');
    expect(text).toContain('✗ pi3: certificate is for 10.0.20.31, not 10.0.31.1');
  });

  test.each([
    [312, '312 days'],
    [29, '▲ 29 days'],
    [1, '▲ 1 day'],
    [-1, '✗ expired 1 day ago'],
    [-3, '✗ expired 3 days ago'],
  ])('shows a certificate with %i days left as "%s"', (daysLeft, expected) => {
    expect(joinRows(bodyOf(view({}, fakeHealth([fakeMember('pi1', { daysLeft })]))))).toContain(expected);
  });

  test.each([60, 80, 100, 120, 200])(
    'shows role, latency, raft index, database size and certificates at %i columns',
    (cells) => {
      const text = joinRows(bodyOf(view({ cells })));
      for (const part of ['follower', '1.2 ms', '13 295', '4.5 MB', '312 days']) expect(text).toContain(part);
    },
  );

  test('stacks members with the same details below 60 columns', () => {
    const text = joinRows(bodyOf(view({ cells: 45 })));
    for (const part of ['pi1  follower', '1.2 ms', '13 295', '4.5 MB', '312 days']) expect(text).toContain(part);
  });

  test('escapes control characters from members', () => {
    expect(joinRows(bodyOf(view({}, fakeHealth([fakeMember('pi1', { remarks: ['\x1b]0;owned\x07'] })]))))).toContain(
      '\\x1b]0;owned\\x07',
    );
  });
});
