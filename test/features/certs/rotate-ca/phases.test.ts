/** Which phase of a change of CAs comes next, and what must be written before it counts as begun. */
import { expect, it } from 'vitest';
import { beginPhase, getNextStep } from '../../../../src/features/certs/rotate-ca/phases.ts';

it.each([
  ['trust', undefined, 'removal', true],
  ['trust', true, 'removal', true],
  ['certificates', undefined, 'removal', true],
  ['certificates', true, 'removal', undefined],
  ['removal', undefined, 'removal', undefined],
])('a key stolen in the phase %s, verified: %s, leads to %s, at once: %s', (phase, verified, next, atOnce) => {
  const { rotation } = getNextStep({ phase, verified } as never, 0, true);
  expect([rotation.phase, rotation.atOnce]).toEqual([next, atOnce]);
});

it.each(['deleteProbe', 'saveProbe'])('a phase is not recorded if %s fails', async (failing) => {
  const saved: unknown[] = [];
  const done = async () => undefined;
  const state = {
    cas: { stored: done, encryptOldKeys: done, saveRotation: async (rotation: unknown) => saved.push(rotation) },
    clients: { deleteProbe: done, saveProbe: done, [failing]: () => Promise.reject(new Error('ENOSPC')) },
  };
  const step = { rotation: { phase: 'trust' }, client: {} };
  await expect(beginPhase({ state } as never, step as never)).rejects.toThrow('ENOSPC');
  expect(saved).toEqual([]);
});
