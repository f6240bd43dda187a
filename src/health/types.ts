/**
 * The types of health checks: a sample of one endpoint, and the health of a member and of the cluster derived from
 * samples.
 */

import type { EtcdMember, MemberIdentity } from '../etcd/members.ts';
import type { StatusFields } from '../etcd-client/endpoint.ts';
import type { FailureKind, FailureStage, TlsState } from '../etcd-client/failure.ts';
import type { CertificateInfo } from '../pki/types.ts';
import type { Interaction } from '../plan/interaction.ts';
import type { RevisionDrop } from '../plan/revision-drop.ts';
import type { JobFailure } from '../plan/timer-result.ts';
import type { Progress } from '../plan/unfinished.ts';
import type { Profile } from '../profile/schema.ts';
import type { SizeRecord } from './database-size.ts';

/** The same default as etcdctl's. */
export const DEFAULT_ENDPOINT = '127.0.0.1:2379';

export interface Endpoint {
  /** Member name where known, else host:port. */
  name: string;
  /** https://10.0.11.1:2379 */
  url: string;
}

/**
 * One sample of one endpoint. Durations in milliseconds. `memberId` is from the last successful sample if this one
 * failed.
 */
export interface Sample extends Partial<StatusFields> {
  endpoint: Endpoint;
  /** Epoch milliseconds. */
  at: number;
  /** The TCP connection was established. */
  reachable: boolean;
  /** For people: "connection refused", "certificate is for 10.0.20.31, not 10.0.31.1". */
  error?: string;
  /** The stage at which the sample failed, such as `tcp`; not a time. Absent if it succeeded. */
  failedAt?: FailureStage;
  failure?: FailureKind;
  tls: TlsState;
  latencyMs?: number;
  /** Set on a slow sample: the lowest latency of the last few samples. */
  fastestMs?: number;
  healthy: boolean;
  alarms: string[];
  /** etcd's own error: "no leader", "etcdserver: request timed out". */
  complaint?: string;
  /** A linearizable read succeeded, so the member had a quorum at that moment. */
  quorumRead?: boolean;
  /** The revision at that read; absent if it was denied. */
  revision?: number;
  /** It serves reads, but skips new log entries because its log ends before its database. */
  ignoresWrites?: true;
  /** It leads with other voters than the member list has. */
  hasWrongVoters?: true;
  /** The etcd user whose name its server certificate has, and whose rights JSON requests without a login can get. */
  gatewayUser?: string;
  /** The endpoint's own certificate, leaf first. */
  chain: CertificateInfo[];
  /** etcd's message if its users and roles deny this client's read; other requests may be allowed. */
  denied?: string;
  /** Sampled through the host's SSH connection, because there is no direct route. */
  viaSsh?: boolean;
}

export interface MemberHealth extends Endpoint {
  /** Why a scheduled job on its host fails. The job's feature chooses the field's name. */
  [job: `${string}Failure`]: string | undefined;
  role: 'leader' | 'follower' | 'learner' | 'unknown';
  up: boolean;
  sample: Sample;
  /** Entries behind the leader's raft index. */
  lag?: number;
  /** Whole days until the first of its certificates expires; negative when expired. */
  daysLeft?: number;
  /** Its certificates have such a short lifetime that few remaining days are normal. */
  isShortLived?: true;
  /** Why automatic certificate renewal failed on its host. */
  renewalFailure?: string;
  /** Its peer port has no TLS. */
  plainPeer?: PlainPeer;
  /** The database size at which it refuses writes; absent if unknown. */
  quotaBytes?: number;
  /** Warnings, worst first. */
  remarks: string[];
}

/** One running member cannot connect to another. */
export interface BrokenLink {
  from: string;
  to: string;
}

/**
 * What the profile asks for and was observed not to be in effect. `missing`: it is not set up. `failing`: it is set up, and
 * does not work.
 */
export type Unmet = Partial<Record<'backups' | 'copies' | 'alerts' | 'limits', JobFailure['code']>>;

/**
 * The health report. The fields of `Progress` describe operations started from this computer, and are absent if there
 * are none.
 */
