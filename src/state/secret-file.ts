/** A secret in a file named by a flag: a password or a passphrase. */

import { constants, existsSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { quote } from '../base/quote.ts';
import { explainFileError, readFileOrPipe } from '../base/regular-file.ts';
import { registerSecret } from '../base/secrets/known.ts';
import { isOpenToOthers } from '../base/system.ts';
import { expandHome } from './paths.ts';

/**
 * @returns the first line, without its line break
 * @throws WizardError `bad-input` when it is not there, is empty, or others may read it
 */
export async function readSecretFile(path: string): Promise<string> {
  const [line = ''] = (await readPrivateFile(path)).split(/\r?\n/, 1);
  if (line === '') throw createFileError(path, t`Its first line is empty.`);
  registerSecret(line);
  return line;
}

/**
 * @returns the text of a file that holds secrets
 * @throws WizardError `bad-input` when it is not there, or others may read it
 */
export async function readPrivateFile(typedPath: string): Promise<string> {
  const path = expandHome(typedPath);
  const { bytes, mode } = await readFileOrPipe(path, MAX_BYTES.secret).catch((cause: unknown) => {
    if (mayBeSecretItself(path)) {
      registerSecret(path);
      throw new WizardError('bad-input', t`The specified secret file does not exist.`, {
        why: t`Its name is hidden because it may be the secret itself, which should never be on a command line.`,
        next: [PUT_IN_FILE],
      });
    }
    throw createFileError(path, explainFileError(cause).why, [`ls -l ${quote(path)}`]);
  });
  // Like ssh with private keys, refuses a file that others can read. Pipes (`<(pass …)`) are exempt.
  if ((mode & constants.S_IFMT) === constants.S_IFREG && isOpenToOthers(mode))
    throw createFileError(path, t`Other users on this computer can read it.`, [`chmod 600 ${quote(path)}`]);
  return legacyHookDecode(bytes);
}

/** The user may have typed the secret in place of its path: it names no file, and nothing in an existing folder. */
function mayBeSecretItself(path: string): boolean {
  const hasFolderPart = path.includes('/') || path.includes(sep);
  return !existsSync(path) && !(hasFolderPart && existsSync(dirname(path)));
}

const PUT_IN_FILE = t`Put the secret on the first line of a file that only you can read (chmod 600).`;
const createFileError = (path: string, why: string, next = [PUT_IN_FILE]) =>
  new WizardError('bad-input', t`Cannot use the secret file ${path}.`, { why, next });
