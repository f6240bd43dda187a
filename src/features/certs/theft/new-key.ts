/** How to log in with a key again after the stolen one is gone. */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { unique } from '../../../base/unique.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { formatKeyCopy, formatPasswordId } from '../../../hosts/auth.ts';
import { resolveTarget, type SshTarget } from '../../../hosts/ssh-target.ts';
import type { ProfileHost } from '../../../profile/schema.ts';

const KEY_TYPES: Readonly<Record<string, string>> = { id_ecdsa: 'ecdsa', id_rsa: 'rsa' };

/** @returns nothing if this computer has another key for all of these hosts */
export async function adviseOnNewKey(io: CommandIo, hosts: readonly ProfileHost[], stolen: string): Promise<string[]> {
  const names: string[] = [];
  const creations: string[] = [];
  const copies: string[] = [];
  for (const { name, address, ssh } of hosts) {
    const target = await resolveTarget(name, address, ssh, io);
    // A login tries a password only after all keys have failed.
    if (!io.secrets.accepted?.secrets.has(formatPasswordId(target))) continue;
    const { path, isNew } = await chooseKeyFile(target, stolen);
    names.push(name);
    if (isNew) creations.push(`ssh-keygen -t ${KEY_TYPES[basename(path)] ?? 'ed25519'} -f ${quote(path)}`);
    copies.push(formatKeyCopy(path, target.port, `${target.user}@${ssh.host ?? address}`, ssh.jump));
  }
  if (names.length === 0) return [];
  return [
    t`This computer now logs in to ${formatList(names)} only with a password, which a timer cannot type. Add a new key:`,
    ...[...unique(creations), ...copies].map((command) => `  ${command}`),
  ];
}

/** One of the files that a login tries. The stolen key is overwritten last, because other machines may still require it. */
async function chooseKeyFile({ identityFiles }: SshTarget, stolen: string): Promise<{ path: string; isNew: boolean }> {
  const paths = identityFiles.map(({ path }) => path);
  for (const path of paths) {
    if (!existsSync(path)) return { path, isNew: true };
    const publicKey = await readFile(`${path}.pub`, 'utf8').catch(() => undefined);
    if (publicKey !== undefined && !publicKey.includes(stolen)) return { path, isNew: false };
  }
  return { path: paths[0] ?? '', isNew: true };
}
