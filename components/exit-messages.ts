/** What the app prints on exit. A message is dropped once a later run has made it obsolete. */

import { EXIT } from '../src/base/errors.ts';
import { nameProgram } from '../src/base/program-name.ts';
import type { AppOperation } from './operations.ts';
import { isSuccess } from './screens/run-progress.ts';
import type { ExitReport, RunResult } from './services.ts';

interface Result {
  cluster: string;
  /** A run without an operation applies the profile, and so counts as `settings`. */
  kind: AppOperation['kind'];
  hasSucceeded: boolean;
  /** Set only if the run failed. */
  exitCode: number | undefined;
  /** The run failed before it started any action, and no earlier run was left unfinished. */
  isRefusal: boolean;
  /** The run's summary. */
  lines: readonly string[];
}

export class ExitMessages {
  #results: Result[] = [];
  #errors: ExitReport['messages'] = [];

  /** Keeps only the latest error that occurred outside a run. */
  setError(error: unknown): void {
    this.#errors = [{ error }];
  }

  addResult(cluster: string, operation: AppOperation | undefined, result: RunResult, hasStartedActions: boolean): void {
    const { outcome, summary, error } = result;
    const kind = operation?.kind ?? 'settings';
    if (outcome === 'declined') {
      // The run got as far as a plan, so what had kept the same operation from starting is corrected.
      const isCorrected = (earlier: Result) =>
        earlier.cluster === cluster && earlier.kind === kind && earlier.isRefusal;
      this.#results = this.#results.filter((earlier) => !isCorrected(earlier));
      return;
    }
    const hasSucceeded = isSuccess(outcome);
    const command = getCommand(operation);
    // An earlier summary may recommend the command that has now succeeded. That line is dropped.
    const recommendsThisRun = (line: string) =>
      hasSucceeded && command !== undefined && line.startsWith(nameProgram(`  etcd-wizard ${command} ${cluster} `));
    // Any new result replaces the cluster's earlier failures. Removing the cluster also drops its successes.
    const isObsolete = (earlier: Result) =>
      earlier.cluster === cluster && (outcome === 'removed' || !earlier.hasSucceeded);
    const followsUnfinishedRun = this.#results.some((earlier) => isObsolete(earlier) && !earlier.isRefusal);
    this.#errors = [];
    this.#results = this.#results
      .filter((earlier) => !isObsolete(earlier))
      .map((earlier) => ({ ...earlier, lines: earlier.lines.filter((line) => !recommendsThisRun(line)) }));
    const exitCode = outcome === 'failed' ? (error?.exitCode ?? EXIT.failed) : undefined;
    const isRefusal = outcome === 'failed' && !hasStartedActions && !followsUnfinishedRun;
    this.#results.push({ cluster, kind, hasSucceeded, exitCode, isRefusal, lines: summary });
  }

  forget(cluster: string): void {
    this.#results = this.#results.filter((each) => each.cluster !== cluster);
  }

  /** The exit code of the last failed run that no later run has made obsolete, else 0. */
  getExitCode(): number {
    return this.#results.findLast(({ exitCode }) => exitCode !== undefined)?.exitCode ?? EXIT.ok;
  }

  list(): ExitReport['messages'] {
    return [...this.#results.flatMap(({ lines }) => lines), ...this.#errors];
  }
}

/** The command that a summary suggests for this operation. */
function getCommand(operation: AppOperation | undefined): string | undefined {
  if (operation?.kind === 'connect') return `handoff ${operation.program}`;
  if (operation?.kind === 'recovery-kit') return 'profile export';
  return operation?.kind === 'save-daily' ? 'snapshot schedule' : undefined;
}
