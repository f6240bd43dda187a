/** Decides the exit code from the results of the runs of a command, or of a session in the app or the plain menu. */

import { asWizardError, EXIT, WizardError } from './errors.ts';

export interface FinishedRun {
  outcome: 'healthy' | 'saved' | 'removed' | 'nothing-to-do' | 'declined';
  /** Ids of what was asked for and not done, such as `client-outdated`. Any of them makes the exit code 4. */
  undone?: string[] | undefined;
  /** The run has verified that the hosts match the whole profile. */
  meetsProfile?: boolean | undefined;
  /** The run has finished an operation that an earlier one began. */
  isResumed?: boolean | undefined;
}

/**
 * Which failures of a run are over once a later run has made the hosts match the profile: all (a replay), only those
 * after it began its work (a renewal), or none (a snapshot).
 */
export type ReplayCompletes = 'always' | 'once-begun' | 'never';

interface Failure {
  cluster: string | undefined;
  exitCode: number;
  /** Part of the work was done. */
  hasBegun: boolean;
  replayCompletes: ReplayCompletes;
  /** Set if the run has finished, except for these parts. */
  undone?: readonly string[];
}

/**
 * Guard: work that was asked for and not done never exits with 0. A failure counts until a later run has done that work.
 */
export class Outcomes {
  /** By task, oldest first. */
  readonly #failures = new Map<string, Failure>();
  #task = '';
  #replayCompletes: ReplayCompletes = 'never';

  readonly #isAttended: boolean;

  constructor({ isAttended = false } = {}) {
    this.#isAttended = isAttended;
  }

  /** The following runs belong to this choice of the user. A command line is a single task, and needs no name. */
  beginTask(task: string): void {
    this.#task = task;
  }

  /** Describes the run that is recorded next. */
  setReplayCompletes(when: ReplayCompletes): void {
    this.#replayCompletes = when;
  }

  /** Records how a run ended. It replaces the earlier result of the same task. */
  record(cluster: string | undefined, result: FinishedRun | WizardError, hasStartedActions = false): void {
    const replayCompletes = this.#replayCompletes;
    this.#replayCompletes = 'never';
    const earlier = this.#failures.get(this.#task);
    if (isWithdrawn(result)) {
      if (!earlier?.hasBegun) this.#failures.delete(this.#task);
      return;
    }
    this.#failures.delete(this.#task);
    if (result instanceof WizardError) {
      const hasBegun = hasStartedActions || result.partial || result.code === 'waiting' || earlier?.hasBegun === true;
      this.#failures.set(this.#task, { cluster, exitCode: result.exitCode, hasBegun, replayCompletes });
    } else if (result.undone?.length) {
      this.#failures.set(this.#task, {
        cluster,
        exitCode: EXIT.partly,
        hasBegun: true,
        replayCompletes,
        undone: result.undone,
      });
    } else this.#drop((failure) => failure.cluster === cluster && isCompletedBy(result, failure));
  }

  /** For work that is no run, and whose result has a code of its own. */
  recordCode(task: string, exitCode: number): void {
    this.#failures.delete(task);
    if (exitCode !== EXIT.ok)
      this.#failures.set(task, { cluster: undefined, exitCode, hasBegun: true, replayCompletes: 'never' });
  }

  /**
   * Runs a menu's entry, which may also fail before or after its runs. That counts only for a script. At a terminal it is
   * like a field that the app rejects.
   */
  async trackTask(task: string, work: () => Promise<unknown>): Promise<void> {
    this.beginTask(task);
    const earlier = this.#failures.get(task);
    const hasRecorded = () => this.#failures.has(task) && this.#failures.get(task) !== earlier;
    try {
      await work();
      if (earlier?.cluster === undefined && !hasRecorded()) this.#failures.delete(task);
    } catch (thrown) {
      // The failure of a run says more than a later error outside one.
      if (!this.#isAttended && !hasRecorded() && earlier?.cluster === undefined)
        this.record(undefined, asWizardError(thrown));
      throw thrown;
    }
  }

  /** For work that a run has left undone, and that was since done outside any run. */
  markDone(cluster: string, id: string): void {
    this.#drop((failure) => failure.cluster === cluster && failure.undone?.every((each) => each === id) === true);
  }

  hasFailed(task: string): boolean {
    return this.#failures.has(task);
  }

  /** For a cluster that the user has given up or renamed. */
  forget(cluster: string): void {
    this.#drop((failure) => failure.cluster === cluster);
  }

  /** @param ownCode what the command has returned. Only 0 can change: to the code of the latest failure that counts */
  getExitCode(ownCode: number = EXIT.ok): number {
    return ownCode === EXIT.ok ? ([...this.#failures.values()].at(-1)?.exitCode ?? EXIT.ok) : ownCode;
  }

  #drop(isOver: (failure: Failure) => boolean): void {
    for (const [task, failure] of this.#failures) if (isOver(failure)) this.#failures.delete(task);
  }
}

/** The user declined the plan, or canceled the run before it changed anything, and so no longer asks for the work. */
const isWithdrawn = (result: FinishedRun | WizardError): boolean =>
  result instanceof WizardError ? result.code === 'interrupted' && !result.partial : result.outcome === 'declined';

function isCompletedBy(
  { outcome, meetsProfile, isResumed }: FinishedRun,
  { hasBegun, replayCompletes }: Failure,
): boolean {
  if (outcome === 'removed' || (isResumed && hasBegun)) return true;
  return meetsProfile === true && (replayCompletes === 'always' || (replayCompletes === 'once-begun' && hasBegun));
}