export interface ClusterHealth extends Progress {
  state: 'healthy' | 'degraded' | 'no-quorum' | 'unknown';
  /** "3 of 3 up, 1 may fail" */
  quorum: string;
  up: number;
  total: number;
  /** How many more may fail before quorum is lost; negative when it is lost. */
  mayFail: number;
  /** Absent if none was seen. */
  brokenLinks?: readonly BrokenLink[];
  revisionDrop?: RevisionDrop;
  /** Makes a healthy cluster degraded. Absent if there is nothing. */
  unmet?: Unmet;
  /** Former members that run again, although a restore or rescue left them out. */
  returnedHosts?: string[];
  leader?: string;
  term?: number;
  clusterId?: string;
  /** Whole days until the first certificate of the members expires; negative when expired. */
  daysLeft?: number;
  /** Whole days until the database is full, by its growth; absent if it does not grow, or too little is known. */
  fullInDays?: number;
  members: MemberHealth[];
  /** Warnings about the cluster: two cluster IDs, versions too far apart, alarms. */
  remarks: string[];
  /** The newest recovery kit or export lacks something that a recovery needs. While the cluster serves, `remark` is also among the remarks. */
  outdatedPack?: { kind: 'kit' | 'export'; remark: string };
  /** The profile's edited fields that `replay` has not applied yet. They are no warning, so the exit code ignores them. */
  unappliedEdits?: string[];
  /** The first certificate to expire of those that this computer installed for clients. */
  clientExpiry?: { name: string; daysLeft: number; isShortLived: boolean } | undefined;
  /** Automatic renewal by this computer. Absent without a profile. */
  renewal?: RenewalStatus;
  /** Warning about the running etcd release, if any. */
  release?: ReleaseWarning;
  /** When backups and other precautions last worked, epoch milliseconds. */
  lastWorked?: Record<string, number>;
  /** The same in sentences; not part of the JSON. */
  lastWorkedLines?: string[];
}

export interface RenewalStatus {
  /**
   * `on`: a recent run succeeded. `pending`: the timer is new, and has not run yet. `failing`: its last run or its login
   * test failed. `dead`: it cannot start, or has not for over a week. A warning has the reason for the last two.
   */
  state: 'on' | 'pending' | 'failing' | 'dead' | 'off';
  /** The last successful run, epoch milliseconds. */
  workedAt?: number | undefined;
}

export interface ReleaseWarning {
  version: string;
  /** "etcd 3.5.16: Anybody who reaches a port can stop a member." */
  text: string;
  /** The recommended release. */
  better?: string;
  /** The command that upgrades the cluster, if it has a profile. */
  command?: string;
  /** What to do if the hosts cannot run the recommended release. */
  instead?: string;
}

/** A certificate that was put on a member's host, as this machine recorded it. */
export interface RecordedCertificate {
  member: string;
  /** server, peer, client, apiserver. */
  use: string;
  certificate: CertificateInfo;
}

export interface LogRequest {
  /** The member's name. */
  name: string;
  /** Asks for host keys and passwords. */
  interaction: Interaction;
  signal: AbortSignal;
  /** Called once the log can be read. */
  onReady(): void;
  /** Receives untrusted text: first the last lines of the log, then each new one. */
  onText(line: string): void;
}

export interface HealthSource {
  /** Title of the pane: profile name or first endpoint. */
  title: string;
  /** With a profile: the certificates installed on the hosts, besides those that the members present. */
  recorded?: readonly RecordedCertificate[] | undefined;
  /** Absent if the cluster is not a saved one. */
  profile?: Profile | undefined;
  /** Samples every endpoint. Never rejects: failures are part of the result. */
  sample(): Promise<ClusterHealth>;
  /** The user asks for a refresh, so the next sample also repeats refused logins. */
  retry?(): void;
  /** Ends when the signal aborts or the connection is lost. Absent without SSH logins. @throws WizardError */
  followLog?: ((request: LogRequest) => Promise<void>) | undefined;
  close(): void;
  /** Set for the practice cluster of `try`. It has no profile, so the doctor connects with the files given here. */
  sandbox?: Sandbox;
}

