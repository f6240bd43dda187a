/**
 * Options of a run, and what an operation adds to them.
 * A replay is the plain run that makes the hosts match the profile; an operation, such as an upgrade, extends or
 * replaces it. An operation's "own edit" is the change that it makes to the profile. The user's other edits are
 * "waiting edits", left to a replay. An embedded cluster runs on this computer, without hosts.
 */

import type { WizardError } from '../base/errors.ts';
import type { HostFacts } from '../base/facts.ts';
import type { CaSource } from '../ca/types.ts';
import type { HeldLock } from '../hosts/lock.ts';
import type { AnnouncedScript, Transport } from '../hosts/transport.ts';
import type { CertificateAuthority, TlsCredentials } from '../pki/types.ts';
import type { Allowed } from '../plan/allowed.ts';
import type { History } from '../plan/applied/history.ts';
import type { ControllerState, Resolved, UnfinishedOperation } from '../plan/controller-state.ts';
import type { Emit } from '../plan/events.ts';
import type { PreflightFinding } from '../plan/finding.ts';
import type { JobPlan } from '../plan/host-jobs.ts';
import type { JobInput, PlanInput } from '../plan/input.ts';
import type { Interaction } from '../plan/interaction.ts';
import type { JournalKinds } from '../plan/journal-kinds.ts';
import type { OperationPlan } from '../plan/operation.ts';
import type { Action, ActionOf, Plan } from '../plan/types.ts';
import { ALL_FIELDS, type Owns } from '../profile/owned-fields.ts';
import type { Profile, ProfileHost } from '../profile/schema.ts';
import type { Embedded } from '../runtimes/layout.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { RunId } from '../state/run-id.ts';
import type { ServiceControl } from './apply/service.ts';
import type { ArchiveSource } from './archive/source.ts';
import type { Party } from './verify/access/party.ts';

/** Secrets that a run gives to the hosts' jobs. A feature adds its own with `declare module`. */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be extended from other modules
export interface JobSecrets {}

export interface ConvergeOptions extends JobSecrets {
  profile: Profile;
  /** The profile's name or path as the user typed it, for commands in messages. */
  profileName: string;
  state: ClusterState;
  interaction: Interaction;
  emit: Emit;
  signal: AbortSignal;
  /** Opens one transport for each host that was not tried yet. An unreachable host is an error in the map, not a rejection. */
  connect(tried: readonly string[]): Promise<Map<string, Transport | WizardError>>;
  /**
   * Builds the options that depend on the profile again, for the profile without its waiting edits. Absent for an
   * embedded cluster.
   */
  prepare?(profile: Profile): Promise<ProfileOptions>;
  service: ServiceControl;
  /** `user@machine`, for locks. */
  lockOwner: string;
  /** Identifies this run and earlier ones of this machine, for locks. */
  runId?: () => Promise<RunId>;
  operation: Operation;
  /**
   * What the run knows of earlier runs, and this program's version. Absent for an embedded cluster, whose members keep
   * no record.
   */
  history?: History & { version: string };
  /** Only show the plan. */
  dryRun: boolean;
  /** The run makes a change that is not saved yet, an own edit or a revocation. A later `plan` would not show it. */
  hasUnsavedChange?: boolean;
  /** Hosts on which another etcd may be stopped and its data moved aside (--take-over). */
  takeOver: string[];
  /** The run may undo newer changes from another computer (--undo-newer). */
  undoNewer?: boolean | undefined;
  /** Encrypts the key of a CA that this run creates (--encrypt-ca). */
  newCaPassphrase?: string;
  downloadProblem?: PlanInput['downloadProblem'];
  fallbackRelease?: PlanInput['fallbackRelease'];
  /** Absent for an embedded cluster, which has no hosts. */
  jobs?: readonly HostJob[];
  /** How each kind of entry in the journal of unfinished operations is described and finished. */
  journalKinds?: JournalKinds;
  /** Called once the hosts are connected, since the members' record may name more clients than this computer knew. */
  openClients?(): Promise<ClientUpdater | undefined>;
  /** The result of `openClients`. Absent if no client has installed files. */
  clients?: ClientUpdater | undefined;
  /** Gives the members what their shared record lacks, and returns those that failed. Absent for an embedded cluster. */
  writeSharedRecord?(members: ReadonlyMap<string, Transport>): Promise<string[]>;
  /** Saves a snapshot of the data, once in a run. Absent for an embedded cluster. */
  saveBeforeUpgrade?(run: ConvergeOptions, transports: ReadonlyMap<string, Transport>): Promise<void>;
  /** Called with what a plan was made of. */
  onPlanned?(input: PlanInput): void;
  /** Opens the CA, which may be on one of the connected hosts. */
  authority(transports: ReadonlyMap<string, Transport>): Promise<CaSource>;
  /** Absent if etcd does not come from release archives. */
  archives?: ArchiveSource;
  /** Set in a terminal: the run waits for certificates of an external CA instead of ending. */
  waitsForCertificates?: boolean;
  embedded?: Embedded;
  /**
   * Writes decisions into a stored profile: token and checksums of archives before a host is changed, the CA’s fingerprint after
   * the verification.
   */
  record(decided: {
    token: string;
    caFingerprint?: string;
    archives?: Resolved['archives'];
    /** Only certificates are requested; nothing else changes before they are here. */
    waits?: true;
    /** The run is over, and the cluster passed its verification. */
    verified?: true;
  }): Promise<void>;
  now(): number;
}

