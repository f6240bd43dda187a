/**
 * Offers to encrypt the key of a new intermediate CA.
 *
 * Guard: if the parent CA's key has a passphrase, the user is offered one for the intermediate, whose unencrypted key
 * could otherwise sign without any. Setup and CA rotation get here through `offerPassphrase` in source.ts.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { checkNewPassphrase } from '../../base/secrets/new-passphrase.ts';
import type { SourceOptions } from '../types.ts';

type Options = Pick<SourceOptions, 'profile' | 'interaction' | 'caPassphrase' | 'signal'>;

/**
 * @returns undefined if the user wants no passphrase, or is not asked: in a non-interactive run, or when a flag or the
 * environment gives one
 * @throws WizardError `interrupted`
 */
export async function offerPassphrase({
  profile,
  interaction,
  caPassphrase,
  signal,
}: Options): Promise<string | undefined> {
  // `readsPlans`: a user is present and reviews the plan.
  if (!interaction.readsPlans || caPassphrase !== undefined) return undefined;
  const title = t`Protect the intermediate CA’s key?`;
  const ask = async (id: string, prompt: string, text: readonly string[]) => {
    const offer = { title, text };
    const typed = await interaction.secret({ id, kind: 'ca-passphrase', prompt, retry: false, isNew: true, offer });
    // An interruption also closes the prompt, and must not be taken for the answer "no passphrase".
    if (signal.aborted) throw new WizardError('interrupted', 'Interrupted.');
    return typed;
  };
  let text = [
    t`Your CA’s key has a passphrase. Without one of its own, the intermediate CA’s key is stored unencrypted on this computer.`,
    t`With one, you type it whenever certificates are issued. Automatic renewal then needs it in a file (--ca-passphrase-file).`,
  ];
  for (let attempt = 1; ; attempt += 1) {
    const passphrase = await ask(`new-ca:${attempt}`, t`New passphrase, or Enter for none:`, text);
    if (!passphrase) return undefined;
    text = describeWeakness(passphrase);
    const isTooWeak = text.length > 0;
    if (isTooWeak) continue;
    // The confirmation has the id of later prompts for this CA's passphrase, so `RememberedSecrets` can answer those.
    if ((await ask(`ca:${profile.name}`, t`Confirm passphrase:`, [])) === passphrase) return passphrase;
    text = [t`The passphrases do not match. Nothing was written.`];
  }
}

/** @returns why the passphrase is too weak; empty if it is strong enough */
function describeWeakness(passphrase: string): string[] {
  try {
    checkNewPassphrase(passphrase);
    return [];
  } catch (thrown) {
    const { message, next } = asWizardError(thrown);
    return [message, ...next];
  }
}
