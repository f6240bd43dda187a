/**
 * Describes in one sentence what the automatic fix of a saved cluster will do, and drops the manual steps that it makes
 * unnecessary.
 */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Cause } from '../causes/types.ts';
import { findCause } from '../engine/finding.ts';
import type { Evidence } from '../evidence.ts';
import type { Finding } from '../types.ts';
import type { FixChoice } from './choose.ts';

type Cluster = Pick<Evidence, 'source' | 'members'>;

/** @returns what the automatic fix does; undefined if it may not be enough, so that the manual steps still matter */
export function describeRepair(
  { id, certainty, hosts, fix }: Finding,
  { source, members }: Cluster,
  causes: readonly Cause[],
): string | undefined {
  // The host '' is this computer. A renewal or a new CA also replaces its client certificate.
  const isRenewedHere = (host: string) => host === '' && (fix.by === 'renew' || fix.by === 'new-ca');
  const coversAllHosts =
    hosts.length > 0 && hosts.every((host) => isRenewedHere(host) || members.some(({ name }) => name === host));
  if (source !== 'profile' || certainty !== 'proved' || !coversAllHosts) return undefined;
  const names = formatList(hosts);
  if (fix.by === 'renew') return t`Renew the certificates.`;
  if (fix.by === 'new-ca') return t`Replace the CA and issue new certificates.`;
  if (fix.by === 'peer-tls') return t`Switch ${names} to https. No data is lost.`;
  // A replay makes the hosts match the profile.
  if (fix.by !== 'replay') return undefined;
  if (id === 'member-down' && fix.withoutQuorum) return t`Start ${names} to restore quorum.`;
  if (id === 'file-unreadable') return t`Correct the file permissions on ${names}.`;
  if (id === 'crl-not-readable') return t`Restore the revocation list on ${names}.`;
  const family = findCause(causes, id)?.family;
  if (family === 'name' || family === 'trust' || family === 'usage' || family === 'file')
    return t`Install the correct certificate files on ${names}.`;
  return family === 'setting' ? t`Restore etcd’s settings on ${names} from the profile.` : undefined;
}

/** What the chosen run does about its first finding. */
export function describeChoice(
  { run, findings: [first], member, remediation }: FixChoice,
  cluster: Cluster,
  causes: readonly Cause[],
): string {
  if (run === 'defrag') return t`Delete old revisions, defragment the database and clear the alarm.`;
  if (run === 'replace') return t`Replace ${member}. It copies the data from the other members.`;
  if (run !== 'replay') return t`Renew the certificates.`;
  const replayDescription = t`Correct whatever differs from the profile, and start stopped members.`;
  if (first === undefined) return replayDescription;
  if (first.fix.by === 'restart') return t`Restart ${formatList(remediation?.restarts.map(({ host }) => host) ?? [])}.`;
  if (first.fix.by === 'clock') return t`Set the clock.`;
  if (first.fix.by === 'names') return t`Write the members’ names to /etc/hosts.`;
  return describeRepair(first, cluster, causes) ?? replayDescription;
}

/**
 * Leaves out the consequences of a fault that is repaired completely. Their steps, such as replacing the member, would
 * only do harm.
 */
export function listActionable(findings: readonly Finding[], cluster: Cluster, causes: readonly Cause[]): Finding[] {
  const isFixedWithParent = ({ under }: Finding): boolean => {
    const parent = findings.find(({ id }) => id === under);
    if (parent === undefined) return false;
    // The parent is repaired by its own steps, as part of another finding's repair, or by the automatic fix.
    return (
      (parent.fix.steps ?? parent.fix.partOf ?? describeRepair(parent, cluster, causes)) !== undefined ||
      isFixedWithParent(parent)
    );
  };
  return findings.filter((finding) => finding.fix.steps !== undefined || !isFixedWithParent(finding));
}
