/** Everything that a plan is computed from. Pure data; nothing secret in it. */

import type { ChangedHostKey } from '../base/changed-host-keys.ts';
import type { HostFacts } from '../base/facts.ts';
import type { EtcdMember } from '../etcd/members.ts';
import type { EtcdUsers } from '../etcd/users.ts';
import type { Anchor, CertificateInfo } from '../pki/types.ts';
import type { ClientKind } from '../profile/consumers.ts';
import type { ReleasedArch } from '../profile/releases.ts';
import type { KeyAlgorithm, Profile, ProfileHost } from '../profile/schema.ts';
import type { Embedded } from '../runtimes/layout.ts';
import type { Allowed } from './allowed.ts';
import type { ClientPlace } from './client-places.ts';
import type { ControllerState } from './controller-state.ts';
import type { PreflightFinding } from './finding.ts';
import type { JournalKinds } from './journal-kinds.ts';
import type { RevisionReading } from './revision-drop.ts';

/** What the plan of one job reads, such as the files that hosts should have. Its feature adds the fields with `declare module`. */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be extended from other modules
export interface JobInput {}

export interface PlanInput extends JobInput {
  profile: Profile;
  /** The profile's name or path as the user typed it, for commands in messages. Default: its name. */
  profileName?: string;
  /** The command that is running, with its flags. Default: a replay. */
  command?: string;
  /** The facts of the hosts that could be inspected. */
  facts: HostFacts[];
  unreachable: UnreachableHost[];
  /** One warning for each host that a repair leaves out. Such a host is neither in `facts` nor in `unreachable`. */
  skipped?: PreflightFinding[];
  /** What this computer has stored about the cluster. */
  state: ControllerState;
  /** Where this computer has put the files of clients. */
  clientPlaces?: readonly ClientPlace[];
  /** The client certificates that this computer has issued or copied. */
  clientLog?: readonly {
    client: string;
    serial?: string;
    fingerprint: string;
    notAfter: number;
    issuerKeyId?: string;
  }[];
  /** What this computer has installed for client programs. `user` is the account that `handoff etcdctl` named. */
  installedClients?: readonly {
    kind: ClientKind;
    host: string;
    user?: string;
    certificate?: { client: string; fingerprint: string };
    isGone?: true;
  }[];
  /**
   * The restarts for a revocation would cost the quorum, so they wait for a replay. Members get the new list only if
   * they have one already.
   */
  postponesRevocationRestarts?: true;
  /** The run leaves etcd's users as they are, although the profile's clients differ. */
  keepsUsers?: boolean;
  /** What is known of an external CA. Absent until something has to be signed, and for a self-signed CA. */
  externalCa?: AuthorityFacts;
  /**
   * Hosts that renew their own certificates from Vault, but for which this computer has no Vault credentials to
   * install.
   */
  withoutLogin?: readonly string[] | undefined;
  /** Release archives; absent until a host needs one. */
  archives?: ArchivesFacts;
  /** How this operation may differ from a replay, the run that makes the hosts match the profile. */
  allowed: Allowed;
  /** How each kind of unfinished operation is described and finished. */
  journalKinds?: JournalKinds;
  /** The host of a member that leaves, if it could be inspected. The profile no longer lists it. */
  leavingHost?: { host: ProfileHost; facts: HostFacts };
  /** etcd's authentication is on. Known only for upgrades to another minor version. */
  usesAuth?: boolean;
  /** What the running members report. During a member change, the cluster view leaves out the member that leaves. */
  observed?: ObservedCluster;
  /** The client ports of running members, where they are not the profile's. */
  formerPorts?: Record<string, number>;
  /** Hosts of client programs whose files this run cannot update. */
  outdatedClientHosts?: string[] | undefined;
  /** The results of testing TCP connections to the members' ports. */
  dials: DialFact[];
  /** Epoch milliseconds. */
  now: number;
  /** A new cluster token, for clusters that have none yet. */
  freshToken: string;
  /** The hosts that the user passed to `--take-over`. */
  takeOver: string[];
  /** Why the wizard could not download a newer etcd than the hosts' package. */
  downloadProblem?: string;
  /** The etcd version that the wizard put into the profile because its default version is not published. */
  fallbackRelease?: string;
  /** Set by the command `try`: members are local processes of the current user, without root and service manager. */
  embedded?: Embedded;
  /** Reads all certificates of a PEM text, in order. @throws for an unreadable one */
  inspect(pem: string): CertificateInfo[];
  /** Time of the run for folder names, e.g. 20261121T113000Z. */
  stamp: string;
}

