/**
 * Gathers the input of a plan: facts (data collected from each host), TCP dials between the hosts, and the state of the
 * running cluster. An embedded cluster runs on this computer and needs only a part of that.
 */

import { asWizardError, type WizardError } from '../base/errors.ts';
import type { FactQuestions, FileFact, HostFacts } from '../base/facts.ts';
import { listLoopbackMembers, listMembers, type Member } from '../etcd/members.ts';
import { dialMatrix } from '../health/connectivity.ts';
import { pollPastElection } from '../health/election.ts';
import { countStoredKeys } from '../health/stored-keys.ts';
import type { ClusterTarget } from '../health/wait.ts';
import { observeCluster } from '../health/wait.ts';
import { gatherFacts } from '../hosts/facts.ts';
import type { Transport } from '../hosts/transport.ts';
import type { TlsCredentials } from '../pki/types.ts';
import type { Allowed } from '../plan/allowed.ts';
import { isMove, isPackageUpgrade } from '../plan/allowed.ts';
import { RECORD_FILE } from '../plan/applied/record.ts';
import { SHARED_RECORD_FILE } from '../plan/applied/shared-file.ts';
import { findFormerPorts, withClientPorts } from '../plan/client-ports.ts';
import type { ControllerState } from '../plan/controller-state.ts';
import type { DialFact, ObservedCluster, PlanInput } from '../plan/input.ts';
import { listUnnamedSources } from '../plan/peer-sources.ts';
import { listFactQuestions } from '../plan/questions.ts';
import type { Profile } from '../profile/schema.ts';
import { toUnreachableHosts } from './host-errors.ts';
import type { ConvergeOptions } from './options.ts';

export type Gathered = Pick<PlanInput, 'facts' | 'unreachable' | 'observed' | 'dials' | 'formerPorts'>;

export interface GatherOptions extends Pick<ConvergeOptions, 'profile' | 'embedded' | 'jobs' | 'emit' | 'signal'> {
  transports: ReadonlyMap<string, Transport>;
  credentials?: TlsCredentials;
  /** The cluster was adopted (not set up by etcd-wizard), so its members may still have no TLS. */
  plain?: boolean;
  /** Where the operation may differ from a plain run; it shows the operation's kind. */
  allowed?: Allowed;
  /** How members ran when the cluster was adopted, and the keys that they were given. */
  known?: Pick<ControllerState, 'adopted' | 'issued'>;
}

/** How long a TCP dial may take before it counts as filtered; members are on one site's network. */
const DIAL_TIMEOUT_MS = 3000;

/**
 * Inspects all connected hosts at once. A host whose facts fail counts as unreachable, with the reason.
 * Ports are dialled only if not all members serve: the handshakes of the final verification cover a healthy cluster.
 */
export async function gather({
  profile,
  transports,
  credentials,
  plain,
  allowed = {},
  known,
  jobs,
  embedded,
  emit,
  signal,
}: GatherOptions): Promise<Gathered> {
  const questions = listFactQuestions(profile, embedded, known, jobs);
  const upgradeQuestion = isPackageUpgrade({ allowed }) && { upgrades: true as const };
  const members = listMembers(profile);
  const facts = new Map<string, HostFacts>();
  const errors = new Map<string, WizardError>();

  /** The hosts to inspect: those of the profile that are connected. */
  const targets = profile.hosts.flatMap(({ name }) => {
    const [transport, hostQuestions] = [transports.get(name), questions.get(name)];
    return transport && hostQuestions ? [{ name, transport, hostQuestions }] : [];
  });
  const inspect = async (
    { name, transport, hostQuestions }: (typeof targets)[number],
    { reverse, dropIns = [], onBegun }: { reverse?: string[]; dropIns?: string[]; onBegun?: () => void },
  ) => {
    const files = embedded ? hostQuestions.files : [...hostQuestions.files, RECORD_FILE, ...dropIns];
    const paths = embedded ? hostQuestions.paths : [...(hostQuestions.paths ?? []), SHARED_RECORD_FILE];
    try {
      const hostFacts = await gatherFacts(
        transport,
        { ...hostQuestions, files, paths, reverse, ...upgradeQuestion },
        { signal, onBegun },
      );
      if (!embedded) await countForeignKeys(transport, hostFacts);
      facts.set(name, withoutDanglingLinks(hostFacts, hostQuestions));
      emit({ type: 'host', host: name, state: 'facts' });
    } catch (thrown) {
      const error = asWizardError(thrown);
      if (error.code === 'interrupted') throw error;
      facts.delete(name);
      errors.set(name, error);
      emit({ type: 'host', host: name, state: 'failed', detail: error.message });
    }
  };
  const inspections: Promise<void>[] = [];
  // The cluster is observed while the hosts gather their facts, but only once each has begun. The first TLS connection
  // keeps this process busy, and a host would otherwise wait that long for its script.
  const inspectionsBegun = targets.map(
    (target) =>
      new Promise<void>((resolve) => {
        inspections.push(inspect(target, { onBegun: resolve }).finally(resolve));
      }),
  );
  const observe = async (runningProfile: Profile) => {
    await Promise.all(inspectionsBegun);
    return (
      credentials && observeMembers(runningProfile, { credentials, transports, plain, signal }, isMove({ allowed }))
    );
  };
  let [observed] = await Promise.all([observe(profile), ...inspections]);
  const listFacts = () => profile.hosts.flatMap(({ name }) => facts.get(name) ?? []);
  // If the profile changes the client port, members are asked again at their old one. Otherwise they would pass for
  // stopped, and all be restarted at once.
  const formerPorts = embedded ? undefined : findFormerPorts(profile, listFacts());
  if (formerPorts) observed = await observe(withClientPorts(profile, formerPorts));
  // A host is inspected a second time if the first results raise new questions.
  await Promise.all(
    targets.map(async (target) => {
      const { name } = target;
      const hostFacts = facts.get(name);
      if (hostFacts === undefined) return;
      // A member that started during the inspection may have had no data yet, and would look as if it had lost it.
      const wasReadTooEarly =
        observed?.serving.includes(name) && Object.values(hostFacts.dataDirs).every(({ hasWal }) => hasWal !== true);
      // etcd does a reverse DNS lookup of a peer's unexpected source address, so the host is asked for the same
      // lookups.
      const reverse = listUnnamedSources(profile, listFacts(), name);
      const dropIns = hostFacts.services.etcd?.fragment?.match(/\/\S+\/etcd\.service\.d\/\S+/g) ?? [];
      if (wasReadTooEarly || reverse.length + dropIns.length > 0) await inspect(target, { reverse, dropIns });
    }),
  );
  const unreachable = toUnreachableHosts(errors);
  const allServe = observed !== undefined && observed.serving.length === members.length;
  // Closed ports of an unreachable host are no additional finding.
  const reachedMembers = members.filter(({ name }) => facts.has(name));
  const dials = allServe || embedded ? [] : await dialAll(transports, reachedMembers, signal);
  return { facts: listFacts(), unreachable, observed, dials, ...(formerPorts && { formerPorts }) };
}

