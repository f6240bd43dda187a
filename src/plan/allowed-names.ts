/**
 * Names that a port requires in client certificates (`ca.allowedNames`). On a running cluster certificates and flags cannot change
 * in one run: a member restarted with the flag refuses every member whose certificate lacks the name, and the cluster loses its
 * quorum. So a new name goes into the certificates first and into the flag with the next run. Removal goes the other way round.
 * Only the name that comes with the first limit gets a second round of the same run (peer-port.ts).
 */

import { uniq } from 'es-toolkit/array/uniq';
import { t } from '../base/language.ts';
import { ALLOWED_NAME_FLAGS, toVariableName } from '../etcd/setting.ts';
import { findFlagProblem } from '../etcd/versions.ts';
import { findYamlProblem } from '../etcd/yaml.ts';
import { MEMBER_NAME, needsMemberName } from '../profile/client-access.ts';
import { listConsumerKinds } from '../profile/consumers.ts';
import type { Profile } from '../profile/schema.ts';
import type { AllowedNames } from '../runtimes/settings.ts';
import { isTrustUpdateOnly } from './adopted.ts';
import { isRenewal, isRepair, isRestore, isUpgrade, skipsUnrelatedWork } from './allowed.ts';
import { type Findings, stop, warn } from './finding.ts';
import { canSign } from './rotation.ts';
import { type ClusterView, type HostView, inspectFile, tryInspect } from './view.ts';

/** A port that can require a name in the certificates of those who connect to it. */
export type GuardedPort = keyof typeof ALLOWED_NAME_FLAGS;
export const GUARDED_PORTS: readonly GuardedPort[] = ['client', 'peer'];

/** The name that the running process requires, else the one in the member's configuration. */
export function getEffectiveName({ process, configuredVariables }: HostView, port: GuardedPort): string | undefined {
  const variable = toVariableName(ALLOWED_NAME_FLAGS[port]);
  return process?.environment[variable] ?? configuredVariables?.[variable];
}

/** The member as it is once it requires this name on the peer port. */
export const withPeerName = (view: HostView, name: string): HostView => ({
  ...view,
  process: undefined,
  configuredVariables: { ...view.configuredVariables, [toVariableName(ALLOWED_NAME_FLAGS.peer)]: name },
});

const listRunning = ({ state, hosts }: Pick<ClusterView, 'state' | 'hosts'>): HostView[] =>
  state === 'running' ? hosts.filter(({ hasStarted }) => hasStarted) : [];

/** Names that running members still require: certificates keep them until no member does. */
export function listEffectiveNames(cluster: Pick<ClusterView, 'state' | 'hosts'>): Record<GuardedPort, string[]> {
  const listForPort = (port: GuardedPort) =>
    uniq(listRunning(cluster).flatMap((view) => getEffectiveName(view, port) ?? []));
  return { client: listForPort('client'), peer: listForPort('peer') };
}

/** The names that this run writes into a member's configuration. */
export function getAllowedNames(cluster: ClusterView, view: HostView): AllowedNames {
  const { allowedNames } = cluster.input.profile.ca;
  const delayedPorts = listDelayedPorts(cluster);
  // On a delayed port, the flag is written only for a member that already requires the wanted name.
  const ports = GUARDED_PORTS.filter(
    (port) => !delayedPorts.includes(port) || getEffectiveName(view, port) === allowedNames[port],
  );
  return {
    ...Object.fromEntries(ports.map((port) => [port, allowedNames[port]])),
    ...(requiresMemberName(cluster, view) && { peer: MEMBER_NAME }),
  };
}

/** Guard: with one CA for both ports, limited clients stay off the peer port, and no member is locked out for that. */
function requiresMemberName(cluster: ClusterView, view: HostView): boolean {
  const { profile, keepsUsers = false } = cluster.input;
  const isInEffect = (each: HostView) => getEffectiveName(each, 'peer') === MEMBER_NAME;
  // A run that keeps etcd's users may keep limits that this computer's profile lacks.
  if (!needsMemberName(profile)) return keepsUsers && profile.ca.allowedNames.peer === undefined && isInEffect(view);
  if (!canCheckPeerName(view)) return false;
  if (isInEffect(view)) return true;
  // A host that joins then does as the other members do.
  if (postponesMemberName(cluster)) return cluster.hosts.filter(({ hasStarted }) => hasStarted).every(isInEffect);
  return canRequireName(cluster, 'peer', MEMBER_NAME);
}

