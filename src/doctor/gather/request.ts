/** What an inspection is asked to gather. */

import type { WizardError } from '../../base/errors.ts';
import type { FactQuestions } from '../../base/facts.ts';
import type { HostCluster } from '../../hosts/discovery/clusters.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Evidence } from '../evidence.ts';
import type { EmitCheck } from '../progress.ts';
import type { CredentialSources } from './client.ts';

/** What is known of a member before the inspection. */
export interface GatherTarget {
  name: string;
  /** Absent: taken from the settings on its host. */
  clientUrl?: string;
  peerUrl?: string;
}

export interface GatherRequest {
  source: 'profile' | 'endpoints';
  members: readonly GatherTarget[];
  /** The client's CA, certificate and key on this computer. */
  files: CredentialSources;
  /**
   * Set if the doctor has no client files and tests no particular client. If the members use TLS, this text is
   * reported as a gap: something that could not be checked.
   */
  withoutClient?: string | undefined;
  /** Also asks whether etcd's authentication is enabled. */
  checksAuth?: boolean | undefined;
  /** CA that verifies peer ports, if known. */
  peerCaPem?: string | undefined;
  environment: Readonly<Record<string, string | undefined>>;
  /** Connection to each member's host, or why there is none. By member name. */
  hosts: ReadonlyMap<string, Transport | WizardError>;
  /** Members of a `try` cluster on this computer: each member's folder, by name. */
  folders?: ReadonlyMap<string, string> | undefined;
  /** Additional facts to collect from each member's host, by name. */
  questions?: ReadonlyMap<string, FactQuestions> | undefined;
  /** An instance of the cluster to inspect, on a host that runs several. */
  instance?: string | undefined;
  /** The URLs that the failing client dials. They only select among the clusters of a host. */
  clientUrls?: readonly string[] | undefined;
  /** Called if the user's evidence fits several clusters of a host. @returns the index of one; default: the first */
  breakTie?: ((host: string, clusters: readonly HostCluster[]) => Promise<number>) | undefined;
  /** The text that the user pasted. It is assumed to come from the first host. */
  pasted?: string | undefined;
  /** Reports the progress of each check. */
  emit: EmitCheck;
  signal: AbortSignal;
  /**
   * Time limit of the whole inspection in milliseconds; unfinished checks become gaps. A host gets a third of it, so
   * that one slow host does not delay the others.
   */
  limitMs: number;
  now(): number;
  /** An earlier inspection. Only its failed connections and the listed `hosts` are checked again. */
  before?: { evidence: Evidence; hosts: readonly string[] } | undefined;
}

/** Runs one check with its share of the time. An error or a timeout becomes a gap, and the result is undefined. */
export type RunCheck = <T>(
  host: string,
  check: string,
  work: (until: AbortSignal) => Promise<T>,
  /** Share of the total time. */
  share?: number,
) => Promise<T | undefined>;
