/** What a person is asked while many hosts wait: once, in turn, and never is one host's password tried on another unasked. */
import { describe, expect, it } from 'vitest';
import { AcceptedSecrets, PromptQueue } from '../../src/hosts/prompter.ts';
import type { ConnectQuestions } from '../../src/hosts/transport.ts';

interface Asked {
  prompt: string;
  retry: boolean;
  mayBeEmpty?: boolean;
}

function prompterWith(
  answers: (string | undefined)[],
  accepted?: AcceptedSecrets,
): { prompter: PromptQueue; asked: Asked[] } {
  const asked: Asked[] = [];
  const questions: ConnectQuestions = {
    acceptHostKey: () => Promise.resolve(false),
    secret: ({ prompt, retry, mayBeEmpty }) => {
      asked.push({ prompt, retry, ...(mayBeEmpty !== undefined && { mayBeEmpty }) });
      return Promise.resolve(answers.shift());
    },
  };
  return { prompter: new PromptQueue(questions, undefined, accepted), asked };
}

const of = (host: string) => ({
  id: `sudo-password:pat@${host}`,
  kind: 'sudo-password' as const,
  prompt: `sudo password for pat on ${host}`,
});

describe('a prompt for a sudo password', () => {
  it('offers to reuse the password that worked for the same user on another host', async () => {
    const { prompter, asked } = prompterWith(['right', '']);
    expect(await prompter.secret(of('pi1'), undefined, 'pat')).toBe('right');
    prompter.rememberAccepted(of('pi1').id, 'pat', 'pi1', 'right');
    expect(await prompter.secret(of('pi2'), undefined, 'pat')).toBe('right');
    expect(asked).toEqual([
      { prompt: 'sudo password for pat on pi1', retry: false },
      { prompt: 'sudo password for pat on pi2 (Enter: same as pi1)', retry: false, mayBeEmpty: true },
    ]);
  });

  it('offers no password that was not accepted yet, is another user’s, or was refused by the host', async () => {
    const { prompter, asked } = prompterWith(['right', 'other', 'third', '', 'fourth']);
    await prompter.secret(of('pi1'), undefined, 'pat');
    await prompter.secret(of('pi2'), undefined, 'pat');
    prompter.rememberAccepted(of('pi1').id, 'pat', 'pi1', 'right');
    await prompter.secret({ ...of('pi3'), id: 'sudo-password:ann@pi3' }, undefined, 'ann');
    expect(await prompter.secret(of('pi4'), undefined, 'pat')).toBe('right');
    expect(await prompter.secret(of('pi4'), 'right', 'pat')).toBe('fourth');
    expect(asked.map(({ mayBeEmpty }) => mayBeEmpty ?? false)).toEqual([false, false, false, true, false]);
  });

  it('returns no password for an empty answer without an offer', async () => {
    const { prompter } = prompterWith(['']);
    expect(await prompter.secret(of('pi1'), undefined, 'pat')).toBeUndefined();
  });
});

it('a code for one login is asked for each time', async () => {
  const { prompter, asked } = prompterWith(['1', '2']);
  expect([await prompter.oneTimeSecret(of('pi1'), false), await prompter.oneTimeSecret(of('pi1'), true)]).toEqual([
    '1',
    '2',
  ]);
  expect(asked.map(({ retry }) => retry)).toEqual([false, true]);
});

it('a secret is typed once, and no more after a prompt without an answer or with the same wrong one', async () => {
  const { prompter, asked } = prompterWith(['typo', 'typo', 'typo', undefined]);
  expect([await prompter.secret(of('pi1')), await prompter.secret(of('pi1'))]).toEqual(['typo', 'typo']);
  expect(await prompter.secret(of('pi1'), 'typo')).toBeUndefined();
  expect(await prompter.secret(of('pi1'), 'typo')).toBeUndefined();
  expect(asked.map(({ retry }) => retry)).toEqual([false, true]);
  const again = prompterWith(['typo', 'typo']);
  await again.prompter.secret(of('pi1'));
  expect(await again.prompter.secret(of('pi1'), 'typo', undefined, true), 'refused with another answer').toBe('typo');
});

it('no prompt opens after an interruption', async () => {
  const controller = new AbortController();
  const questions = { acceptHostKey: async () => true, secret: async () => 'x' };
  const prompter = new PromptQueue(questions, controller.signal);
  expect(await prompter.secret(of('pi1'))).toBe('x');
  controller.abort();
  await expect(prompter.secret(of('pi2'))).rejects.toMatchObject({ code: 'interrupted' });
});

it('an accepted secret is typed once for all connections, and again after the host refuses it', async () => {
  const accepted = new AcceptedSecrets();
  const first = prompterWith(['typo', 'right'], accepted);
  await first.prompter.secret(of('pi1'));
  await first.prompter.secret(of('pi1'), 'typo');
  expect(accepted.secrets.size).toBe(0);
  first.prompter.rememberAccepted(of('pi1').id, 'pat', 'pi1', 'right');
  const later = prompterWith(['changed'], accepted);
  expect(await later.prompter.secret(of('pi1'))).toBe('right');
  expect(later.asked).toEqual([]);
  expect(await later.prompter.secret(of('pi1'), 'right')).toBe('changed');
});

it('searchInTurn runs one search per user at a time, also after a failure, and users in parallel', async () => {
  const { prompter } = prompterWith([]);
  const order: string[] = [];
  let open: () => void = () => undefined;
  const first = prompter.searchInTurn('pat', async () => {
    await new Promise<void>((resolve) => {
      open = resolve;
    });
    order.push('first');
    throw new Error('refused');
  });
  const second = prompter.searchInTurn('pat', async () => void order.push('second'));
  await prompter.searchInTurn('ann', async () => void order.push('ann'));
  open();
  await expect(first).rejects.toThrow('refused');
  await second;
  expect(order).toEqual(['ann', 'first', 'second']);
});

describe('a prompt for a host key', () => {
  it.each([
    ['one at a time', {}, 1],
    ['together where one page shows them all', { groupsHostKeys: true as const }, 3],
  ])('asks %s', async (_how, more, expected) => {
    let open = 0;
    const acceptHostKey = () => new Promise<boolean>(() => open++);
    const prompter = new PromptQueue({ ...more, acceptHostKey, secret: async () => undefined });
    for (const host of ['pi1', 'pi2', 'pi3'])
      void prompter.acceptHostKey({ host, address: host, type: 'ssh-ed25519', fingerprint: `SHA256:${host}` });
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(open).toBe(expected);
  });
});
