/** The plan of a run: its ordered actions. Pure data without secrets. */

import type { InitName } from '../base/facts.ts';
import type { PackageManager } from '../etcd/packages.ts';
import type { Anchor, LeafSpec } from '../pki/types.ts';
import type { ReleasedArch } from '../profile/releases.ts';
import type { FolderSpec, Ownership } from '../runtimes/layout.ts';
import type { Resolved, RevokedCertificate, Rotation } from './controller-state.ts';
import type { PreflightFinding } from './finding.ts';

export interface Plan {
  cluster: string;
  /** new: nothing of it exists. running: it has a quorum. stopped: members exist, but too few run. */
  state: 'new' | 'running' | 'stopped';
  /** Most members of a `stopped` cluster run, but none serves this computer. */
  isUnresponsive?: true;
  findings: PreflightFinding[];
  /** Empty: nothing to do. The final verification belongs to every run and is not listed. */
  actions: Action[];
  /**
   * Warnings of what a repair takes away. A "loss" is harm that the user must accept; `splitPlan` adds the findings and
   * changes that are losses.
   */
  losses?: PreflightFinding[];
  /**
   * The settings that change, losses first. If the plan is blocked because the profile is outdated, these are the newer
   * changes that it would undo.
   */
  changes?: SettingChange[];
  /**
   * The run leaves some differences from the profile unapplied, and so does not update the clients' files, which depend
   * on them.
   */
  keepsSettings?: true;
  /** By member name, the present client port of each running member whose port changes. */
  formerPorts?: Record<string, number>;
  /**
   * Values that the run has decided, such as the token. Written to the state folder before the first host is changed.
   */
  resolved: Resolved;
  /** Further steps depend on the result of these actions (such as a version that is not known yet), and are planned afterwards. */
  isPreliminary?: true;
  /** Only certificates are renewed. */
  renewal?: true;
  /** The cluster is taken down. */
  isUninstall?: true;
  /** Members' addresses are changing, so each member is reached on the loopback address of its host. */
  isChangingAddresses?: true;
  /** Members of a running cluster that do not serve. No step waits for them before their own start. */
  down?: string[];
  /** Hosts that a repair leaves out. `expectsQuorum`: enough members run afterward. */
  skipped?: { hosts: string[]; expectsQuorum: boolean };
  /** Set while signed certificates are missing. Steps that need them are planned when they are there. */
  waiting?: Waiting;
}

export interface SettingChange {
  /** The setting's path in the profile. List entries appear by name, as in `hosts.pi1.zone`. */
  field: string;
  /** The parts of `field`, whose names may contain dots. Not part of the JSON. */
  path: readonly string[];
  /** Null if the field is absent. */
  from: unknown;
  to: unknown;
  /** What the change takes away, in words. */
  loss?: string;
}

/** Certificates requested from an external CA. */
export interface Waiting {
  /** The ids of the certificates that are not signed yet, such as "pi1/server"; never empty. */
  missing: string[];
  /** Number of requested certificates, the signed ones included. */
  total: number;
}

interface ActionBase {
  /** Unique and stable between two plans of the same state: `files:pi1`. */
  id: string;
  /** A member's name, or `controller` for the computer that runs etcd-wizard. */
  host: string;
  title: string;
  /** Why the action is needed, as a sentence. */
  why: string;
  /** The equivalent commands as a user would type them, for the plan and the log pane. */
  commands: string[];
  /** Actions of a round begin when those of lower rounds are done and the cluster is healthy. Default: 1, the only round of most plans. */
  round?: number;
  /** Extra lines that the plan shows below the action's title. */
  details?: string[];
  /** The members that this action starts or restarts, although its kind is neither `start` nor `restart`. */
  starts?: string[];
  /** If the host cannot carry it out, the run reports it as skipped, goes on, and exits with 4. */
  isOptional?: true;
  /** Overrides the column of the run screen that follows from the action's kind. Not part of the JSON. */
  column?: Phase;
}

/** A column of the run screen. */
export type Phase =
  | ('connect' | 'certificates' | 'distribute' | 'start' | 'verify')
  | ('install' | 'apply' | 'restart' | 'reboot' | 'users' | 'schedule' | 'clients')
  | ('join' | 'leave' | 'stop' | 'remove' | 'restore')
  | ('compact' | 'defragment' | 'renewal' | 'failover' | 'vault');

