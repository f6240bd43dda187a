/** A renewal needs existing members with the cluster's trusted CA. Anything else takes a replay. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { formatOwnCommand } from '../../../base/retry.ts';
import type { Operation } from '../../../engine/options.ts';
import { checkHostCertificates } from '../../../plan/certificates.ts';
import { type ClusterClients, listClientUpdates } from '../../../plan/client-places.ts';
import { stop } from '../../../plan/finding.ts';
import { stopForAdopted } from '../../../plan/preflight/adopted.ts';
import type { Check } from '../../../plan/preflight/check.ts';
import type { Plan } from '../../../plan/types.ts';
import { type HostView, hasTrustedCa, missedNewCa } from '../../../plan/view.ts';
import { type Owns, ownFields } from '../../../profile/owned-fields.ts';

const check: Check = (cluster) => {
  const { input, hosts, anchors, profileArg } = cluster;
  const missing = hosts.filter(
    (view) =>
      anchors.some((anchor) => view.facts.files[view.layout.trust[anchor]] === undefined) ||
      checkHostCertificates(cluster, view).every(({ found }) => found === undefined),
  );
  // A host that was away when the CA was replaced gets the new one. Any other file needs the user's attention.
  const hasOtherCa = (view: HostView) =>
    anchors.some((anchor) => hasTrustedCa(cluster, view, anchor) === false) && !missedNewCa(cluster, view);
  const drifted = hosts.filter((view) => !missing.includes(view) && hasOtherCa(view));
  return [
    stopForAdopted(cluster, t`Certificates can be renewed once all members use this cluster’s configuration.`),
    missing.length > 0 &&
      stop('nothing-to-renew', missing, {
        what: t`${formatList(missing, t`has`, t`have`)} no certificates to renew for ${input.profile.name}.`,
        why: t`Renewal only replaces existing certificates; it does not create members or change trusted CAs.`,
        remedy: [t`Apply the profile to the hosts:`, `etcd-wizard replay ${profileArg}`],
      }),
    drifted.length > 0 &&
      stop('renew-other-trust', drifted, {
        what: t`The trusted CA file on ${formatList(drifted)} does not match this cluster’s.`,
        why: t`Renewal does not change trusted CAs.`,
        remedy: [t`Fix the file first:`, `etcd-wizard replay ${profileArg}`],
      }),
  ];
};

/** Exported client files are copies that still hold the old certificate. */
function listRenewalSteps({ actions }: Plan, clients: ClusterClients): string[] {
  const renewed = actions.flatMap((action) =>
    action.kind === 'issue-client' || action.kind === 'import-client' ? [action.leaf.commonName] : [],
  );
  const commands = listClientUpdates(clients, renewed);
  if (commands.length === 0) return [];
  return [
    '',
    t`Clients on other machines keep using their old certificate until you give them the new one:`,
    ...commands.map((command) => `  ${command}`),
  ];
}

const isCertificateSetting = ownFields('certificates.keyAlgorithm', 'certificates.validityDays');
const isNameList = ownFields('certificates.extraSans', 'hosts.*.dnsNames');

/** A renewal may run unattended, so it removes no name that a client may use. */
const addsNames: Owns = (edit) => {
  const { from = [], to } = edit;
  return isNameList(edit) && Array.isArray(from) && Array.isArray(to) && from.every((name) => to.includes(name));
};

/** @param renews certificates past two thirds of their life, or all */
export const createRenewal = (profileName: string, renews: 'due' | 'all'): Operation => ({
  owns: (edit) => isCertificateSetting(edit) || addsNames(edit),
  allowed: { renews },
  plan: { check },
  resume: formatOwnCommand(['certs', 'renew', profileName], { '--all': renews === 'all' }),
  // With --all, members that already have their signed certificates would get new requests.
  afterSigning: formatOwnCommand(['certs', 'renew', profileName]),
  journal: { kind: 'renewal' },
  beginsAnew: renews === 'all',
  isGradual: true,
  headline: () => t`Certificates renewed.`,
  unchangedHeadline: t`No certificate is due for renewal.`,
  conclude: async ({ profile, state }, plan) =>
    listRenewalSteps(plan, { profile, profileArg: quote(profileName), places: await state.readClientPlaces() }),
});
