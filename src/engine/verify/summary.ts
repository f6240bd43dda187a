/** Summary of the final verification, printed as plain lines. */

import { formatCount, formatDays, formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { describeClusterState } from '../../health/status.ts';
import type { Proof } from '../../health/verify-cluster.ts';
import { isExpiryNear } from '../../pki/expiry.ts';
import type { Profile } from '../../profile/schema.ts';

/**
 * `full` lists the checks. `renewal` leaves them out. `routine` also leaves out the expiry, unless it is near. `brief` has only
 * the state of the cluster, and what could not be checked.
 */
export type SummaryLength = 'full' | 'renewal' | 'routine' | 'brief';

/** @param readOnly the run had nothing to do, so nothing was written */
export function formatSummary(
  profile: Profile,
  { health, results, routes }: Proof,
  readOnly: boolean,
  length: SummaryLength = 'full',
): string[] {
  const handshakeCount = results.filter(({ what, outcome }) => what === 'handshake' && outcome === 'ok').length;
  const peerCheckCount = results.filter(({ what, outcome }) => what === 'peer' && outcome === 'ok').length;
  // The "controller" is this computer.
  const fromHosts = results.some(({ from, outcome }) => from !== 'controller' && outcome === 'ok');
  const unchecked = results.filter(({ outcome }) => outcome === 'unchecked');
  const indirectRoutes = Object.entries(routes).filter(([, route]) => route !== 'directly');
  const verifiedMembers = health.members.some(({ role }) => role === 'learner')
    ? t`each voting member`
    : t`each member`;
  const daysUntilExpiry = health.members.flatMap(({ daysLeft }) => daysLeft ?? []);
  const expiresSoon = health.members.some(
    ({ daysLeft, isShortLived }) => daysLeft !== undefined && isExpiryNear(daysLeft, isShortLived),
  );
  const showsExpiry = daysUntilExpiry.length > 0 && (length !== 'routine' || expiresSoon);
  const versions = [...new Set(health.members.flatMap(({ sample }) => sample.version ?? []))];
  const state = t`${describeClusterState(profile.name, health.state)}: ${health.quorum}${health.leader ? t`, leader ${health.leader}` : ''}${versions.length > 0 ? t`, etcd ${formatList(versions)}` : ''}.`;
  const uncheckedLines = listUnchecked(
    unchecked,
    profile.hosts.map(({ name }) => name),
  );
  if (length === 'brief') return [state, ...uncheckedLines];
  const checks = t`Verified: ${formatCount(handshakeCount, 'TLS handshake')} with the client certificate ${fromHosts ? t`from this computer and the hosts` : t`from this computer`}${peerCheckCount > 0 ? t`, plus ${peerCheckCount} on the peer ports` : ''}; ${readOnly ? t`a read` : t`a write, a read and a delete`} through ${verifiedMembers}.`;
  return [
    state,
    ...(length === 'full' ? [checks] : []),
    ...indirectRoutes.map(([name, route]) => t`${name} was reached ${route}: this computer has no route to it.`),
    ...uncheckedLines,
    ...(showsExpiry ? [t`The first certificate expires in ${formatDays(Math.min(...daysUntilExpiry))}.`] : []),
  ];
}

/** One line for each reason, not for each pair of hosts: a host that forbids SSH forwarding leaves all its connections unchecked. */
function listUnchecked(unchecked: Proof['results'], members: readonly string[]): string[] {
  const resultsBySource = groupBy(unchecked, ({ from }) => from);
  const sourcesByText = groupBy(
    members.filter((name) => resultsBySource.has(name)),
    (from) => {
      const results = resultsBySource.get(from) ?? [];
      const to = [...new Set(results.map((result) => result.to))];
      // The target's address is cut out, so that equal reasons are grouped.
      const reason = results[0]?.detail?.replace(/ to \S+ port \d+/, '');
      const where = to.length === members.length - 1 ? t`the other members` : to.join(', ');
      return t`to ${where}${reason ? ` (${reason})` : ''}.`;
    },
  );
  return [...sourcesByText].map(([text, sources]) => t`Not checked: from ${sources.join(', ')} ${text}`);
}
