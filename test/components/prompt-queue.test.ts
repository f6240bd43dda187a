/** The order of prompts, their answers, and what a password's consent covers. */
import { expect, it, vi } from 'vitest';
import { type Prompt, PromptQueue } from '../../components/prompt-queue.ts';
import { hideSecrets } from '../../src/base/secrets/hide.ts';

const key = (host: string) => ({ host, address: '10.0.11.1', type: 'ssh-ed25519', fingerprint: 'SHA256:abc' });
const PASSWORD = { id: 'pi1', kind: 'ssh-password', prompt: 'Password', retry: false } as const;

function getShown<Kind extends Prompt['kind']>(queue: PromptQueue, kind: Kind) {
  expect(queue.current()?.kind).toBe(kind);
  return queue.current() as Extract<Prompt, { kind: Kind }>;
}

it('shows one prompt at a time, and the keys of all waiting hosts together in the order of their numbers', async () => {
  const queue = new PromptQueue();
  const { interaction } = queue;
  const answers = Promise.all([
    interaction.typeName('lab', 'Its data is replaced.'),
    interaction.acceptHostKey(key('pi10')),
    interaction.secret(PASSWORD),
    interaction.acceptHostKey(key('pi2')),
  ]);
  getShown(queue, 'name').answer(false);
  const keys = getShown(queue, 'host-key');
  expect(keys.keys).toEqual([key('pi2'), key('pi10')]);
  keys.answer(true);
  getShown(queue, 'secret').answer(undefined);
  expect([await answers, queue.current()]).toEqual([[false, true, undefined, true], undefined]);
});

it('reports each change once, until the listener leaves', async () => {
  const queue = new PromptQueue();
  const listener = vi.fn();
  const unsubscribe = queue.subscribe(listener);
  const answered = queue.interaction.typeName('lab', '');
  const prompt = getShown(queue, 'name');
  prompt.answer(true);
  prompt.answer(false);
  unsubscribe();
  void queue.interaction.typeName('lab', '');
  expect([await answered, listener.mock.calls.length]).toEqual([true, 2]);
});

it('declines the prompts of a signal, also later ones, and leaves the others open', async () => {
  const queue = new PromptQueue();
  const stop = new AbortController();
  const asks: unknown[] = [];
  const interaction = queue.createInteraction(stop.signal, (kind) => asks.push(kind));
  const before = interaction.secret(PASSWORD);
  const other = queue.interaction.typeName('lab', '');
  stop.abort();
  expect([await before, await interaction.acceptHostKey(key('pi1'))]).toEqual([undefined, false]);
  expect([asks, queue.current()?.kind]).toEqual([['secret', undefined, 'host-key', undefined], 'name']);
  queue.declineAll();
  expect(await other).toBe(false);
});

it.each([
  ['zq5-zq5', { isForAll: true }, { isForAll: true, usesKey: true }],
  ['zq5-zq5', undefined, { isForAll: false, usesKey: true }],
  [undefined, { isForAll: true }, { isForAll: false, usesKey: true }],
])('after the password %s with %j the consent is %j', async (typed, given, expected) => {
  const queue = new PromptQueue();
  queue.consent = { isForAll: false, usesKey: true };
  const answered = queue.interaction.secret(PASSWORD);
  getShown(queue, 'secret').answer(typed, given);
  expect([await answered, queue.consent]).toEqual([typed, expected]);
});

it.each([
  [true, true, ''],
  [true, false, undefined],
  [false, true, undefined],
])(
  'with consent for all: %s, a password that may be empty: %s, is answered %j',
  async (isForAll, mayBeEmpty, typed) => {
    const queue = new PromptQueue();
    queue.consent = { isForAll };
    const answered = queue.interaction.secret({ ...PASSWORD, ...(mayBeEmpty && { mayBeEmpty: true as const }) });
    queue.declineAll();
    expect(await answered).toBe(typed);
  },
);

it('a typed secret is hidden in later output', async () => {
  const queue = new PromptQueue();
  const answered = queue.interaction.secret(PASSWORD);
  getShown(queue, 'secret').answer('zq3-zq3-zq3');
  await answered;
  expect(hideSecrets('said zq3-zq3-zq3')).not.toContain('zq3');
});