/**
 * A symlink whose file is gone counts as a missing file, so that the plan writes it again. The facts of every plan pass
 * here. Links that were asked for as `paths` stay.
 */
function withoutDanglingLinks(facts: HostFacts, { paths = [] }: FactQuestions): HostFacts {
  // Only a dangling link has the kind 'link'. Any other has the kind of its target.
  const isKept = ({ kind, path }: FileFact) => kind !== 'link' || paths.includes(path);
  return { ...facts, files: Object.fromEntries(Object.entries(facts.files).filter(([, file]) => isKept(file))) };
}

/**
 * Sets `keyCount` on each etcd process without arguments and certificates. That may be the package's default member,
 * which is only stopped if it is empty.
 */
export async function countForeignKeys(transport: Transport, { etcdProcesses }: HostFacts): Promise<void> {
  const possibleDefaultMembers = etcdProcesses.filter(
    ({ environment, argv }) =>
      argv.length <= 1 && !Object.keys(environment).some((name) => name.endsWith('_CERT_FILE')),
  );
  if (possibleDefaultMembers.length === 0) return;
  for (const member of possibleDefaultMembers) member.keyCount = await countStoredKeys(transport, member);
}

/**
 * Asks the members for the cluster's state. If none answers by its DNS name, it tries the IP addresses: certificates
 * always have those, but may lack a new name.
 * @param isMoving members may still have their old addresses, so each is first asked on its own host
 * @returns undefined if no member answers
 */
export async function observeMembers(
  profile: Profile,
  target: Omit<ClusterTarget, 'members'> & { signal: AbortSignal },
  isMoving = false,
): Promise<ObservedCluster | undefined> {
  const observedOnHosts = isMoving
    ? await observeAfterElection({ ...target, members: listLoopbackMembers(profile), fromHosts: true })
    : undefined;
  if (observedOnHosts !== undefined) return observedOnHosts;
  const observed = await observeAfterElection({ ...target, members: listMembers(profile) });
  return observed !== undefined || profile.addressing === 'ip'
    ? observed
    : observeAfterElection({ ...target, members: listMembers({ ...profile, addressing: 'ip' }) });
}

/** Polls while members answer but none serves. Mistaking an election for an outage would restart all members at once. */
async function observeAfterElection(
  target: ClusterTarget & { signal: AbortSignal },
): Promise<ObservedCluster | undefined> {
  return pollPastElection(
    () => observeCluster(target),
    (observed) => observed?.serving.length === 0,
    target.signal,
  );
}

async function dialAll(
  transports: ReadonlyMap<string, Transport>,
  members: readonly Member[],
  signal: AbortSignal,
): Promise<DialFact[]> {
  if (members.length === 0) return [];
  return dialMatrix(new Map(transports), members, { controller: true, timeoutMs: DIAL_TIMEOUT_MS, signal });
}

/** Keeps only the entries of the profile's hosts. */
export const pickMembers = <T>({ hosts }: Profile, byName: ReadonlyMap<string, T>): Map<string, T> =>
  new Map([...byName].filter(([name]) => hosts.some((host) => host.name === name)));

/**
 * Reads the facts of the host that leaves the cluster. A failure, such as a broken disk, does not keep its member from
 * leaving.
 * @throws WizardError `interrupted`
 */
export async function inspectFormerHost(
  { operation: { formerHost: host }, profile, jobs, signal }: ConvergeOptions,
  connected: ReadonlyMap<string, Transport>,
): Promise<PlanInput['leavingHost']> {
  const transport = host && connected.get(host.name);
  const questions = host && listFactQuestions({ ...profile, hosts: [host] }, undefined, undefined, jobs).get(host.name);
  if (!transport || !questions) return undefined;
  try {
    return { host, facts: await gatherFacts(transport, questions, { signal }) };
  } catch (thrown) {
    if (asWizardError(thrown).code === 'interrupted') throw thrown;
    return undefined;
  }
}
