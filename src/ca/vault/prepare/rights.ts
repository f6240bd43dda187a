/** Checks the rights of a token. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { VaultSession } from '../session.ts';
import { formatRights } from './policy.ts';
import type { Right } from './types.ts';

/** @param later rights that are reported too when one of the first is missing */
export async function requireRights(
  session: VaultSession,
  rights: readonly Right[],
  later: readonly Right[] = [],
): Promise<void> {
  if (rights.length === 0) return;
  const all = [...rights, ...later];
  const has = await session.capabilities([...new Set(all.map(({ path }) => path))]);
  const lacks = ({ path, capabilities }: Right): boolean => {
    const own = has.get(path);
    // Without an answer, Vault's refusal of the request itself is reported.
    if (own === undefined || own.includes('root')) return false;
    return !capabilities.every((each) => own.includes(each));
  };
  if (!rights.some(lacks)) return;
  const missing = all.filter(lacks);
  throw new WizardError('privilege', t`${session.label} lacks the required Vault permissions.`, {
    why: t`Nothing has been changed.`,
    next: [
      t`Use a token with these permissions, or add these lines to one of its policies (vault policy write):`,
      ...formatRights(missing).split('\n'),
    ],
  });
}
