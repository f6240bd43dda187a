/** Which refusals of Vault pass by themselves. */
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/ca/vault/client.ts';
import { findTemporaryError } from '../../../src/ca/vault/consistency.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';

const answer = (status: number, ...errors: string[]) => ({ status, errors, data: {}, body: {} });
const sum = (numbers: readonly number[] = []) => numbers.reduce((total, each) => total + each, 0);

it.each([
  [429, '', 'limits requests', 5000, 5000],
  [412, '', 'does not know the last change on all nodes yet', 25_000, 45_000],
  [503, 'too many requests', 'is overloaded (too many requests)', 25_000, 45_000],
  [503, 'Vault is sealed', undefined, 0, 0],
  [500, 'disk full', undefined, 0, 0],
  [403, 'permission denied', undefined, 0, 0],
])('after %d %s a request is repeated because Vault %s', (status, error, reason, least, most) => {
  const found = findTemporaryError(answer(status, ...(error ? [error] : [])));
  expect(found?.reason).toBe(reason);
  expect(sum(found?.pauses)).toBeGreaterThanOrEqual(least);
  expect(sum(found?.pauses)).toBeLessThanOrEqual(most);
});

describe('a request to Vault', () => {
  const vault = servePreparedVault();
  const controller = new AbortController();
  const request = () => {
    const settings = { address: vault.address, plainHttp: true };
    const client = new VaultClient(settings, { signal: controller.signal, now: Date.now });
    return client.request({ method: 'GET', path: 'slow', purpose: 'wait' }).finally(() => client.close());
  };

  it('ends with an interruption, also before it is sent', async () => {
    let arrive: () => void = () => undefined;
    const arrived = new Promise<void>((resolve) => {
      arrive = resolve;
    });
    vault.reset({
      slow: () => {
        arrive();
        return new Promise(() => undefined);
      },
    });
    const running = request();
    const ended = expect(running).rejects.toMatchObject({ code: 'interrupted' });
    await arrived;
    controller.abort();
    await ended;
    await expect(request()).rejects.toMatchObject({ code: 'interrupted' });
  });
});
