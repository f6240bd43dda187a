/** Chooses whose certificate `doctor --client --fix` installs. A fix never widens a client's rights. */
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { ClientTest } from '../../doctor/client/evidence.ts';
import { hasLimitedClients, listClientsByRights } from '../../profile/client-access.ts';
import type { Profile } from '../../profile/schema.ts';
import type { ClusterState } from '../../state/cluster.ts';

/**
 * @param own the name for the program's own client, which the profile may not have yet
 * @returns undefined for the profile's first client
 * @throws WizardError `bad-input` if clients have different rights, and nothing shows which one this is
 */
export async function chooseClient(
  { files: { certificate, key = certificate } }: ClientTest,
  own: string | undefined,
  profile: Profile,
  state: ClusterState,
): Promise<string | undefined> {
  const clients = listClientsByRights(profile).map(({ commonName }) => commonName);
  const [leaf] = certificate?.certificates ?? [];
  // Anyone can put a name into a certificate, so it counts only if it was issued here.
  const issued = (await state.clientLog.read()).find(({ fingerprint }) => fingerprint === leaf?.fingerprint);
  const isRevoked = (await state.read()).resolved?.revoked?.some(({ serial }) => serial === leaf?.serial);
  const present = isRevoked ? undefined : clients.find((name) => name === issued?.client);
  // A program is better off with its own certificate than with the wizard's.
  if (!hasLimitedClients(profile)) return present === clients[0] ? own : (present ?? own);
  const hasKey = !key?.denied && !key?.isWithheld && key?.key?.publicKey === leaf?.publicKey;
  if (present !== undefined && (present !== 'root' || hasKey)) return present;
  const claimed = clients.find((name) => name === (leaf?.commonName ?? leaf?.organization)) ?? own;
  if (own !== undefined && claimed === own && clients.includes(own) && !isRevoked) return own;
  throw new WizardError('bad-input', t`Which client of ${profile.name} should this program connect as?`, {
    why: t`The clients have different permissions, and the program’s current files do not prove which one it is. Nothing was changed.`,
    next: [
      t`Export the right client’s files, copy them to the program’s host, and point its settings to them:`,
      ...clients
        .toReversed()
        .map((name) =>
          quoteAll(['etcd-wizard', 'certs', 'export', profile.name, '--client', name, '--out', `./${name}`]),
        ),
    ],
  });
}
