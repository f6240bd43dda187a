/**
 * Guard: every run that changes rights, users, passwords or certificates ends here. Each party's own files are tried on
 * each member: one that stays has exactly its rights, and one that has left is refused.
 */

import pLimit from 'p-limit';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { unlessAborted } from '../../../base/parallel.ts';
import type { AccessClient } from '../../../etcd-client/access-client.ts';
import { dialFrom } from '../../../health/link.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { PreflightFinding } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import { hasLimitedClients } from '../../../profile/client-access.ts';
import type { Profile } from '../../../profile/schema.ts';
import { readClientCredentials } from '../../../state/cluster.ts';
import type { ConvergeOptions } from '../../options.ts';
import { toSummary } from '../../summary.ts';
import { collectLeavingParties } from './leaving.ts';
import { announceHostFiles, hasFiles, type Party, type PartyWithFiles } from './party.ts';
import {
  createClient,
  type Fault,
  isAccepted,
  isAcceptedAsPeer,
  probeStaying,
  type Rights,
  type Target,
} from './probe.ts';
import { describeFailures, type Failure, formatObservations } from './result.ts';
import { listStayingParties } from './staying.ts';
import { findTargets } from './targets.ts';

type Transports = ReadonlyMap<string, Transport>;

export interface AccessResult {
  /** For the run's summary. */
  lines: string[];
  /** Empty if the verification has passed. */
  findings: PreflightFinding[];
  /** Replaces the operation's headline, which would claim a success. */
  failureHeadline?: string;
}

/** `untried`: no verdict is possible, through no fault of the cluster. */
type Outcome = Fault | 'passed' | 'untried';

/** Parallel dials to one member. They may share its host's SSH connection, where OpenSSH allows ten channels. */
const DIALS_PER_MEMBER = 6;

/** The profile without the settings that the run leaves unapplied. */
const getAppliedProfile = ({ profile }: ConvergeOptions, plan: Plan): Profile => ({
  ...profile,
  certificates: (plan.nextRecord?.profile ?? profile).certificates,
});

const identify = ({ files, login, client }: PartyWithFiles): string =>
  JSON.stringify([files.certificate.fingerprint, files.keyPem.trim(), login, client]);

export class AccessVerification implements Disposable {
  readonly #leaving = new Map<string, PartyWithFiles>();
  /** Connections that the leaving parties opened before the run, by member and certificate. */
  readonly #connections = new Map<string, AccessClient>();
  readonly #lastVerifiedAt: number;

  /** @param lastVerifiedAt epoch milliseconds. Later revocations have not been verified yet */
  constructor(lastVerifiedAt: number) {
    this.#lastVerifiedAt = lastVerifiedAt;
  }

