/** The result of a diagnosis, as reports and `--json` show it. */
import type { Edit } from './edit.ts';
import type { SinceHealthy } from './evidence.ts';

/**
 * proved: no other cause fits the evidence. likely: the usual cause that fits. possible: one of several; `decide` tells
 * how to confirm it.
 */
export type Certainty = 'proved' | 'likely' | 'possible';

/**
 * - `replay` makes the hosts match the profile, and `renew` runs `certs renew`.
 * - `clock` corrects a clock, and `peer-tls` switches the members' peer connections to https.
 * - `new-ca` replaces the CA if a replay cannot help, and `names` writes the members' addresses to /etc/hosts.
 * - `restart`, `defrag` and `replace` act on a hung member, a full database and a member without data.
 */
export type AutomaticFix =
  'replay' | 'renew' | 'clock' | 'peer-tls' | 'new-ca' | 'names' | 'restart' | 'defrag' | 'replace';

interface Instructions {
  /** What to do, as sentences. */
  words: string[];
  commands: string[];
}

/** What the checks showed with a fix's edits applied in memory. */
export interface FixTrial {
  /** How many endpoints answered a request. None can if the fix has yet to create a key. */
  connected: number;
  endpoints: number;
  /** The title of the first failure that is left. */
  next?: string | undefined;
}

/** Kinds of fixes that can cost data or the quorum if a step is skipped. */
export type Procedure = 'member' | 'recovery';

/** One step of a manual fix that is built from the evidence. */
export interface FixStep {
  /** The member that it acts on; '' is this computer. */
  host: string;
  text: string;
  /** To paste into a POSIX shell on this computer. Absent if the user has to use their own tools. */
  command?: string;
  /** In place of `command`: starts etcd, in a shell on the member's host. */
  hostCommand?: string;
}

/** The steps that fit the cluster. */
export interface SelectedFix extends Instructions {
  /** Absent: manual fix. */
  by?: AutomaticFix;
  /** Changes to the file in the finding's `source`, made after the commands have run. */
  edits?: Edit[];
  /** The values that end the fault, by member and flag. */
  settings?: Record<string, Record<string, string>>;
  trial?: FixTrial;
  /**
   * Side effects or shortcomings of `edits`. With any warning, `--fix` does not make the edits. Repeated in `words`.
   */
  warnings?: string[];
  /** The whole fix in order. `words` then sums it up, and `commands` lists its commands. */
  steps?: FixStep[];
  /** Files that `--fix` could repair, but only if the user agrees: they may not be this cluster's alone. */
  replaces?: string[];
  /** `--fix` asks for the folder that has the missing files. */
  needsFolder?: true;
  /** The client's files come from another CA than the one that the members agree on. */
  isOfOtherCluster?: true;
  /** Why a TLS fault of a cluster without a profile has no `steps`. */
  noSteps?: string;
  /** Id of the finding whose `steps` also fix this one. */
  partOf?: string;
  /** The command that makes the client read its changed files; it comes last. */
  restart?: string;
  /** Its steps remove a member or restore data. */
  procedure?: Procedure;
  /** The cluster has no quorum. */
  withoutQuorum?: true;
  /** `commands` take the place of the user's own, so even the short report has them. */
  replacesCommand?: true;
}

export interface Finding {
  id: string;
  title: string;
  certainty: Certainty;
  /** The affected hosts; '' is the client. */
  hosts: string[];
  /** The place in a client's configuration. `file` is absent for pasted text, `line` for a setting that is missing. */
  source?: { host?: string; file?: string; line?: number; text?: string };
  /** The deciding fact comes first. */
  evidence: string[];
  explanation: string;
  fix: SelectedFix;
  /** Replaces the steps of `fix` with this program's commands if the cluster has a profile. */
  withProfile?: Instructions & {
    /** The page of the full-screen app that offers these commands. */
    page?: 'members' | 'restore';
  };
  /** How to confirm a cause that is not proved. */
  decide?: string[];
  /** Known only from a member's log of a rejected client, so its absence later does not show that the client works. */
  isOnlyLogged?: true;
  /** Id of the finding that causes this one. */
  under?: string;
}

