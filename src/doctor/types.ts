/** Types of the catalogue: causes, symptoms, rules and findings. */
import type { Evidence, LogLine, Program, SinceHealthy } from './evidence.ts';
import type { Command } from './fix/service.ts';

/**
 * proved: no other cause fits the evidence. likely: the usual cause that fits. possible: one of several; `decide` tells
 * how to confirm it.
 */
export type Certainty = 'proved' | 'likely' | 'possible';

export type Family =
  | 'name'
  | 'trust'
  | 'dates'
  | 'usage'
  | 'file'
  | 'client'
  | 'protocol'
  | 'network'
  | 'start'
  | 'setting'
  | 'membership'
  | 'data'
  | 'machine'
  | 'access'
  | 'noise';

/** Match of one rule for a cause or symptom. */
export interface Observation {
  /** Id of the cause or symptom. */
  id: string;
  certainty: Certainty;
  /** Members at fault, not those that report the error. '' is the client; [] if unknown. */
  hosts: string[];
  /** Verifiable sentences: "peer.pem on pi2 names 10.0.20.11; pi1 dials 10.0.20.12". Cleaned only for display. */
  evidence: string[];
  /** In place of the cause's, with {values}: names the versions, addresses or members at fault. */
  title?: string;
  /** Placeholder values for the fix: {file}, {sender}, {host}, {name}, {address}, {path}, {date} … */
  values?: Record<string, string>;
  /** The message has no other cause, although its source may be no proof: such findings come first. */
  isDecisive?: true;
  /** No run of this program fixes it, whatever the cause's `fix.by` is. */
  isManual?: true;
  /** Steps for what was observed, in place of the cause's own. */
  steps?: Steps;
  /** Log lines that this observation explains; they need no other cause. */
  lines?: readonly LogLine[];
}

/** Its steps take the place of the cause’s own. */
export interface LineRule extends Partial<Steps> {
  match: RegExp;
  /** Matched text: the inner error (default), the message, "message: error", or the raw line. */
  on?: 'error' | 'message' | 'both' | 'raw';
  program?: readonly Program[];
  side?: LogLine['side'];
  port?: LogLine['port'];
  /** Additional condition. `lines` are all lines of the same log. */
  when?(line: LogLine, match: RegExpExecArray, lines: readonly LogLine[]): boolean;
  /** At most. Absent if the message itself names the fault: then the engine decides. */
  certainty?: Exclude<Certainty, 'proved'>;
  /** Host at fault: the one that logged the line (default), the other end, or unknown. */
  blames?: 'printer' | 'other' | 'nobody';
  /**
   * Evidence text: `$1` … are groups, HOST the host that logged the line, REMOTE the other end. Default: the line
   * itself.
   */
  summary?: string;
  /** As in {@link Observation}. */
  title?: string;
  values?(match: RegExpExecArray, line: LogLine): Record<string, string>;
  /** As in {@link Observation}. */
  isManual?: true;
}

/**
 * What must be known to hold before a step is shown.
 * quorum: etcd refuses the step without one. others-healthy: the cluster goes on without the member at fault. data-copied: another
 * member has its data. quorum-lost: more than half of the members are gone. alone: the cluster has only this member.
 * no-release-fault: no fault of etcd's release looks like this. Every harmful step needs that, too.
 * maybe-container: etcd is not known to run directly on its host.
 */
export type Need =
  | 'maybe-container'
  | 'quorum'
  | 'others-healthy'
  | 'data-copied'
  | 'quorum-lost'
  | 'alone'
  | 'no-release-fault';

/** Steps that remove a member, move its data away, restore a snapshot or force a new cluster have needs. */
export type Step<Text = string> = Text | { text: Text; needs: readonly Need[] };

export const onlyIf = (needs: Need | readonly Need[], text: string): Step => ({ text, needs: [needs].flat() });
export const ifContainer = (text: string): Step => onlyIf('maybe-container', text);
export const ifOthersHealthy = (text: string): Step => onlyIf('others-healthy', text);
export const ifQuorumLost = (text: string): Step => onlyIf('quorum-lost', text);

export const getStepText = (step: Step<Command>): Command => (typeof step === 'object' ? step.text : step);

export const withText = (step: Step<Command>, text: string): Step =>
  typeof step === 'object' ? { ...step, text } : text;

export interface Steps {
  /** In order, one sentence each, with {values} of the observation. */
  words: Step | readonly Step[];
  /** With {values}, quoted for the shell. */
  commands?: readonly Step<Command>[];
}

/** Steps of a rule, as its observation has them. */
export const takeSteps = ({ words, commands }: Partial<Steps>): Pick<Observation, 'steps'> =>
  words === undefined ? {} : { steps: { words, ...(commands && { commands }) } };

