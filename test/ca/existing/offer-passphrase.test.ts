/** Whether the user is offered a passphrase for the key of an intermediate CA. */
import { expect, it } from 'vitest';
import { offerPassphrase } from '../../../src/ca/existing/offer-passphrase.ts';
import { CAUTIOUS } from '../../commands/app/fake-io.ts';
import { profileOf } from '../../etcd/fixtures.ts';

const TYPED = 'several other words here';

it.each([
  ['takes the typed passphrase', undefined, TYPED],
  ['is not made if a flag gives a passphrase', 'from a file', undefined],
])('the offer %s', async (_title, caPassphrase, expected) => {
  const interaction = { ...CAUTIOUS, readsPlans: true as const, secret: async () => TYPED };
  const { signal } = new AbortController();
  expect(await offerPassphrase({ profile: profileOf(), interaction, caPassphrase, signal })).toBe(expected);
});