export type Action = ActionBase &
  /** Creates the cluster's CAs. An anchor is the port on which a CA is trusted: client or peer. */
  (
    | { kind: 'mint-ca'; anchors: Anchor[] }
    /** Stores the certificate of an external CA as this cluster's trusted CA. */
    | { kind: 'adopt-ca'; anchors: Anchor[] }
    /** Records the next phase of a rotation in the state folder, and the new CA's key with the first one. */
    | { kind: 'rotate-ca'; phase: Rotation['phase'] }
    /** Creates or extends a role or login at the CA. */
    | { kind: 'ca-access' }
    | { kind: 'issue-client'; leaf: LeafSpec; reason: string }
    /** Generates pending keys on the host (or here, for clients), and writes requests for an external CA to this machine. */
    | {
        kind: 'request';
        leaves: LeafSpec[];
        reason: string;
        /** Folder of the pending keys on the host; absent for clients. */
        folder?: string;
      }
    /** Combines a returned client certificate with its pending key. */
    | { kind: 'import-client'; leaf: LeafSpec; certificatePem: string }
    /** Installs the distribution's package with its service masked meanwhile. */
    | {
        kind: 'install-package';
        packages: string[];
        manager?: 'apk' | 'dnf';
        /** The packages are installed but damaged. */
        reinstalls?: true;
      }
    /** Installs the programs that the host's timers need. */
    | { kind: 'install-tools'; packages: string[]; manager: PackageManager }
    /** Sends the release archive, checks it on the host and unpacks it beside the active version. `top`: the folder in it. */
    | { kind: 'send-archive'; arch: ReleasedArch; version: string; sha256: string; top: string; programs: string[] }
    /** Activates that version by one rename. `replace`: foreign programs to back up and replace. */
    | { kind: 'switch-etcd'; version: string; replace: string[] }
    /** Stops and disables a conflicting etcd; its data is kept. `pod`: the kubelet stays, only the manifest is taken out. */
    | { kind: 'stop-foreign'; service: string; init?: InitName; pod?: true }
    /** Moves a data directory or file aside without deleting anything. */
    | { kind: 'move-aside'; from: string; to: string }
    /** Creates the system user etcd if it is missing. */
    | { kind: 'ensure-user' }
    /** Changes the member's peer URLs through the cluster's API. `memberId`: decimal, as in that API; absent if no member answers yet. */
    | { kind: 'member-update'; memberId?: string; peerUrls: string[] }
    /**
     * Keeps old addresses working while the members move to new ones. The host gets its old address (`own`) on the
     * network interface `device`, and a route to each peer's old address (`before`).
     */
    | {
        kind: 'old-address';
        device: string;
        own?: string;
        /** The source address from which the host connects to its peers. */
        source: string;
        peers: { before: string; now: string }[];
        /** The member is stopped first, since it cannot shut down cleanly without its address. */
        stops?: true;
      }
    /** Adds a new member as a learner. */
    | { kind: 'member-add'; peerUrl: string }
    /** Gives a learner its vote, once it has all data. */
    | { kind: 'member-promote'; peerUrl: string }
    /** Removes a member from the cluster. `clientUrl` is absent if the member was never started. */
    | { kind: 'member-remove'; memberId: string; clientUrl?: string }
    /**
     * Restores a member's data from the snapshot into a separate folder. `flags` are passed to etcd's restore command.
     */
    | { kind: 'snapshot-restore'; folder: string; flags: string[]; token: string }
    /** Moves the restored data from that folder to where the member expects it. `owner`: USER:GROUP, if not etcd's. */
    | { kind: 'snapshot-place'; folder: string; dataDir: string; walDir?: string; owner?: string }
    /**
     * Makes etcd's users and roles match the profile. With `pauses` it only turns authentication off, until a later
     * action of this kind. `endsWatches`: a client loses read access, so every member has to restart afterward.
     */
    | { kind: 'users'; pauses?: true; endsWatches?: true }
    /** Rewrites the copy of the revocations in etcd. */
    | { kind: 'store-revocations' }
    /** Writes the files of a program that uses the cluster. Its host need not be a member. */
    | { kind: 'client-files'; program: string; files: string[] }
    | FeatureAction
    /**
     * A general fix: runs its commands as shown, until one fails. With one of the fields below it does what that field
     * says, and the commands only show the equivalent.
     */
    | {
        kind: 'mend';
        removes?: { packages: string[]; manager: PackageManager };
        writes?: TextFile[];
        /** `stop`: commands that stop the member first. */
        owners?: { stop: string[]; folders: OwnedFolder[] };
      }
    /** Measures fsync in the data directory's file system; only for new clusters. */
    | {
        kind: 'measure-disk';
        folder: string;
        /** The longest round trip between two members, milliseconds. */
        roundTripMs?: number;
      }
    /** Writes a member's files. `leaves` are the certificates among them. */
    | {
        kind: 'files';
        leaves: LeafSpec[];
        folders: FolderSpec[];
        files: FileChange[];
        /** Set if the certificate folder is replaced as a whole, by switching a link to a new version of it. */
        versioned?: Ownership & { folder: string };
        /** Enables the member's service. */
        enable: boolean;
        /** Private keys that were replaced long ago, to delete. */
        expiredKeys?: string[];
        /** Default: systemd. */
        init?: InitName;
        /** Paths that get the labels of the host's SELinux policy. */
        relabel?: string[];
        /** Stops the member before the files are written. Its start is a separate action. */
        whileStopped?: true;
      }
    | ({ kind: 'start' } & Start)
    /** Restarts one member of a running cluster, with checks of quorum and health before and after. */
    | ({ kind: 'restart'; wasRunning: boolean } & Start)
  );