/** The practice cluster that `try` runs on this computer. */
export interface Sandbox {
  endpoints: readonly string[];
  /** The client's CA, certificate and key. */
  files: { ca: string; cert: string; key: string };
  /** Practice faults to choose from; none if the cluster is too small or too large for them. */
  faults: readonly { id: string; title: string }[];
  /** Causes a fault. @param id default: a random one, which stays hidden @throws WizardError if the cluster is not healthy */
  inject(id: string | undefined, signal: AbortSignal): Promise<void>;
  /** Opens a shell for etcdctl, which takes over the terminal. @throws WizardError without etcdctl */
  openShell(): Promise<void>;
  /** What was injected, as a sentence; shown on request, and at the end. */
  fault?: string;
  /** The user asked to be told the fault from the start. */
  announced?: boolean;
}

/** A fault that several checks can notice. An expiry has the name of the certificate's owner. */
export type Fault = 'alarm' | 'no-leader' | `expiry of ${string}`;

export interface Warning {
  text: string;
  /** The faults that the text reports. A member's warning is left out if an earlier one has reported its faults. */
  faults?: readonly Fault[];
}

/** What a feature adds to the report. Each `field` is a name in the JSON. */
export interface FeatureHealth {
  /** `why` goes into the member's JSON, `text` into its warnings, unless `notSetUp` covers the failure. */
  failures?: { member: string; field: `${string}Failure`; why: string; text?: string }[];
  /** Says which job of the profile the hosts lack. The report adds the command that installs it. */
  notSetUp?: string;
  unmet?: Unmet;
  successes?: Success[];
  /** Says that no host could be asked. Features share that cause, so only the first one is shown. */
  unchecked?: string | undefined;
  warnings?: string[];
  /** Warnings that depend on what the members answered. */
  listWarnings?(samples: readonly Sample[]): Warning[];
  renewal?: RenewalStatus;
  clientExpiry?: ClusterHealth['clientExpiry'];
}

/** When a precaution such as a backup last worked. `field` is its key in `lastWorked`. */
export interface Success {
  field: string;
  /** Epoch milliseconds. */
  at: number;
  text: string;
  /** Reported only if there is also a success without this flag. */
  isDetail?: true;
}

/** Called with each sample. */
export type FeatureCheck = () => Promise<FeatureHealth>;

/**
 * `listed`: the member list has http too, so peers connect unencrypted. `mismatched`: peers expect TLS and cannot
 * connect.
 */
export type PlainPeer = 'listed' | 'mismatched';

export interface HealthContext extends Progress {
  /** Further warnings about the cluster. */
  warnings?: readonly string[];
  /** Epoch milliseconds. */
  now: number;
  /** Members of the profile; those without a sample count as unknown. */
  expected?: readonly MemberIdentity[];
  /** The cluster's member list: names, learners, and members without an endpoint here. */
  listedMembers?: readonly EtcdMember[];
  /**
   * Further certificates whose expiry matters. One with a member's name counts as that member's (its peer certificate is not
   * seen on the client port); others, such as the CA, get a warning of their own.
   */
  extraCertificates?: readonly { name: string; certificate: CertificateInfo }[];
  /** By name: members whose peer port has no TLS. */
  plainPeers?: ReadonlyMap<string, PlainPeer>;
  brokenLinks?: readonly BrokenLink[] | undefined;
  /** Hosts renew their certificates by themselves, all together. */
  renewsOnHosts?: boolean;
  features?: readonly FeatureHealth[];
  /** A practice cluster, whose release does not matter. */
  isThrowaway?: boolean | undefined;
  /** @returns the command that upgrades the cluster */
  upgradeTo?: (version: string) => string | undefined;
  /** What to do if the hosts cannot run an official release. */
  insteadOfUpgrade?: string | undefined;
  /** From the members' settings; a quota that a member reports takes precedence. */
  quotaBytes?: number;
  /** Earlier sizes of the database, the latest last. */
  sizes?: readonly SizeRecord[];
}
