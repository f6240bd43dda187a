/**
 * Has the user confirm where Vault credentials are sent. A profile may come from someone else, so its address counts
 * only if the user confirmed it or set it in the environment. The same applies to the profile's CA file, which could
 * make an attacker's server look trusted.
 */

import { join } from 'node:path';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import { sha256 } from '../../base/sha256.ts';
import type { Interaction } from '../../plan/interaction.ts';
import { formatVaultVariables } from '../../plan/vault-environment.ts';
import { readJson, writeJson } from '../../state/files.ts';
import { VaultError } from './errors.ts';
import { readTrustedCas } from './trusted-cas.ts';

export interface ConfirmOptions {
  origin: string;
  /** `ca.vault.caFile`; absent: the CAs of this machine. */
  caFile?: string | undefined;
  /** The credentials to send: "your token for Vault". */
  what: string;
  /** The cluster’s state folder. */
  folder: string;
  /** With `VAULT_ADDR` and `VAULT_CACERT`. */
  environment: Readonly<Record<string, string | undefined>>;
  interaction: Pick<Interaction, 'sendCredentials'>;
  /** Epoch milliseconds. */
  now(): number;
}

interface Confirmation {
  origin: string;
  /** SHA-256 of the CAs in `ca.vault.caFile`. */
  ca?: string;
}
const isConfirmation = (value: unknown): value is Confirmation =>
  isObject(value) && typeof value.origin === 'string' && (value.ca === undefined || typeof value.ca === 'string');

/**
 * Resolves when credentials may be sent: `VAULT_ADDR` (and `VAULT_CACERT`, where the profile names a CA file) match, or the user
 * confirmed address and CAs, now or earlier for this profile.
 * @throws VaultError `not-confirmed`, `ca-file`; WizardError `no-terminal`
 */
export async function confirmAddress(options: ConfirmOptions): Promise<void> {
  const { origin, caFile, what, folder, environment, interaction, now } = options;
  const hashCas = async (file: string) => sha256((await readTrustedCas(file, now())).join('\n'));
  const caHash = caFile === undefined ? undefined : await hashCas(caFile);
  if (URL.parse(environment.VAULT_ADDR ?? '')?.origin === origin) {
    // VAULT_ADDR confirms the address. If the profile names a CA file, VAULT_CACERT must have the same CAs.
    if (caHash === undefined) return;
    const environmentCaFile = environment.VAULT_CACERT;
    if (environmentCaFile && (await hashCas(environmentCaFile)) === caHash) return;
  }
  const path = join(folder, 'vault.json');
  const earlierConfirmation = await readJson(path, isConfirmation);
  if (earlierConfirmation?.origin === origin && earlierConfirmation.ca === caHash) return;
  if (!(await interaction.sendCredentials({ address: origin, what, ...(caFile !== undefined && { caFile }) })))
    throw new VaultError('not-confirmed', t`Nothing was sent to ${origin}: you declined.`, {
      why: t`Vault cannot sign without credentials.`,
      next: [
        t`If that is not your Vault, correct ca.vault.address in the profile.`,
        t`If it is, confirm it, or set it in the environment: ${formatVaultVariables(origin, caFile)}`,
      ],
    });
  await writeJson(path, { origin, ...(caHash !== undefined && { ca: caHash }) } satisfies Confirmation);
}
