/** Finds the "holders" that a run takes out of the profile: clients, members, and the hosts of client programs. Pure. */

import { uniq } from 'es-toolkit/array/uniq';
import { hasPlainMetrics } from '../../etcd/metrics.ts';
import { type ClientHost, listConnected, listConsumerHosts } from '../../profile/consumers.ts';
import type { Profile } from '../../profile/schema.ts';
import { isRestore } from '../allowed.ts';
import type { ClusterView } from '../view.ts';

export interface Holders {
  members: string[];
  /** Clients that leave the profile. */
  clients: string[];
  /** Clients that stay, but whose certificate is on a host that leaves. */
  exposedClients: string[];
}

/** The settings before and after the run. */
export interface Transition {
  before: Profile;
  after: Profile;
}

const listClients = ({ certificates }: Profile): string[] => certificates.clients.map(({ commonName }) => commonName);

export function findLeavingHolders(cluster: ClusterView, transition: Transition): Holders {
  const stayingClients = listClients(transition.after);
  const members = listLeavingMembers(cluster, transition);
  return {
    members,
    clients: listClients(transition.before).filter((name) => !stayingClients.includes(name)),
    exposedClients: listExposedClients(cluster, transition, members).filter((name) => stayingClients.includes(name)),
  };
}

/** The hosts of the profile, and the members that the cluster lists. A restore founds a new cluster, with its own list. */
export const listStayingMembers = ({ input }: ClusterView, after: Profile): string[] =>
  [...after.hosts, ...(isRestore(input) ? [] : (input.observed?.members ?? []))].map(({ name }) => name);

function listLeavingMembers(cluster: ClusterView, { before, after }: Transition): string[] {
  // Without a member list these are only candidates, which `planWithDepartures` does not revoke.
  const staying = listStayingMembers(cluster, after);
  const dropped = before.hosts.map(({ name }) => name).filter((name) => !staying.includes(name));
  // A successor may take the name of the member that it replaces.
  const { leavingName } = cluster.input.allowed;
  return uniq([...dropped, ...(leavingName === undefined ? [] : [leavingName])]);
}

function listExposedClients({ input, hosts }: ClusterView, { before, after }: Transition, members: string[]): string[] {
  // The old disk has left, although its successor has the same address.
  const isReinstalled = ({ name, address }: ClientHost) =>
    members.includes(name) &&
    hosts.some((view) => view.host.address === address && view.configuredCluster === undefined);
  // Otherwise a host is the same machine if it keeps its address, or if it is a member that moves to another one.
  const hasLeft = (host: ClientHost, staying: readonly ClientHost[]) =>
    isReinstalled(host) ||
    staying.every(({ name, address }) => address !== host.address && (name !== host.name || members.includes(name)));
  const ofPrograms = listConnected(before).flatMap(({ kind, client }) =>
    listConsumerHosts(before, kind).some((host) => hasLeft(host, listConsumerHosts(after, kind))) ? client : [],
  );
  // `handoff --install` copies a certificate without connecting the program. For etcdctl, it records the `user`.
  const ofInstalls = (input.installedClients ?? []).flatMap(({ kind, host: name, user, certificate }) => {
    const listHosts = (profile: Profile) => (user === undefined ? listConsumerHosts(profile, kind) : profile.hosts);
    const host = listHosts(before).find((each) => each.name === name);
    return host && certificate && hasLeft(host, listHosts(after)) ? certificate.client : [];
  });
  return uniq([...ofPrograms, ...ofInstalls]);
}

/** The connected programs that have hosts and need a certificate, with their clients. */
export const listRunningPrograms = (profile: Profile) =>
  listConnected(profile).filter(
    ({ kind }) => listConsumerHosts(profile, kind).length > 0 && !(kind === 'prometheus' && hasPlainMetrics(profile)),
  );
