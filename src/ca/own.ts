/** Creates and opens the cluster's own self-signed CAs, whose keys are in the state folder. */

import { asWizardError, getErrorCode, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { nameProgram } from '../base/program-name.ts';
import { createSkippedPassphraseError } from '../base/secrets/skipped-passphrase.ts';
import type { CaMaterials } from '../pki/ca.ts';
import type { Anchor, CertificateAuthority } from '../pki/types.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from '../state/cluster.ts';
import { type CaSource, createFacts } from './types.ts';

/** Prompts for the passphrase of a CA key; undefined without a terminal. */
export type AskPassphrase = (question: { retry: boolean; prompt: string }) => Promise<string | undefined>;

export interface OwnSourceOptions {
  profile: Profile;
  state: ClusterState;
  ask: AskPassphrase;
  /** Epoch milliseconds. */
  now(): number;
}

export function createOwnSource({ profile, state, ask, now }: OwnSourceOptions): CaSource {
  return {
    inspect: async () => createFacts(t`${profile.name}’s own CA`),
    mint: async (_anchor, { commonName, validityDays }): Promise<CaMaterials> => {
      const { createCa } = await import('../pki/ca.ts');
      const { keyAlgorithm } = profile.certificates;
      return createCa({ commonName, keyAlgorithm, validityDays, now: now() });
    },
    open: () => openOwnCa(profile, state, now, ask),
    close: async () => {},
  };
}

/** The `step` field of every error about a passphrase that is missing or was rejected. */
export const UNLOCK_STEP = 'ca-passphrase';

/**
 * The command that replaces a CA whose passphrase is lost.
 * @param isRotating a rotation is unfinished. `--lost` would continue it with the locked CA, whereas `--stolen` starts
 * over
 */
export const adviseOnLostPassphrase = (cluster: string, isRotating: boolean): string[] => [
  t`If the passphrase is lost, switch to a new CA. All members restart together, and every client needs new files:`,
  nameProgram(`etcd-wizard certs rotate-ca ${cluster} ${isRotating ? '--stolen' : '--lost'}`),
];

/** @throws WizardError `state` when the key is missing or unusable, `pki` after three wrong passphrases */
export async function openOwnCa(
  profile: Profile,
  state: ClusterState,
  now: () => number,
  ask: AskPassphrase,
): Promise<CertificateAuthority> {
  const { decryptKey, isEncryptedKey } = await import('../pki/private-key.ts');
  const { openCa } = await import('../pki/ca.ts');
  const { createAuthority } = await import('../pki/signing-authority.ts');
  const { ca: savedCas, rotation } = await state.read();
  let passphrase: string | undefined;
  const unlock = async (keyPem: string): Promise<string> => {
    if (!isEncryptedKey(keyPem)) return keyPem;
    for (let tries = 0; ; tries += 1) {
      passphrase ??= await ask({ retry: tries > 0, prompt: t`Passphrase for ${profile.name}’s CA key` });
      if (passphrase === undefined) throw createSkippedPassphraseError();
      try {
        return decryptKey(keyPem, passphrase);
      } catch (cause) {
        passphrase = undefined;
        const isKeyDamaged = getErrorCode(cause) === 'bad-input';
        const isThirdTry = tries === 2;
        if (isKeyDamaged || isThirdTry) throw cause;
      }
    }
  };
  const open = async (anchor: Anchor) => {
    const { certificatePem, chainPem } = savedCas[anchor] ?? {};
    let keyPem = await state.cas.key(anchor);
    if (certificatePem === undefined || keyPem === undefined) {
      throw new WizardError('state', t`The CA key for ${profile.name} is not on this computer.`, {
        why: t`It should be in ${state.folder}.`,
        next: [t`Copy that folder from the computer that created the cluster, then run the same command again.`],
      });
    }
    const path = (await state.cas.keyPath(anchor)) ?? state.folder;
    try {
      keyPem = await unlock(keyPem);
    } catch (thrown) {
      const error = asWizardError(thrown);
      if (error.code === 'bad-input') throw createKeyError(profile, path, error);
      if (error.code === 'interrupted') throw thrown;
      const advice = adviseOnLostPassphrase(profile.name, rotation !== undefined);
      throw error.extend({ step: UNLOCK_STEP, next: [...error.next, ...advice] });
    }
    try {
      return openCa({ certificatePem, keyPem, chainPem });
    } catch (thrown) {
      throw createKeyError(profile, path, asWizardError(thrown));
    }
  };
  const client = await open('client');
  const peer = profile.ca.peers === 'same' ? client : await open('peer');
  return createAuthority({ client, peer }, now);
}

const createKeyError = (profile: Profile, path: string, cause: WizardError): WizardError =>
  new WizardError('state', t`Cannot use the CA key for ${profile.name}: ${path}`, {
    why: [cause.message, cause.why].filter(Boolean).join(' '),
    next: [t`Restore this file from a backup, or copy it from another computer that has this cluster’s folder.`],
    cause,
  });
