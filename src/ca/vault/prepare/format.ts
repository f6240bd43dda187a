/** Formats the steps that prepare a Vault as text and as JSON. Pure. */

import { clean, cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { quote, quotePath } from '../../../base/quote.ts';
import type { Difference, PrepareStep, StepState } from './types.ts';

/** Without `state` when Vault was not inspected. */
export interface StepReport {
  step: PrepareStep;
  state?: StepState;
}

/** The shell lines that must run before the printed `vault` commands. */
export function formatEnvironment({
  address,
  caFile,
  namespace,
}: {
  address: string;
  caFile?: string;
  namespace?: string;
}): string[] {
  return [
    `export VAULT_ADDR=${quote(address)}`,
    ...(caFile === undefined ? [] : [`export VAULT_CACERT=${quotePath(caFile)}`]),
    ...(namespace === undefined ? [] : [`export VAULT_NAMESPACE=${quote(namespace)}`]),
    'command -v vault >/dev/null || vault() { bao "$@"; }   # OpenBao’s command has another name',
  ];
}

/** Title, reason and equivalent commands, without borders so that they can be copied. */
export function formatPrepareStep({ step, state }: StepReport): string[] {
  switch (state?.state) {
    case 'done':
      return [t`= ${step.title}: already exists${state.seen === undefined ? '' : `, ${state.seen}`}`];
    case 'stop':
      return [t`✗ ${step.title}: not possible`, `    ${state.seen ?? ''}`];
    case 'different':
      return [
        t`~ ${step.title}: already exists but differs`,
        ...state.differences.flatMap(formatDifference),
        t`  To change it:`,
        ...formatCommands(state.commands),
      ];
    default:
      return [`+ ${step.title}`, `    ${step.why}`, ...formatCommands(step.commands)];
  }
}

/** Lines of a heredoc are not indented, or the shell would not find its end. */
const formatCommands = (commands: readonly string[]): string[] =>
  commands.flatMap((command) => (command.includes('\n') ? clean(command).split('\n') : [`  ${cleanLine(command)}`]));

function formatDifference({ field, has, wanted }: Difference): string[] {
  if (field !== 'policy') return [t`    ${field}: currently ${formatValue(has)}, would be ${formatValue(wanted)}`];
  const toLines = (text: unknown) => clean(String(text)).trimEnd().split('\n');
  const oldLines = toLines(has);
  const newLines = toLines(wanted);
  const removed = oldLines.filter((line) => !newLines.includes(line));
  const added = newLines.filter((line) => !oldLines.includes(line));
  // If both policies have the same lines in another order, only the whole texts show the change.
  const isReordered = removed.length + added.length === 0;
  return [
    t`    changed lines:`,
    ...(isReordered ? oldLines : removed).map((line) => `    - ${line}`),
    ...(isReordered ? newLines : added).map((line) => `    + ${line}`),
  ];
}

function formatValue(value: unknown): string {
  if (value === undefined || value === null || value === '') return t`not set`;
  if (Array.isArray(value)) return value.length === 0 ? 'none' : cleanLine(value.join(', '));
  return cleanLine(String(value));
}

/** The state is `unknown` when Vault was not inspected. */
export function toStepJson({ step, state }: StepReport): Record<string, unknown> {
  const { id, title, why, hcl } = step;
  // A step that exists in Vault lists only the commands that correct it; any other lists those that create it.
  const needsCreation = state === undefined || state.state === 'missing' || state.state === 'stop';
  return {
    id,
    title,
    why,
    state: state?.state ?? 'unknown',
    seen: state?.seen,
    differences: state?.differences ?? [],
    commands: needsCreation ? step.commands : state.commands,
    hcl,
    requests: needsCreation ? step.createRequests : state.requests,
  };
}
