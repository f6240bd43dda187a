/** A new client may need a role and a login in Vault before its certificate can be signed. */
import { existsSync } from 'node:fs';
import { asWizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { getSavedCredentialsPath } from '../../../ca/vault/saved-credentials.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { OperationRequest } from '../../../runner/run.ts';
import { ClusterState } from '../../../state/cluster.ts';

/** Extends a Vault that the app set up. Any other Vault is left to its administrator. */
export function withVaultRole(io: CommandIo, request: OperationRequest, client: string): OperationRequest {
  const { profile: loaded, profileName } = request;
  const { folder } = new ClusterState(io.paths.state, loaded.profile.name);
  return {
    ...request,
    async around(converge, run) {
      if (existsSync(getSavedCredentialsPath(folder))) {
        const { setUpVault } = await import('../../vault/setup.ts');
        const setup = await setUpVault(io, loaded, profileName, run);
        return setup.outcome === 'declined' ? setup : converge(request, run);
      }
      return converge(request, run).catch((thrown) => {
        const error = asWizardError(thrown);
        if (error.partial || error.code === 'interrupted') throw error;
        const advice = [
          t`If Vault has no role or login for the new client, add { commonName: ${client} } under certificates.clients, then run:`,
          `etcd-wizard vault prepare ${quote(profileName)}`,
        ];
        throw error.extend({ next: [...error.next, ...advice] });
      });
    },
  };
}
