/**
 * Combines the profile, the facts collected from each host and this computer's state into the "views" that the
 * preflight checks and the plan read.
 */

import { uniq } from 'es-toolkit/array/uniq';
import type { EtcdProcess, FileFact, HostFacts } from '../base/facts.ts';
import { quote } from '../base/quote.ts';
import { formatOwnCommand } from '../base/suggested-command.ts';
import { getGoArch } from '../etcd/arch.ts';
import { isPlainPath } from '../etcd/data-disk.ts';
import { type EtcdMember, listMembers, type Member } from '../etcd/members.ts';
import { readClusterName } from '../etcd/render.ts';
import { toVariables } from '../etcd/setting.ts';
import type { Anchor, CertificateInfo } from '../pki/types.ts';
import { parseImageVersion } from '../profile/names.ts';
import type { ProfileHost } from '../profile/schema.ts';
import { getLayout, getRuntime } from '../runtimes/index.ts';
import { getPlacedMark, type Layout, listDataFolders } from '../runtimes/layout.ts';
import type { PeerScheme } from '../runtimes/settings.ts';
import { NODE_CONFIG } from '../runtimes/static-pod/kubelet.ts';
import type { Runtime, RuntimeHost } from '../runtimes/types.ts';
import { isRestore } from './allowed.ts';
import type { AdoptedMember, ControllerState } from './controller-state.ts';
import { isServing, type ObservedCluster, type PlanInput } from './input.ts';
import { isNewcomer, isReplaced, withoutFormerCluster } from './joining-host.ts';
import { chainsTo } from './leaves.ts';
import { type Program, selectProgram } from './program.ts';
import { joinPem } from './rotation.ts';
import type { Plan } from './types.ts';

export interface HostView extends RuntimeHost, Program {
  host: ProfileHost;
  member: Member;
  runtime: Runtime;
  /** The host's architecture, as Go names it. */
  goArch: string;
  /** Set while an adopted member still runs with its original configuration. */
  originalSetup?: AdoptedMember;
  /** The host belongs to an adopted control plane. Its manifest stays kubeadm's in every operation, also with new data. */
  isControlPlane: boolean;
  /** The cluster for which etcd-wizard wrote the present configuration. */
  configuredCluster?: string;
  /** The host has this cluster's configuration, or a certificate of its CA. */
  hasClusterFiles: boolean;
  /** The host has only certificates of a former CA: it left the cluster before the CA was replaced. */
  hasFormerFiles: boolean;
  /** Every other etcd process on the host. */
  foreignProcesses: EtcdProcess[];
  /** Etcd's version in the present manifest of a static pod. */
  podVersion?: string;
  /** The image in the present manifest, whoever wrote it. */
  configuredImage?: string;
  /** Etcd's version, as the serving member reports it. */
  reportedVersion?: string | undefined;
  /**
   * The run may stop another etcd on the host and move its data aside: the user passed `--take-over`, or it is a
   * returning host.
   */
  takeOver: boolean;
  /**
   * The host joins the cluster in this run, or a restore replaces its data. Any data on it belongs to a former member.
   */
  getsNewData: boolean;
  /** The host gets new data, and had a member of this cluster before, which its service may still start. */
  isReturningHost: boolean;
  /** The service of that earlier member, if its name differs from the cluster's service name. */
  formerService?: string;
  /** Scheme of the peer listener in this round. Default: https. */
  peerScheme?: PeerScheme;
}

export interface ClusterView {
  input: PlanInput;
  /** The profile's name or path, quoted for commands in messages. */
  profileArg: string;
  /** The command that is running, with its flags. */
  command: string;
  hosts: HostView[];
  state: Plan['state'];
  /** What the members report now. `input.observed` is that report without what the run removes or replaces. */
  present?: ObservedCluster;
  /** The member that leaves, as long as the cluster lists it. */
  leaving?: EtcdMember;
  /** The cluster serves with a quorum now, even if its data is to be replaced. */
  serves: boolean;
  /** Every member serves, including one that leaves. */
  allServe: boolean;
  token: string;
  /** Which CAs the cluster has. An anchor names a CA by its port: `client`, and `peer` if peers have their own. */
  anchors: Anchor[];
  /** By anchor, the CA that signs. */
  ca: Partial<Record<Anchor, CertificateInfo>>;
  /** By anchor, the CA that signs and, during a rotation, both the old and the new one. */
  cas: Partial<Record<Anchor, CertificateInfo[]>>;
  /** CAs that this cluster had before. */
  formerCas: CertificateInfo[];
}