export interface Diagnosis {
  /** Root causes first, each followed by its consequences. */
  findings: Finding[];
  /** Messages that look like faults but are harmless. */
  harmless: Finding[];
  /** Error lines that no rule explains. */
  unknown: {
    lines: string[];
    /** What the user should collect to find the cause. */
    gather: string[];
    /** Lines that contain their own advice. They come first in `lines`. */
    advice?: string[];
    /** Search links for these lines. */
    search?: string[];
  };
  /** What could not be checked, as sentences. */
  gaps: string[];
  /** Members of a cluster without a profile that the inspection has left out. */
  uncheckedMembers?: UncheckedMember[];
  /** The warnings of `health`, if a cluster was inspected. They do not affect the verdict. */
  warnings?: string[];
  /** Faults that a pasted text reports, but later shows to be over. */
  past?: string[];
  /** Changes since a saved cluster was last healthy, if known. */
  sinceHealthy?: SinceHealthy;
  /** The first unfinished operation of a saved cluster. `isBlocking`: it may cause the findings, and has to come before any fix. */
  unfinished?: { what: string; command: string; isBlocking: boolean };
  /** Set if another process works on the saved cluster now. The user then need not run `unfinished.command`. */
  running?: { name: string; what: string };
  /** Set if a saved cluster has too few hosts left for a quorum, and some cannot be reached. */
  rescue?: { hosts: string[]; command: string };
  /** Set if hosts that were inspected without a profile belong to a cluster that etcd-wizard built. */
  ownCluster?: OwnCluster;
  /** A client command that works with a member's own TLS files. Set only if the members have no fault. */
  workingCommand?: { host: string; command: string };
  /** Set if a client was tested with its own settings. */
  client?: ClientSummary;
  /** Set if the client's test lacked the pasted error: it passed (`absent`), or failed otherwise (`different`). */
  pastedError?: 'absent' | 'different' | undefined;
  /** How `--fix` ended for that client. */
  repair?: { outcome: string; notes: string[]; undoId?: string | undefined };
}

export interface UncheckedMember {
  name: string;
  /** Its address or DNS name, if a login there could help. */
  host?: string;
}

export interface OwnCluster {
  name: string;
  /** This computer has its profile. */
  isSaved: boolean;
  /** The SSH login from which the profile can be recovered. */
  login?: string;
  /** The next step. */
  command: string;
}

export interface ClientSummary {
  /** The running program, if its settings work and it can be seen. `stale`: it started before its files changed. `idle`: it has no connection. */
  process?: 'connected' | 'stale' | 'idle' | 'stopped';
  /** Its unit file changed after systemd loaded it. This command loads it again. */
  unitReload?: string;
  /** As in the table of clients: "patroni". */
  id: string;
  name: string;
  /** An unknown program, or a library in source code. Its verdict is never `works`. */
  isGuessed?: true;
  /** `unchecked`: nothing failed, but the diagnosis has gaps. */
  verdict: 'works' | 'fails' | 'unchecked';
  /** The SSH host on which it was tested. */
  host?: string;
  file?: string;
  /** The account with whose rights its files were used. */
  user: string;
  /** The folder from which its relative paths start, if it has any and the folder is known. */
  folder?: string;
  /** The unit or the process that runs it. */
  startedBy?: string;
  /** Host names were resolved as in its container's network. */
  isInContainerNetwork?: true;
  /** The key that the doctor has read, if the client's etcd user is limited to some keys. */
  allowedKey?: string;
  endpoints: string[];
  /** What was read, in the order of the file. */
  settings: { role: string; name: string; value: string; line: number; file?: string }[];
  assumptions: string[];
  /** In the order in which they run. Those after the first failure are skipped. */
  checks: { id: string; title: string; state: 'passed' | 'failed' | 'skipped' }[];
}
