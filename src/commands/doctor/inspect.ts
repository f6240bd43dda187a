/** Inspects the cluster of a profile, or endpoints and SSH hosts: connects, gathers evidence and diagnoses it. */

import { networkInterfaces } from 'node:os';
import type { DoctorJob } from '../../../components/features/doctor/services.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import type { ClientConfigFile } from '../../doctor/gather/find-clients.ts';
import { type GatherRequest, type GatherTarget, gatherEvidence } from '../../doctor/gather/index.ts';
import type { EmitCheck } from '../../doctor/progress.ts';
import { listMembers } from '../../etcd/members.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { parseEndpoints } from '../../health/target.ts';
import type { ConnectHost, ConnectOptions } from '../../hosts/connect.ts';
import { createLocalTransport } from '../../hosts/local.ts';
import { whileHostsAnswer } from '../../hosts/prepare.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { parseHop } from '../../hosts/ssh-target.ts';
import type { Transport } from '../../hosts/transport.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import type { Interaction } from '../../plan/interaction.ts';
import { isSetUpElsewhere } from '../../plan/other-computer.ts';
import { formatRescueCommand } from '../../plan/recovery.ts';
import { isBlockingReplay } from '../../plan/unfinished.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { findRunningMembers } from '../../sandbox/running.ts';
import { ClusterState } from '../../state/cluster.ts';
import { withLastSeen } from '../../state/last-seen.ts';
import { readProgress } from '../../state/progress.ts';
import type { Inspection } from './diagnosis.ts';
import { matchEmbeddedMembers } from './embedded-members.ts';
import { assertInspectable } from './failed-logins.ts';
import { createTieBreaker, type UncheckedCluster } from './host-clusters.ts';
import { inspectPrograms } from './inspect-programs.ts';
import { listClients } from './list-clients.ts';
import type { EndpointOptions } from './options.ts';
import { withOwnCluster } from './own-cluster.ts';
import { gatherWithFiles, getFiles, withReplaceable } from './own-files.ts';
import { adviseOnWithheld } from './readmit.ts';
import { findReturnedHosts } from './returned-hosts.ts';
import { buildProfileScope, type InspectionScope } from './scope.ts';
import { addWarnings, ONLY_SAMPLES, readWarningSources, SANDBOX, warnOfWithheld } from './warnings.ts';

export interface InspectOptions {
  access: AccessOptions;
  interaction: Interaction;
  emit: EmitCheck;
  signal: AbortSignal;
  /** Seconds for gathering evidence, without the time to connect. */
  timeout: number;
  /** From a flag or the environment. */
  caPassphrase?: string | undefined;
  /** Asks which of a host's clusters is meant. */
  choose?: DoctorJob['choose'];
  /** An earlier inspection: only its failed checks are repeated. `fixedAt`: a fix has run since then. */
  before?: (Inspection & { fixedAt?: number }) | undefined;
}

/** An embedded cluster of `try` on this machine. */
export interface LocalCluster {
  state: ClusterState;
  /** Member folders by name. */
  folders: ReadonlyMap<string, string>;
}

/** A cluster's members, and how their hosts are reached. */
export interface MemberHosts extends Pick<GatherRequest, 'members' | 'folders' | 'instance'> {
  hosts: readonly ConnectHost[];
  /** Transports to members on this machine. */
  here: ReadonlyMap<string, Transport>;
  /** The clusters that were left out without evidence. */
  leftOut?: UncheckedCluster[];
}

/** @param folders of embedded members */
export const locateProfile = (profile: LoadedProfile['profile'], folders?: LocalCluster['folders']): MemberHosts => ({
  members: listMembers(profile).map(({ name, clientUrl, peerUrl }) => ({ name, clientUrl, peerUrl })),
  folders,
  hosts: profile.hosts.filter(({ name }) => !folders?.has(name)),
  here: new Map([...(folders?.keys() ?? [])].map((name) => [name, createLocalTransport(name)])),
});

/**
 * Inspects a profile's cluster. Unreachable hosts become gaps in the evidence.
 * @param here given for an embedded cluster
 * @throws WizardError `interrupted`, `state`
 */
