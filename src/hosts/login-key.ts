/** Finds or creates the user's SSH key, and installs it on hosts so that they no longer need a password. */

import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { basename, join } from 'node:path';
import pLimit from 'p-limit';
import { asWizardError, WizardError } from '../base/errors.ts';
import type { KeyInstallation } from '../base/key-notice.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { quote } from '../base/quote.ts';
import { readUtf8 } from '../base/regular-file.ts';
import { loadSsh2 } from './load-ssh2.ts';
import LOGIN_KEY_SCRIPT from './scripts/login-key.sh';
import { DEFAULT_KEYS, type SshTarget } from './ssh-target.ts';
import type { Transport } from './transport.ts';

export interface LoginKey {
  path: string;
  /** One line, as in authorized_keys. */
  publicKey: string;
  isNew: boolean;
}

/** The script's exit status if this key was removed from the host as stolen. */
const EXIT_STOLEN_KEY = 77;

/** Hosts log in at once, and only one of them may generate the key. */
const enqueue = pLimit(1);

/** Does what ssh-copy-id does. Never rejects: without the key, the password still works. */
export async function installLoginKey(
  transport: Transport,
  { identityFiles }: Pick<SshTarget, 'identityFiles'>,
  { environment, signal }: { environment: NodeJS.ProcessEnv; signal?: AbortSignal },
): Promise<KeyInstallation> {
  const result: KeyInstallation = { host: transport.host };
  try {
    const configured = identityFiles.map(({ path }) => path);
    const key = await enqueue(() => findOrCreateLoginKey(environment, configured));
    if (key.isNew) result.newKey = `~/.ssh/${basename(key.path)}`;
    await allowLoginKey(transport, key, signal);
  } catch (thrown) {
    const { message, why, next } = asWizardError(thrown);
    result.problem = why || [message, ...next].join(' ');
  }
  return result;
}

/**
 * Creates `~/.ssh/id_ed25519`, as ssh-keygen does, if there is no key.
 * @param configured keys that the login tries; they come before the default ones
 * @throws WizardError `state`
 */
export async function findOrCreateLoginKey(
  environment: NodeJS.ProcessEnv,
  configured: readonly string[] = [],
): Promise<LoginKey> {
  const folder = join(environment.HOME || userInfo().homedir, '.ssh');
  for (const path of [...configured, ...DEFAULT_KEYS.map((name) => join(folder, name))]) {
    const hasPrivateKey = existsSync(path);
    const text = hasPrivateKey ? await readUtf8(`${path}.pub`, MAX_BYTES.pem).catch(() => '') : '';
    const publicKey = text.split('\n')[0]?.trim() ?? '';
    if (/^(?:ssh|ecdsa)-[\w@.-]+ [A-Za-z0-9+/=]+/.test(publicKey)) return { path, publicKey, isNew: false };
    // A private key without its .pub file is never overwritten, because other hosts may depend on it.
    if (hasPrivateKey)
      throw new WizardError('state', t`The public key for ${path} is missing.`, {
        next: [t`Regenerate it, then try again:`, `ssh-keygen -y -f ${quote(path)} > ${quote(`${path}.pub`)}`],
      });
  }
  const pair = await createLoginKeyPair(`${environment.USER ?? userInfo().username}@etcd-wizard`);
  const path = join(folder, DEFAULT_KEYS[0]);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(`${path}.pub`, `${pair.public}\n`, { mode: 0o644 });
  await writeFile(path, pair.private, { mode: 0o600, flag: 'wx' });
  return { path, publicKey: pair.public, isNew: true };
}

export async function createLoginKeyPair(comment: string): Promise<{ private: string; public: string }> {
  const { utils } = await loadSsh2();
  return utils.generateKeyPairSync('ed25519', { comment });
}

/** @returns as in authorized_keys @throws Error for a damaged key */
export async function formatAuthorizedKey(privateKey: string, comment: string): Promise<string> {
  const parsed = (await loadSsh2()).utils.parseKey(privateKey);
  if (parsed instanceof Error) throw parsed;
  return `${parsed.type} ${parsed.getPublicSSH().toString('base64')} ${comment}`;
}

/** @throws WizardError */
export async function allowLoginKey(
  transport: Transport,
  { publicKey }: Pick<LoginKey, 'publicKey'>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const label = t`authorize your SSH key`;
  const { code, stderr } = await transport.exec(LOGIN_KEY_SCRIPT, { args: [publicKey], signal, label });
  if (code !== 0)
    throw new WizardError('state', t`Could not copy your SSH key to ${transport.host}.`, {
      host: transport.host,
      why:
        code === EXIT_STOLEN_KEY
          ? t`It was reported as stolen. Replace it with ssh-keygen.`
          : stderr.toString('utf8').trim().split('\n')[0],
    });
}
