/** Answers files, flags and piped input may choose by label, so the labels of earlier releases stay valid. */

import { t } from './language.ts';
import { normalizeName } from './nearest.ts';

/** Former English label → current label. When you reword a label, add it here and update its existing rows. */
const listFormerLabels = (): Record<string, string> => ({
  // Wizard choices
  'the CA on this machine': t`the CA on ${t`this computer`}`,
  'it signs a separate CA for etcd': t`to sign a separate CA for etcd`,
  'directly, but only for certain names': t`directly, for specific names only`,
  'directly, though it signs for others, too': t`directly, even though it is shared`,
  'yes, the usual': t`yes, defaults`,
  'no, my own settings': t`no, customize`,
  'yes, and renew them automatically': t`yes, and renew automatically`,
  'what is installed': t`already installed`,
  'to be set up': t`needs setup`,
  'yes, but accept only certain names': t`yes, but require specific names`,
  // Cluster menus
  Replay: t`Apply settings`,
  Delete: t`Forget`,
  'Hand-offs': t`Connect a client`,
  'Connect a program': t`Connect a client`,
  'Free space': t`Reclaim space`,
  'Renew what is due': t`Renew due`,
  'Save a snapshot': t`Take a snapshot`,
  'Save daily': t`Back up daily`,
  'Save now': t`Back up now`,
  'Restore single keys': t`Restore selected keys`,
  'all that was deleted here': t`everything deleted here`,
  'Copy elsewhere': t`Copy off-site`,
  Messages: t`Alerts`,
  'E-mail': t`Email`,
  'Program of your own': t`Custom program`,
  'End it': t`Turn off`,
  // Doctor menus
  'Check it': t`Run checks`,
  'The pasted settings': t`Pasted settings`,
  'Another program': t`Another client`,
  'Install the right files': t`Install the correct files`,
  'It still fails': t`Still failing`,
});

/** The choice that was labeled `typed` before. Call it only after no current value or label has matched. */
export function findByFormerLabel<T extends { label: string }>(choices: readonly T[], typed: string): T | undefined {
  const name = normalizeName(typed);
  const current = Object.entries(listFormerLabels()).find(([former]) => normalizeName(former) === name)?.[1];
  return choices.find(({ label }) => label === current);
}
