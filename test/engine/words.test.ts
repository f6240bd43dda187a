/** How a run tells of hosts without an answer, and of what the proof could not check. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { mergePromptErrors, toUnreachableHost } from '../../src/engine/host-errors.ts';
import { formatSummary } from '../../src/engine/verify/summary.ts';
import type { Proof } from '../../src/health/verify-cluster.ts';
import type { Profile } from '../../src/profile/schema.ts';

const question = (host: string) =>
  new WizardError('no-terminal', `The host key of ${host} is unknown.`, {
    why: `SHA256:${host}`,
    next: ['Give the answer:', '--accept-new-host-keys'],
  });

describe('mergePromptErrors', () => {
  it('returns a single error unchanged', () => {
    const one = question('pi1');
    expect(mergePromptErrors([one])).toBe(one);
  });

  it('joins several errors, with each fingerprint and the flag once', () => {
    const all = mergePromptErrors([question('pi1'), question('pi2')]);
    expect(all.code).toBe('no-terminal');
    expect(all.exitCode).toBe(64);
    expect(all.why).toBe('The host key of pi1 is unknown. SHA256:pi1\nThe host key of pi2 is unknown. SHA256:pi2');
    expect(all.next).toEqual(['Give the answer:', '--accept-new-host-keys']);
  });
});

describe('toUnreachableHost', () => {
  const details = { why: 'The reason.', next: ['do this'] };
  it.each(['privilege', 'authentication', 'host-key-changed', 'host-key-revoked'] as const)(
    'reports the error "%s" itself, because the host answers',
    (code) => {
      expect(toUnreachableHost('pi1', new WizardError(code, 'What happened.', details))).toEqual({
        host: 'pi1',
        what: 'What happened.',
        reason: 'The reason.',
        next: ['do this'],
      });
    },
  );
  it.each(['connect', 'timeout', 'remote'] as const)(
    'reports the error "%s" as the reason why a host is unreachable',
    (code) => {
      expect(toUnreachableHost('pi1', new WizardError(code, 'What happened.', details))).toEqual({
        host: 'pi1',
        reason: 'What happened. The reason.',
        next: ['do this'],
      });
    },
  );
});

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
          detail: `forbidden to 10.0.0.${index} port 2379, so nothing was learnt`,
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
    expect(summary(() => 'ok')).toContain('9 TLS handshakes with the client certificate, from here and from the hosts');
    expect(summary(() => 'ok')).not.toContain('Not checked');
  });

  it('says in one line that no host could dial the others', () => {
    const text = summary((from) => (from === 'controller' ? 'ok' : 'unchecked'));
    expect(text).toContain('3 TLS handshakes with the client certificate, from here;');
    expect(text).toContain('Not checked: from pi1, pi2, pi3 to the other members (forbidden, so nothing was learnt).');
    expect(text.match(/Not checked/g)).toHaveLength(1);
  });

  it('names the one host that could not dial the others', () => {
    const text = summary((from) => (from === 'pi2' ? 'unchecked' : 'ok'));
    expect(text).toContain('from here and from the hosts');
    expect(text).toContain('Not checked: from pi2 to the other members');
  });
});
