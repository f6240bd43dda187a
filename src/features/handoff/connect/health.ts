/**
 * The health report's warnings about client files on hosts: outdated, revoked or expiring copies, and programs that still need a
 * restart. A copy is one client's files on one host. It reads only this computer's records.
 */
import { formatDaysLeft, formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { nameProgram } from '../../../base/program-name.ts';
import { formatMoment } from '../../../base/time.ts';
import type { FeatureHealth } from '../../../health/types.ts';
import { countDaysLeft, isExpiryNear, isShortLived } from '../../../pki/expiry.ts';
import { CLIENT_TITLES } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';
import { readClientProcesses } from '../../../state/client-processes.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { type Copy, formatInstallCommand, isOutdated, listClientCas, listCopies } from './copies.ts';

const DAY_MS = 86_400_000;

export async function checkCopies(profile: Profile, state: ClusterState): Promise<FeatureHealth> {
  const copies = await listCopies(profile, state);
  const warnings = await listPendingRestarts(profile, state, copies);
  if (copies.length === 0) return { warnings };
  const [clusterRecords, cas] = await Promise.all([state.read(), listClientCas(state)]);
  const outdated = copies.filter((copy) => copy.isRevoked || isOutdated(copy, profile, clusterRecords, cas));
  for (const group of groupBy(outdated, ({ kind, isRevoked }) => `${kind} ${isRevoked}`).values()) {
    const [first] = group;
    if (first === undefined) continue;
    const programOnHosts = t`${CLIENT_TITLES[first.kind]} on ${formatList(group.map(({ host }) => host))}`;
    const replay = `etcd-wizard replay ${profile.name}`;
    const command = nameProgram(first.isRevoked ? formatInstallCommand(first, profile, profile.name) : replay);
    warnings.push(
      first.isRevoked
        ? t`${programOnHosts} has a revoked certificate. To install a new one: ${command}`
        : t`${programOnHosts} has outdated files. To update them: ${command}`,
    );
  }
  const clientExpiry = findNextExpiry(profile, copies);
  if (clientExpiry && isExpiryNear(clientExpiry.daysLeft, clientExpiry.isShortLived))
    warnings.push(t`the certificate of ${clientExpiry.name}: ${formatDaysLeft(clientExpiry.daysLeft)}`);
  return { warnings, clientExpiry };
}

/** Uses the readings of the last run or doctor, so that the health report needs no SSH. */
async function listPendingRestarts(profile: Profile, state: ClusterState, copies: readonly Copy[]): Promise<string[]> {
  const records = await readClientProcesses(state);
  if (records.length === 0) return [];
  const { describePending, findRecord, isPending, listReaderPlaces } = await import('./ca-readers.ts');
  // A place is a host with a program that reads its CA file only at startup.
  const pending = listReaderPlaces(profile, copies).filter((place) => isPending(findRecord(records, place)));
  const command = nameProgram(`etcd-wizard doctor ${profile.name}`);
  return [...groupBy(pending, (place) => `${place.kind} ${findRecord(records, place)?.status}`).values()].flatMap(
    (places) => {
      const seen = places[0] && findRecord(records, places[0]);
      if (seen === undefined) return [];
      return t`${describePending(places, seen.status)} (as of ${formatMoment(seen.seenAt)}). To check again: ${command}`;
    },
  );
}

function findNextExpiry({ certificates }: Profile, copies: readonly Copy[]): FeatureHealth['clientExpiry'] {
  const now = Date.now();
  const expiries = copies.flatMap(({ kind, host, record, isRevoked }) => {
    if (record?.certificate === undefined || isRevoked) return [];
    const { notAfter } = record.certificate;
    // The record has no start date, so that is estimated from the profile's validity.
    const notBefore = notAfter - certificates.validityDays * DAY_MS;
    return {
      name: t`${CLIENT_TITLES[kind]} on ${host.name}`,
      daysLeft: countDaysLeft(notAfter, now),
      isShortLived: isShortLived({ notBefore, notAfter, isCa: false }, now),
    };
  });
  return expiries.sort((one, other) => one.daysLeft - other.daysLeft)[0];
}
