/** What a plan says about the certificates that it revokes, and about those that keep working. Pure. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { CLIENT_TITLES } from '../../profile/consumers.ts';
import { listPlaceUpdates } from '../client-places.ts';
import type { RevokedCertificate } from '../controller-state.ts';
import { type Findings, type PreflightFinding, stop, warn } from '../finding.ts';
import type { Spared } from '../revocation-guard.ts';
import type { Plan } from '../types.ts';
import type { ClusterView } from '../view.ts';
import { type Departures, nameHolder } from './certificates.ts';
import { listRunningPrograms } from './holders.ts';

export const REVOCATION_SPARED = 'revocation-spared';

/** A program would fail for good if its client left, since no certificate could replace the revoked one. */
export function checkPrograms(
  { input: { profile }, profileArg }: ClusterView,
  revoked: RevokedCertificate[],
): Findings {
  const hasLeft = (client: string) =>
    revoked.some((each) => each.client === client) &&
    profile.certificates.clients.every(({ commonName }) => commonName !== client);
  return listRunningPrograms(profile)
    .filter(({ client }) => hasLeft(client))
    .map(({ kind, client }) =>
      stop('client-in-use', [], {
        what: t`The client "${client}" cannot be removed, because ${CLIENT_TITLES[kind]} connects with it.`,
        why: '',
        remedy: [
          t`Add it under certificates.clients again, or disconnect the program first:`,
          `etcd-wizard handoff ${kind} ${profileArg} --disconnect`,
        ],
      }),
    );
}

const UNFINISHED_REASONS = {
  unconfirmed: t`Only a cluster with quorum can confirm that a member has left.`,
  postponed: t`That needs a restart of every member, which must not cost the quorum. A certificate that is still in use is replaced first.`,
};

export const warnOfUnfinished = (
  { profileArg }: ClusterView,
  certificates: readonly RevokedCertificate[],
  reason: keyof typeof UNFINISHED_REASONS,
): Findings =>
  certificates.length > 0 &&
  warn('revocation-unfinished', [], {
    what: t`This run cannot finish revoking the certificates of ${formatList(uniq(certificates.map(nameHolder)))}.`,
    why: UNFINISHED_REASONS[reason],
    remedy: [t`To finish it:`, `etcd-wizard replay ${profileArg}`],
    isUnmet: true,
    isUndone: true,
  });

export function describeDepartures(
  { input, profileArg }: ClusterView,
  { revoked, unrevoked }: Departures,
  { revocation }: Pick<Plan, 'revocation'>,
): Findings {
  const { profile, clientPlaces: places = [] } = input;
  const names = formatList(uniq(revoked.map(nameHolder)));
  const reissued = profile.certificates.clients
    .map(({ commonName }) => commonName)
    .filter((name) => revoked.some(({ client }) => client === name));
  const updates = listPlaceUpdates({ profile, profileArg, places }, reissued);
  return [
    revoked.length > 0 &&
      revocation !== 'unfinished' &&
      warn('access-revoked', [], { what: t`The certificates of ${names} are revoked.`, why: '', isLoss: true }),
    updates.length > 0 &&
      warn('copies-revoked', [], {
        what: t`Exported files of ${formatList(reissued)} stop working, because a host that leaves has the same certificate.`,
        why: '',
        remedy: [t`To update them:`, ...updates],
        isLoss: true,
        isUnmet: true,
      }),
    unrevoked.length > 0 &&
      warn('revocation-impossible', [], {
        what: t`The certificates of ${formatList(uniq(unrevoked))} cannot be revoked.`,
        why: t`They work until the CA is replaced.`,
        isLoss: true,
      }),
  ];
}

/** @param isAdded this run was to revoke it. A later one fails for it only if it applies the whole profile */
export function warnOfSpared(cluster: ClusterView, spared: Spared, isAdded: boolean): PreflightFinding {
  const { certificate, reason, party } = spared;
  const rotation = `etcd-wizard certs rotate-ca ${cluster.profileArg}`;
  const sameSerial = t`${party} has the same serial number, and etcd would reject both.`;
  const advice = {
    ca: { why: sameSerial, remedy: [t`To invalidate it, replace the CA:`, rotation] },
    client: {
      why: sameSerial,
      remedy: [t`To revoke both:`, `etcd-wizard certs revoke ${cluster.profileArg} ${quote(party)}`],
    },
    'no-key': {
      why: t`${party} needs a new certificate first, and the CA’s key is not on this computer.`,
      remedy: [t`Run a replay on a computer that has the key, or replace the CA:`, `${rotation} --lost`],
    },
    successor: { why: '' },
  }[reason];
  return warn(REVOCATION_SPARED, [], {
    what: t`A certificate of ${nameHolder(certificate)} (serial number ${certificate.serial}) is not revoked, and still works.`,
    ...advice,
    isUnmet: true,
    ...(isAdded && { isUndone: true }),
  });
}
