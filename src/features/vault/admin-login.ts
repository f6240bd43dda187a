/** Logs in to Vault with the user's own token, which needs the rights to create mounts, roles and policies. */

import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { withVaultCaCopy } from '../../ca/packed-copies.ts';
import { ADMIN } from '../../ca/vault/access/admin.ts';
import { VaultClient } from '../../ca/vault/client.ts';
import { confirmAddress } from '../../ca/vault/confirm-address.ts';
import { findCredential } from '../../ca/vault/credentials.ts';
import { readHealth } from '../../ca/vault/health.ts';
import { Logins } from '../../ca/vault/logins.ts';
import { getVaultSettings } from '../../ca/vault/prepare/parts.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Profile } from '../../profile/schema.ts';
import { ClusterState } from '../../state/cluster.ts';

interface LoginOptions extends Pick<RunContext, 'interaction' | 'signal'> {
  profile: Profile;
  /** The profile as typed by the user. */
  name: string;
  report(text: string): void;
}

export function createAdminLogin(io: CommandIo, { profile, name, interaction, signal, report }: LoginOptions) {
  const { folder } = new ClusterState(io.paths.state, profile.name);
  const settings = getVaultSettings(withVaultCaCopy(profile, folder));
  const client = new VaultClient(settings, { signal, profileArg: quote(name), now: Date.now, report });
  const { environment } = io;
  // Where a token can come from: a credentials file, the environment or a prompt.
  const sources = { profile: profile.name, origin: client.origin, given: io.secrets.vault, environment, interaction };
  const logins = new Logins(client, sources);
  return {
    hasToken: async () => (await findCredential(ADMIN, sources)) !== undefined,
    async open() {
      // The health check comes before the token prompt. It also tells an uninitialized Vault from a sealed one.
      await readHealth(client);
      // The token goes only to an address that the user has confirmed, because a profile can come from anywhere.
      await confirmAddress({
        origin: client.origin,
        caFile: settings.caFile,
        now: Date.now,
        what: t`your Vault token`,
        folder,
        environment,
        interaction,
      });
      return logins.open(ADMIN);
    },
    async close() {
      await logins.close();
      await client.close();
    },
  };
}
