/** Parses credentials files as written by `vault prepare`: `ETCD_WIZARD_VAULT_PI1_SECRET_ID=…`, one a line. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { registerSecret } from '../../base/secrets/known.ts';
import { readPrivateFile } from '../../state/secret-file.ts';
import { VAULT_VARIABLE, type VaultSecrets } from './secrets.ts';

/** @throws WizardError `bad-input` for a missing file, one that others may read, and an invalid line */
export async function readCredentialsFile(path: string): Promise<VaultSecrets> {
  return parseCredentials(await readPrivateFile(path), path);
}

/** Errors give the number of a line, never its text. @throws WizardError `bad-input` */
export function parseCredentials(text: string, path: string): VaultSecrets {
  const byVariable: Record<string, string> = {};
  let token: string | undefined;
  text.split(/\r?\n/).forEach((line, index) => {
    if (/^\s*(#|$)/.test(line)) return;
    const [, name, value = ''] = /^\s*(?:export\s+)?([A-Z0-9_]+)=(.*?)\s*$/.exec(line) ?? [];
    const unquoted = value.replace(/^(["'])(.*)\1$/, '$2');
    if (name === undefined || unquoted === '' || (name !== 'VAULT_TOKEN' && !VAULT_VARIABLE.test(name)))
      throw new WizardError('bad-input', t`Line ${index + 1} of ${path} is not a Vault credential.`, {
        why: t`Each line must set a variable: VAULT_TOKEN=…, ETCD_WIZARD_VAULT_<HOST>_TOKEN=…, …_SECRET_ID=…, …_PASSWORD=….`,
        next: [t`Correct the line, or comment it out with #.`],
      });
    registerSecret(unquoted);
    if (name === 'VAULT_TOKEN') token = unquoted;
    else byVariable[name] = unquoted;
  });
  return { ...(token !== undefined && { token }), byVariable };
}
