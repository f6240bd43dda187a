/**
 * After a stolen SSH key was removed, this computer may be left with only a password. This lists the commands that give it a new
 * key.
 */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { quote } from '../../../base/quote.ts';
import { readUtf8 } from '../../../base/regular-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { formatKeyCopy, formatPasswordId } from '../../../hosts/auth.ts';
import { resolveTarget, type SshTarget } from '../../../hosts/ssh-target.ts';
import type { ProfileHost } from '../../../profile/schema.ts';

/** The type for ssh-keygen, by the name of the key file. Any other name gets ed25519. */
const KEY_TYPES: Readonly<Record<string, string>> = { id_ecdsa: 'ecdsa', id_rsa: 'rsa' };

/**
 * @param stolen the stolen public key, in base64
 * @returns nothing if this computer has another key for all of these hosts
 */
export async function adviseOnNewKey(io: CommandIo, hosts: readonly ProfileHost[], stolen: string): Promise<string[]> {
  const passwordHosts: string[] = [];
  const keygenCommands: string[] = [];
  const copyCommands: string[] = [];
  for (const { name, address, ssh } of hosts) {
    const target = await resolveTarget(name, address, ssh, io);
    // A login tries a password only after all keys have failed. So if no password was used for this host, a key still works.
    if (!io.secrets.accepted?.secrets.has(formatPasswordId(target))) continue;
    const { path, isNew } = await chooseKeyFile(target, stolen);
    passwordHosts.push(name);
    if (isNew) keygenCommands.push(`ssh-keygen -t ${KEY_TYPES[basename(path)] ?? 'ed25519'} -f ${quote(path)}`);
    copyCommands.push(formatKeyCopy(path, target.port, `${target.user}@${ssh.host ?? address}`, ssh.jump));
  }
  if (passwordHosts.length === 0) return [];
  return [
    t`This computer now logs in to ${formatList(passwordHosts)} only with a password, which a timer cannot type. Add a new key:`,
    ...[...uniq(keygenCommands), ...copyCommands].map((command) => `  ${command}`),
  ];
}

/**
 * Chooses one of the key files that a login tries: the first that does not exist or has another key. Overwriting the
 * stolen key is the
 * last resort, because other machines may still require it.
 */
async function chooseKeyFile({ identityFiles }: SshTarget, stolen: string): Promise<{ path: string; isNew: boolean }> {
  const paths = identityFiles.map(({ path }) => path);
  for (const path of paths) {
    if (!existsSync(path)) return { path, isNew: true };
    const publicKey = await readUtf8(`${path}.pub`, MAX_BYTES.pem).catch(() => undefined);
    if (publicKey !== undefined && !publicKey.includes(stolen)) return { path, isNew: false };
  }
  return { path: paths[0] ?? '', isNew: true };
}
