/** What is checked before another etcd is stopped, and what is put back after a failure. */
import { expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { takeOverHosts } from '../../../src/engine/apply/take-over.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { formatOutcome, settle } from '../outcome.ts';

const ACTIONS = [
  { kind: 'stop-foreign', host: 'pi1', service: 'etcd.service' },
  { kind: 'stop-foreign', host: 'pi2', service: 'etcd', init: 'openrc' },
  { kind: 'move-aside', host: 'pi2', from: '/data', to: '/aside' },
].map((action) => ({ ...action, id: `${action.kind}:${action.host}` })) as never[];

it.each<[string, failing: RegExp]>([
  ['stops nothing if data cannot be moved', /pi2 check \/data/],
  ['starts each etcd again, and enables those that were', /pi1 check|move-aside/],
  ['starts no etcd whose data could not be moved back', /move-aside|pi2 roll back \/data/],
  ['claims no success if none comes back', /stop-foreign:pi1|roll back/],
])('a take-over %s', async (_, failing) => {
  const calls: string[] = [];
  const fails = (call: string) => calls.push(call) > 0 && failing.test(call);
  const connect = (host: string) =>
    fakeTransport(host, (script, { label, args = [], privileged, signal }) => {
      // The run is interrupted, which must not keep anything from being put back.
      expect({ privileged, isAborted: signal?.aborted }).toEqual({ privileged: true, isAborted: label === 'check' });
      const call = [host, label, ...args, ...(script.includes('\n') ? [] : [`(${script})`])].join(' ');
      return fails(call) ? { code: 1, stdout: 'no room\n' } : {};
    });
  const transports = new Map(['pi1', 'pi2'].map((host) => [host, connect(host)]));
  const context = { transports, touched: new Set(), emit: () => undefined, signal: AbortSignal.abort() };
  const run = takeOverHosts(context as unknown as ApplyContext, ACTIONS, async ({ id, host }) => {
    const details = { host, step: 'its step', why: 'Why.', next: ['Do this.'], evidence: ['a line'] };
    if (fails(id)) throw new WizardError('remote', `${id} fails.`, details);
  });
  expect(formatOutcome({ ...(await settle(run)), calls })).toMatchSnapshot();
});
