/**
 * `handoff KIND --hosts`: saves a program's hosts in the profile, with a new client if it needs one, and applies only those
 * fields. updater.ts then installs the files, as in every run.
 */

import { isDeepStrictEqual } from 'node:util';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { WizardError } from '../../../base/errors.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { formatOwnCommand } from '../../../base/suggested-command.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { parseHop } from '../../../hosts/ssh-target.ts';
import { warn } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import { hasLimitedClients } from '../../../profile/client-access.ts';
import {
  CLIENT_TITLES,
  type ClientHost,
  type ClientKind,
  findControlPlaneEndpoint,
  findPodSubnet,
  getOwnClient,
  listConnected,
  listConsumerHosts,
  NO_HOSTS,
  proposeControlPlaneEndpoint,
} from '../../../profile/consumers.ts';
import { hostAndPort, hostOrIp, subnets } from '../../../profile/fields.ts';
import { ownFields } from '../../../profile/owned-fields.ts';
import type { Profile, ProfileFile } from '../../../profile/schema.ts';
import type { LoadedProfile } from '../../../profile/store.ts';
import { createOwnFileError, parseChangedProfile } from '../../../runner/profile-edit.ts';
import type { OperationRequest } from '../../../runner/run.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { formatMetricsFields, METRICS_FIELDS, needsMetricsPort, withOpenMetrics } from '../metrics-port.ts';
import { fetchMissingRoot } from '../program-ca.ts';
import { assertPatroniCanConnect } from '../render/patroni.ts';
import { getInstallPlace, listClientHosts } from '../render/places.ts';
import { needsCertificate } from './copies.ts';
import { formatDisconnectCommand } from './plan.ts';
import { PROGRAMS } from './programs.ts';

export interface ConnectOptions {
  program: ClientKind;
  /** Members' names and logins, separated by commas. */
  hosts: string;
  client?: string;
  check?: boolean;
  controlPlaneEndpoint?: string | undefined;
  podNetworkCidr?: string | undefined;
}