/** Whether the run leaves that to a replay: it may have a member down, or cannot give every certificate the name. */
export function postponesMemberName(cluster: ClusterView): boolean {
  const { input, hosts } = cluster;
  const isMaintenance = isRenewal(input) || isRepair(input) || isUpgrade(input) || skipsUnrelatedWork(input);
  const keepsCertificates = !canSign(input.state) || hosts.some((view) => isTrustUpdateOnly(cluster, view));
  return isMaintenance || keepsCertificates || input.keepsUsers === true;
}

/** False for a control plane, whose manifest is kubeadm's, and for an etcd that lacks the setting. */
export function canCheckPeerName({ isControlPlane, layout, version }: HostView): boolean {
  const flag = ALLOWED_NAME_FLAGS.peer;
  if (isControlPlane) return false;
  if (version === undefined) return true;
  const isUnreadByOpenRc = layout.kind === 'openrc' && findYamlProblem(flag, MEMBER_NAME, version) !== undefined;
  return findFlagProblem(flag, version) === undefined && !isUnreadByOpenRc;
}

/** The ports that cannot require the profile's name yet, and get their flag with the next run. */
export const listDelayedPorts = (cluster: ClusterView): GuardedPort[] =>
  GUARDED_PORTS.filter((port) => {
    const wanted = cluster.input.profile.ca.allowedNames[port];
    return wanted !== undefined && !canRequireName(cluster, port, wanted);
  });

/**
 * Whether a port can require the name without locking anyone out. It can if no member runs, or all members require it
 * already. Otherwise all certificates that dial the port must have the name, and no member may require another one.
 * Peer certificates dial the peer port, all others the client port. That includes the server's: etcd's JSON gateway
 * dials its own member with it.
 */
function canRequireName(cluster: ClusterView, port: GuardedPort, name: string): boolean {
  const { input } = cluster;
  const members = listRunning(cluster);
  if (members.every((view) => getEffectiveName(view, port) === name)) return true;
  if (listEffectiveNames(cluster)[port].some((other) => other !== name)) return false;
  // The peer port is dialed with the peer certificate, and the client port with every other one.
  const hostCertificates = members.flatMap(({ facts, layout }) =>
    Object.entries(layout.certificates)
      .filter(([slot]) => (slot === 'peer') === (port === 'peer'))
      .map(([, { cert }]) => inspectFile(input, facts.files[cert])),
  );
  const clientPems = input.profile.certificates.clients.map(({ commonName }) => input.state.clients[commonName] ?? '');
  const dialingCertificates = [
    ...hostCertificates,
    ...(port === 'client' ? clientPems.map((pem) => tryInspect(input, pem)) : []),
  ];
  return dialingCertificates.every(
    (info) => info?.dnsNames.some((each) => each.toLowerCase() === name.toLowerCase()) === true,
  );
}

export const usesPatroni = (profile: Profile): boolean =>
  listConsumerKinds(profile).includes('patroni') ||
  profile.certificates.clients.some(({ commonName }) => commonName === 'patroni');

export const describePatroniLockout = (profileArg: string) => ({
  what: t`Patroni cannot connect while ca.allowedNames.client is set.`,
  why: t`Patroni uses etcd’s JSON gateway, which rejects every request with that setting.`,
  remedy: [
    t`Remove ca.allowedNames.client from the profile, then replay it. etcd then accepts any client certificate from its CA.`,
    `etcd-wizard replay ${profileArg}`,
  ],
});

/**
 * Stops a run that would lock Patroni out. If the setting is in effect already, or the run is maintenance such as a
 * renewal or a repair, it only warns, so that the cluster can still be maintained.
 */
export function checkPatroniLockout({ input, hosts, profileArg }: ClusterView): Findings {
  if (input.profile.ca.allowedNames.client === undefined || !usesPatroni(input.profile)) return [];
  const isMaintenance = isRenewal(input) || isRepair(input) || skipsUnrelatedWork(input) || isRestore(input);
  const isInEffect = hosts.some((view) => getEffectiveName(view, 'client') !== undefined);
  const report = isMaintenance || isInEffect ? warn : stop;
  return report('patroni-locked-out', [], describePatroniLockout(profileArg));
}