/** The fields of actions that only one feature plans, by kind. The feature adds them with `declare module`. */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be extended from other modules
export interface FeatureActions {}
type FeatureAction = { [Kind in keyof FeatureActions]: { kind: Kind } & FeatureActions[Kind] }[keyof FeatureActions];

export type ActionKind = Action['kind'];
export type ActionOf<K extends ActionKind> = Extract<Action, { kind: K }>;

interface Start {
  /** The member has never run, so its service's start check must let it begin without a write-ahead log. */
  isFirstStart?: true;
  /** etcd's version that the member has to run afterwards; absent if its version does not change. */
  version?: string;
  /** The member is restarted by a reboot of its host. The action's `commands` do that. */
  reboot?: Reboot | undefined;
}

export interface Reboot {
  /** The boot that ends. The host is back once it has another one. */
  bootId: string;
  /** How long a program may block the shutdown, and how long the host may then take to return. */
  timeoutMs: number;
}

/** A folder whose owner is set to the user etcd. */
export interface OwnedFolder {
  path: string;
  /**
   * `folder`: only the folder. `contents`: everything in it, too. `data`: also what a restore moved beside it.
   * `versions`: the versions of a certificate folder.
   */
  scope: 'folder' | 'contents' | 'data' | 'versions';
}

export interface TextFile extends Ownership {
  path: string;
  text: string;
}

export interface FileChange extends Ownership {
  path: string;
  content: Content;
  /** create: the file does not exist. replace: its content differs. mode: only mode or owner differ. */
  change: 'create' | 'replace' | 'mode';
  /** Present content of a public file, for the diff. */
  before?: string;
  /** Why mode, owner or certificate are wrong ("10.0.11.9 is not in it", "expires in 12 days"). */
  reason?: string;
  /** The member goes on with the old content until it restarts. */
  needsRestart?: true;
}

/**
 * Source of a file's content. Secrets and files that do not exist yet are only named. `leaf` is the id of a
 * certificate, such as "pi1/server".
 */
export type Content =
  | { kind: 'text'; text: string }
  | { kind: 'certificate'; leaf: string }
  | { kind: 'key'; leaf: string }
  /** A verified certificate from an external CA: the leaf first, then the intermediate CAs. */
  | { kind: 'imported-certificate'; leaf: string; certificatePem: string }
  /** The pending key on that host. It is copied there if its checksum still matches, and never leaves the host. */
  | { kind: 'pending-key'; leaf: string; from: string; sha256: string }
  | { kind: 'trust'; anchor: Anchor }
  /** `closesConnections`: the member has to restart, since etcd checks the list only for new connections. */
  | { kind: 'revocations'; revoked: RevokedCertificate[]; closesConnections?: true };
