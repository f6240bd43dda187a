import { expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { type FinishedRun, Outcomes, type ReplayCompletes } from '../../src/base/outcomes.ts';

type Run = [task: string, result: FinishedRun | WizardError, replayCompletes?: ReplayCompletes, cluster?: string];

const DONE: FinishedRun = { outcome: 'healthy' };
const [STOPPED, BROKEN] = [new WizardError('preflight', 'Stopped.'), new WizardError('partly-applied', 'Broken.')];
const REPLAY: Run = ['replay', { ...DONE, meetsProfile: true }, 'always'];
const MISSED: Run = ['renewal', { ...DONE, undone: ['client-outdated'] }, 'once-begun'];

it.each<[string, number, ...Run[]]>([
  ['a snapshot after a failed replay', 1, ['replay', STOPPED, 'always'], ['snapshot', DONE]],
  ['a replay after a failed snapshot', 1, ['snapshot', STOPPED], REPLAY],
  ['a replay after a refused renewal', 1, ['renewal', STOPPED, 'once-begun'], REPLAY],
  ['a replay after a renewal that missed a client', 0, MISSED, REPLAY],
  ['a replay of another cluster', 4, MISSED, ['other replay', REPLAY[1], 'always', 'other']],
  ['the replacement that a blocked replay advised', 0, ['replay', STOPPED, 'always'], ['members', REPLAY[1]]],
  ['a resumed operation', 0, ['defrag', BROKEN], ['resume', { ...DONE, isResumed: true }]],
  ['an uninstall', 0, ['replay', BROKEN], ['uninstall', { ...DONE, outcome: 'removed' }]],
  ['a run that is canceled before any change', 0, ['replay', new WizardError('interrupted', 'Interrupted.')]],
])('a session with %s exits with %i', (_title, code, ...runs) => {
  const outcomes = new Outcomes();
  for (const [task, result, replayCompletes = 'never', cluster = 'lab'] of runs) {
    outcomes.beginTask(task);
    outcomes.setReplayCompletes(replayCompletes);
    outcomes.record(cluster, result);
  }
  expect(outcomes.getExitCode()).toBe(code);
});

it('counts a menu entry that fails outside any run, until it succeeds', async () => {
  const outcomes = new Outcomes();
  const fail = () => Promise.reject(new WizardError('bad-input', 'No such file.'));
  await expect(outcomes.trackTask('import', fail)).rejects.toThrow();
  expect(outcomes.getExitCode()).toBe(65);
  await outcomes.trackTask('import', async () => undefined);
  expect(outcomes.getExitCode()).toBe(0);
});

it('no longer counts a timer that was set up afterward', () => {
  const outcomes = new Outcomes();
  outcomes.record('lab', { ...DONE, undone: ['renewal-timer'] });
  expect(outcomes.getExitCode()).toBe(4);
  outcomes.markDone('lab', 'renewal-timer');
  expect(outcomes.getExitCode()).toBe(0);
});
