import { expect, test } from 'vitest';
import { createOwnSource } from '../../../src/ca/own.ts';
import { mintAuthorities } from '../../../src/engine/apply/authority.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { isEncryptedKey } from '../../../src/pki/private-key.ts';
import type { Anchor } from '../../../src/pki/types.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { createFolderPerTest, folder } from '../../hosts/shells.ts';

createFolderPerTest();

function startRuns() {
  const profile = profileOf({ ca: { source: 'self-signed', peers: 'separate' } });
  const state = new ClusterState(folder, profile.name);
  const source = createOwnSource({ profile, state, ask: async () => undefined, now: Date.now });
  const touched = new Set<string>();
  const mint = (anchors: Anchor[], newCaPassphrase?: string) =>
    mintAuthorities(
      {
        profile,
        profileArg: profile.name,
        state,
        source,
        newCaPassphrase,
        touched,
      } as Partial<ApplyContext> as ApplyContext,
      { id: 'mint-ca', host: 'controller', kind: 'mint-ca', title: '', why: '', commands: [], anchors },
    );
  const isEncrypted = async (anchor: Anchor) => isEncryptedKey((await state.cas.key(anchor)) ?? '');
  return { mint, isEncrypted, state, touched };
}

test('refuses a second CA without a passphrase if the key of the first one has one, and goes on with one', async () => {
  const { mint, isEncrypted } = startRuns();
  await mint(['client'], 'correct horse');
  await expect(mint(['peer'])).rejects.toMatchObject({
    next: ['To continue with a passphrase:', 'etcd-wizard replay homelab --encrypt-ca'],
  });
  await mint(['peer'], 'correct horse');
  expect([await isEncrypted('client'), await isEncrypted('peer')]).toEqual([true, true]);
});

test('stores keys as they are if no passphrase was given', async () => {
  const { mint, isEncrypted } = startRuns();
  await mint(['client']);
  await mint(['peer']);
  expect([await isEncrypted('client'), await isEncrypted('peer')]).toEqual([false, false]);
});