export function buildClusterView(originalInput: PlanInput): ClusterView {
  const { profile, allowed, observed } = originalInput;
  const leaving = observed?.members.find(({ id }) => id === allowed.leaving);
  const inputWithoutLeaver =
    observed && leaving ? { ...originalInput, observed: withoutMember(observed, leaving) } : originalInput;
  const anchors: Anchor[] = profile.ca.peers === 'same' ? ['client'] : ['client', 'peer'];
  const ca: ClusterView['ca'] = {};
  const cas: ClusterView['cas'] = {};
  for (const anchor of anchors) {
    const info = tryInspect(inputWithoutLeaver, getTrustedCaPem(inputWithoutLeaver, anchor) ?? '');
    if (info) ca[anchor] = info;
    const { from, to } = inputWithoutLeaver.state.rotation?.cas[anchor] ?? {};
    const rotationCas =
      from && to ? inspectChain(inputWithoutLeaver, joinPem([from.certificatePem, to.certificatePem])) : [];
    cas[anchor] = [...(info ? [info] : []), ...rotationCas];
  }
  const formerCas = (inputWithoutLeaver.state.formerCas ?? []).flatMap((pem) => inspectChain(inputWithoutLeaver, pem));
  const members = listMembers(profile);
  const hosts = profile.hosts.flatMap((host, index) => {
    const facts = inputWithoutLeaver.facts.find((each) => each.host === host.name);
    const member = members[index];
    return facts && member
      ? [buildHostView(inputWithoutLeaver, host, member, facts, { cas: Object.values(cas).flat(), formerCas })]
      : [];
  });
  const input = withoutFormerCluster(inputWithoutLeaver, hosts);
  return {
    input,
    command: input.command ?? formatOwnCommand(['replay', input.profileName ?? profile.name]),
    profileArg: quote(input.profileName ?? profile.name),
    hosts,
    state: getClusterState(input, hosts),
    present: observed && leaving && allowed.leavingServes ? withServing(observed, leaving) : observed,
    leaving,
    serves: isServing(inputWithoutLeaver),
    allServe: observed?.members.every(({ name }) => observed.serving.includes(name)) === true,
    token: getToken(input, hosts),
    anchors,
    ca,
    cas,
    formerCas,
  };
}

const withServing = (cluster: ObservedCluster, { name }: EtcdMember): ObservedCluster => ({
  ...cluster,
  serving: uniq([...cluster.serving, name]),
});

function withoutMember({ leader, ...cluster }: ObservedCluster, { id, name }: EtcdMember): ObservedCluster {
  return {
    ...cluster,
    members: cluster.members.filter((each) => each.id !== id),
    serving: cluster.serving.filter((each) => each !== name),
    ...(leader !== name && { leader }),
  };
}

/** The CA that members trust: the stored one, else that of the external CA; undefined if it does not exist yet. */
const getTrustedCaPem = ({ state, externalCa }: PlanInput, anchor: Anchor): string | undefined =>
  state.ca[anchor]?.certificatePem ?? externalCa?.anchors[anchor];

/** The CAs that members trust on a port. */
export const getTrustedCas = ({ input }: Pick<ClusterView, 'input'>, port: Anchor): CertificateInfo[] =>
  inspectChain(input, getTrustedCaPem(input, input.profile.ca.peers === 'same' ? 'client' : port) ?? '');

/**
 * Whether the host's file of trusted CAs is this cluster's; undefined if there is no such CA yet. Trailing whitespace
 * is ignored. Leading characters are not, because a byte-order mark hides the CA from Go.
 */
export function hasTrustedCa({ input }: ClusterView, { facts, layout }: HostView, anchor: Anchor): boolean | undefined {
  const wanted = getTrustedCaPem(input, anchor);
  if (wanted === undefined) return undefined;
  const present = facts.files[layout.trust[anchor]]?.content;
  return present !== undefined && sortLines(present) === sortLines(wanted);
}

