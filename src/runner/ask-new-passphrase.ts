import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { checkNewPassphrase } from '../base/secrets/new-passphrase.ts';
import type { Interaction } from '../plan/interaction.ts';

/**
 * Asks twice for the passphrase of a new CA's key, because a typo would make the key unusable.
 * @returns undefined without an answer
 * @throws WizardError `bad-input`
 */
export async function askNewPassphrase(
  { secret }: Pick<Interaction, 'secret'>,
  cluster: string,
  prompt: string,
): Promise<string | undefined> {
  const ask = (text: string) =>
    secret({ id: `ca:${cluster}`, kind: 'ca-passphrase', prompt: text, retry: false, isNew: true });
  const passphrase = await ask(prompt);
  if (!passphrase) return undefined;
  checkNewPassphrase(passphrase);
  if ((await ask(t`Confirm passphrase:`)) === passphrase) return passphrase;
  throw new WizardError('bad-input', t`The passphrases do not match. Nothing was written.`);
}
