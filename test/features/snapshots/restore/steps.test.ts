/** What a restore records on its way, and what it has hosts do. */
import { expect, it } from 'vitest';
import type { ApplyContext } from '../../../../src/engine/options.ts';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import { fakeTransport } from '../../../support/fake-transport.ts';
import { RequestHome } from '../../request-home.ts';
import { RESTORE } from './request.ts';

const { state } = new RequestHome();

it('a restore can be given up until members stop, and blocks other commands only until they have the new data', async () => {
  const { begin, beforeRound } = createRestore({ ...RESTORE, memberIds: ['a1'] });
  const { checksum, token, revisionBump, begunAt, command } = RESTORE;
  const resolved = { token, versions: {} };
  const context = { state, plan: { resolved }, record: async () => {} } as unknown as ApplyContext;
  await begin?.(context as never, new Map());
  await beforeRound?.(context, 0);
  expect((await state.read()).restore).toEqual({ checksum, token, revisionBump, begunAt, command });
  await beforeRound?.(context, 1);
  expect((await state.read()).restore?.exchanges).toBe(true);
  await beforeRound?.(context, 3);
  expect(await state.read()).toMatchObject({ resolved, memberIds: ['a1'] });
  expect((await state.read()).restore).toEqual({ checksum, token, revisionBump, begunAt, command });
});

it('the new data is put in place, or the host’s reason is shown', async () => {
  const host = fakeTransport('pi1', (_, { args }) => ({ code: 1, stdout: `@! no ${args?.join('|')}` }));
  const context = { transports: new Map([['pi1', host]]), touched: new Set(), emit() {} } as unknown as ApplyContext;
  const action = { host: 'pi1', folder: '/new', dataDir: '/data' };
  await expect(createRestore(RESTORE).steps?.['snapshot-place']?.(context, action as never)).rejects.toMatchObject({
    message: 'pi1: the new data could not be moved to /data.',
    step: 'swap in the new data',
    why: 'No /new|/data|.',
  });
});
