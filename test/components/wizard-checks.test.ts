/** What the wizard checks in the background: when a check starts, when it is cancelled, and whose result counts. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { useCaCheck } from '../../components/screens/wizard/check-state.ts';
import { useProbes } from '../../components/screens/wizard/probes.ts';
import { useResolvedNames } from '../../components/screens/wizard/resolved-names.ts';
import type { AppServices, AuthorityProbe, HostProbe } from '../../components/services.ts';
import type { Answers, ResolvedNames } from '../../src/wizard/types.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { holdCalls, renderHook } from './render-hook.tsx';
import { LAB, wizardAt } from './wizard-at.tsx';
import { host } from './wizard-at-hosts.tsx';

describe('a connection test', () => {
  const [pi1, pi2] = [host('pi1', '10.0.11.1'), host('pi2', '10.0.21.1')];
  const OK: HostProbe = { state: 'ok', summary: 'Debian', warnings: [] };
  const FAILED: HostProbe = { state: 'failed', what: 'refused', next: [] };

  async function start() {
    const { calls, call } = holdCalls<Parameters<AppServices['probeHost']>, HostProbe>();
    const services = fakeServices({ pace: 1, cluster: { probeHost: call } });
    const [prompts, onSeen] = [new PromptQueue(), vi.fn()];
    const hook = await renderHook(useProbes, services, prompts, [pi1, pi2], onSeen);
    return {
      ...{ ...hook, calls, onSeen },
      setHosts: (...hosts: (typeof pi1)[]) => hook.update(services, prompts, hosts, onSeen),
      list: () => calls.map(({ args: [{ name }, , signal] }) => `${name}${signal.aborted ? ' cancelled' : ''}`),
      readStates: async () => [pi1, pi2].map((await hook.read()).get),
    };
  }

  it('shows what each host asks and answers, and reports only a success', async () => {
    const { calls, onSeen, readStates } = await start();
    void calls[0]?.args[1].secret({ id: 'pi1', kind: 'ssh-password', prompt: 'Password', retry: false });
    expect(await readStates()).toEqual([{ state: 'running', asks: 'secret' }, { state: 'running' }]);
    calls[0]?.resolve(FAILED);
    calls[1]?.resolve(OK);
    expect([await readStates(), onSeen.mock.calls]).toEqual([[FAILED, OK], [[pi2, OK]]]);
  });

  it('replaces the test before it, whose late results are ignored', async () => {
    const { calls, onSeen, read, readStates, list } = await start();
    (await read()).restart(pi1);
    calls[0]?.args[3]?.(FAILED);
    calls[0]?.resolve(OK);
    expect([await readStates(), onSeen.mock.calls]).toEqual([[{ state: 'running' }, { state: 'running' }], []]);
    expect(list()).toEqual(['pi1 cancelled', 'pi2', 'pi1']);
  });

  it('ends with its host or with the wizard, and starts again for a host that comes back', async () => {
    const { setHosts, list, close } = await start();
    await setHosts(pi2);
    await setHosts(pi2, pi1);
    expect(list()).toEqual(['pi1 cancelled', 'pi2', 'pi1']);
    close();
    await vi.waitFor(() => expect(list()).toEqual(['pi1 cancelled', 'pi2 cancelled', 'pi1 cancelled']));
  });
});

describe('the CA check', () => {
  const LINES: AuthorityProbe['lines'] = [{ state: 'ok', text: 'The CA is valid.', next: [] }];

  async function start(answers: Answers = wizardAt('review', LAB).answers) {
    const { calls, call } = holdCalls<Parameters<AppServices['probeAuthority']>, AuthorityProbe>();
    const services = fakeServices({ pace: 1, cluster: { probeAuthority: call } });
    const prompts = new PromptQueue();
    const hook = await renderHook(useCaCheck, services, prompts, answers);
    (await hook.read()).start();
    return {
      ...{ ...hook, calls },
      change: (more: Answers) => hook.update(services, prompts, { ...answers, ...more }),
      listCancelled: () => calls.map(({ args: [, , signal] }) => signal.aborted),
    };
  }

  it('runs once, and keeps its result until an answer that matters changes', async () => {
    const { calls, read, change, listCancelled } = await start();
    expect(await read()).toMatchObject({ isRunning: true, lines: undefined });
    calls[0]?.resolve({ lines: LINES });
    (await read()).stop();
    (await read()).start();
    expect(await change({ consumers: [] })).toMatchObject({ isRunning: false, lines: LINES });
    expect(await change({ name: 'attic' })).toMatchObject({ isRunning: false, lines: undefined });
    expect(listCancelled()).toEqual([false]);
  });

  it('ignores the result of a check that was stopped', async () => {
    const { calls, read, listCancelled } = await start();
    (await read()).stop();
    calls[0]?.resolve({ lines: LINES });
    expect([await read(), listCancelled()]).toMatchObject([{ isRunning: false, lines: undefined }, [true]]);
  });

  it('is cancelled by the next one, and with the wizard', async () => {
    const { read, close, listCancelled } = await start();
    (await read()).restart();
    expect(listCancelled()).toEqual([true, false]);
    close();
    await vi.waitFor(() => expect(listCancelled()).toEqual([true, true]));
  });

  it('fails without asking the CA while a question is open', async () => {
    const { read, calls } = await start({ name: 'lab' });
    const text = 'A question about the hosts or the CA is still open: go back and answer it.';
    expect([(await read()).lines, calls]).toEqual([[{ state: 'failed', text, next: [] }], []]);
  });
});

it('DNS names are resolved once each, in lower case, after a pause in typing', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { calls, call } = holdCalls<[readonly string[]], ResolvedNames>();
  const services = { resolveNames: call };
  const { update, read } = await renderHook(useResolvedNames, services, []);
  for (const [pauseMs, ...names] of [
    [400],
    [399, 'pi1.ho'],
    [400, 'Pi1.home', 'pi1.HOME'],
    [400, 'pi1.home', 'pi2.home'],
    [400, 'pi2.home'],
  ] as const) {
    await update(services, names);
    vi.advanceTimersByTime(pauseMs);
  }
  expect(calls.map(({ args }) => args)).toEqual([[['pi1.home']], [['pi2.home']]]);
  calls[0]?.resolve({ 'pi1.home': ['10.0.11.1'] });
  calls[1]?.resolve({ 'pi2.home': [] });
  expect(await read()).toEqual({ 'pi1.home': ['10.0.11.1'], 'pi2.home': [] });
});
