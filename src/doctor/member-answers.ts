/**
 * Evidence about the cluster's membership, including members that the doctor has no login to. It comes from the hosts,
 * so it is untrusted.
 */

import type { Sample } from '../health/types.ts';
import type { CertificateInfo } from '../pki/types.ts';

export interface ListedMember {
  /** The member ID in hexadecimal. Absent if the list comes from settings. */
  id?: string;
  /** Empty before its first start. */
  name: string;
  peerUrls: string[];
  clientUrls?: string[];
}

/** A member as another member's host sees it. */
export interface OtherMember {
  name: string;
  /**
   * `down`: its ports refuse connections. `unreachable`: they do not answer. `expired`: a port presents an expired
   * certificate. `failing`: it accepts connections, but does not serve. `unseen`: its state could not be checked.
   */
  state: 'serving' | 'down' | 'unreachable' | 'expired' | 'failing' | 'unseen';
  /** The host of its peer URL. */
  host?: string;
  peerPort?: string;
  /** Its peer port accepts connections. */
  isListening: boolean;
  /** What its peer port presents. */
  presented?: { url: string; chain: readonly CertificateInfo[]; chainPem?: string | undefined } | undefined;
  /** A sentence for the report that describes what is wrong with it. */
  said?: string;
  sample?: Sample;
  /** The serving members whose peer ports it cannot reach, by its metrics. */
  cannotReach?: string[] | undefined;
}

export interface MembershipEvidence {
  /** The member list from a member's database. It is read only if no member answered with its list. */
  storedMembers?: ListedMember[] | undefined;
  /** Members of the cluster that the doctor has no login to, or whose login failed. */
  otherMembers?: OtherMember[] | undefined;
  /** The user has stated that the logins cover every member. */
  hasAllMembers?: true;
  /** If a host runs several clusters: the name of one etcd instance from each, the inspected one first. */
  clusters?: string[];
  /** The other clusters on that host that were not inspected, although the user may have meant them. */
  uncheckedClusters?: string[];
  /** A member of one of those clusters has crashed. */
  hasCrashedCluster?: true;
  /** Hosts whose login failed, and that are not among the members. */
  failedLogins?: string[];
}
