import { expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { toUnreachableHosts } from '../../src/engine/host-errors.ts';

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