/** True if the host trusts a former CA: it was away when the CA was replaced, or its files are from an older backup. */
export const hasFormerCa = (
  { input, formerCas }: ClusterView,
  { facts, layout }: HostView,
  anchor: Anchor,
): boolean => {
  const present = inspectFile(input, facts.files[layout.trust[anchor]]);
  return formerCas.some(({ fingerprint }) => fingerprint === present?.fingerprint);
};

/** True for a host whose member the others reject, because it has only former CAs. */
export const missedNewCa = (cluster: ClusterView, view: HostView): boolean =>
  cluster.input.state.rotation === undefined &&
  cluster.anchors.every((anchor) => hasFormerCa(cluster, view, anchor) && !trustsCurrentCa(cluster, view, anchor));

const trustsCurrentCa = ({ input, ca }: ClusterView, { facts, layout }: HostView, anchor: Anchor): boolean =>
  inspectChain(input, facts.files[layout.trust[anchor]]?.content ?? '').some(
    ({ fingerprint }) => fingerprint === ca[anchor]?.fingerprint,
  );

/** The order of CAs in a trust file is irrelevant: members need no restart when another of them starts signing. */
const sortLines = (pem: string): string => pem.trimEnd().split('\n').sort().join('\n');

function buildHostView(
  input: PlanInput,
  host: ProfileHost,
  member: Member,
  facts: HostFacts,
  { cas, formerCas }: Record<'cas' | 'formerCas', readonly CertificateInfo[]>,
): HostView {
  const { profile, embedded } = input;
  const layout = getLayout(profile, { name: host.name, init: facts.init }, embedded);
  const runtime = getRuntime(layout);
  const hasWal = facts.dataDirs[layout.walDir ?? layout.dataDir]?.hasWal === true;
  // An interrupted run may have stopped a pod and left its manifest staged.
  const configText = (facts.files[layout.confFile] ?? facts.files[layout.stagedConfFile ?? ''])?.content;
  const configuration = configText === undefined ? undefined : runtime.readConfiguration(configText);
  const configuredCluster = configText === undefined ? undefined : readClusterName(configText);
  const isConfigured = configuredCluster === profile.name;

  // Without a configuration that the wizard wrote, the host is recognized by the record of the adoption, or by its certificates.
  const isUnconfigured = configuredCluster === undefined;
  const adoptedMember = isUnconfigured ? input.state.adopted?.[host.name] : undefined;
  const isReinstalled = configText === undefined && facts.files[NODE_CONFIG] === undefined;
  const isControlPlane = adoptedMember?.isControlPlane === true && !isReinstalled;
  const tokenText = isControlPlane ? facts.files[getPlacedMark(layout)]?.content : configText;
  const getsNewData = isNewcomer(input, member) || isReplaced(input, tokenText, hasWal);
  const originalSetup = hasWal && !getsNewData && !adoptedMember?.isControlPlane ? adoptedMember : undefined;
  // The same name and peer URL identify the host on which the member was adopted.
  const isAdoptedHost = adoptedMember?.settings['initial-advertise-peer-urls']?.split(',').includes(member.peerUrl);
  const isRecognizedByCertificate = (issuers: readonly CertificateInfo[]) =>
    isUnconfigured && hasCertificateFrom(input, facts, layout, issuers);
  const isReturningHost = getsNewData && (isConfigured || isControlPlane || isAdoptedHost === true);
  const hasClusterFiles =
    !isReturningHost &&
    (isConfigured || isControlPlane || originalSetup !== undefined || isRecognizedByCertificate(cas));

  const configuredVariables = originalSetup ? toVariables(originalSetup.settings) : configuration?.variables;
  // The member's process is recognized by its data directory: the profile's, or the one that the host still uses.
  const dataDirs = [layout.dataDir, ...(isConfigured ? [configuredVariables?.ETCD_DATA_DIR] : [])];
  const process = facts.etcdProcesses.find(
    (each) => hasClusterFiles && dataDirs.includes(each.dataDir ?? each.environment.ETCD_DATA_DIR),
  );
  const goArch = getGoArch(facts);
  const presentImage = isConfigured || isControlPlane ? configuration?.image : undefined;
  return {
    name: host.name,
    host,
    member,
    facts,
    layout,
    runtime,
    goArch,
    ...selectProgram(input, { facts, runtime, goArch, presentImage, isControlPlane }),
    podVersion: isConfigured ? parseImageVersion(presentImage ?? '') : undefined,
    originalSetup,
    isControlPlane,
    configuredImage: configuration?.image,
    configuredVariables,
    configuredCluster,
    hasClusterFiles,
    hasFormerFiles: isRecognizedByCertificate(formerCas),
    hasStarted: hasClusterFiles && hasWal,
    service: layout.serviceName === undefined ? undefined : facts.services[layout.serviceName],
    process,
    reportedVersion: input.observed?.versions?.[host.name],
    // Embedded members share one machine with any other etcd; conflicts show in the check of ports.
    foreignProcesses: embedded ? [] : facts.etcdProcesses.filter((each) => each !== process),
    getsNewData,
    isReturningHost,
    formerService:
      isReturningHost && adoptedMember?.service !== layout.serviceName ? adoptedMember?.service : undefined,
    takeOver: input.takeOver.includes(host.name) || isReturningHost,
    disks: embedded ? [] : listDisks(facts, layout),
  };
}

