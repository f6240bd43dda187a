import { describe, expect, it } from 'vitest';
import { formatSummary } from '../../src/engine/verify/summary.ts';
import type { Proof } from '../../src/health/verify-cluster.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { fakeHealth, fakeMember } from '../terminal/fixtures/health.ts';

describe('the summary of the connection checks', () => {
  const NAMES = ['pi1', 'pi2', 'pi3'];
  const results = (outcome: (from: string) => Proof['results'][number]['outcome']): Proof['results'] =>
    ['controller', ...NAMES].flatMap((from) =>
      NAMES.filter((to) => to !== from).map((to, index) => ({
        from,
        to,
        what: 'handshake' as const,
        outcome: outcome(from),
        ...(outcome(from) === 'unchecked' && {
          detail: `forbidden to 10.0.0.${index} port 2379, so it could not be checked`,
        }),
      })),
    );
  const summary = (outcome: Parameters<typeof results>[0]) =>
    formatSummary(
      { name: 'lab', hosts: NAMES.map((name) => ({ name })) } as Profile,
      {
        ok: true,
        problems: [],
        routes: {},
        results: results(outcome),
        health: { state: 'healthy', quorum: '3 of 3 up', up: 3, total: 3, mayFail: 1, members: [], remarks: [] },
      },
      true,
    ).join('\n');

  it('counts the handshakes from the controller and from all hosts', () => {
    expect(summary(() => 'ok')).toContain(
      '9 TLS handshakes with the client certificate from this computer and the hosts',
    );
    expect(summary(() => 'ok')).not.toContain('Not checked');
  });

  it.each([
    ['routine', 7300, false],
    ['routine', 10, true],
    ['renewal', 7300, true],
    ['full', 7300, true],
  ] as const)('of length %s names an expiry in %d days: %s', (length, daysLeft, isNamed) => {
    const health = fakeHealth([fakeMember('pi1', { daysLeft })]);
    const proof = { ok: true, problems: [], routes: {}, results: [], health };
    const lines = formatSummary({ name: 'lab', hosts: [] } as unknown as Profile, proof, true, length);
    expect(lines.join().includes('expires')).toBe(isNamed);
  });

  it('says in one line that no host could dial the others', () => {
    const text = summary((from) => (from === 'controller' ? 'ok' : 'unchecked'));
    expect(text).toContain('3 TLS handshakes with the client certificate from this computer;');
    expect(text).toContain(
      'Not checked: from pi1, pi2, pi3 to the other members (forbidden, so it could not be checked).',
    );
    expect(text.match(/Not checked/g)).toHaveLength(1);
  });

  it('names the one host that could not dial the others', () => {
    const text = summary((from) => (from === 'pi2' ? 'unchecked' : 'ok'));
    expect(text).toContain('from this computer and the hosts');
    expect(text).toContain('Not checked: from pi2 to the other members');
  });
});
