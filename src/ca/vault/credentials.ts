/** Finds the secret of an identity in the environment or the `vault` command’s token file, or prompts for it. */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { upperFirst } from 'es-toolkit/string/upperFirst';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quote } from '../../base/quote.ts';
import { type RegularFile, readRegularFile, UnreadableFileError } from '../../base/regular-file.ts';
import { isOpenToOthers } from '../../base/system.ts';
import type { Interaction } from '../../plan/interaction.ts';
import { VaultError } from './errors.ts';
import { getVariable, SECRETS, type VaultIdentity } from './identity.ts';
import type { VaultSecrets } from './secrets.ts';

export interface Credential {
  /** A secret. */
  value: string;
  /** The variable or file that it was read from; absent for a typed one. */
  from?: string;
}

export interface VaultCredentialSources {
  profile: string;
  origin: string;
  /** The secrets from the environment and from credentials files. */
  given: VaultSecrets | undefined;
  environment: Readonly<Record<string, string | undefined>>;
  interaction: Pick<Interaction, 'secret'>;
}

/** "the passwords of etcd-pi1 and etcd-pi2". */
export function describeCredentials(identities: readonly VaultIdentity[]): string {
  const [first] = identities;
  const isPlural = identities.length > 1;
  if (first === undefined || first.auth === 'token') return isPlural ? t`${identities.length} tokens` : t`a token`;
  const names = [...new Set(identities.map(({ name = '' }) => cleanLine(name)))];
  return t`the ${SECRETS[first.auth].noun}${isPlural ? 's' : ''} for ${formatList(names)}`;
}

/** Searches the identity's own variable, `VAULT_TOKEN` and `~/.vault-token`. @throws VaultError `token-file` */
export async function findCredential(
  identity: VaultIdentity,
  sources: VaultCredentialSources,
): Promise<Credential | undefined> {
  const { given, environment } = sources;
  const { variable, auth } = identity;
  const value = variable === undefined ? undefined : given?.byVariable[variable];
  if (variable !== undefined && value !== undefined) return { value, from: variable };
  if (auth !== 'token') return undefined;
  if (given?.token !== undefined) return { value: given.token, from: 'VAULT_TOKEN' };
  return readTokenFile(join(environment.HOME ?? homedir(), '.vault-token'));
}

/** @param retry the last answer was refused @throws WizardError `no-terminal` */
export async function promptCredential(
  identity: VaultIdentity,
  retry: boolean,
  { profile, origin, interaction }: VaultCredentialSources,
): Promise<Credential> {
  const { kind, noun } = SECRETS[identity.auth];
  const what = upperFirst(noun);
  const prompt =
    identity.name === undefined
      ? t`${what} for Vault at ${origin}`
      : t`${what} for ${identity.name} (Vault at ${origin})`;
  // The origin is part of the id, so a remembered answer is never sent to another server.
  const id = `vault:${profile}:${origin}:${identity.key}`;
  const value = await interaction.secret({ id, kind, prompt, retry });
  if (value === undefined)
    throw new WizardError('no-terminal', t`${what} for Vault is required, but none was entered.`, {
      why: t`Prompt: ${prompt}.`,
      next: [
        t`Try again and enter it, or set this environment variable:`,
        getVariable(identity.auth, identity.subjects[0]),
      ],
    });
  return { value: value.trim() };
}

/** The file that `vault login` writes. */
async function readTokenFile(path: string): Promise<Credential | undefined> {
  const createFileError = (why: string, next: string[]) =>
    new VaultError('token-file', t`Cannot use the token file ${path}.`, { why, next });
  let file: RegularFile;
  try {
    file = await readRegularFile(path, MAX_BYTES.secret);
  } catch (cause) {
    if (!(cause instanceof UnreadableFileError)) throw cause;
    if (cause.failure === 'missing') return undefined;
    throw createFileError(cause.message, [`ls -l ${quote(path)}`]);
  }
  const value = file.bytes.toString('utf8').trim();
  if (value === '') return undefined;
  // As ssh does with private keys that others can read.
  if (isOpenToOthers(file.mode))
    throw createFileError(t`Other users on this computer can read it.`, [`chmod 600 ${quote(path)}`]);
  return { value, from: path };
}