export type ProfileOptions = JobSecrets &
  Pick<ConvergeOptions, 'profile' | 'connect' | 'service' | 'openClients' | 'authority' | 'archives'>;

/** An operation extends or replaces a replay. */
export interface Operation {
  /**
   * The fields that the operation takes from the profile, beside its own edit. Other edits wait for a replay. Default:
   * none.
   */
  owns?: Owns | undefined;
  /** Where the operation may differ from a replay. */
  allowed: Allowed;
  /** How the operation extends or replaces the replay's plan. */
  plan?: OperationPlan;
  /** The command that runs the operation again, also after an interruption. Default: a replay. */
  command?: string;
  /** The command that continues after an interruption, if that is not `command`. */
  resume?: string;
  /** The command that continues once an external CA has signed. Default: as after an interruption. */
  afterSigning?: string;
  /** The operation's notes are not shown, so it ends instead of watching for signed certificates. */
  isSilent?: boolean;
  /** If the operation is run again, it also repeats the steps that are done already. */
  repeatsAllSteps?: boolean;
  /** Its entry in the journal of unfinished operations. Default: a replay. */
  journal?: Pick<UnfinishedOperation, 'kind'> & Partial<Pick<UnfinishedOperation, 'members' | 'decided'>>;
  /** The operation gets no entry in the journal, because its progress is tracked in another way. */
  skipsJournal?: true;
  /** Its result speaks of a client's access, which is therefore verified even if there is nothing to do. */
  reportsAccess?: boolean;
  /** It removes the cluster, and with it the files of its clients. */
  disconnectsClients?: true;
  /** A host that leaves the cluster. The run connects to it although the profile no longer lists it. */
  formerHost?: ProfileHost;
  /** The client URLs before this operation, which clients may still have. */
  formerUrls?: readonly string[];
  /** Hosts change one after another: wrong certificates should affect one member, not all. */
  isGradual?: true;
  /** The steps for the kinds of actions that only this operation plans. */
  steps?: Partial<Steps>;
  listScripts?: HostJob['listScripts'];
  /** Called before connecting. Returns the operation to run: what is left of it, if an earlier run has begun it. */
  open?(state: ClusterState): Promise<Operation>;
  /**
   * Called before planning. Decides which hosts take part, by the cluster's own member list. @throws WizardError
   * `quorum`
   */
  settle?(run: ConvergeOptions, transports: ReadonlyMap<string, Transport>): Promise<ConvergeOptions>;
  /** Called once the plan is accepted, before anything is changed. It is called again if a second plan follows. */
  begin?(run: ConvergeOptions, transports: ReadonlyMap<string, Transport>): Promise<void>;
  /** Called before each round, a numbered group of the plan's actions on the hosts. */
  beforeRound?(context: ApplyContext, round: number): Promise<void>;
  /** Called when all steps are done, in this run or an earlier one. */
  beforeVerification?(run: ConvergeOptions, plan: Plan): Promise<void>;
  /** What it achieved, as the first line of its summary. Default: the state of the cluster. */
  headline?(plan: Plan): string | undefined;
  /** The headline if there was nothing to do. */
  unchangedHeadline?: string | ((plan: Plan) => string);
  /** Called after everything is done and verified. @returns lines for the summary */
  conclude?(run: ConvergeOptions, plan: Plan): Promise<string[]>;
}

