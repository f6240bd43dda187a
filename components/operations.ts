/** What the screens can start on a saved cluster, and the values they propose for it. */

import type { Remediation } from '../src/doctor/fix/remediation.ts';
import type { Change, KeyTable } from '../src/etcd/key-folder.ts';
import type { RunContext } from '../src/plan/interaction.ts';
import type { ProfileFile } from '../src/profile/schema.ts';

/** The options of each kind of operation. A feature adds its kinds with `declare module`. */
export interface Operations {
  /**
   * renew: only certificates, those that are due or all. remediation: what to fix beyond the cluster's own files.
   * downloadProblem: why the wizard could not download a newer etcd. preparesVault: sets up Vault first.
   * fallbackRelease: what it proposed instead of an unpublished default.
   * writesNames: also adds the members' names to their /etc/hosts.
   */
  replay: {
    renew?: 'due' | 'all';
    remediation?: Remediation | undefined;
    downloadProblem?: string;
    fallbackRelease?: string;
    preparesVault?: boolean;
    writesNames?: true;
  };
  /** Rebuilds the cluster from the data that is left. */
  rescue: NoOptions;
  /** The operation that waits for this client's certificate, else whichever the journal lists first. */
  resume: { client?: string };
  /** Applied to the profile once the plan is accepted. fields: other edits of the profile wait. */
  settings: { apply(file: ProfileFile): ProfileFile; fields?: readonly string[]; writesNames?: true };
}

export type NoOptions = Record<never, never>;
export type AppOperationKind = keyof Operations;
export type OperationOf<Kind extends AppOperationKind> = { kind: Kind } & Operations[Kind];
export type AppOperation = { [Kind in AppOperationKind]: OperationOf<Kind> }[AppOperationKind];

/** A value that a screen proposes, and what the user should know about it. */
export interface Proposal {
  value: string;
  text: string;
}

/** For a page that logs in to hosts, which may ask for passwords. */
export type HostAccess = Pick<RunContext, 'interaction' | 'signal'>;

export interface BackupList {
  /** The newest first. */
  proposals: Proposal[];
  /** Names the places that could not be read. */
  warning?: string;
  reasons?: string[];
}

/** The keys in a snapshot. */
export interface OpenedSnapshot {
  table: KeyTable;
  /** How each key differs in the cluster now; absent if the cluster is unreachable. */
  changes?: ReadonlyMap<string, Change>;
  /** Why the cluster is unreachable. */
  problem?: string;
}

export interface Upgrades {
  /** Absent if the hosts' package manager decides. */
  present?: string;
  /** What is wrong with the version of the hosts' package, if one of the releases fixes it. */
  problem?: string;
  /** Versions, the recommended one first. */
  releases: Proposal[];
  /** The folder of local archives. If set, only their versions are proposed. */
  folder?: string;
}