export async function inspectProfile(
  io: CommandIo,
  loaded: Pick<LoadedProfile, 'profile'>,
  options: InspectOptions,
  here?: LocalCluster,
): Promise<Inspection> {
  const { profile } = loaded;
  const state = here?.state ?? new ClusterState(io.paths.state, profile.name);
  const kinds = io.features?.journalKinds;
  const { known, unfinished, running } = await readProgress(state, quote(profile.name), kinds);
  const what = await buildProfileScope(io, profile, state, known);
  const located = locateProfile(profile, here?.folders);
  located.hosts = withLastSeen(located.hosts, known);
  const [gathered, programs, isBehind] = await withHosts(io, located, options, async (opened) => {
    const sources = here ? SANDBOX : readWarningSources(io, loaded, state, opened);
    const returned = findReturnedHosts({ profile, state }, opened, options.signal);
    const warnings = returned.then((hosts) => [...warnOfWithheld(opened), ...hosts.warnings]);
    const found = await addWarnings(gather(io, what, located, opened, options), sources, warnings);
    found.returnedHosts = (await returned).running;
    const isBehind = !here && (await (await loadDiagnosis()).hasNewerCa(found, known, opened, options.signal));
    return [found, await inspectPrograms(io, { profile, state }, opened, options), isBehind] as const;
  });
  const {
    diagnoseEvidence,
    dropEarlierLines,
    hasAnyMember,
    listChanges,
    listHostsToGiveUp,
    markBlankHosts,
    markMovedHosts,
    recordHealthy,
    addNetworkRemedies,
    adviseOnNewerCa,
  } = await loadDiagnosis();
  const evidence = dropEarlierLines(gathered, options.before?.fixedAt);
  const changedAt = await state.lastDoneAt();
  // An embedded cluster is broken on purpose: what was changed is the riddle.
  if (here !== undefined) return diagnoseEvidence({ ...evidence, changedAt });
  const before = await state.lastHealthy.read();
  const sinceHealthy = before && listChanges(before, evidence, what.questions);
  const wasBuilt = known.bootstrappedAt !== undefined;
  const marked = markBlankHosts(markMovedHosts({ ...evidence, changedAt, sinceHealthy }, profile), profile, wasBuilt);
  const isNotSetUp = !wasBuilt && !isSetUpElsewhere(profile, known) && !hasAnyMember(marked);
  const inspection = diagnoseEvidence({ ...marked, ...(isNotSetUp && { isNotSetUp }) });
  const healthy = inspection.diagnosis.findings.length === 0 ? recordHealthy(evidence, before) : undefined;
  if (healthy) await state.lastHealthy.save(healthy);
  const diagnosis = addNetworkRemedies(inspection.diagnosis, inspection.evidence, profile);
  // A measured client explains the members' complaints about it better than a guess from their logs.
  const hasProof = diagnosis.findings[0]?.certainty === 'proved';
  const advised = adviseOnWithheld(diagnosis.findings, known.withheld ?? [], profile.name);
  const ofCluster = isBehind ? adviseOnNewerCa(advised, profile.name) : advised;
  const findings = hasProof ? [...ofCluster, ...programs.findings] : [...programs.findings, ...ofCluster];
  if (running) diagnosis.running = running;
  const [first] = unfinished;
  if (first !== undefined) diagnosis.unfinished = { ...first, isBlocking: isBlockingReplay(known, kinds) };
  const gone = first === undefined ? listHostsToGiveUp(inspection.evidence) : [];
  if (gone.length > 0) diagnosis.rescue = { hosts: gone, command: formatRescueCommand(profile.name, gone) };
  return { ...inspection, diagnosis: { ...diagnosis, findings, gaps: [...diagnosis.gaps, ...programs.gaps] } };
}

/** @throws WizardError `usage`, `interrupted` */
export async function inspectEndpoints(
  io: CommandIo,
  given: EndpointOptions,
  options: InspectOptions,
): Promise<EndpointsInspection> {
  const located = await locateEndpoints(io, given);
  return withHosts(io, located, options, async (opened) => {
    const gathered = await gatherEndpoints(io, given, { located, opened }, options);
    assertInspectable(io, given, opened, gathered.evidence);
    if (!given.caKey?.length) return diagnoseGathered(io, gathered);
    const { withCaKeys } = await import('./ca-keys.ts');
    const request = { io, names: given.caKey, evidence: gathered.evidence, opened, signal: options.signal };
    return withCaKeys({ ...request, connect: createConnector(io, options) }, (evidence) =>
      diagnoseGathered(io, { ...gathered, evidence }),
    );
  });
}

