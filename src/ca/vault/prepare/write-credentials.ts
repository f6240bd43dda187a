/**
 * Creates credentials and writes them to a file before Vault gets them. After an interruption the next run continues with the same
 * secrets, so Vault never holds a secret that is lost.
 */

import { randomBytes } from 'node:crypto';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { quote } from '../../../base/quote.ts';
import { type RegularFile, readRegularFile, UnreadableFileError } from '../../../base/regular-file.ts';
import { isOpenToOthers } from '../../../base/system.ts';
import { writeAtomic } from '../../../state/files.ts';
import { parseCredentials } from '../credentials-file.ts';
import { type Auth, getVariable } from '../identity.ts';
import type { InspectedStep } from './inspect.ts';
import type { PlannedLogin } from './types.ts';

export interface CredentialsFile {
  /** Absolute. */
  path: string;
  /** Lines above the credentials, without "#". */
  comment: string[];
  auth: Auth;
  logins: NewLogin[];
}

interface NewLogin {
  identity: PlannedLogin;
  /** It gets a new secret, even if the file has one. */
  renewed: boolean;
  /** Its role limits the uses of a secret ID. */
  isLimited?: boolean;
  /** Default: a random one. */
  secret?: string | undefined;
}

export const hasUseLimit = ({ object }: InspectedStep): boolean => Boolean(object?.secret_id_num_uses);

/**
 * Prefix of secret IDs without a use limit. It shows, on any computer, that a test login cannot use the secret up.
 * A secret ID without the prefix may have a limit.
 */
const REUSABLE_PREFIX = 'unlimited-';

export const isReusableSecretId = (secret: string): boolean => secret.startsWith(REUSABLE_PREFIX);

function createSecret(auth: Auth, isLimited = false): string {
  const secret = randomBytes(24).toString('base64url');
  return auth === 'approle' && !isLimited ? `${REUSABLE_PREFIX}${secret}` : secret;
}

/** Marks a replaced secret. It is kept because Vault still has it if the run is interrupted now. */
const REPLACED_PREFIX = '# replaced: ';

export const getLoginVariable = (auth: Auth, { shared, principals }: PlannedLogin): string =>
  getVariable(auth, shared ? undefined : principals[0]);

/**
 * Adds secrets to the file (0600) and keeps its other lines. A login that has a line already keeps that secret unless it is renewed.
 * @returns secrets by the login's name
 * @throws WizardError `bad-input` for a file with other content
 */
export async function writeCredentials({ path, comment, auth, logins }: CredentialsFile): Promise<Map<string, string>> {
  const oldText = await readExistingFile(path);
  const savedSecrets = oldText === undefined ? {} : parseCredentials(oldText, path).byVariable;
  const secrets = new Map<string, string>();
  let text = oldText ?? `${comment.map((line) => `# ${line}`).join('\n')}\n`;
  const loginByVariable = new Map<string, string>();
  for (const { identity, renewed, isLimited, secret: chosenSecret } of logins) {
    const variable = getLoginVariable(auth, identity);
    const otherLogin = loginByVariable.get(variable);
    if (otherLogin !== undefined)
      throw new WizardError(
        'bad-input',
        t`${variable} would hold the secret for both ${otherLogin} and ${identity.name}.`,
        {
          why: t`Variable names can contain only letters, digits and "_", so both names map to the same variable.`,
          next: [t`Rename one of them in the profile.`],
        },
      );
    loginByVariable.set(variable, identity.name);
    const savedSecret = renewed ? undefined : savedSecrets[variable];
    const secret = savedSecret ?? chosenSecret ?? createSecret(auth, isLimited);
    secrets.set(identity.name, secret);
    if (savedSecret !== undefined) continue;
    // Comments out the variable's old line, and appends the new one.
    const oldLineStart = new RegExp(`^(?=[ \\t]*(?:export\\s+)?${variable}=)`, 'gm');
    text = `${text.replace(oldLineStart, REPLACED_PREFIX).replace(/\n*$/, '\n')}${variable}=${secret}\n`;
  }
  if (text !== oldText) await writeAtomic(path, text, 0o600);
  return secrets;
}

/** The names of the variables that the file sets; undefined if it is missing or unusable. */
export async function listCredentialVariables(path: string): Promise<ReadonlySet<string> | undefined> {
  try {
    const text = await readExistingFile(path);
    return text === undefined ? undefined : new Set(Object.keys(parseCredentials(text, path).byVariable));
  } catch {
    // Commands that read the file report what is wrong with it.
    return undefined;
  }
}

/** Returns the text of an existing file if it holds only credentials and no other user could read or write it. */
async function readExistingFile(path: string): Promise<string | undefined> {
  const createFileError = (why: string, next = [t`Specify a different file with --out FILE.`], cause?: unknown) =>
    new WizardError('bad-input', t`${path} already exists and cannot be used.`, { why, next, cause });
  let file: RegularFile;
  try {
    file = await readRegularFile(path, MAX_BYTES.secret);
  } catch (cause) {
    if (!(cause instanceof UnreadableFileError)) throw cause;
    if (cause.failure === 'missing') return undefined;
    throw createFileError(cause.message, undefined, cause);
  }
  // Its secrets become those of the logins, so another user must not have chosen them.
  if (process.getuid !== undefined && file.uid !== process.getuid())
    throw createFileError(t`It belongs to another user on this computer.`);
  if (isOpenToOthers(file.mode))
    throw createFileError(t`Other users on this computer can read it.`, [`chmod 600 ${quote(path)}`]);
  const text = file.bytes.toString('utf8');
  try {
    parseCredentials(text, path);
  } catch (cause) {
    throw createFileError(
      t`It contains something other than credentials, so it will not be overwritten.`,
      undefined,
      cause,
    );
  }
  return text;
}