/** @throws WizardError `usage` for an invalid host, `bad-input` */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  {
    program: kind,
    hosts: hostList,
    client: namedClient,
    check = true,
    controlPlaneEndpoint: endpoint,
    podNetworkCidr,
  }: ConnectOptions,
): Promise<OperationRequest> {
  const currentProfile = loaded.profile;
  const hosts = readHosts(currentProfile, hostList);
  if (kind === 'patroni' && hosts.length > 0) assertPatroniCanConnect(currentProfile, quote(reference));
  const client =
    namedClient ?? listConnected(currentProfile).find((each) => each.kind === kind)?.client ?? getOwnClient(kind);
  const isExistingClient = currentProfile.certificates.clients.some(({ commonName }) => commonName === client);
  // A mistyped name must not become a new client with full access.
  if (namedClient !== undefined && !isExistingClient)
    throw new WizardError('bad-input', t`${currentProfile.name} has no client "${namedClient}".`, {
      next: [t`Add it under certificates.clients in the profile, run a replay, then run this again.`],
    });
  const opensMetrics =
    kind === 'prometheus' && hosts.length > 0 && (await needsMetricsPort(io, currentProfile, { client: namedClient }));
  const needsClient = !opensMetrics && hosts.some((host) => needsCertificate(currentProfile, kind, host));
  const addsClient = !isExistingClient && needsClient;
  const controlPlaneEndpoint = kind === 'kubeadm' ? chooseEndpoint(loaded, hosts, endpoint) : undefined;
  const podSubnet = kind === 'kubeadm' ? choosePodSubnet(currentProfile, podNetworkCidr) : undefined;
  const apply = (file: ProfileFile) => {
    const connected = withConsumer(file, kind, hosts, { client, controlPlaneEndpoint, podSubnet });
    if (opensMetrics) return withOpenMetrics(connected, currentProfile);
    return addsClient ? withClient(connected, currentProfile, kind, client) : connected;
  };
  const file = apply(loaded.file);
  const profile = parseChangedProfile(file, t`These hosts cannot be used.`, () => '--hosts');
  // etcd-wizard edits only the profiles that it stores itself. A file that the user maintains must have the fields already.
  if (!loaded.stored && !isDeepStrictEqual(profile, currentProfile))
    throw createOwnFileError(loaded, [
      t`Set these fields in the file, then run the same command again:`,
      `consumers: ${JSON.stringify(file.consumers)}`,
      ...(opensMetrics ? formatMetricsFields(currentProfile) : []),
      ...(addsClient ? [`certificates: ${JSON.stringify(file.certificates)}`] : []),
    ]);
  if (kind !== 'etcdctl' && hosts.length > 0 && getInstallPlace(kind, profile.name).needsRoot)
    await fetchMissingRoot(profile, new ClusterState(io.paths.state, profile.name), io.signal);
  const title = CLIENT_TITLES[kind];
  const headline =
    hosts.length > 0 ? t`${title} connected to ${profile.name}.` : t`${title} is no longer kept up to date.`;
  const droppedHosts = listConsumerHosts(currentProfile, kind).filter((old) =>
    hosts.every(({ address }) => address !== old.address),
  );
  const flags = {
    '--hosts': hostList,
    '--client': namedClient,
    '--no-check': !check,
    '--control-plane-endpoint': endpoint,
    '--pod-network-cidr': podNetworkCidr,
  };
  const describeResult = ({ findings }: Plan) =>
    findings.some(({ id }) => PROGRAMS[kind].requirements?.includes(id))
      ? t`${title} has its files, but needs the steps below before it can run.`
      : headline;
  // Without a certificate, Prometheus depends on the profile's open metrics port.
  const metricsFields = kind === 'prometheus' && hosts.length > 0 && !needsClient ? METRICS_FIELDS : [];
  return {
    profile: { ...loaded, profile },
    profileName: reference,
    edit: { apply, when: 'planned' },
    operation: {
      // Of the user's pending edits to the profile, this run applies only those to these fields.
      owns: ownFields(['consumers', kind], ['certificates', 'clients', client], ...metricsFields),
      allowed: {},
      command: formatOwnCommand(['handoff', kind, reference], flags),
      connects: { kind, verifies: check && hosts.length > 0 },
      reportsAccess: check,
      plan: {
        // A new client has full access. That is unexpected if other clients are limited, or if it only reads metrics.
        check: () => addsClient && (hasLimitedClients(profile) || kind === 'prometheus') && warnOfRights(client),
      },
      headline: describeResult,
      unchangedHeadline: describeResult,
      async conclude() {
        if (droppedHosts.length === 0 || !isExistingClient) return [];
        return [
          '',
          t`To move the files on ${formatList(droppedHosts)} aside:`,
          `  ${formatDisconnectCommand({ profile, profileName: reference }, kind, droppedHosts)}`,
        ];
      },
    },
  };
}

/**
 * Chooses kubeadm's controlPlaneEndpoint. Several hosts get a default, because kubeadm lets no second control plane host join
 * without one. A profile in the user's own file gets none, because the wizard does not edit it.
 */
function chooseEndpoint(
  { profile, stored }: LoadedProfile,
  hosts: readonly ClientHost[],
  flagValue: string | undefined,
): string | undefined {
  if (flagValue !== undefined && !hostAndPort.safeParse(flagValue).success)
    throw new WizardError('usage', t`"${flagValue}" is not a valid address.`, {
      why: t`Expected a DNS name or IP address with an optional port, such as k8s.home:6443.`,
    });
  const [first, second] = hosts;
  const proposed = stored && first && second ? proposeControlPlaneEndpoint(profile, first.name) : undefined;
  return flagValue ?? proposed ?? findControlPlaneEndpoint(profile);
}

function choosePodSubnet(profile: Profile, flagValue: string | undefined): string | undefined {
  if (flagValue !== undefined && !subnets.safeParse(flagValue).success)
    throw new WizardError('usage', t`"${flagValue}" is not a valid address range.`, {
      next: ['--pod-network-cidr 10.244.0.0/16'],
    });
  return flagValue ?? findPodSubnet(profile);
}

