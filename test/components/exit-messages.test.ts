import { expect, it } from 'vitest';
import { ExitMessages } from '../../components/exit-messages.ts';
import type { AppOperation } from '../../components/operations.ts';
import type { RunResult } from '../../components/services.ts';
import { WizardError } from '../../src/base/errors.ts';
import { Outcomes } from '../../src/base/outcomes.ts';

it.each<[RunResult['outcome'][], number]>([
  [['failed'], 4],
  [['failed', 'declined'], 4],
  [['failed', 'healthy'], 0],
  [['interrupted'], 4],
])('ends a setup whose runs were %j with %i', (outcomes, code) => {
  const results = new Outcomes();
  const messages = new ExitMessages(results);
  const error = new WizardError('partly-applied', 'It broke.');
  for (const outcome of outcomes) messages.addResult('lab', undefined, { outcome, summary: [], error }, true);
  expect(results.getExitCode()).toBe(code);
});

const REFUSAL: RunResult = {
  outcome: 'failed',
  summary: ['Port 2379 is in use.'],
  error: new WizardError('preflight', 'Stopped.'),
};
const DECLINED: RunResult = { outcome: 'declined', summary: [] };

it.each<[string, AppOperation | undefined, number]>([
  ['the same operation', undefined, 0],
  ['the same setup with other settings', { kind: 'settings', apply: (file) => file }, 0],
  ['another operation', { kind: 'uninstall' }, 1],
])('after a refusal and a declined plan of %s, ends with the right code', (_title, operation, code) => {
  const results = new Outcomes();
  const messages = new ExitMessages(results);
  messages.addResult('lab', undefined, REFUSAL, false);
  messages.addResult('lab', operation, DECLINED, false);
  expect(results.getExitCode()).toBe(code);
});

it('still fails if hosts were changed before a refusal and a declined plan', () => {
  const results = new Outcomes();
  const messages = new ExitMessages(results);
  messages.addResult('lab', undefined, { outcome: 'failed', summary: ['pi2 did not start.'] }, true);
  messages.addResult('lab', undefined, REFUSAL, false);
  messages.addResult('lab', undefined, DECLINED, false);
  expect(results.getExitCode()).toBe(1);
});

it('reports a failed setup together with the latest refusal to resume it, until a run gets further', () => {
  const messages = new ExitMessages();
  messages.addResult('lab', undefined, { outcome: 'failed', summary: ['pi2 did not start.'] }, true);
  messages.addResult('lab', undefined, { ...REFUSAL, summary: ['pi1 is locked.'] }, false);
  messages.addResult('lab', undefined, REFUSAL, false);
  expect(messages.list()).toEqual(['pi2 did not start.', ...REFUSAL.summary]);
  messages.addResult('lab', undefined, { outcome: 'failed', summary: ['pi3 did not start.'] }, true);
  expect(messages.list()).toEqual(['pi3 did not start.']);
});
