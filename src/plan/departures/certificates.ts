/** Selects the issued certificates whose holder is not in the profile. Pure. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { OWN_CLIENT } from '../../profile/handoffs.ts';
import type { Profile } from '../../profile/schema.ts';
import { canSkipHosts, isRestore, skipsUnrelatedWork } from '../allowed.ts';
import type { FoundRecord } from '../applied/record.ts';
import { checkHostCertificates, isDue } from '../certificates.ts';
import type { RevokedCertificate } from '../controller-state.ts';
import type { IssuedCertificate } from '../issued.ts';
import { listLeafSpecs } from '../leaves.ts';
import { identifyAuthority, listRevoked } from '../revocation.ts';
import { type ClusterView, getTrustedCas, type HostView } from '../view.ts';
import { type Holders, listStayingMembers } from './holders.ts';

export interface Departures {
  /** The new entries for the revocation list. */
  revoked: RevokedCertificate[];
  /** The holders that keep a working certificate, because it is unknown or the members have no list. */
  unrevoked: string[];
}

/** @param leftovers as {@link listLeftovers} */
export function findDepartures(
  cluster: ClusterView,
  issued: readonly IssuedCertificate[],
  holders: Holders,
  leftovers: readonly IssuedCertificate[],
): Departures {
  const { input, hosts } = cluster;
  // The copy of a member's own client certificate that etcdctl has is logged under the member's name.
  const clients = [...holders.clients, ...holders.exposedClients, ...holders.members];
  const ofHolders = issued.filter(({ member, client = '' }) =>
    member === undefined ? clients.includes(client) : holders.members.includes(member),
  );
  const { leavingName, joining = [] } = input.allowed;
  const successors =
    leavingName === undefined ? [] : hosts.filter(({ name }) => [leavingName, ...joining].includes(name));
  const keptSerials = successors.flatMap((view) => listKeptSerials(cluster, view));
  const revokedSerials = listRevoked(cluster).map(({ serial }) => serial);
  const candidates = [...ofHolders, ...listJoinCopies(cluster, issued, holders), ...leftovers]
    .filter(({ serial, notAfter }) => notAfter > input.now && ![...keptSerials, ...revokedSerials].includes(serial))
    .map((each) => toEntry(cluster, each));
  const revoked = uniqBy(candidates, ({ serial }) => serial);
  const unknown = holders.members.filter(
    (name) => issued.every(({ member }) => member !== name) && hosts.every((view) => view.name !== name),
  );
  if (isManagedByKubeadm(cluster)) return { revoked: [], unrevoked: [...revoked.map(nameHolder), ...unknown] };
  return { revoked, unrevoked: unknown };
}

/** kubeadm writes the settings of a control plane's members, so they have no revocation list. */
const isManagedByKubeadm = ({ hosts }: ClusterView): boolean => hosts.some(({ isControlPlane }) => isControlPlane);

function toEntry(cluster: ClusterView, { serial, member, client, fingerprint }: IssuedCertificate): RevokedCertificate {
  const { input, anchors } = cluster;
  const ports = member === undefined ? (['client'] as const) : anchors;
  const authorities = ports.flatMap((port) => getTrustedCas(cluster, port)).map(identifyAuthority);
  const holder = member === undefined ? { client, fingerprint } : { member };
  return { serial, ...holder, authorities, at: input.now, hasLeft: true };
}

/** A successor goes on with the certificates on its host, unless it needs new ones anyway. */
function listKeptSerials(cluster: ClusterView, successor: HostView): string[] {
  const leaves = checkHostCertificates(cluster, successor);
  return successor.getsNewData && leaves.some(isDue) ? [] : leaves.flatMap(({ existing }) => existing?.serial ?? []);
}

/** What an interrupted run has begun to revoke. A finished run leaves a record that is newer than its revocations. */
export const listUnrecorded = (cluster: ClusterView, record: FoundRecord | undefined): RevokedCertificate[] =>
  listRevoked(cluster).filter(({ hasLeft, at }) => hasLeft && record !== undefined && at > Date.parse(record.date));

/** Whether a member is replaced on its own disk, so that nothing leaves. */
export function staysOnDisk(cluster: ClusterView, name: string, before: Profile, record: FoundRecord | undefined) {
  const { address } = before.hosts.find((host) => host.name === name) ?? {};
  const successor = cluster.hosts.find((view) => view.name === name && view.host.address === address);
  // An interrupted run may have set up a reinstalled host already.
  const isResumed = listUnrecorded(cluster, record).some(({ member }) => member === name);
  return successor !== undefined && !isResumed && listKeptSerials(cluster, successor).length > 0;
}

/**
 * `kubeadm join --control-plane` copies another host's API server certificate with its key. A control plane that leaves
 * unseen may therefore have that of any other.
 */
function listJoinCopies(
  { input }: ClusterView,
  issued: readonly IssuedCertificate[],
  { members }: Holders,
): IssuedCertificate[] {
  const isSeen = (name: string) => input.leavingHost !== undefined && name === input.allowed.leavingName;
  if (input.profile.topology !== 'stacked' || members.every(isSeen)) return [];
  return issued
    .filter(({ member, client }) => member !== undefined && client === OWN_CLIENT.kubeadm)
    .map(({ member: _, ...certificate }) => certificate);
}

/**
 * The certificates of what has left without a revocation, as under an earlier release. Only a run that does all of a
 * replay's work looks for them.
 * @param profiles all versions of the profile that the run knows, the one in effect afterward first. A name in any of
 *   them counts as staying, since it may be a pending edit or come from another computer
 */
export function listLeftovers(
  cluster: ClusterView,
  issued: readonly IssuedCertificate[],
  profiles: readonly [Profile, ...Profile[]],
): IssuedCertificate[] {
  const { input, serves, state } = cluster;
  if (skipsUnrelatedWork(input) || canSkipHosts(input) || isManagedByKubeadm(cluster)) return [];
  // Only a quorum can confirm that a member has left.
  if (!serves && !isRestore(input) && state !== 'new') return [];
  // A restore also drops the members that only an interrupted run's record still has.
  const members = (isRestore(input) ? [profiles[0]] : profiles).flatMap((each) => listStayingMembers(cluster, each));
  const names = [...members, ...profiles.flatMap((each) => listLeafSpecs(each).map(({ commonName }) => commonName))];
  // `adopt` may have borrowed a certificate of an existing CA, which is logged under the name of a client unknown here.
  const isOwnClient = (name: string) => input.profile.ca.source !== 'existing' || name in input.state.clients;
  const isOnStayingHost = (serial: string) =>
    issued.some((each) => each.serial === serial && members.includes(each.member ?? ''));
  return issued.filter(({ member, client = '', serial }) =>
    member === undefined
      ? !names.includes(client) && isOwnClient(client) && !isOnStayingHost(serial)
      : !members.includes(member),
  );
}

export const nameHolder = ({ member, client, serial }: RevokedCertificate): string => member ?? client ?? serial;
