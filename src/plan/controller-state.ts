/**
 * What the controller, the computer that runs etcd-wizard, stores about a cluster in its state folder. Pure data. A
 * "replay" is a run that makes the hosts match the profile, and a "leaf id" names a certificate, such as `pi1/server`.
 */

import type { Anchor, CertificateInfo, LeafSpec } from '../pki/types.ts';
import type { ReleasedArch } from '../profile/releases.ts';
import type { KeyAlgorithm, Profile, ProfileHost } from '../profile/schema.ts';

export interface ControllerState {
  /** Values that earlier runs have decided, such as the cluster token. */
  resolved?: Partial<Resolved>;
  /** The CA for clients, and the one for peers if they have a separate one. */
  ca: Partial<Record<Anchor, KnownCa>>;
  /**
   * Certificates written to hosts: leaf id → certificate and the SHA-256 of its key file. `imported`: an external CA signed it;
   * where it differs from its request, the difference was reported and accepted.
   */
  issued: Record<string, { certificatePem: string; keySha256: string; imported?: true }>;
  /** The client certificates that are stored on this computer: common name → PEM. */
  clients: Record<string, string>;
  /** Signing requests to an external CA, whether still open or already signed, by leaf id. */
  requests?: Record<string, RequestRecord>;
  /**
   * Members that were set up by other means, by name. Set from `adopt` until the first replay has converted them all.
   */
  adopted?: Record<string, AdoptedMember>;
  /** Set while new CAs replace the old ones. */
  rotation?: Rotation;
  /** `rotation.phase` begins with this run, as opposed to being continued by it. */
  beginsPhase?: true;
  /** PEM of the CAs that members trusted before. A host that was away since then still has them. */
  formerCas?: string[];
  /** In a dry run: the command that works on the cluster in another window. */
  running?: string | undefined;
  /** A restore that has begun and not ended. */
  restore?: RestoreRecord;
  /**
   * Members that have not restarted since their trusted CAs or their revocation list were replaced, or a client lost
   * read access. It is stored because, after an interruption, nothing on the host shows that the restart is due.
   */
  unreadTrust?: string[];
  /** While the cluster is taken down: the command that continues. A host that was off may still have its member. */
  uninstall?: string;
  /** Operations that a run began and no run has finished. */
  operations?: UnfinishedOperation[];
  /** The location of the external CA, as the profile named it when the cluster was last verified. */
  caPlace?: string;
  /** Ids of all members that the cluster was seen to have, hexadecimal. Snapshots are recognized by them. */
  memberIds?: string[];
  /**
   * Members that were reported stolen, or were missing after a theft. No run logs in to them until the user allows it
   * again.
   */
  withheld?: string[];
  /** Epoch milliseconds of the last successful verification with all members; absent while changes are unverified. */
  provedAt?: number;
  /** Epoch milliseconds of the first successful verification; absent until then. */
  bootstrappedAt?: number;
}

/**
 * An entry of the journal, the list of unfinished operations. Restores, uninstalls and CA rotations have records of
 * their own.
 */
export interface UnfinishedOperation {
  /** `replay`, or one that a feature has registered. */
  kind: string;
  /** The command that continues the operation. */
  command: string;
  /** Epoch milliseconds. */
  begunAt: number;
  /** Names of members that leave or join, or the only one that restarts. */
  members: string[];
  /** What the operation decided at its start, for the run that continues it. */
  decided: {
    /** This and the next two fields describe a member change. This is the ID of the member that leaves. */
    leavingId?: string;
    /** The host of that member, which the profile no longer lists. */
    retires?: ProfileHost;
    /** The cluster's client URLs before the change. */
    formerUrls?: string[];
    /** The client whose certificates `certs revoke` revokes. */
    client?: string;
    /** By member, the boot id that its host had before a rolling reboot. */
    bootIds?: Record<string, string>;
  };
}

export interface RestoreRecord {
  /** SHA-256 of the snapshot file. */
  checksum: string;
  token: string;
  /** The value of `--bump-revision`, which all hosts must share. */
  revisionBump?: number;
  /** Epoch milliseconds; of the first run if it was interrupted. */
  begunAt: number;
  /** The command that runs the restore again. */
  command: string;
  /**
   * The restore has begun to stop members and exchange their data. Only the hosts show which members have the new data.
   */
  exchanges?: true;
  /** Set if a rescue runs this restore. */
  rescue?: RescueRecord;
}

/**
 * The decisions of a rescue, which rebuilds a cluster that has lost its quorum from the remaining members. They are
 * stored because the hosts no longer show them once the members are stopped.
 */
