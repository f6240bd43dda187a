/**
 * Checks the certificate revocations that a restore would take over from its snapshot (revocations.ts), and warns of them in the
 * plan. Pure.
 */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { formatRetry } from '../../../base/suggested-command.ts';
import { parseCrl } from '../../../pki/crl.ts';
import { writeCrl } from '../../../pki/crl-writer.ts';
import { listClientUpdates } from '../../../plan/client-places.ts';
import type { RevokedCertificate } from '../../../plan/controller-state.ts';
import { type Findings, stop, warn } from '../../../plan/finding.ts';
import { getRevocations, listRefusedSerials, REVOKED_KEY } from '../../../plan/revocation.ts';
import { type ClusterView, tryInspect } from '../../../plan/view.ts';

export interface SnapshotRevocations {
  /** Revoked certificates in the snapshot that this computer has no record of. */
  added: RevokedCertificate[];
  /** How many of the snapshot's entries are invalid, for another CA, or over the limit. */
  ignored: number;
}

const MAX_SHOWN_SERIALS = 5;

/** @param command runs this restore again */
export function checkRevocations(
  cluster: ClusterView,
  { added, ignored }: SnapshotRevocations,
  command: string,
): Findings {
  const why = t`A snapshot keeps its revocations in the key ${REVOKED_KEY}, which any client with write access can change.`;
  const skipAdvice = [
    t`To restore without the snapshot’s revocations:`,
    formatRetry(command, { '--skip-revocations': true }),
  ];
  if (locksOutClients(cluster, added))
    return stop('revocations-unusable', [], {
      what: t`The certificate revocation list would make etcd reject every client.`,
      why,
      remedy: skipAdvice,
    });
  const revokedOnHosts = new Set(cluster.hosts.flatMap(({ layout, facts }) => listRefusedSerials(layout, facts)));
  const serials = added.map(({ serial }) => serial).filter((serial) => !revokedOnHosts.has(serial));
  const { clients, names } = nameCertificates(cluster, serials);
  const { profile, clientPlaces: installedFiles = [] } = cluster.input;
  const updateCommands = listClientUpdates(
    { profile, profileArg: cluster.profileArg, places: installedFiles },
    clients,
  );
  return [
    ignored > 0 &&
      warn('snapshot-revocations-ignored', [], {
        what: t`Revocations in the snapshot that are invalid, for another CA or over the limit are ignored: ${ignored}.`,
        why,
      }),
    serials.length > 0 &&
      warn('snapshot-revocations', [], {
        what: t`The restore revokes certificates that only the snapshot lists as revoked: ${formatList(names)}.`,
        why,
        remedy: [
          ...skipAdvice,
          ...(updateCommands.length > 0
            ? [t`Otherwise, give each client its new certificate afterward:`, ...updateCommands]
            : []),
        ],
        isLoss: true,
      }),
  ];
}

/**
 * Whether the new CRL would be unreadable, or the snapshot revokes a CA. It is checked here, while the members still run,
 * because an external CA may not be known before the plan.
 */
function locksOutClients(cluster: ClusterView, added: readonly RevokedCertificate[]): boolean {
  const { revoked, spared } = getRevocations(cluster);
  if (revoked.length > 0 && parseCrl(writeCrl(cluster.input.profile.name, revoked)) === undefined) return true;
  return spared.some(
    ({ reason, certificate }) => reason === 'ca' && added.some(({ serial }) => serial === certificate.serial),
  );
}

/**
 * Finds the clients that have these serial numbers, by this computer's certificates, because names in the snapshot may be
 * false.
 * @returns `clients`: their common names; `names`: a label for each certificate, to show to the user
 */
function nameCertificates({ input }: ClusterView, serials: readonly string[]): Record<'clients' | 'names', string[]> {
  const clientBySerial = new Map(
    input.profile.certificates.clients.map(({ commonName }) => [
      tryInspect(input, input.state.clients[commonName] ?? '')?.serial,
      commonName,
    ]),
  );
  const clients = serials.flatMap((serial) => clientBySerial.get(serial) ?? []);
  const others = serials.filter((serial) => !clientBySerial.has(serial));
  const names = [
    ...clients.map((client) => t`client "${client}"`),
    ...others.slice(0, MAX_SHOWN_SERIALS).map((serial) => t`serial number ${serial}`),
  ];
  if (others.length > MAX_SHOWN_SERIALS) names.push(t`${others.length - MAX_SHOWN_SERIALS} more`);
  return { clients, names };
}