/** A host that could not be reached, or not be inspected as root. */
export interface UnreachableHost {
  host: string;
  /** What failed on a host that did answer ("sudo on pi1 does not make pat root."); absent for one that did not. */
  what?: string;
  reason: string;
  /** What the user should do, a line each. */
  next: string[];
  /** Set if the host presents a new SSH key that the user has not confirmed. */
  changedKey?: ChangedHostKey;
  /** The member whose SSH key was presented at this host's address. */
  answersAs?: string;
  /** No login was tried, because the host may have been stolen. */
  isWithheld?: true;
}

/**
 * The result of testing a login to Vault. `limited`: not tested, because the credential has a limited number of uses.
 * `unknown`: the test had no result.
 */
export type LoginState = 'works' | 'refused' | 'limited' | 'unknown';

/** What was found out about an external CA. A "leaf id" names a certificate, such as `pi1/server`. */
export interface AuthorityFacts {
  /** For messages: "Homelab Root CA", "Vault at https://vault.home:8200, mount pki". */
  name: string;
  /** PEM of the CAs that members and clients will trust; absent for CAs that do not exist yet. */
  anchors: Partial<Record<Anchor, string>>;
  /** PEM of the CAs above the anchor, nearest first. */
  chainPem?: string;
  /** now: the run itself gets certificates signed. requests: an external CA signs the wizard's requests. */
  signs: 'now' | 'requests';
  /** Passed checks, a sentence each ("The role etcd-pi1 signs for etcd.az1.home."), for the wizard's live check. */
  checks: string[];
  /** Findings for exactly the certificates that are due. */
  findings: PreflightFinding[];
  /** By leaf id: the only key type that the CA signs, if it is not the profile's. */
  keyAlgorithms: Record<string, KeyAlgorithm>;
  /** By leaf id: the CA's limit of a certificate's validity, days, if below the profile's. */
  cappedDays: Record<string, number>;
}

/** The archives that a plan needs. An unusable one is a finding that stops the run. */
export interface ArchivesFacts {
  found: Partial<Record<ReleasedArch, ArchiveFact>>;
  findings: PreflightFinding[];
}

/** A release archive, examined on this machine. */
export interface ArchiveFact {
  arch: ReleasedArch;
  source: string;
  /** Hex; computed from the bytes and equal to the expected one. */
  sha256: string;
  version: string;
  bytes: number;
  unpackedBytes: number;
  /** The archive's top-level folder, which has the programs. */
  top: string;
  programs: string[];
}

export interface ObservedCluster {
  clusterId: string;
  members: EtcdMember[];
  /** Voting members that completed a read with a quorum. Members with an alarm still vote. */
  serving: string[];
  reading?: RevisionReading | undefined;
  /** Members that this computer reached only through SSH. */
  viaSsh?: string[];
  /** The etcd that each member runs, by name. */
  versions?: Record<string, string>;
  /** The sizes that etcd compares with its quota. */
  databases?: { member: string; bytes: number }[];
  /** Member name of the leader, which is restarted last. */
  leader?: string;
  /** Minor version whose format the data of all members has; absent before etcd 3.6. After `etcdctl downgrade enable` it is an older one. */
  storageVersion?: string;
  /** etcd's own users and roles; absent while they are off, or unknown. */
  users?: EtcdUsers;
  /** Why the users could not be read. Authentication may be on. */
  usersProblem?: string;
}

/**
 * One successful quorum read shows that the cluster serves, however many members are down. The command `health` uses
 * the same rule.
 */
export const isServing = ({ observed }: Pick<PlanInput, 'observed'>): boolean => (observed?.serving.length ?? 0) > 0;

/** One TCP dial from a host (or the controller) to a member's port. */
export interface DialFact {
  from: string;
  to: string;
  port: 'client' | 'peer';
  outcome: 'open' | 'refused' | 'timeout' | 'unreachable' | 'unresolved' | 'unchecked';
  detail?: string;
  /** Milliseconds between the two hosts; known if the dial went through an SSH channel of the host. */
  roundTripMs?: number;
}
