import { expect, it } from 'vitest';
import { ExitMessages } from '../../components/exit-messages.ts';
import type { RunResult } from '../../components/services.ts';
import { WizardError } from '../../src/base/errors.ts';

it.each<[RunResult['outcome'][], number]>([
  [['failed'], 4],
  [['failed', 'declined'], 4],
  [['failed', 'healthy'], 0],
  [['interrupted'], 0],
])('ends a setup whose runs were %j with %i', (outcomes, code) => {
  const messages = new ExitMessages();
  const error = new WizardError('partly-applied', 'It broke.');
  for (const outcome of outcomes) messages.addResult('lab', undefined, { outcome, summary: [], error }, true);
  expect(messages.getExitCode()).toBe(code);
});
