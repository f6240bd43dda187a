import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { mergePromptErrors, toUnreachableHost, toUnreachableHosts } from '../../src/engine/host-errors.ts';

const convert = (...errors: WizardError[]) => toUnreachableHosts(new Map(errors.map((each, at) => [`pi${at}`, each])));
const OFF = new WizardError('connect', 'It is off.');
const PROMPT = new WizardError('no-terminal', 'Trust pi1?', { next: ['--yes'] });

it('one prompt without an answer ends the run, and an interruption does so first', () => {
  expect(() => convert(OFF, PROMPT)).toThrow('Trust pi1?');
  expect(() => convert(PROMPT, new WizardError('interrupted', 'Interrupted.'))).toThrow('Interrupted.');
});

it('several prompts without an answer make one error', () => {
  const other = new WizardError('no-terminal', 'Trust pi2?', { why: 'It is new.', next: ['--yes'] });
  const expected = {
    message: '2 questions need an answer.',
    why: 'Trust pi1?\nTrust pi2? It is new.',
    next: ['--yes'],
  };
  expect(() => convert(PROMPT, other)).toThrow(expect.objectContaining(expected));
});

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
