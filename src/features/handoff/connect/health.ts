/** Installed copies in the health report, by this computer's records. */
import { formatDaysLeft, formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { nameProgram } from '../../../base/program-name.ts';
import type { FeatureHealth } from '../../../health/types.ts';
import { countDaysLeft, isExpiryNear, isShortLived } from '../../../pki/expiry.ts';
import { CLIENT_TITLES } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { type Copy, formatInstallCommand, isOutdated, listCopies } from './copies.ts';

const DAY_MS = 86_400_000;

export async function checkCopies(profile: Profile, state: ClusterState): Promise<FeatureHealth> {
  const copies = await listCopies(profile, state);
  if (copies.length === 0) return {};
  const known = await state.read();
  const warnings: string[] = [];
  const outdated = copies.filter((copy) => copy.isRevoked || isOutdated(copy, profile, known));
  for (const same of groupBy(outdated, ({ kind, isRevoked }) => `${kind} ${isRevoked}`).values()) {
    const [first] = same;
    if (first === undefined) continue;
    const place = t`${CLIENT_TITLES[first.kind]} on ${formatList(same.map(({ host }) => host))}`;
    const replay = `etcd-wizard replay ${profile.name}`;
    const command = nameProgram(first.isRevoked ? formatInstallCommand(first, profile, profile.name) : replay);
    warnings.push(
      first.isRevoked
        ? t`${place} has a revoked certificate. To install a new one: ${command}`
        : t`${place} has outdated files. To update them: ${command}`,
    );
  }
  const clientExpiry = findNextExpiry(profile, copies);
  if (clientExpiry && isExpiryNear(clientExpiry.daysLeft, clientExpiry.isShortLived))
    warnings.push(t`the certificate of ${clientExpiry.name}: ${formatDaysLeft(clientExpiry.daysLeft)}`);
  return { warnings, clientExpiry };
}

function findNextExpiry({ certificates }: Profile, copies: readonly Copy[]): FeatureHealth['clientExpiry'] {
  const now = Date.now();
  const all = copies.flatMap(({ kind, host, record, isRevoked }) => {
    if (record?.certificate === undefined || isRevoked) return [];
    const { notAfter } = record.certificate;
    const notBefore = notAfter - certificates.validityDays * DAY_MS;
    return {
      name: t`${CLIENT_TITLES[kind]} on ${host.name}`,
      daysLeft: countDaysLeft(notAfter, now),
      isShortLived: isShortLived({ notBefore, notAfter, isCa: false }, now),
    };
  });
  return all.sort((one, other) => one.daysLeft - other.daysLeft)[0];
}