function hasCertificateFrom(
  input: PlanInput,
  facts: HostFacts,
  layout: Layout,
  issuers: readonly CertificateInfo[],
): boolean {
  return Object.values(layout.certificates).some(({ cert }) => {
    const [leaf, ...intermediates] = inspectChain(input, facts.files[cert]?.content ?? '');
    return leaf !== undefined && issuers.some((issuer) => chainsTo(leaf, issuer, intermediates));
  });
}

/** The mount points of the file systems that hold the member's data. */
const listDisks = ({ mounts }: HostFacts, layout: Layout): string[] =>
  uniq(listDataFolders(layout).flatMap((folder) => mounts.find(({ path }) => path === folder)?.point ?? [])).filter(
    isPlainPath,
  );

/**
 * Whether the member runs. If its process could not be identified, an active service counts, provided that no other
 * etcd is on the host and that the service is active only while etcd runs.
 */
export const isRunning = (view: HostView): boolean =>
  view.process !== undefined ||
  (view.hasClusterFiles &&
    view.foreignProcesses.length === 0 &&
    view.runtime.isActiveOnlyWithEtcd &&
    view.service?.active === 'active');

/** The cluster's state follows from the members' answers, and else from the data on the hosts. */
function getClusterState(input: PlanInput, hosts: readonly HostView[]): Plan['state'] {
  const { observed, state } = input;
  if (isServing({ observed })) return 'running';
  // A restore brings data, so its cluster is not new even if all hosts are empty.
  if (isRestore(input)) return 'stopped';
  return observed === undefined && state.bootstrappedAt === undefined && hosts.every(({ hasStarted }) => !hasStarted)
    ? 'new'
    : 'stopped';
}

/**
 * The cluster token: a restore's new one, else that of the profile, this computer's state or the hosts, else a fresh
 * one.
 */
function getToken({ profile, state, freshToken, allowed }: PlanInput, hosts: readonly HostView[]): string {
  const tokenOnHosts = hosts.find((view) => view.configuredCluster === profile.name)?.configuredVariables
    ?.ETCD_INITIAL_CLUSTER_TOKEN;
  return allowed.newToken ?? profile.etcd.token ?? state.resolved?.token ?? tokenOnHosts ?? freshToken;
}

/** True if this computer created the cluster, or has run against it before. */
export const isKnownCluster = (state: ControllerState): boolean =>
  state.resolved?.token !== undefined || state.bootstrappedAt !== undefined;

/** @returns undefined if the file is missing, unreadable or no certificate */
export const inspectFile = (input: Pick<PlanInput, 'inspect'>, file: FileFact | undefined) =>
  tryInspect(input, file?.content ?? '');

/** @returns all certificates in their order; empty if one is unreadable: such a file counts as missing and will be replaced */
export function inspectChain({ inspect }: Pick<PlanInput, 'inspect'>, pem: string): CertificateInfo[] {
  try {
    return inspect(pem);
  } catch {
    return [];
  }
}

export const tryInspect = (input: Pick<PlanInput, 'inspect'>, pem: string): CertificateInfo | undefined =>
  inspectChain(input, pem)[0];

/** The replay command for advice. If the current run is a replay, that is its own command, with the user's flags. */
export const getReplayCommand = ({ command, profileArg }: ClusterView): string =>
  command.startsWith('etcd-wizard replay ') ? command : `etcd-wizard replay ${profileArg}`;