/** Logs in to one more host for the time of the work. */
export const createConnector =
  (io: CommandIo, options: InspectOptions) =>
  <T>(login: string, work: (opened: OpenedHosts) => Promise<T>): Promise<T> =>
    withHosts(io, { hosts: [toConnectHost(login)], here: new Map() }, options, work);

export type GatheredEndpoints = Omit<EndpointsInspection, 'diagnosis'>;

export async function gatherEndpoints(
  io: CommandIo,
  given: EndpointOptions,
  { located, opened }: { located: MemberHosts; opened: OpenedHosts },
  options: InspectOptions,
): Promise<GatheredEndpoints> {
  located.leftOut ??= [];
  const { pasted, clientUrls } = given;
  const breakTie = createTieBreaker(given, options.choose, located.leftOut);
  const evidence = await gatherWithFiles(io, given, async (files, withoutClient) => {
    const scope = { source: 'endpoints', files, withoutClient, pasted, clientUrls, breakTie } as const;
    const gathered = await gather(io, scope, located, opened, options);
    // A repair changes the evidence that has chosen.
    located.instance ??= gathered.clusters?.[0];
    return gathered;
  });
  const { leftOut } = located;
  if (leftOut.length > 0) evidence.uncheckedClusters = leftOut.map(({ name }) => name);
  if (leftOut.some(({ hasCrashed }) => hasCrashed)) evidence.hasCrashedCluster = true;
  const warnings = [...leftOut.map(({ warning }) => warning), ...warnOfWithheld(opened)];
  const clients = await listClients(located.hosts, opened, options.signal);
  return { evidence: withReplaceable(await addWarnings(evidence, ONLY_SAMPLES, warnings), given), clients };
}

export async function diagnoseGathered(
  io: CommandIo,
  { evidence, clients }: GatheredEndpoints,
): Promise<EndpointsInspection> {
  return { ...(await withOwnCluster(io, (await loadDiagnosis()).diagnoseEvidence(evidence))), clients };
}

export interface EndpointsInspection extends Inspection {
  /** The configuration files of clients on the SSH hosts. */
  clients?: (ClientConfigFile & { login: string })[];
}

/** @throws WizardError `usage` */
export async function locateEndpoints(io: CommandIo, given: EndpointOptions): Promise<MemberHosts> {
  const secure = Object.values(getFiles(io, given)).some((path) => path !== undefined && path !== '');
  const text = given.isGuided ? given.endpoints : given.endpoints || io.environment.ETCDCTL_ENDPOINTS;
  const endpoints = text || given.ssh.length === 0 ? parseEndpoints(text || '127.0.0.1:2379', secure) : [];
  const tried = await findRunningMembers(
    io.paths.cache,
    endpoints.map(({ url }) => url),
  );
  const folders = new Map(tried.map(({ name, folder }) => [name, folder]));
  const members: GatherTarget[] = matchEmbeddedMembers(endpoints, tried);
  const typed = given.ssh.map(toConnectHost);
  const logins = given.isGuided ? await (await import('./saved-hosts.ts')).completeHosts(io, typed) : typed;
  const hosts = await matchSshHosts(logins, members, given.isGuided);
  // A host without an endpoint stays in the report even if its login fails.
  for (const { name } of given.isGuided ? hosts : [])
    if (!members.some((each) => each.name === name)) members.push({ name });
  const named = new Set(hosts.map(({ name }) => name));
  const here = new Map(
    members
      .filter(({ name, clientUrl }) => !named.has(name) && (isLocalEndpoint(clientUrl) || folders.has(name)))
      .map(({ name }) => [name, createLocalTransport(name)] as const),
  );
  return { members, folders, hosts, here, instance: given.instance };
}

const loadDiagnosis = () => import('./diagnosis.ts');

export type OpenedHosts = ReadonlyMap<string, Transport | WizardError>;

