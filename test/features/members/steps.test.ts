/** Old addresses for the time of a change, on a host that writes down what it is asked. */
import { expect, it } from 'vitest';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { setOldAddress } from '../../../src/features/members/steps.ts';
import { OLD_ADDRESSES_FILE } from '../../../src/plan/questions.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { formatOutcome, settle } from '../../engine/outcome.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

async function set(more: Partial<ActionOf<'old-address'>>, failure?: string, touched = new Set<string>()) {
  const calls: unknown[] = [];
  const host = fakeTransport('pi1', (_, { args }) => {
    calls.push(args);
    return failure === undefined ? {} : { code: 1, stdout: failure };
  });
  const stop = async (_: unknown, { timeoutMs }: { timeoutMs: number }) => void calls.push(`stop within ${timeoutMs}`);
  const context = { transports: new Map([['pi1', host]]), service: { stop }, touched, emit: () => undefined };
  const peers = [{ before: '10.0.1.2', now: '10.0.2.2' }];
  const action = { host: 'pi1', device: 'eth0', source: '10.0.2.1', peers, ...more } as ActionOf<'old-address'>;
  const end = await settle(setOldAddress(context as unknown as ApplyContext, action));
  return { end, calls, touched: [...touched] };
}

it('a host gets its old address and routes; its member stops before they are taken away', async () => {
  const args = (own: string) => [OLD_ADDRESSES_FILE, 'eth0', own, '10.0.2.1', '10.0.1.2,10.0.2.2'];
  expect(await set({ own: '10.0.1.1' })).toEqual({ calls: [args('10.0.1.1')], touched: ['pi1'] });
  expect(await set({ stops: true })).toEqual({ calls: ['stop within 90000', args('')], touched: ['pi1'] });
});

it.each(['@taken', '@apart', '@denied'])(
  'a host that answers %s counts as changed only if it was before',
  async (failure) => {
    const { end, touched } = await set({ own: '10.0.1.1' }, failure);
    expect(formatOutcome(end)).toMatchSnapshot();
    expect(touched).toEqual([]);
    expect((await set({}, failure, new Set(['pi1']))).touched).toEqual(['pi1']);
  },
);
