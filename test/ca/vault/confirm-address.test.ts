import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { confirmAddress } from '../../../src/ca/vault/confirm-address.ts';
import { createFolder } from '../../create-folder.ts';
import { caExtensions, makeCertificate, NOW } from '../../pki/certificates.ts';

const root = createFolder();
let count = 0;
const [first, second] = await Promise.all(
  ['first', 'second'].map(async (name) => {
    const path = join(root, `${name}.pem`);
    writeFileSync(path, (await makeCertificate({ name, extensions: caExtensions() })).pem);
    return path;
  }),
);

/** @returns whether the user was asked, for each address and file of CAs in turn */
async function ask(
  wanted: [address: string, caFile?: string][],
  { environment = {}, accepts = true }: { environment?: Record<string, string | undefined>; accepts?: boolean } = {},
) {
  count += 1;
  const folder = join(root, `${count}`);
  const results: boolean[] = [];
  for (const [origin, caFile] of wanted) {
    let isAsked = false;
    const sendCredentials = async () => {
      isAsked = true;
      return accepts;
    };
    const options = { origin, caFile, what: 'a token', folder, environment, interaction: { sendCredentials } };
    await confirmAddress({ ...options, now: () => NOW });
    results.push(isAsked);
  }
  return results;
}
const [HOME, OTHER] = ['https://vault.home:8200', 'https://other.home:8200'];

it('an address is confirmed once, and again when it or its CA changes', async () => {
  expect(await ask([[HOME], [HOME], [OTHER], [OTHER, first], [OTHER, first], [OTHER, second], [OTHER]])).toEqual([
    ...[true, false, true],
    ...[true, false, true, true],
  ]);
});

it('the environment confirms an address, with a CA only if it names the same one', async () => {
  const named = { VAULT_ADDR: `${HOME}/`, VAULT_CACERT: first };
  expect(await ask([[HOME], [HOME, first]], { environment: named })).toEqual([false, false]);
  expect(await ask([[HOME, second]], { environment: named })).toEqual([true]);
  expect(await ask([[HOME, first]], { environment: { VAULT_ADDR: HOME, VAULT_CACERT: '' } })).toEqual([true]);
  expect(await ask([[OTHER]], { environment: named })).toEqual([true]);
  expect(await ask([[HOME]], { environment: { VAULT_ADDR: 'no URL' } })).toEqual([true]);
});

it('nothing is sent to an address that was declined', async () => {
  await expect(ask([[HOME]], { accepts: false })).rejects.toMatchObject({ kind: 'not-confirmed' });
});

it.each([
  [undefined, `VAULT_ADDR=${HOME}`],
  [first, `VAULT_ADDR=${HOME} VAULT_CACERT=${first}`],
])('the question and the error after a "no" name the address and its CAs (%#)', async (caFile, variables) => {
  const sendCredentials = vi.fn(async () => false);
  const options = { origin: HOME, caFile, what: 'a token', folder: root, environment: {}, now: () => NOW };
  await expect(confirmAddress({ ...options, interaction: { sendCredentials } })).rejects.toMatchObject({
    message: `Nothing was sent to ${HOME}: you declined.`,
    next: [expect.any(String), `If it is, confirm it, or set it in the environment: ${variables}`],
  });
  expect(sendCredentials.mock.calls).toEqual([[{ address: HOME, what: 'a token', caFile }]]);
});

it('only the user may read and change what was confirmed', async () => {
  await ask([[HOME]]);
  expect(statSync(join(root, `${count}`, 'vault.json')).mode & 0o777).toBe(0o600);
});
