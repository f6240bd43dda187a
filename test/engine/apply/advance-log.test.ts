/** A member that has received a Raft snapshot becomes ready only after another log entry. */
import { expect, it } from 'vitest';
import { advanceLogDuring } from '../../../src/engine/apply/advance-log.ts';
import { serveChanging } from '../../health/changing-members.ts';
import { variant } from '../../support/variants.ts';

variant('a start that waits for a log entry gets one', async () => {
  let becomeReady = (_result: string) => {};
  const start = new Promise<string>((resolve) => {
    becomeReady = resolve;
  });
  const { target } = await serveChanging([{ onCall: (call) => call === 'Alarm' && becomeReady('ready') }]);
  expect(await advanceLogDuring(start, async () => target)).toBe('ready');
});

it('a quick start sends nothing, and keeps its error', async () => {
  const { target, calls } = await serveChanging([{}]);
  const error = new Error('did not start');
  await expect(advanceLogDuring(Promise.reject(error), async () => target)).rejects.toBe(error);
  expect(calls).toEqual([]);
});