  /** Gets hold of the files that the plan takes away, and connects with them while they still work. */
  async prepare(options: ConvergeOptions, plan: Plan, transports: Transports): Promise<void> {
    const parties = await collectLeavingParties(options, getAppliedProfile(options, plan), plan, transports);
    const newParties = parties.filter(({ files }) => !this.#leaving.has(files.certificate.fingerprint));
    for (const party of newParties) this.#leaving.set(party.files.certificate.fingerprint, party);
    if (newParties.length === 0 || plan.state !== 'running' || plan.actions.length === 0) return;
    const { targets } = await findTargets(options, transports);
    await forEachPair(options, newParties, targets, async (party, target) => {
      if (party.peerHost) return;
      const client = createClient(party, target);
      this.#connections.set(`${target.name} ${party.files.certificate.fingerprint}`, client);
      await isAccepted(client);
    });
  }

  announce(members: Transports): void {
    for (const transport of members.values()) announceHostFiles(transport);
  }

  /** Never rejects for what it finds. @throws WizardError `interrupted` */
  async verify(options: ConvergeOptions, plan: Plan, members: Transports): Promise<AccessResult> {
    // An adopted cluster may still have no TLS, and then no parties.
    if ((await readClientCredentials(options.profile, options.state)) === undefined) return { lines: [], findings: [] };
    const profile = getAppliedProfile(options, plan);
    const [staying, before] = await Promise.all([
      listStayingParties(options, profile, members),
      findTargets(options, members),
    ]);
    const leaving = [...this.#leaving.values()];
    // Parties with the same files and login are tried once.
    const sameFiles = groupBy(staying.filter(hasFiles), identify);
    const distinct = [...sameFiles.values()].flatMap((parties) => parties.slice(0, 1));
    const trials = await forEachPair(options, [...distinct, ...leaving], before.targets, (party, target) =>
      leaving.includes(party)
        ? this.#tryLeaving(party, target)
        : tryStaying({ options, profile, plan, members }, party, target),
    );
    // A member that stops also closes connections, which looks like a refusal.
    const after = leaving.length > 0 ? await findTargets(options, members) : before;
    const silent = new Set([...before.silent, ...after.silent]);
    const listOutcomes = (party: PartyWithFiles) => {
      const triedParty = leaving.includes(party) ? party : sameFiles.get(identify(party))?.[0];
      const answered = trials.filter((each) => each.party === triedParty && !silent.has(each.member));
      return [...answered, ...[...silent].map((member) => ({ member, outcome: 'unanswered' as const }))];
    };
    const failures = [...staying.filter(hasFiles), ...leaving].flatMap((party) =>
      listOutcomes(party).flatMap(({ member, outcome }): Failure[] =>
        outcome === 'passed' || outcome === 'untried' ? [] : [{ party, member, fault: outcome }],
      ),
    );
    const hasPassed = (party: Party) =>
      hasFiles(party) && listOutcomes(party).every(({ outcome }) => outcome === 'passed');
    const hasFailed = (party: Party) => failures.some((each) => each.party.name === party.name);
    const passed = staying.filter(hasPassed).filter((party) => !hasFailed(party));
    const refused = leaving.filter(hasPassed);
    const isLimited = (party: Party) => getRights(options, profile, party).access !== undefined;
    // The verification of the cluster already speaks for this computer's own client and for the members.
    const isObvious = ({ name, client }: Party) => name === 'root' || (client === undefined && members.has(name));
    const listNames = (parties: readonly Party[]) => parties.map(({ name }) => name);
    const lines = formatObservations({
      working: listNames(passed.filter((party) => !isLimited(party) && !isObvious(party))),
      limited: listNames(passed.filter(isLimited)),
      refused: listNames(refused.filter((party) => !hasFailed(party))),
      untried: [
        ...this.#listUntriedRevocations(plan, refused, failures),
        ...listNames(staying.filter((party) => !hasPassed(party) && !hasFailed(party))),
      ],
    });
    const findings = describeFailures(options, plan, failures);
    if (findings.length > 0) {
      const failureHeadline = t`${profile.name} did not pass the verification of access.`;
      return { lines: [...lines, ...toSummary(findings)], findings, failureHeadline };
    }
    await options.state.clients.deleteRevoked();
    return { lines, findings };
  }

  async #tryLeaving(party: PartyWithFiles, target: Target): Promise<Outcome> {
    if (party.peerHost) {
      const isPeer = await isAcceptedAsPeer(party, target, dialFrom(party.peerHost, target.peerUrl));
      if (isPeer === undefined) return 'untried';
      return isPeer ? 'kept' : 'passed';
    }
    const client = createClient(party, target);
    const canConnect = await isAccepted(client).finally(() => client.close());
    if (canConnect !== false) return canConnect ? 'kept' : 'unanswered';
    // etcd checks the revocation list only in a handshake.
    const earlierClient = this.#connections.get(`${target.name} ${party.files.certificate.fingerprint}`);
    return earlierClient?.isConnected && (await isAccepted(earlierClient)) ? 'connected' : 'passed';
  }

  /** The holders of newly revoked certificates whose keys the wizard does not have. */
  #listUntriedRevocations(
    { resolved }: Plan,
    refused: readonly PartyWithFiles[],
    failures: readonly Failure[],
  ): string[] {
    const tried = [...refused, ...failures.map(({ party }) => party)];
    const triedSerials = new Set(tried.map(({ files }) => files?.certificate.serial));
    const recent = resolved.revoked?.filter(({ at }) => at > this.#lastVerifiedAt) ?? [];
    return [...groupBy(recent, ({ member, client }) => member ?? client)].flatMap(([holder, certificates]) => {
      const untried = certificates.filter(({ serial }) => !triedSerials.has(serial));
      if (holder === undefined || untried.length === 0) return [];
      return untried.length < certificates.length ? t`other old files of ${holder}` : t`old files of ${holder}`;
    });
  }

  [Symbol.dispose](): void {
    for (const client of this.#connections.values()) client.close();
  }
}

function getRights({ history }: ConvergeOptions, profile: Profile, { client }: Party): Rights {
  const findEntry = (each?: Profile) => each?.certificates.clients.find(({ commonName }) => commonName === client);
  const entry = findEntry(profile);
  return {
    access: entry?.access,
    formerPrefixes: findEntry(history?.seenRecord?.profile)?.access?.map(({ prefix }) => prefix) ?? [],
    isAnonymous: entry?.anonymous === true,
    mustUseAuth: hasLimitedClients(profile),
  };
}

interface Run {
  options: ConvergeOptions;
  profile: Profile;
  plan: Plan;
  members: Transports;
}

async function tryStaying(
  { options, profile, plan, members }: Run,
  party: PartyWithFiles,
  target: Target,
): Promise<Outcome> {
  const rights = getRights(options, profile, party);
  const fault = await probeStaying(party, rights, target);
  // The profile says nothing about users that an administrator has set up.
  const ownsUsers = rights.mustUseAuth || plan.actions.some(({ kind }) => kind === 'users');
  if ((fault === 'denied' || fault === 'login') && !ownsUsers) return 'untried';
  if (fault !== undefined) return fault;
  const host = members.get(target.name);
  // The plan names the members whose peer port no run can close.
  const staysOpen = plan.findings.some(({ id, hosts }) => id === 'peer-port-open' && hosts.includes(target.name));
  if (rights.access && host && profile.ca.peers === 'same' && !staysOpen) {
    const isPeer = await isAcceptedAsPeer(party, target, dialFrom(host, target.peerUrl));
    if (isPeer) return 'peer-port';
  }
  return 'passed';
}

/** Runs `work` for each party on each member. */
function forEachPair<T>(
  { signal }: ConvergeOptions,
  parties: readonly PartyWithFiles[],
  targets: readonly Target[],
  work: (party: PartyWithFiles, target: Target) => Promise<T>,
): Promise<{ party: PartyWithFiles; member: string; outcome: T }[]> {
  const results = targets.flatMap((target) => {
    const limit = pLimit(DIALS_PER_MEMBER);
    return parties.map((party) =>
      limit(async () => {
        signal.throwIfAborted();
        return { party, member: target.name, outcome: await work(party, target) };
      }),
    );
  });
  return unlessAborted(Promise.all(results), signal);
}