export type JobAccess = Pick<ApplyContext, 'source' | 'transports'>;

/** A job that hosts run on a timer. It takes part in every run, whatever the operation. */
export interface HostJob extends JobPlan {
  /** Completes the secrets of a request with the stored ones. A secret that does not fit this profile is set to undefined. */
  loadSecrets?(profile: Profile, state: ClusterState, given: JobSecrets): Promise<JobSecrets>;
  /** What its plan needs beside the facts. */
  readInput(
    run: ConvergeOptions,
    facts: readonly HostFacts[],
    known: ControllerState,
    access?: JobAccess,
  ): Promise<JobInput>;
  /** Stores its decisions before the first host is changed. */
  record?(run: ConvergeOptions): Promise<void>;
  /** Stores what the hosts show at the end of a verified run. */
  recordResult?(run: ConvergeOptions, facts: readonly HostFacts[]): Promise<void>;
  steps: Partial<Steps>;
  /** The scripts that its step runs for this action, so that they can share a check of the sudo password. */
  listScripts?(action: Action): AnnouncedScript[];
}

/** Keeps the files on the clients' hosts in step with the cluster. Its actions come after all others. */
export interface ClientUpdater {
  /** The warnings about clients so far, including those that arose while their files were written. */
  readonly warnings?: readonly PreflightFinding[];
  extendPlan(run: ConvergeOptions, plan: Plan, members: ReadonlyMap<string, Transport>): Promise<Plan>;
  /** Records its decisions before the first host is changed. */
  begin?(): Promise<void>;
  /** Writes the clients' files. Skips a host that fails. */
  apply(run: ConvergeOptions, plan: Plan, stamp: string, touched: Set<string>): Promise<void>;
  /** The programs with the files and logins that their hosts have now. */
  readParties?(run: ConvergeOptions): Promise<Party[]>;
  /** The programs that lose their access with the host of a member that leaves. */
  readFormerHost?(run: ConvergeOptions, transport: Transport): Promise<Party[]>;
  /** @returns what the user has to do on those hosts @throws WizardError if a requested connection does not work */
  conclude(run: ConvergeOptions, plan: Plan): Promise<string[]>;
  close(): Promise<void>;
}

export const REPLAY: Operation = { owns: ALL_FIELDS, allowed: {} };

/** An action that never starts or restarts a member of ours. */
export type Preparation = Exclude<Action, { kind: 'start' | 'restart' }>;

export type Steps = {
  [K in Preparation['kind']]: (context: ApplyContext, action: ActionOf<K>) => Promise<void>;
};

/** Shared input of all actions of a run. The "controller" is this computer. */
export interface ApplyContext extends Omit<ConvergeOptions, 'authority'> {
  /** The profile's name or path, quoted for commands in messages. */
  profileArg: string;
  /** The command that continues this run once an external CA has signed. */
  afterSigning?: string | undefined;
  plan: Plan;
  /** One open connection a member, by member name. */
  transports: ReadonlyMap<string, Transport>;
  /** The locks that this run holds on the hosts. */
  locks?: readonly HeldLock[] | undefined;
  /** The cluster's CA, not yet opened for signing. */
  source: CaSource;
  /** Opens the CA for signing, which may ask for a passphrase. */
  authority(): Promise<CertificateAuthority>;
  /** The controller's own client certificate. */
  credentials(): Promise<TlsCredentials>;
  /** Backups of this run go below `/var/backups/etcd-wizard/CLUSTER/STAMP`. */
  stamp: string;
  /** Peer certificates issued in this run, by member, to verify the peer ports. */
  peerCredentials: Map<string, TlsCredentials>;
  /** Members of an adopted cluster (one that etcd-wizard did not set up) may still have no TLS. */
  plain?: boolean;
  /** Set in steps after which no member stays up to serve clients or to take over the leadership. */
  stopsAllMembers?: boolean;
  /** Members that this run has started, and that therefore have the profile's client port. */
  started?: Set<string>;
  /** Hosts that this run has changed, possibly with `controller`. Decides between "failed" and "partly applied". */
  touched: Set<string>;
  /** A warning for each optional action that has failed. */
  skippedSteps: PreflightFinding[];
}
