/**
 * Reads from a host the secrets for its off-site copies of snapshots. The copies cannot be decrypted without their
 * password.
 */

import { posix } from 'node:path';
import { t } from '../base/language.ts';
import { registerSecret } from '../base/secrets/known.ts';
import { COPIES, COPY_SECRETS, type CopySecrets } from '../etcd/host-timers.ts';
import type { Transport } from './transport.ts';

/**
 * The valid content of each file. Root uses these files on every host, so content from another host or from an import
 * is checked first.
 */
export const COPY_SECRET_FORMS: Record<keyof CopySecrets, RegExp> = {
  password: /^[^\0\n]{1,4096}\n?$/,
  'ssh-key': /^-----BEGIN OPENSSH PRIVATE KEY-----\n[A-Za-z0-9+/=\n]{1,8000}-----END OPENSSH PRIVATE KEY-----\n$/,
  known_hosts: /^(?:[\w.:,[\]-]{1,300} [\w@.-]{1,60} [A-Za-z0-9+/=]{1,3000}\n){1,20}$/,
  s3: /^[\x21-\x7e]{1,300}\n[\x21-\x7e]{1,300}\n$/,
};

/** A damaged file counts as missing. @returns undefined if the host does not have the password */
export async function readCopySecrets(
  transport: Pick<Transport, 'exec'>,
  { signal }: { signal: AbortSignal },
): Promise<CopySecrets | undefined> {
  const secrets: CopySecrets = {};
  for (const name of COPY_SECRETS) {
    const { code, stdout } = await transport.exec('cat -- "$1" 2>/dev/null', {
      args: [posix.join(COPIES.folder, name)],
      privileged: true,
      signal,
      label: t`read the password for off-site copies`,
    });
    if (code !== 0) continue;
    const text = stdout.toString();
    // Hides the secret in all later output. The `s3` file has the access key ID on its first line, and the secret on its second.
    registerSecret(name === 's3' ? text.split('\n')[1] : text);
    if (COPY_SECRET_FORMS[name].test(text)) secrets[name] = text;
  }
  return secrets.password === undefined ? undefined : secrets;
}
