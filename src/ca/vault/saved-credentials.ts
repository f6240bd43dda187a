/**
 * The secrets of the Vault logins that the wizard created. They are saved in the cluster's state folder on this
 * computer.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readCredentialsFile } from './credentials-file.ts';
import { getVariable } from './identity.ts';
import type { VaultSecrets } from './secrets.ts';

export const getSavedCredentialsPath = (folder: string): string => join(folder, 'vault-credentials.env');

/** Credentials from the environment or a flag take precedence. @throws WizardError `bad-input` for an unusable file */
export async function addSavedCredentials(folder: string, given?: VaultSecrets): Promise<VaultSecrets | undefined> {
  const path = getSavedCredentialsPath(folder);
  // If the user supplies one secret for all hosts, the file is ignored: its secrets for single hosts would take
  // precedence.
  const hasSharedSecret = [getVariable('approle'), getVariable('userpass')].some((name) => given?.byVariable[name]);
  if (hasSharedSecret || !existsSync(path)) return given;
  const { byVariable } = await readCredentialsFile(path);
  const saved = Object.keys(byVariable).filter((name) => given?.byVariable[name] === undefined);
  return { ...given, saved, byVariable: { ...byVariable, ...given?.byVariable } };
}
