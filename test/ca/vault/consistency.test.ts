/** Which refusals of Vault pass by themselves. */
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/ca/vault/client.ts';
import { Consistency, findNewCa, findTemporaryError } from '../../../src/ca/vault/consistency.ts';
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

it('a CA that is too new to sign is waited for longer than certificates are backdated', () => {
  const found = findNewCa(answer(400, 'other', "cannot sign: notBefore before signer's notBefore"));
  expect(found?.reason).toBe('signs nothing yet, because its CA is new');
  expect(sum(found?.pauses)).toBeGreaterThan(30_000);
  expect(findNewCa(answer(400, 'other'))).toBeUndefined();
});

describe('a mount that this client has made', () => {
  const consistency = new Consistency();
  const post = (path: string, status = 204) => consistency.learn({ method: 'POST', path }, answer(status));
  post('sys/mounts/pki');
  post('sys/auth/userpass');
  post('sys/mounts/old/tune');
  post('sys/mounts/refused', 400);
  consistency.learn({ method: 'GET', path: 'sys/mounts/read' }, answer(200));

  it.each([
    ['pki/roles/pi1', answer(403, 'permission denied'), true],
    ['pki/roles/pi1', answer(404, 'no handler for route "pki/"'), true],
    ['auth/userpass/users/a', answer(403), true],
    ['pki/roles/pi1', answer(404), false],
    ['pki/roles/pi1', answer(500, 'no handler for route'), false],
    ['pki2/roles/pi1', answer(403), false],
    ['old/roles/pi1', answer(403), false],
    ['refused/roles/pi1', answer(403), false],
    ['read/roles/pi1', answer(403), false],
  ])('may be unknown to another node at first: %s %o: %s', (path, response, isLag) => {
    expect(consistency.findLag(path, response)?.reason).toBe(
      isLag ? `does not know ${path} on all nodes yet` : undefined,
    );
  });
});

it('a client names the last state that it knows, unless the request failed', () => {
  const consistency = new Consistency();
  expect(consistency.headers).toEqual({});
  const learn = (status: number, index?: string) =>
    consistency.learn({ method: 'GET', path: 'x' }, { ...answer(status), ...(index && { index }) });
  learn(200, 'first');
  learn(500, 'second');
  learn(200);
  expect(consistency.headers).toEqual({ 'x-vault-index': 'first' });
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