export interface Fix extends Steps {
  words: readonly Step[];
  /**
   * Automatic fix: `replay` applies the profile, `renew` runs `certs renew`, `new-ca` replaces the CA if a replay cannot help, `names`
   * writes the members' addresses into /etc/hosts. Absent: manual fix.
   */
  by?: 'replay' | 'renew' | 'clock' | 'peer-tls' | 'new-ca' | 'names';
}

interface Instructions {
  words: string[];
  commands: string[];
}

/** A change to one line of a client's configuration. */
export interface Edit {
  /** From 1, before any edit is applied. */
  line: number;
  /** The part of the line that `text` replaces. Absent: `text` is a new line after it, with its indentation. */
  old?: string;
  /** '' removes `old`. */
  text: string;
  /** The whole line after a replacement, if it holds nothing but this setting. */
  result?: string;
}

/** Kinds of fixes that can cost data or the quorum if a step is skipped. */
export type Procedure = 'member' | 'recovery';

/** The steps that fit the cluster. */
export interface SelectedFix extends Instructions, Pick<Fix, 'by'> {
  /** Changes to the file in the finding's `source`, made after the commands have run. */
  edits?: Edit[];
  /** The command that makes the client read its changed files; it comes last. */
  restart?: string;
  /** Its steps remove a member or restore data. */
  procedure?: Procedure;
  /** The cluster has no quorum. */
  withoutQuorum?: true;
}

export interface Cause {
  id: string;
  family: Family;
  /** One sentence without values: "A peer certificate does not name the address that the others dial". */
  title: string;
  /** For beginners: what it means and why etcd refuses. One paragraph. */
  explanation: string;
  /** Causes that look the same, by id, each with a check that shows the difference. */
  confusedWith?: Readonly<Record<string, string>>;
  lineRules?: readonly LineRule[];
  /** Checks the gathered evidence for this cause. */
  observe?(evidence: Evidence): Observation[];
  /** Ids of causes that this cause produces. Symptoms follow from their candidates. */
  leadsTo?: readonly string[];
  fix: Fix;
  /** Counts only if nothing else is at least likely. */
  isLastResort?: true;
  /** Not a fault. Reported so that users stop investigating it. */
  isHarmless?: true;
  /** Its steps only point to the message, unless its rule has others: reports of others may say more. */
  passesOn?: true;
}

/** Error that several causes produce: "remote error: tls: bad certificate", "context deadline exceeded". */
export interface Symptom {
  id: string;
  /** A typical line of it, with … for what changes. */
  example: string;
  /** What is certain about it, one sentence. */
  meaning: string;
  lineRules?: readonly LineRule[];
  observe?(evidence: Evidence): Observation[];
  /** Possible causes, most common first. */
  candidates: readonly string[];
  /** Further causes that explain it once they are found; too rare to propose. */
  rareCauses?: readonly string[];
  /** How to find the actual cause, the most decisive check first: a command to run or a log to read. HOST is the other end. */
  decide: readonly string[];
  /** Too general to help: its candidates are listed only if nothing else was found. */
  isVague?: true;
}

export interface Finding {
  id: string;
  title: string;
  certainty: Certainty;
  hosts: string[];
  /** The place in a client's configuration. `file` is absent for pasted text, `line` for a setting that is missing. */
  source?: { host?: string; file?: string; line?: number; text?: string };
  /** The deciding fact comes first. */
  evidence: string[];
  explanation: string;
  fix: SelectedFix;
  /** Steps by commands of this program, in place of those of `fix` if the cluster has a profile. Never shown beside them. */
  withProfile?: Instructions & {
    /** Page of the app that has them. */
    page?: 'members' | 'restore';
  };
  /** How to confirm a cause that is not proved. */
  decide?: string[];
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
    gather: string[];
    /** Those that say themselves what to do. They are the first ones in `lines`. */
    advice?: string[];
    /** Addresses of searches for what others have reported about these lines. */
    search?: string[];
  };
  gaps: string[];
  /** What a pasted text reports, and shows to be over further down. */
  past?: string[];
  /** Of a saved cluster with a fault, if it is known how its hosts were before. */
  sinceHealthy?: SinceHealthy;
  /** Set if a client was tested with its own settings. */
  client?: ClientSummary;
}

export interface ClientSummary {
  /** As in the table of clients: "patroni". */
  id: string;
  name: string;
  /** The SSH host on which it was tested. */
  host?: string;
  file?: string;
  endpoints: string[];
  /** What was read, in the order of the file. */
  settings: { role: string; name: string; value: string; line: number }[];
  assumptions: string[];
  /** In the order in which they run. Those after the first failure are skipped. */
  checks: { id: string; title: string; state: 'passed' | 'failed' | 'skipped' }[];
}

/** Order matters: of equally certain findings, the first listed comes first. */
export interface Catalogue {
  causes: readonly Cause[];
  symptoms: readonly Symptom[];
}
