/** Which refusals of Vault pass by themselves. */
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/ca/vault/client.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';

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
