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
      ? t`Vault keeps its logins, which may still sign. If nothing else uses them, an administrator of that Vault removes them:`
      : t`Vault keeps the login of ${left}, which may still sign. An administrator of that Vault removes it:`,
    ...commands.map((each) => `  ${each}`),
  ];
}