const warnOfRights = (client: string) =>
  warn('client-full-access', [], {
    what: t`The new client "${client}" can read and write all keys.`,
    why: t`You can limit it to a key prefix afterward, in the list of programs or with "handoff limit".`,
  });

/**
 * Parses the value of `--hosts`: members' names and SSH logins, or "none".
 * @throws WizardError `usage`
 */
export function readHosts(profile: Profile, list: string): ClientHost[] {
  if (list === NO_HOSTS) return [];
  const entries = list.split(/[\s,]+/).filter((word) => word !== '');
  if (entries.length === 0) throw refuseHost(profile, list);
  const hosts = entries.map((word) => readHost(profile, word));
  return uniqBy(hosts, ({ address }) => address);
}

function readHost(profile: Profile, word: string): ClientHost {
  let login: ReturnType<typeof parseHop>;
  try {
    login = parseHop(word);
  } catch {
    throw refuseHost(profile, word);
  }
  const { host: address, ...typedSsh } = login;
  if (!hostOrIp.safeParse(address).success) throw refuseHost(profile, word);
  const member = profile.hosts.find((each) => [each.name, each.address, ...each.dnsNames].includes(address));
  if (member) return member;
  const knownHost = listClientHosts(profile).find((each) => each.address === address);
  // Like a new member, a new client's host gets the SSH user, key and jump host of the last member.
  const { host: _host, port: _port, ...memberSsh } = profile.hosts.at(-1)?.ssh ?? {};
  return { name: address, address, ssh: { ...(knownHost?.ssh ?? memberSsh), ...typedSsh } };
}

const refuseHost = ({ hosts }: Profile, word: string): WizardError =>
  new WizardError('usage', t`"${word}" is not a valid SSH host.`, {
    why: t`Expected a member, such as ${hosts[0]?.name}, or user@host.`,
  });

/** The profile with the program's entry under `consumers` replaced. Without hosts, the entry is only the program's name. */
function withConsumer(
  file: ProfileFile,
  kind: ClientKind,
  allHosts: readonly ClientHost[],
  {
    client,
    controlPlaneEndpoint,
    podSubnet,
  }: Record<'client' | 'controlPlaneEndpoint' | 'podSubnet', string | undefined>,
): ProfileFile {
  const isMember = ({ name }: ClientHost) => file.hosts.some((host) => host.name === name);
  const members = allHosts.filter(isMember).map(({ name }) => name);
  const hosts = allHosts.filter((host) => !isMember(host)).map(({ address, ssh }) => ({ address, ssh }));
  const connected = {
    kind,
    connected: true,
    ...(client !== getOwnClient(kind) && { client }),
    ...(controlPlaneEndpoint && { controlPlaneEndpoint }),
    ...(podSubnet && { podSubnet }),
    ...(members.length > 0 && { members }),
    ...(hosts.length > 0 && { hosts }),
  };
  const { consumers = ['etcdctl'] } = file;
  const isThisProgram = (each: (typeof consumers)[number]) => (typeof each === 'string' ? each : each.kind) === kind;
  const index = consumers.findIndex(isThisProgram);
  const others = consumers.filter((each) => !isThisProgram(each));
  const entry = allHosts.length > 0 ? connected : kind;
  return { ...file, consumers: others.toSpliced(index < 0 ? others.length : index, 0, entry) };
}

function withClient(file: ProfileFile, profile: Profile, kind: ClientKind, commonName: string): ProfileFile {
  const clients = file.certificates?.clients ?? profile.certificates.clients;
  if (clients.some((each) => each.commonName === commonName)) return file;
  // With authentication on, etcd's gateway rejects certificates that have a common name.
  // Patroni uses that gateway, so its certificate is anonymous: it has no common name.
  const added = { commonName, ...(kind === 'patroni' && hasLimitedClients(profile) && { anonymous: true }) };
  return { ...file, certificates: { ...file.certificates, clients: [...clients, added] } };
}
