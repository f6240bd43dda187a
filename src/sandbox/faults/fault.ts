/**
 * Defines a fault of `try --fault`, and injects it into the healthy sandbox cluster. A fault is a declaration of
 * changes, most of them to the "target", which is the last member (m3). It touches only the files, settings and
 * processes of the sandbox.
 */

import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import type { Anchor } from '../../pki/types.ts';
import type { CertificateShape } from './certificates.ts';
import {
  type CertificatePair,
  type DialOptions,
  emptyFolder,
  type FaultInjector,
  replaceFile,
  type Settings,
} from './fault-injector.ts';

type Awaitable<T> = T | Promise<T>;

/**
 * Either the shape of a new certificate from the cluster's CA, or a function that returns a new certificate, key or
 * both.
 */
type PairChange =
  | CertificateShape
  | ((cluster: FaultInjector, before: { pem: string; keyPem: string }) => Awaitable<Partial<CertificatePair>>);

export interface Change {
  /** Replaces the client's certificate or key. */
  client?: PairChange;
  /** Options with which the client dials. */
  dial?(cluster: FaultInjector): Partial<DialOptions>;
  /** Changes something while all members run. */
  inject?(cluster: FaultInjector): Promise<void>;

  // The target is stopped for the following fields, so that it never reads half of a change.
  /** Replaces the target's server certificate or key. */
  server?: PairChange;
  /** Replaces the target's peer certificate or key. */
  peer?: PairChange;
  /** Changes to the target's environment file, by flag name. An undefined value deletes a setting. */
  settings?: Settings | ((cluster: FaultInjector) => Awaitable<Settings>);
  /** Flags for the target's command line, in addition to its settings. */
  flags?(cluster: FaultInjector): readonly string[];
  /** Contents by path; undefined removes a file. */
  files?(cluster: FaultInjector): Awaitable<Record<string, string | Buffer | undefined>>;
  /** Any other change. It runs last, just before the restart. */
  change?(cluster: FaultInjector): Promise<void>;
  /** The target starts with an empty data directory. */
  isDataLost?: true;
  /** All members are stopped for the change, and start a new cluster. */
  isNewCluster?: true;
  /** All members start a new cluster that has this peer URL for the target. */
  peerUrl?(cluster: FaultInjector): string;
}

export interface Fault extends Change {
  /** The id of the cause that the doctor must report first; variants have a suffix: `wrong-ca:peer`. */
  id: string;
  /** One sentence, shown on request. */
  description: string;
  /** The reason why the fault is impossible here: another system, root, or a version of etcd without the feature. */
  findObstacle?(etcdVersion: string): string | undefined;
  /** Seconds to wait until etcd has logged the fault. Absent if the start of the member takes long enough. */
  settleSeconds?: number;
}

/** Faults by id, in the order in which `try --fault list` shows them. */
export type FaultTable = Readonly<Record<string, Omit<Fault, 'id'>>>;

/** Makes the change, and restarts the members that have to load it. */
export async function injectFault(cluster: FaultInjector, fault: Change): Promise<void> {
  const { members, target } = cluster;
  const { client, server, peer, settings, flags, files, change, isDataLost, peerUrl } = fault;
  await fault.inject?.(cluster);
  if (client) {
    const shape = typeof client === 'function' ? client : { commonName: 'root', dns: [], ips: [], ...client };
    await cluster.replaceClientPair(await changePair(cluster, 'client', cluster.clientFiles, shape));
  }
  cluster.dialOptions = { ...cluster.dialOptions, ...fault.dial?.(cluster) };

  const isNewCluster = fault.isNewCluster || peerUrl !== undefined;
  const isTargetChanged = [server, peer, settings, flags, files, change, isDataLost].some((each) => each !== undefined);
  const stoppedMembers = selectMembers(cluster, isNewCluster, isTargetChanged);
  await cluster.stop(...stoppedMembers);
  const membersLosingData = selectMembers(cluster, isNewCluster, isDataLost === true);
  for (const member of membersLosingData) await emptyFolder(member.dataDir);
  const { certificates } = target;
  if (server)
    await cluster.writePair(certificates.server, await changePair(cluster, 'client', certificates.server, server));
  if (peer) await cluster.writePair(certificates.peer, await changePair(cluster, 'peer', certificates.peer, peer));
  for (const [path, content] of Object.entries((await files?.(cluster)) ?? {})) await replaceFile(path, content);
  if (peerUrl) {
    const url = peerUrl(cluster);
    const list = cluster.initialCluster.replace(target.peerUrl, url);
    await cluster.changeSettings(target, { 'initial-advertise-peer-urls': url });
    for (const member of members) await cluster.changeSettings(member, { 'initial-cluster': list });
  }
  if (settings)
    await cluster.changeSettings(target, typeof settings === 'function' ? await settings(cluster) : settings);
  if (flags) await cluster.setArguments(target, flags(cluster));
  await change?.(cluster);
  await cluster.restart(...stoppedMembers);
}

/** The members that a change concerns: all of them, only the target, or none. */
function selectMembers({ members, target }: FaultInjector, isForAll: boolean, isForTarget: boolean) {
  if (isForAll) return members;
  return isForTarget ? [target] : [];
}

/** Returns the new certificate and key. Server certificates are from the client CA. */
async function changePair(
  cluster: FaultInjector,
  anchor: Anchor,
  { cert, key }: { cert: string; key: string },
  change: PairChange,
): Promise<CertificatePair> {
  if (typeof change !== 'function') return cluster.issue(anchor, change);
  const before = { pem: await readUtf8(cert, MAX_BYTES.pem), keyPem: await readUtf8(key, MAX_BYTES.pem) };
  return { ...before, ...(await change(cluster, before)) };
}

/** Replaces the client's last endpoint, which is the target's, with this host and port. */
export const dialTargetAt = ({ dialOptions }: FaultInjector, host: string, port: number): Partial<DialOptions> => ({
  endpoints: [...dialOptions.endpoints.slice(0, -1), `https://${host}:${port}`],
});

export const requireLinux = (): string | undefined =>
  process.platform === 'linux' ? undefined : t`only Linux has all of 127.0.0.0/8 on its loopback interface`;

/** For a fault that cannot happen to root. @param ability what root can do anyway, such as "read any file" */
export const refuseRoot = (ability: string) => (): string | undefined =>
  process.getuid?.() === 0 ? t`root can ${ability}: run this as another user` : undefined;
