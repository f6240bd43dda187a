/** A run that failed or stopped: its errors and the keys that lead on from there. */

import { t } from '../../src/base/language.ts';
import type { Nested } from '../../src/base/nested.ts';
import { formatPlace } from '../../src/plan/groups.ts';
import type { QuestionId } from '../../src/wizard/types.ts';
import type { Binding } from '../keys.tsx';
import { BLANK, cut, dim, type Line, line, notice, paragraph, type Rows, width } from '../lines.ts';
import type { RunResult } from '../services.ts';
import type { HostRow } from './run-progress.ts';

/** After these outcomes the run can be repeated. */
export const RETRYABLE: readonly RunResult['outcome'][] = ['failed', 'interrupted', 'waiting'];

/** The errors of single hosts, shown until the run ends with its full error. */
export function renderHostFailures(hosts: readonly HostRow[], cells: number): Rows {
  const failures = hosts.filter((row) => row.failed !== undefined);
  return failures.length > 0 && [BLANK, failures.map((row) => renderFailure(row, cells))];
}

const renderFailure = ({ host, failed, output }: HostRow, cells: number): Rows => [
  notice('bad', `${formatPlace(host)}: ${failed}`, cells - 2),
  output.map((each) => cut(line('   ', dim('| '), each), cells - 1)),
];

/** Keeps lines that fit, so that commands can be copied. Longer ones wrap with their own indent. */
export function renderSummary(summary: readonly string[], columns: number): Line[] {
  return summary.flatMap((text) => {
    const indent = 3 + (text.length - text.trimStart().length);
    return width(text) + 3 <= columns ? [line('   ', text)] : paragraph(text.trim(), columns - 1, { indent });
  });
}

export interface FailureActions {
  /** Called after the user has seen the result. @param change question that the user wants to go back to */
  onDone(result: RunResult, change?: QuestionId): void;
  /** The user may change the profile as long as nothing was done. */
  canChange?: boolean;
  /** Resumes after a failure or a stop; absent if that is not possible. */
  onRetry?(): void;
}

/** @param isUnchanged the run has not changed any host */
export function buildFailureBindings(
  actions: FailureActions,
  result: RunResult,
  isUnchanged: boolean,
): Nested<Binding> {
  const { onDone, onRetry, canChange } = actions;
  return [
    onRetry !== undefined && {
      keys: ['enter', 'r'],
      hint: isUnchanged ? t`check again` : t`resume`,
      help: t`runs again; completed steps are kept`,
      run: onRetry,
    },
    canChange &&
      isUnchanged && {
        keys: ['c', 'e'],
        hint: t`settings`,
        help: t`change the name, DNS names, etcd version and more`,
        run: () => onDone(result, 'review'),
      },
    {
      // Enter never leaves an unfinished run.
      keys: onRetry !== undefined ? ['escape', 'q'] : ['enter', 'q', 'escape'],
      hint: t`exit`,
      run: () => onDone(result),
    },
  ];
}
