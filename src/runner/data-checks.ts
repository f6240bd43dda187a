/** The checks that fail a saved cluster's health although its members work: it has lost data or cannot store more, or a former member serves beside it. */

import { t } from '../base/language.ts';
import { nameProgram } from '../base/program-name.ts';
import type { HealthAccess } from '../frontends/io.ts';
import { findRevisionDrop, readHostsToken, readRevision } from '../health/revision-drop.ts';
import type { ClusterHealth } from '../health/types.ts';
import { describeProblem } from '../plan/recovery.ts';
import { describeDrop, type RevisionDrop } from '../plan/revision-drop.ts';
import { readUnappliedEdits } from '../state/unapplied-edits.ts';
import { createFolderCheck, type DataPaths } from './data-folders.ts';
import { dialLostHosts } from './lost-hosts.ts';

/** Without `connections`, the checks use no SSH. */
type Cluster = Pick<HealthAccess, 'profile' | 'profileArg' | 'state'> & Partial<Pick<HealthAccess, 'connections'>>;

/** The health pane samples every second, which is too often to write to an SD card, or to ask hosts. */
const REPEAT_MS = 10_000;
/** A lost host that is off does not answer. One that is on gets this much longer to accept a connection than a member's read took. */
const CONNECT_MARGIN_MS = 200;

/** @returns a function that adds the failures to each report. It never rejects. */
export function createDataChecks(cluster: Cluster): (health: ClusterHealth) => Promise<ClusterHealth> {
  const { profile, profileArg, state, connections } = cluster;
  let lastToken: { clusterId: string; at: number; token: Promise<string | undefined> } | undefined;
  const readToken = (clusterId: string) => {
    if (lastToken?.clusterId !== clusterId || performance.now() - lastToken.at > REPEAT_MS)
      lastToken = {
        clusterId,
        at: performance.now(),
        token: readHostsToken(profile, (host) => connections?.open(host)),
      };
    return lastToken.token;
  };
  const checkFolders = connections && createFolderCheck(connections, (member) => findDataPaths(cluster, member));
  let saveIntervalMs = 0;
  let returnedHosts: string[] | undefined;
  let dialedAt = Number.NEGATIVE_INFINITY;
  return async (health) => {
    const pendingFolders = checkFolders?.(health.members.flatMap(({ name, up }) => (up ? name : [])));
    if (performance.now() - dialedAt > REPEAT_MS) {
      dialedAt = performance.now();
      const dialing = listReturnedHosts(cluster, health).then((names) => {
        returnedHosts = names;
      });
      // Only the first report waits.
      if (returnedHosts === undefined) await dialing;
    }
    const reading = readRevision(health.members.map(({ sample }) => sample));
    const drop = await findRevisionDrop({ profile, state, saveIntervalMs, ...(connections && { readToken }) }, reading);
    saveIntervalMs = REPEAT_MS;
    const withFolders = withFolderFailures(health, (await pendingFolders) ?? new Map());
    return withFailures(withFolders, { drop, returnedHosts: returnedHosts ?? [] }, profileArg);
  };
}

/** The folders that the member runs with. Those of an adopted member are known only if they are the profile's. */
async function findDataPaths({ profile, state }: Cluster, member: string): Promise<DataPaths | undefined> {
  const settings = (await state.read()).adopted?.[member]?.settings;
  const { etcd, hosts } = (await readUnappliedEdits(profile, state)).appliedProfile;
  const { dataDir = etcd.dataDir, walDir = etcd.walDir } = hosts.find(({ name }) => name === member) ?? {};
  const isKnown = settings === undefined || (settings['data-dir'] === dataDir && settings['wal-dir'] === walDir);
  return isKnown ? { dataDir, walDir } : undefined;
}

function withFolderFailures(health: ClusterHealth, failures: ReadonlyMap<string, string>): ClusterHealth {
  if (failures.size === 0) return health;
  const members = health.members.map((member) => {
    const why = failures.get(member.name);
    if (why === undefined) return member;
    // This replaces the earlier warning of the host's alert timer about the same disk.
    const remarks = member.remarks.filter((each) => !member.diskFailure || !each.includes(member.diskFailure));
    return { ...member, diskFailure: why, remarks: [t`its host has a disk problem. ${why}`, ...remarks] };
  });
  return { ...health, members, state: health.state === 'healthy' ? 'degraded' : health.state };
}

async function listReturnedHosts(cluster: Cluster, { members }: ClusterHealth): Promise<string[]> {
  const samples = members.flatMap(({ up, sample }) => (up ? sample : []));
  const connectMs = CONNECT_MARGIN_MS + Math.max(0, ...samples.map(({ latencyMs = 0 }) => latencyMs));
  // If this computer has no route to a member, it may have none to a lost host either.
  const name = samples.find(({ viaSsh }) => viaSsh)?.endpoint.name;
  try {
    const transport = name === undefined ? undefined : await cluster.connections?.open(name);
    const via = new Map(transport ? [[transport.host, transport]] : []);
    const lostHosts = await dialLostHosts(cluster, { via, connectMs });
    return lostHosts.flatMap((host) => (host.isOldMember ? host.name : []));
  } catch {
    // The members are reported even if this computer's records are damaged.
    return [];
  }
}

function withFailures(
  health: ClusterHealth,
  { drop, returnedHosts }: { drop: RevisionDrop | undefined; returnedHosts: string[] },
  profileArg: string,
): ClusterHealth {
  const command = (words: string) => nameProgram(`etcd-wizard ${words} ${profileArg}`);
  const remarks: string[] = [];
  if (drop)
    remarks.push(
      t`${describeDrop(drop)} To find a backup to restore: ${command('snapshot list')}`,
      t`To accept that loss instead: ${command('replay')}`,
    );
  if (returnedHosts.length > 0)
    remarks.push(
      t`${describeProblem({ problem: 'returned', hosts: returnedHosts })}. Clients may get old data there. To fix that: ${command('doctor')}`,
    );
  if (remarks.length === 0) return health;
  return {
    ...health,
    state: health.state === 'healthy' ? 'degraded' : health.state,
    ...(drop && { revisionDrop: drop }),
    ...(returnedHosts.length > 0 && { returnedHosts }),
    remarks: [...remarks, ...health.remarks],
  };
}
