import { expect, it } from 'vitest';
import { Slots } from '../../src/hosts/slots.ts';

it('one slot stays however far they are narrowed, and none is taken after an interruption', async () => {
  const slots = new Slots(8);
  slots.narrow(0);
  await expect(slots.enter(AbortSignal.abort('stop'))).rejects.toBe('stop');
  await Promise.race([slots.enter(), slots.enter()]);
  expect(slots.taken).toBe(1);
});
