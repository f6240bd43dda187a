/** Opens encrypted keys and PKCS#12 files by prompting for the passphrase. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { createSkippedPassphraseError } from '../../base/secrets/skipped-passphrase.ts';
import type { AskPassphrase } from '../own.ts';
import { type CaFile, createFileError, formatFileName, toFileError } from './files.ts';

/** As many prompts as sudo gives. */
const TRIES = 3;

/** Calls `attempt` with passphrases until one opens the file. */
export type Unlock = <Result>(
  file: CaFile,
  kind: 'plain' | 'key' | 'pkcs12',
  attempt: (passphrase?: string) => Result,
) => Promise<Result>;

/** Tries the last working passphrase first: a key and its container often share one. */
export function createUnlock(ask: AskPassphrase): Unlock {
  let last: string | undefined;
  return async (file, kind, attempt) => {
    const tryOpen = (passphrase?: string) => {
      try {
        return { result: attempt(passphrase) };
      } catch (thrown) {
        if (kind !== 'plain' && thrown instanceof WizardError && thrown.code === 'pki') return undefined;
        throw toFileError(file, thrown);
      }
    };
    // PKCS#12 files without a password are encrypted with an empty one.
    const known = kind === 'plain' ? [undefined] : [...(kind === 'pkcs12' ? [''] : []), ...(last ? [last] : [])];
    for (const passphrase of known) {
      const opened = tryOpen(passphrase);
      if (opened) return opened.result;
    }
    const noun = kind === 'pkcs12' ? t`password` : t`passphrase`;
    for (let tries = 0; tries < TRIES; tries += 1) {
      const prompt =
        kind === 'pkcs12' ? t`Password for ${formatFileName(file)}` : t`Passphrase for ${formatFileName(file)}`;
      const passphrase = await ask({ retry: tries > 0, prompt });
      if (passphrase === undefined && tries === 0)
        throw createSkippedPassphraseError(
          t`${formatFileName(file)} needs a ${noun}, but none was entered.`,
          t`The CA cannot sign until it is unlocked.`,
        );
      if (passphrase === undefined) break;
      const opened = tryOpen(passphrase);
      if (opened) {
        last = passphrase;
        return opened.result;
      }
    }
    throw createFileError(file, 'ca-passphrase', {
      what: t`Incorrect ${noun} for ${formatFileName(file)}.`,
      why: t`It did not unlock the file.`,
      remedy: [
        t`Try it manually (it is case-sensitive):`,
        kind === 'pkcs12' ? 'openssl pkcs12 -in FILE -noout' : 'openssl pkey -in FILE -noout',
      ],
    });
  };
}