/** Connects to the hosts for the time of the work, and reports the progress. A host that cannot be reached is its error. */
export function withHosts<T>(
  io: CommandIo,
  { hosts, here }: Pick<MemberHosts, 'hosts' | 'here'>,
  { access, interaction, emit, signal }: InspectOptions,
  work: (opened: OpenedHosts) => Promise<T>,
): Promise<T> {
  const states = { connecting: 'running', connected: 'done', failed: 'failed' } as const;
  const connectOptions: ConnectOptions = {
    ...buildConnectOptions(io, interaction, signal, access),
    onState: (host, state, detail) =>
      emit({ host, check: 'SSH', state: states[state], ...(state === 'failed' && { detail }) }),
    onWait: (host, detail) => emit({ host, check: 'SSH', state: 'running', detail }),
  };
  return withTransports(hosts, connectOptions, (opened) => {
    if (signal.aborted) throw new WizardError('interrupted', 'Interrupted.');
    return work(new Map([...here, ...opened]));
  });
}

function gather(
  io: CommandIo,
  what: InspectionScope,
  located: MemberHosts,
  hosts: OpenedHosts,
  { emit, signal, timeout, before }: InspectOptions,
): Promise<Evidence> {
  const gathered = gatherEvidence({
    ...what,
    members: located.members,
    folders: located.folders,
    instance: located.instance,
    environment: io.environment,
    hosts,
    emit,
    signal,
    limitMs: timeout * 1000,
    now: Date.now,
    before: before && { evidence: before.evidence, hosts: listFaultyHosts(before) },
  });
  whileHostsAnswer(() => void loadDiagnosis().catch(() => undefined)); // its user reports that
  return gathered;
}

/** Every member reports an alarm, although its finding names only the one that raised it. */
function listFaultyHosts({ diagnosis, evidence }: Inspection): string[] {
  const alarmed = evidence.members.flatMap(({ name, sample }) => (sample?.alarms.length ? name : []));
  return [...new Set([...diagnosis.findings.flatMap(({ hosts }) => hosts), ...alarmed])];
}

/**
 * Names each SSH host after the endpoint that it serves: one with the same host name, else one that resolves to the same address.
 * @param keepsNames renames the member instead, so that prompts and progress show the host as it was typed
 */
async function matchSshHosts(
  given: readonly ConnectHost[],
  members: GatherTarget[],
  keepsNames = false,
): Promise<ConnectHost[]> {
  const taken = new Set<string>();
  const hosts: ConnectHost[] = [];
  for (const host of given) {
    const free = members.filter(({ name }) => !taken.has(name));
    const exact = free.find(({ clientUrl }) => getUrlHost(clientUrl) === host.address.toLowerCase());
    const own = exact === undefined ? await resolveAddresses(host.address) : [];
    let found = exact;
    for (const member of exact === undefined ? free : [])
      found ??= (await resolveAddresses(getUrlHost(member.clientUrl))).some((address) => own.includes(address))
        ? member
        : undefined;
    if (found !== undefined && keepsNames && !taken.has(host.name)) found.name = host.name;
    const name = found?.name ?? host.name;
    if (taken.has(name)) continue;
    taken.add(name);
    hosts.push({ ...host, name });
  }
  return hosts;
}

export function parseSshHost(text: string): ReturnType<typeof parseHop> {
  try {
    return parseHop(text.trim());
  } catch (thrown) {
    if (!(thrown instanceof WizardError) || thrown.code === 'usage') throw thrown;
    throw new WizardError('usage', t`"${text}" is not a valid SSH host.`, {
      why: t`Expected user@host, host, or user@host:port.`,
      next: ['etcd-wizard doctor --endpoints https://10.0.11.1:2379 --ssh pi@10.0.11.1'],
      cause: thrown,
    });
  }
}

export function toConnectHost(login: string): ConnectHost {
  const hop = parseSshHost(login);
  return { name: hop.host, address: hop.host, ssh: { ...hop } };
}

export const getUrlHost = (url = ''): string =>
  URL.canParse(url) ? stripBrackets(new URL(url).hostname).toLowerCase() : '';

/** Endpoints on this machine need no SSH. */
function isLocalEndpoint(clientUrl: string | undefined): boolean {
  const host = getUrlHost(clientUrl);
  return host === 'localhost' || host === '::1' || host.startsWith('127.') || listOwnAddresses().includes(host);
}

export const listOwnAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((each) => each?.map(({ address }) => address) ?? []);
