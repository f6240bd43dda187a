/** Client certificates in other hands: copies, and certificates that were replaced here and are still valid elsewhere. */

import { formatDaysLeft } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { inspectCertificate, inspectCertificates } from '../../pki/certificate.ts';
import { countDaysLeft } from '../../pki/expiry.ts';
import type { IssuedClient } from '../../state/client-log.ts';
import type { ClusterState } from '../../state/cluster.ts';

export interface ClientRow {
  client: string;
  fingerprint: string;
  /** Common name of the CA that signed it, else its whole name. */
  issuer: string;
  /** Members trust the CA that signed it. */
  isCurrentCa: boolean;
  /** This machine has no newer one. */
  isCurrent: boolean;
  /** Every member refuses it. */
  isRevoked: boolean;
  /** Members that still accept it although it is being revoked. Absent if there are none. */
  acceptedBy?: string[];
  /** ISO 8601. */
  notAfter: string;
  daysLeft: number;
  /** Where this machine put copies. */
  copies: { to: string; at: string }[];
}

/**
 * Every client certificate that this machine issued, by name and age.
 * @param refused by member: the serial numbers that it refuses; undefined if its host could not be read
 */
export async function listIssuedClients(
  state: ClusterState,
  now: number,
  refused: ReadonlyMap<string, readonly string[] | undefined> = new Map(),
): Promise<ClientRow[]> {
  const [issued, { ca, clients, issued: members, resolved, operations = [] }] = await Promise.all([
    state.clientLog.read(),
    state.read(),
  ]);
  const current = new Set(
    [...Object.values(clients), ...Object.values(members).map(({ certificatePem }) => certificatePem)].map(
      getFingerprint,
    ),
  );
  // Two while a CA is being replaced.
  const trusted = ca.client
    ? inspectCertificates(ca.client.certificatePem).map(({ subjectKeyId }) => subjectKeyId)
    : [];
  const checkRevocation = (row: IssuedClient): Pick<ClientRow, 'isRevoked' | 'acceptedBy'> => {
    const record = resolved?.revoked?.find(
      (each) => each.fingerprint === row.fingerprint || each.serial === row.serial,
    );
    const serial = record?.serial ?? row.serial ?? '';
    // Another computer may have revoked it.
    if (!record && ![...refused.values()].some((serials) => serials?.includes(serial))) return { isRevoked: false };
    // Members drop the certificates of an earlier CA from their lists, since they refuse them anyway.
    if (row.issuerKeyId !== undefined && !trusted.includes(row.issuerKeyId)) return { isRevoked: true };
    const isPending = operations.some(({ decided }) => decided.client === row.client);
    const acceptedBy = [...refused].flatMap(([member, serials]) =>
      (serials ? !serials.includes(serial) : isPending) ? [member] : [],
    );
    return acceptedBy.length > 0 ? { isRevoked: false, acceptedBy } : { isRevoked: true };
  };
  return issued
    .map(({ issuer, issuerKeyId, notAfter, ...row }) => ({
      ...row,
      issuer: /(?:^|, ?|\/)CN ?= ?([^,]+)/.exec(issuer)?.[1] ?? issuer,
      isCurrentCa: trusted.includes(issuerKeyId),
      isCurrent: current.has(row.fingerprint),
      ...checkRevocation({ ...row, issuer, issuerKeyId, notAfter }),
      notAfter: new Date(notAfter).toISOString(),
      daysLeft: countDaysLeft(notAfter, now),
    }))
    .toSorted((a, b) => a.client.localeCompare(b.client) || a.daysLeft - b.daysLeft);
}

function getFingerprint(pem: string): string | undefined {
  try {
    return inspectCertificate(pem).fingerprint;
  } catch {
    // The table of certificates reports a damaged one.
    return undefined;
  }
}

function formatState({ acceptedBy, isRevoked, isCurrent }: Pick<ClientRow, 'acceptedBy' | 'isRevoked' | 'isCurrent'>) {
  if (acceptedBy) return t`still accepted by ${acceptedBy.join(', ')}`;
  if (isRevoked) return t`revoked`;
  return isCurrent ? t`current` : t`replaced`;
}

/** @returns a table of what may be in use elsewhere; empty if there is nothing */
export function formatIssuedClients(rows: readonly ClientRow[]): string[][] {
  const elsewhere = rows.filter(
    ({ copies, isCurrent, daysLeft }) => daysLeft >= 0 && (copies.length > 0 || !isCurrent),
  );
  return elsewhere.map(({ client, daysLeft, notAfter, issuer, isCurrentCa, copies, ...row }) => [
    client,
    formatDaysLeft(daysLeft),
    notAfter.slice(0, 10),
    `${issuer}${isCurrentCa ? '' : t` (previous CA)`}`,
    formatState(row),
    copies.map(({ to }) => to).join(', ') || t`no known copies`,
  ]);
}
