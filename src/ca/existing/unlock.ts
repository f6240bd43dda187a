/** Opens encrypted keys and PKCS#12 files by prompting for the passphrase. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { createSkippedPassphraseError } from '../../base/secrets/skipped-passphrase.ts';
import type { AskPassphrase } from '../own.ts';
import { type CaFile, createFileError, formatFileName, toFileError } from './files.ts';

/** As many prompts as sudo gives. */
const TRIES = 3;

/** An unencrypted key, an encrypted key, or a PKCS#12 file. */
type Protection = 'plain' | 'key' | 'pkcs12';

/** Calls `attempt` with passphrases until one opens the file. */
export type Unlock = <Result>(
  file: CaFile,
  kind: Protection,
  attempt: (passphrase?: string) => Result,
) => Promise<Result>;

/** Tries the last working passphrase first: a key and its container often share one. */
export function createUnlock(ask: AskPassphrase): Unlock {
  let lastPassphrase: string | undefined;
  return async (file, kind, attempt) => {
    for (const passphrase of listKnownPassphrases(kind, lastPassphrase)) {
      const opened = tryToOpen(file, kind, () => attempt(passphrase));
      if (opened) return opened.result;
    }
    for (let tries = 0; tries < TRIES; tries += 1) {
      const passphrase = await ask({ retry: tries > 0, prompt: formatPrompt(file, kind) });
      if (passphrase === undefined && tries === 0) throw createSkippedError(file, kind);
      if (passphrase === undefined) break;
      const opened = tryToOpen(file, kind, () => attempt(passphrase));
      if (opened) {
        lastPassphrase = passphrase;
        return opened.result;
      }
    }
    throw createWrongPassphraseError(file, kind);
  };
}

/** The passphrases that are tried before the user is asked. */
function listKnownPassphrases(kind: Protection, lastPassphrase: string | undefined): (string | undefined)[] {
  if (kind === 'plain') return [undefined];
  const remembered = lastPassphrase ? [lastPassphrase] : [];
  // PKCS#12 files without a password are encrypted with an empty one.
  return kind === 'pkcs12' ? ['', ...remembered] : remembered;
}

/** @returns undefined if the passphrase is wrong @throws CaFileError if the content is unusable */
function tryToOpen<Result>(file: CaFile, kind: Protection, open: () => Result): { result: Result } | undefined {
  try {
    return { result: open() };
  } catch (thrown) {
    // For an encrypted file, the code `pki` means a wrong passphrase; damaged content is `bad-input`.
    if (kind !== 'plain' && thrown instanceof WizardError && thrown.code === 'pki') return undefined;
    throw toFileError(file, thrown);
  }
}

const getSecretNoun = (kind: Protection): string => (kind === 'pkcs12' ? t`password` : t`passphrase`);

const formatPrompt = (file: CaFile, kind: Protection): string =>
  kind === 'pkcs12' ? t`Password for ${formatFileName(file)}` : t`Passphrase for ${formatFileName(file)}`;

const createSkippedError = (file: CaFile, kind: Protection): WizardError =>
  createSkippedPassphraseError(
    t`${formatFileName(file)} needs a ${getSecretNoun(kind)}, but none was entered.`,
    t`The CA cannot sign until it is unlocked.`,
  );

const createWrongPassphraseError = (file: CaFile, kind: Protection) =>
  createFileError(file, 'ca-passphrase', {
    what: t`Incorrect ${getSecretNoun(kind)} for ${formatFileName(file)}.`,
    why: t`It did not unlock the file.`,
    remedy: [
      t`Try it manually (it is case-sensitive):`,
      kind === 'pkcs12' ? 'openssl pkcs12 -in FILE -noout' : 'openssl pkey -in FILE -noout',
    ],
  });