export interface RescueRecord {
  /** The hosts that are left out. */
  gone: string[];
  /** The other hosts that had the cluster's data. */
  survivors: string[];
  /** The survivor whose data was furthest ahead. */
  survivor: string;
  /** The snapshot: its name among the backups, or its path on this computer. */
  file: string;
  /** Set if a backup is restored because it is newer than the survivor's data: the survivor's revision. */
  survivorRevision?: number | undefined;
  /** Why the survivor's log was unusable. */
  logProblem?: string | undefined;
  /** Why the data of other members, which may be newer, could not be read. */
  unread?: string[] | undefined;
  /** If the lost hosts are a majority, the survivor got a copy of its data instead of a restore, with the old cluster's ID. */
  mayBeUnrestored?: true;
}

/** How a member ran when the cluster was adopted. It counts until the member has this cluster's configuration. */
export interface AdoptedMember {
  /** systemd unit or OpenRC service without suffix; absent for a static pod, and for a member that did not serve then. */
  service?: string;
  /** The member belongs to a kubeadm control plane. kubeadm writes its manifest, which the wizard never replaces. */
  isControlPlane?: true;
  /** Effective settings by flag, defaults left out. */
  settings: Record<string, string>;
}

/** Values that are decided once and reused by every later run. */
export interface Resolved {
  token: string;
  /** etcd's version on each host as found or as it will be installed. */
  versions: Record<string, string>;
  /** Hosts on which no official etcd release runs. Commands that do not log in to the hosts have no other way to know. */
  packageOnlyHosts?: string[];
  /** By leaf id: key types other than the profile's, because the CA accepts no other (a Vault role's `key_type`). */
  keyAlgorithms?: Record<string, KeyAlgorithm>;
  /**
   * The certificates that members refuse. The list is never shortened, but entries of a former CA no longer
   * count.
   */
  revoked?: RevokedCertificate[];
  /** The ports on which members check the revocation list. */
  revocationPorts?: Anchor[];
  /** By architecture: the release archive in use. `source` is the profile's url or path. */
  archives?: Partial<Record<ReleasedArch, { source: string; sha256: string; version: string }>>;
  /** By host address: the mount points of the disks that hold its data. */
  disks?: Record<string, string[]>;
}

export interface RevokedCertificate {
  /** As in {@link CertificateInfo}. */
  serial: string;
  /** Epoch milliseconds. */
  at: number;
  /** SHA-256 of the public keys of the CAs that members trusted for clients then. */
  authorities: string[];
  /** Absent if it was read back from the list on a host, like the fingerprint. */
  client?: string;
  fingerprint?: string;
  /** Set in place of `client` for a member's certificate. */
  member?: string;
  /** It is revoked because a holder has left the profile, so the client's other hosts are not under suspicion. */
  hasLeft?: true;
}

/** The phases of a CA rotation. Each begins when the one before it has passed its verification. */
export const ROTATION_PHASES = ['trust', 'certificates', 'removal'] as const;

export interface Rotation {
  /**
   * trust: members trust both CAs, and the old one signs. certificates: the new CA signs. removal: members stop
   * trusting the old CA.
   */
  phase: (typeof ROTATION_PHASES)[number];
  /** Epoch milliseconds of its beginning. */
  since: number;
  /** The cluster passed its verification in this phase. */
  verified?: true;
  cas: Partial<Record<Anchor, { from: CaPart; to: CaPart }>>;
  /** The old CA was dropped in one step, without a period of trusting both: its key was stolen, or it had expired. */
  atOnce?: true;
  /** The rotation follows a theft. This holds for whichever command continues it. */
  stolen?: true;
  /** The run that began it has removed the thief's SSH key or member, or the thief had neither. */
  isThiefOut?: true;
  /** How the old CA signs until all members trust the new one; absent if it cannot. */
  signer?: Profile['ca'];
}

/** The old or the new CA of a rotation. */
export interface CaPart {
  certificatePem: string;
  chainPem?: string;
  /** Its key's file in the state folder; absent if the key is not here. */
  keyFile?: string;
}

/** The CA on this machine that signs. `hasKey`: its key is here, too. */
export interface KnownCa {
  /** The CA's certificate. During a rotation, the other CAs that members trust follow it. */
  certificatePem: string;
  hasKey: boolean;
  /** PEM of the CAs above it, nearest first; sent with a leaf after the CA itself. */
  chainPem?: string;
}

/** A signing request to an external CA. */
export interface RequestRecord {
  csrPem: string;
  /** base64 DER SubjectPublicKeyInfo: assigns returned certificates to requests, whatever their file names. */
  publicKey: string;
  keySha256: string;
  /** The command that continues the member change which needs the certificate. If absent, a replay installs it. */
  command?: string;
  /** The command that continues the operation which waits for the certificate. Default: `command`. */
  resume?: string;
  /** The request's private key should be on this computer, but is missing or does not match. */
  lost?: true;
  spec: LeafSpec;
  /** The returned certificate, followed by those that came with it. */
  certificatePem?: string;
}
