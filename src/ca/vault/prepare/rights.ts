/** Checks that a token has the rights for `vault prepare`, before anything is changed. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { VaultSession } from '../session.ts';
import { formatRights } from './policy.ts';
import type { Right } from './types.ts';

/**
 * @param laterRights rights that are needed afterwards. They cause no error here, but an error lists the missing ones
 * too
 * @throws WizardError `privilege` with the policy lines that grant the missing rights
 */
export async function requireRights(
  session: VaultSession,
  rights: readonly Right[],
  laterRights: readonly Right[] = [],
): Promise<void> {
  if (rights.length === 0) return;
  const allRights = [...rights, ...laterRights];
  const grantedByPath = await session.capabilities([...new Set(allRights.map(({ path }) => path))]);
  const isMissing = ({ path, capabilities }: Right): boolean => {
    const granted = grantedByPath.get(path);
    // If Vault did not report this path's capabilities, the request is tried, and a refusal is reported then.
    if (granted === undefined || granted.includes('root')) return false;
    return !capabilities.every((each) => granted.includes(each));
  };
  if (!rights.some(isMissing)) return;
  const missing = allRights.filter(isMissing);
  throw new WizardError('privilege', t`${session.label} lacks the required Vault permissions.`, {
    why: t`Nothing has been changed.`,
    next: [
      t`Use a token with these permissions, or add these lines to one of its policies (vault policy write):`,
      ...formatRights(missing).split('\n'),
    ],
  });
}
