/** Progress of a run, collected from its events. */
import { formatSome } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import { getPhase, issuesCertificates, isVerified } from '../../src/plan/phases.ts';
import type { Phase, Plan } from '../../src/plan/types.ts';
import { formatElapsed } from '../../src/terminal/units.ts';

/** Outcomes that leave nothing to be done. */
export const isSuccess = (outcome: string | undefined): boolean =>
  ['healthy', 'saved', 'removed', 'nothing-to-do'].includes(outcome ?? '');
/** Whether the phase consists of the plan's actions. */
const isWork = (phase: Phase): boolean => phase !== 'connect' && phase !== 'verify';

/** The progress of one host in one phase. `total` and `done` count actions. */
export interface Cell {
  total: number;
  done: number;
  state: 'pending' | 'running' | 'done' | 'failed' | 'skipped';
  /** Total duration of finished actions in milliseconds. */
  ms?: number;
}

export interface HostRow {
  host: string;
  cellByPhase: Map<Phase, Cell>;
  /** Started actions that have not finished; some run in parallel. */
  running: { id: string; title: string; since: number }[];
  /** Its facts were read, so it takes part in the final verification. */
  isInspected?: true;
  /** It gets new certificates, which are generated as they are distributed. */
  getsCertificates?: boolean;
  /** What it is doing or waiting for, and since when. */
  activity?: { text: string; since: number };
  /** Why the host failed. */
  failed?: string;
}

/** The result of one check of the final verification, such as a TLS handshake or a write. */
type Proof = Extract<RunEvent, { type: 'proof' }>;

export interface LogEntry {
  host: string;
  /** end: result and duration of a step. */
  stream: 'command' | 'stdout' | 'stderr' | 'end';
  line: string;
}

/** Older lines are dropped. */
const LOG_LINES = 2000;

const formatDetail = (detail: string | undefined): string => (detail === undefined ? '' : `: ${detail}`);

export class RunProgress {
  readonly hosts: HostRow[] = [];
  readonly log: LogEntry[] = [];
  readonly notes: string[] = [];
  /** Short forms of long notes, by their text. */
  readonly briefs = new Map<string, string>();
  /** The latest result of each check: the verification is repeated after an election. */
  readonly proofs = new Map<string, Proof>();
  plan: Plan | undefined;
  /** The last note since a step ran. The plan screen hides the run's notes, so it repeats this one above the plan. */
  preface: string | undefined;
  outcome: Extract<RunEvent, { type: 'finished' }>['outcome'] | undefined;
  /** Progress as reported by a run that has no plan. */
  #share: number | undefined;
  /** Notes that move to the log once a plan arrives or the run ends. */
  readonly #transientNotes: string[] = [];
  /** The hosts that skipped an optional step, by that step and its reason. */
  readonly #skipped = new Map<string, string[]>();

  /** @param now milliseconds of any clock */
  apply(event: RunEvent, now: number): void {
    switch (event.type) {
      case 'host':
        this.#applyHost(event, now);
        break;
      case 'plan':
        this.#applyPlan(event.plan);
        break;
      case 'action':
        this.preface = undefined;
        this.#applyAction(event, now);
        break;
      case 'waiting': {
        const row = this.#row(event.host);
        row.activity = { text: event.reason, since: row.activity?.since ?? now };
        this.#share = event.share ?? this.#share;
        break;
      }
      case 'proof':
        this.#applyProof(event);
        break;
      case 'log':
        this.#addToLog(event);
        break;
      case 'note':
        this.notes.push(event.text);
        if (event.brief !== undefined) this.briefs.set(event.text, event.brief);
        if (event.transient) this.#transientNotes.push(event.text);
        else this.preface = event.text;
        break;
      case 'finished':
        this.#logTransientNotes();
        for (const [step, hosts] of this.#skipped) this.notes.push(t`Skipped on ${formatSome(hosts)}: ${step}`);
        this.#skipped.clear();
        this.#finish(event.outcome);
        this.#logLongNotes();
    }
  }

  /** No action of the plan has started. */
  get isUnchanged(): boolean {
    return this.hosts.every(({ cellByPhase }) =>
      [...cellByPhase].every(([phase, { state }]) => !isWork(phase) || state === 'pending'),
    );
  }

  /** Progress from 0 to 1, including the verification. */
  get share(): number {
    if (isSuccess(this.outcome)) return 1;
    if (this.#share !== undefined) return this.#share;
    const getShareOf = (isCounted: (phase: Phase) => boolean) => {
      const cells = this.hosts.flatMap((row) =>
        [...row.cellByPhase].flatMap(([phase, cell]) => (isCounted(phase) ? cell : [])),
      );
      const total = cells.reduce((sum, cell) => sum + cell.total, 0);
      return total === 0 ? 0 : cells.reduce((sum, { done }) => sum + done, 0) / total;
    };
    // Connecting counts as a tenth, because the remaining work is unknown before the plan. So does the verification.
    return this.plan === undefined ? 0.1 * getShareOf((phase) => phase === 'connect') : 0.1 + 0.8 * getShareOf(isWork);
  }

  #row(host: string): HostRow {
    const known = this.hosts.find((row) => row.host === host);
    if (known !== undefined) return known;
    const row: HostRow = { host, cellByPhase: new Map(), running: [] };
    this.hosts.push(row);
    return row;
  }

  #applyHost({ host, state, detail }: Extract<RunEvent, { type: 'host' }>, now: number): void {
    const row = this.#row(host);
    const cellState = ({ connecting: 'running', connected: 'done', facts: 'done', failed: 'failed' } as const)[state];
    row.cellByPhase.set('connect', { total: 1, done: cellState === 'done' ? 1 : 0, state: cellState });
    row.activity =
      state === 'connecting' ? { text: detail ?? t`connecting`, since: row.activity?.since ?? now } : undefined;
    // 'facts' means that the host's data has been collected.
    if (state === 'facts') row.isInspected = true;
    if (state === 'failed') row.failed = detail ?? t`could not be reached`;
  }

