/** What the app prints on exit. A message is dropped once a later run has made it obsolete. */

import { asWizardError } from '../src/base/errors.ts';
import type { FinishedRun } from '../src/base/outcomes.ts';
import { Outcomes } from '../src/base/outcomes.ts';
import { nameProgram } from '../src/base/program-name.ts';
import type { AppOperation } from './operations.ts';
import { isSuccess } from './screens/run-progress.ts';
import type { ExitReport, RunResult } from './services.ts';

interface Result {
  cluster: string;
  task: string;
  /** The run did all that it was asked for. */
  isComplete: boolean;
  hasStartedActions: boolean;
  /** The run's summary. */
  lines: readonly string[];
}

export class ExitMessages {
  #results: Result[] = [];
  #errors: ExitReport['messages'] = [];
  readonly #outcomes: Outcomes;

  constructor(outcomes = new Outcomes()) {
    this.#outcomes = outcomes;
  }

  /** Keeps only the latest error that occurred outside a run. */
  setError(error: unknown): void {
    this.#errors = [{ error }];
  }

  addResult(cluster: string, operation: AppOperation | undefined, result: RunResult, hasStartedActions: boolean): void {
    const { outcome, summary, error, undone } = result;
    const task = `${cluster} ${nameTask(operation)}`;
    this.#outcomes.beginTask(task);
    this.#outcomes.record(cluster, hasEnded(result) ? result : asWizardError(error), hasStartedActions);
    if (outcome === 'declined') {
      this.#results = this.#results.filter((earlier) => earlier.task !== task || this.#isCurrent(earlier));
      return;
    }
    const isComplete = isSuccess(outcome) && !undone?.length;
    const command = getCommand(operation);
    // An earlier summary may recommend the command that has now succeeded. That line is dropped.
    const recommendsThisRun = (line: string) =>
      isComplete && command !== undefined && line.startsWith(nameProgram(`  etcd-wizard ${command} ${cluster} `));
    // A retry that was refused has changed nothing, so what the earlier run did and left undone still holds.
    const isRefused = !isSuccess(outcome) && !hasStartedActions;
    const isReplaced = (earlier: Result) =>
      earlier.task === task && !earlier.isComplete && !(isRefused && earlier.hasStartedActions);
    // Removing the cluster also drops its successes.
    const isObsolete = (earlier: Result) =>
      earlier.cluster === cluster && (outcome === 'removed' || !this.#isCurrent(earlier) || isReplaced(earlier));
    this.#errors = [];
    this.#results = this.#results
      .filter((earlier) => !isObsolete(earlier))
      .map((earlier) => ({ ...earlier, lines: earlier.lines.filter((line) => !recommendsThisRun(line)) }));
    this.#results.push({ cluster, task, isComplete, hasStartedActions, lines: summary });
  }

  /** A failure is printed as long as it counts for the exit code. */
  #isCurrent({ isComplete, task }: Result): boolean {
    return isComplete || this.#outcomes.hasFailed(task);
  }

  forget(cluster: string): void {
    this.#outcomes.forget(cluster);
    this.#results = this.#results.filter((each) => each.cluster !== cluster);
  }

  list(): ExitReport['messages'] {
    return [...this.#results.flatMap(({ lines }) => lines), ...this.#errors];
  }
}

const hasEnded = (result: RunResult): result is RunResult & FinishedRun =>
  isSuccess(result.outcome) || result.outcome === 'declined';

/** Runs with the same name do the same work, so the later one replaces the result of the earlier one. */
function nameTask(operation: AppOperation | undefined): string {
  if (operation === undefined) return 'settings';
  if (operation.kind === 'replay') return operation.renew ? 'renewal' : operation.remediation ? 'repair' : 'settings';
  if (operation.kind === 'connect') return `connect ${operation.program}`;
  return 'verb' in operation ? `${operation.kind} ${operation.verb}` : operation.kind;
}

/** The command that a summary suggests for this operation. */
function getCommand(operation: AppOperation | undefined): string | undefined {
  if (operation?.kind === 'connect') return `handoff ${operation.program}`;
  if (operation?.kind === 'recovery-kit') return 'profile export';
  return operation?.kind === 'save-daily' ? 'snapshot schedule' : undefined;
}
