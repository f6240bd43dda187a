/**
 * Non-interactive front end: prints NDJSON events. Flags answer prompts; a prompt without its flag fails and names
 * the flag.
 */

import { clean } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { hideSecrets } from '../base/secrets/hide.ts';
import type { RunEvent } from '../plan/events.ts';
import type { Interaction } from '../plan/interaction.ts';
import { toPlanJson } from '../plan/render.ts';
import { formatVaultVariables } from '../plan/vault-environment.ts';

type SecretKind = Parameters<Interaction['secret']>[0]['kind'];

/** How to provide each kind of secret. */
const SECRETS: Record<SecretKind, { what: string; flags: string[] }> = {
  'sudo-password': {
    what: t`The sudo password`,
    flags: ['--sudo-password-file FILE'],
  },
  'ssh-password': {
    what: t`The SSH password`,
    flags: ['--ssh-password-file FILE', t`ssh-copy-id, so that no password is needed`],
  },
  'keyboard-interactive': {
    what: t`An answer for the SSH server`,
    flags: ['--ssh-password-file FILE', t`ssh-copy-id, so that none is needed`],
  },
  'key-passphrase': {
    what: t`The passphrase of an SSH key`,
    flags: [t`ssh-add, so that the agent holds the key`],
  },
  'ca-passphrase': {
    what: t`The passphrase of the CA’s key`,
    flags: ['--ca-passphrase-file FILE'],
  },
  'vault-token': {
    what: t`A token for Vault`,
    flags: [t`VAULT_TOKEN in the environment, or ~/.vault-token`],
  },
  'vault-password': {
    what: t`A password for Vault`,
    flags: ['--vault-credentials FILE', t`ETCD_WIZARD_VAULT_<HOST>_PASSWORD in the environment`],
  },
  'vault-secret-id': {
    what: t`A secret id for Vault’s AppRole`,
    flags: ['--vault-credentials FILE', t`ETCD_WIZARD_VAULT_<HOST>_SECRET_ID in the environment`],
  },
  'p12-password': { what: t`A password for the .p12 file`, flags: ['--p12-password-file FILE'] },
  'notify-secret': { what: t`The password or token for messages`, flags: ['--secret-file FILE'] },
  'copy-login': { what: t`The access key for S3`, flags: ['--copy-login-file FILE'] },
};

/** Flags have answered what they can. A prompt that gets here fails with `no-terminal` (exit 64) and names its flag. */
export const REFUSE_PROMPTS: Interaction = {
  acceptPlan: () => Promise.reject(createMissingAnswerError(t`The plan has to be agreed to.`, ['--yes'])),
  typeName: (cluster) =>
    Promise.reject(
      createMissingAnswerError(t`The name ${cluster} has to be typed.`, [
        `--confirm ${cluster}, to take it down`,
        `--over ${cluster}, to replace its data`,
      ]),
    ),
  sendCredentials: ({ address, what, caFile }) =>
    Promise.reject(
      createMissingAnswerError(
        t`May ${what} be sent to ${address}?`,
        [t`${formatVaultVariables(address, caFile)} in the environment`],
        t`Only the profile names ${caFile === undefined ? t`this address` : t`this address, or the CA that vouches for it (${caFile})`}; a profile may come from anywhere.`,
      ),
    ),
  acceptHostKey: ({ host, address, type, fingerprint }) =>
    Promise.reject(
      createMissingAnswerError(
        t`The SSH host key of ${host} (${address}) is not known yet.`,
        ['--accept-new-host-keys'],
        t`It shows a key of type ${type}: ${fingerprint}.`,
      ),
    ),
  secret({ kind, prompt, retry }) {
    const { what, flags } = SECRETS[kind];
    const why = t`Asked for: ${prompt}.`;
    return Promise.reject(
      retry
        ? new WizardError(kind === 'sudo-password' ? 'privilege' : 'authentication', t`${what} was refused.`, {
            why,
            next: [t`Correct what the file or the environment holds, then run the same command again.`],
          })
        : createMissingAnswerError(t`${what} is needed.`, flags, why),
    );
  },
};

const createMissingAnswerError = (what: string, flags: string[], why?: string): WizardError =>
  new WizardError('no-terminal', what, {
    why,
    next: [
      t`There is no terminal for this question. Run the command in a terminal, or give the answer with:`,
      ...flags,
    ],
  });

/** A plan has the shape of `plan --json`. The strings are not escaped yet. */
export const toEventJson = (event: RunEvent) =>
  event.type === 'plan' ? { ...event, plan: toPlanJson(event.plan) } : event;

/** The only function that prints JSON: one line, with hostile characters in strings escaped and without secrets. */
export function formatJsonLine(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    typeof inner === 'string' ? clean(hideSecrets(inner)) : inner,
  );
}
