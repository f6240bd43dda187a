import { t } from '../base/language.ts';
import type { Profile } from '../profile/schema.ts';

/** @param left the host that is no member any more; absent: the cluster has ended */
export async function adviseLogins(profile: Profile, left?: string): Promise<string[]> {
  if (profile.ca.source !== 'vault') return [];
  const { listLoginRemovals } = await import('../ca/vault/unused-logins.ts');
  const commands = listLoginRemovals(profile, left);
  if (commands.length === 0) return [];
  return [
    left === undefined
      ? t`The cluster’s logins remain in Vault and may still sign certificates. If nothing else uses them, have a Vault administrator remove them:`
      : t`The login of ${left} remains in Vault and may still sign certificates. Have a Vault administrator remove it:`,
    ...commands.map((each) => `  ${each}`),
  ];
}
