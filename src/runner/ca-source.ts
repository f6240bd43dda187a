/** Opens a profile's CA for commands that need it without running a plan. */
import { WizardError } from '../base/errors.ts';
import { quote } from '../base/quote.ts';
import { createCaSource } from '../ca/source.ts';
import type { CaSource } from '../ca/types.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { Transport } from '../hosts/transport.ts';
import type { Interaction } from '../plan/interaction.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from '../state/cluster.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from './connect-options.ts';

export interface CaAccess {
  interaction: Interaction;
  signal: AbortSignal;
  access?: AccessOptions;
}

/**
 * Runs `work` with the CA open. It connects only to the host that has the CA's files, if there is one.
 * @param reference the profile's name or path, for suggested commands
 * @throws WizardError if the one host that may hold the CA's files cannot be reached, and errors of `work`
 */
export async function withCaSource<T>(
  io: CommandIo,
  { profile, state, reference }: { profile: Profile; state: ClusterState; reference: string },
  { interaction, signal, access }: CaAccess,
  work: (source: CaSource) => Promise<T>,
): Promise<T> {
  const hosts = profile.hosts.filter(({ name }) => name === profile.ca.existing?.host);
  return withTransports(hosts, buildConnectOptions(io, interaction, signal, access), async (connections) => {
    const transports = new Map<string, Transport>();
    for (const [name, transportOrError] of connections) {
      if (transportOrError instanceof WizardError) throw transportOrError;
      transports.set(name, transportOrError);
    }
    const source = await createCaSource({
      profile,
      profileArg: quote(reference),
      state,
      transports,
      interaction,
      caPassphrase: io.secrets.caPassphrase,
      vault: io.secrets.vault,
      environment: io.environment,
      signal,
      now: Date.now,
    });
    return work(source).finally(() => source.close());
  });
}
