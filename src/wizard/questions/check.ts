/** Questions that show results and take no answer. */
import { t } from '../../base/language.ts';
import type { Answers, QuestionEntry } from '../types.ts';

/** A CA that is yet to be created, or a Vault that is yet to be set up, cannot be checked. */
const canBeChecked = ({ caSource = 'self-signed', vaultReady }: Answers): boolean =>
  caSource !== 'self-signed' && !(caSource === 'vault' && vaultReady === 'prepare');

export const CHECK: readonly QuestionEntry[] = [
  {
    id: 'caCheck',
    kind: 'check',
    title: t`Can the CA sign?`,
    label: t`Check`,
    why: t`The wizard checks the CA or Vault the same way the plan will: is it reachable, is it allowed to sign, and would it reject any of your hosts? Nothing is changed or signed. You are prompted for a passphrase, password or token if one is needed; it stays in memory. You can continue regardless of the result: the plan checks again before making changes.`,
    hint: () => t`changes nothing; you can continue whatever the result`,
    when: canBeChecked,
    parse: () => ({}),
  },
];

export const REVIEW: readonly QuestionEntry[] = [
  {
    id: 'review',
    kind: 'review',
    title: t`Is this right?`,
    label: t`Review`,
    why: t`No host has been changed yet. If you continue, the wizard saves your answers as a profile, checks the hosts and shows a plan of every change. Nothing is applied until you confirm that plan.`,
    hint: ({ caSource, vaultReady }) =>
      caSource === 'vault' && vaultReady === 'prepare'
        ? t`saves a profile, sets up Vault, then shows the plan before changing any host`
        : t`checks the hosts, then shows the plan before anything changes`,
    parse: () => ({}),
  },
];