  #logTransientNotes(): void {
    for (const line of this.#transientNotes.splice(0)) {
      this.notes.splice(this.notes.indexOf(line), 1);
      this.#addToLog({ host: 'controller', stream: 'stdout', line });
    }
  }

  /** Adds the full text of shortened notes to the end of the log, which is where the log opens. */
  #logLongNotes(): void {
    for (const text of this.briefs.keys())
      for (const line of text.split('\n')) this.#addToLog({ host: 'controller', stream: 'stdout', line });
  }

  #applyPlan(plan: Plan): void {
    this.#logTransientNotes();
    this.plan = plan;
    // A changed plan replaces the first one.
    for (const row of this.hosts) {
      for (const phase of row.cellByPhase.keys()) if (phase !== 'connect') row.cellByPhase.delete(phase);
      if (row.isInspected && isVerified(plan)) row.cellByPhase.set('verify', { total: 1, done: 0, state: 'pending' });
      row.getsCertificates = plan.actions.some((action) => action.host === row.host && issuesCertificates(action));
    }
    for (const action of plan.actions) {
      const { cellByPhase } = this.#row(action.host);
      const phase = getPhase(plan, action);
      cellByPhase.set(phase, { total: (cellByPhase.get(phase)?.total ?? 0) + 1, done: 0, state: 'pending' });
    }
  }

  #applyProof(proof: Proof): void {
    const { from, to, what, outcome, detail } = proof;
    this.proofs.set(`${what} ${from} ${to}`, proof);
    const hasFailed = [...this.proofs.values()].some((each) => each.to === to && each.outcome === 'failed');
    this.#row(to).cellByPhase.set('verify', { total: 1, done: 0, state: hasFailed ? 'failed' : 'running' });
    const result = { ok: t`passed`, failed: t`failed`, unchecked: t`skipped` }[outcome];
    this.#addToLog({ host: from, stream: 'end', line: `${result}: ${what} → ${to}${formatDetail(detail)}` });
  }

  #finish(outcome: RunProgress['outcome']): void {
    this.outcome = outcome;
    if (!isSuccess(outcome) && outcome !== 'waiting') return;
    for (const { cellByPhase } of this.hosts) {
      const cell = cellByPhase.get('verify');
      if (cell !== undefined) cell.state = cell.state === 'pending' ? 'skipped' : 'done';
    }
  }

  #applyAction(event: Extract<RunEvent, { type: 'action' }>, now: number): void {
    const { id, kind, state, detail, elapsedMs } = event;
    const row = this.#row(event.host);
    const planned = this.plan?.actions.find((action) => action.id === id);
    const title = planned?.title ?? kind;
    const phase = this.plan && planned ? getPhase(this.plan, planned) : 'apply';
    const cell: Cell = row.cellByPhase.get(phase) ?? { total: 1, done: 0, state: 'pending' };
    row.cellByPhase.set(phase, cell);
    row.running = row.running.filter((each) => each.id !== id);
    if (state === 'started') row.running.push({ id, title, since: now });
    const latest = row.running.at(-1);
    row.activity = latest && { text: latest.title, since: latest.since };
    if (elapsedMs !== undefined) cell.ms = (cell.ms ?? 0) + elapsedMs;
    if (state === 'done' || state === 'skipped') cell.done = Math.min(cell.total, cell.done + 1);
    if (state === 'failed') row.failed = detail ?? title;
    if (cell.state !== 'failed') {
      const hasMoreActions = state !== 'failed' && cell.done < cell.total;
      cell.state = state === 'started' || hasMoreActions ? 'running' : state;
    }
    if (state === 'started') return;
    const time =
      elapsedMs === undefined ? '' : `${state === 'failed' ? t` after` : t` in`} ${formatElapsed(elapsedMs)}`;
    const end = { done: t`done`, failed: t`failed`, skipped: t`skipped` }[state];
    const step = `${title}${formatDetail(detail)}`;
    this.#addToLog({ host: event.host, stream: 'end', line: `${end}${time}: ${step}` });
    // An optional step is skipped because it failed. Any other was not needed.
    if (state === 'skipped' && planned?.isOptional)
      this.#skipped.set(step, [...(this.#skipped.get(step) ?? []), event.host]);
  }

  #addToLog(entry: LogEntry): void {
    this.log.push(entry);
    if (this.log.length > LOG_LINES) this.log.shift();
  }
}
